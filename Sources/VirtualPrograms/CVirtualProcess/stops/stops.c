/// Waits for threads and continues them, whether ptrace or a notification stops them. See eddy_notifications.h.
#define _GNU_SOURCE
#include "eddy_notifications.h"
#include "eddy_result.h"
#include "eddy_waits.h"
#include "stops.h"

#include <signal.h>
#include <sys/syscall.h>

/// The number of notifications that save as much time as it takes to turn one into a stop of ptrace.
enum { PRICE = 6 };

/// What a new thread counts towards its creator's threshold. A server with one thread per request makes few calls in each.
enum { CALLS_PER_THREAD = 16 };

/// The thread that has stopped last, if none has gone on since: it is still at the call of its record.
static _Thread_local int32_t last_stopped;

void eddy_notifications_forgo(int32_t thread) {
  eddy_tracee *tracee = eddy_tracee_find(thread);
  if (tracee != NULL) tracee->family->threshold = 0;
}

// MARK: From a notification to ptrace

eddy_tracee *eddy_stop_by_ptrace(int32_t thread) {
  eddy_tracee *tracee = eddy_tracee_find(thread);
  if (tracee == NULL || tracee->place != EDDY_PLACE_NOTIFIED) return tracee;
  const eddy_call call = tracee->call;
  const bool is_skipped = tracee->is_skipped;
  // The call returns without being made, and the thread stops before its next instruction.
  tracee->is_skipped = true;
  eddy_ptrace(PTRACE_INTERRUPT, thread, 0, NULL);
  eddy_stop stop;
  if (eddy_listener_answer(tracee) < 0 || !eddy_await_trap(thread, &stop)) return tracee;
  if (eddy_trace_repeat_call(thread, &call) == 0 && is_skipped) eddy_trace_skip_call(thread, tracee->result);
  return tracee;
}

/// Notes that a thread needs a stop of ptrace at its call.
static void charge(eddy_tracee *tracee) {
  if (tracee->place != EDDY_PLACE_TRACED || !eddy_is_notified(tracee)) return;
  tracee->gain = tracee->gain > PRICE ? tracee->gain - PRICE : 0;
}

void eddy_notifications_expect_signal(int32_t thread) {
  const eddy_tracee *tracee = eddy_tracee_find(thread);
  last_stopped = 0;
  if (tracee == NULL) return;
  for (eddy_tracee *other = NULL; (other = eddy_tracee_next(tracee->family, other)) != NULL;) {
    charge(other);
    eddy_stop_by_ptrace(other->id);
  }
}

/// Notes that signals may come at any time from now on.
static void expose(eddy_tracee *tracee) {
  tracee->family->is_exposed = true;
  eddy_notifications_forgo(tracee->id);
  eddy_notifications_expect_signal(tracee->id);
}

// MARK: Continuing

static bool sends_signal(uint64_t call) {
  return call == SYS_kill || call == SYS_tkill || call == SYS_tgkill || call == SYS_rt_sigqueueinfo ||
         call == SYS_rt_tgsigqueueinfo || call == SYS_pidfd_send_signal;
}

/// Continues a thread that ptrace has stopped. The kernel asks the filters again then. So a call that would be notified is
/// made with the mark, and stops at its end to lose it.
static int32_t resume_traced(eddy_tracee *tracee, enum __ptrace_request request, int32_t signal) {
  if (tracee->place == EDDY_PLACE_TRACED && tracee->listener != NULL && eddy_is_notified(tracee)) {
    eddy_set_last_argument(tracee->id, eddy_marked(tracee->call.arguments[5]));
    tracee->is_marked = true;
    tracee->is_stepping = request == PTRACE_SYSCALL;
    request = PTRACE_SYSCALL;
  }
  tracee->place = EDDY_PLACE_OTHER;
  return eddy_ptrace(request, tracee->id, 0, (void *)(intptr_t)signal);
}

int32_t eddy_resume(int32_t thread, enum __ptrace_request request, int32_t signal) {
  bool needs_ptrace = request != PTRACE_CONT;
  eddy_tracee *tracee = needs_ptrace ? eddy_stop_by_ptrace(thread) : eddy_tracee_find(thread);
  if (tracee == NULL) return eddy_ptrace(request, thread, 0, (void *)(intptr_t)signal);
  if (needs_ptrace) charge(tracee);
  // A parent learns of a stop, and of its end, in later turns of the child's threads.
  if (signal == SIGSTOP || signal == SIGTSTP || signal == SIGTTIN || signal == SIGTTOU) expose(tracee);
  // A signal may end the process.
  if (signal != 0 || (tracee->place == EDDY_PLACE_TRACED && sends_signal(tracee->call.number))) {
    eddy_notifications_expect_signal(thread);
  }
  last_stopped = 0;
  eddy_match_cpuid(tracee->refuses_cpuid);
  eddy_listener_expect(thread);
  int32_t result = tracee->place == EDDY_PLACE_NOTIFIED ? eddy_listener_answer(tracee) : resume_traced(tracee, request, signal);
  if (result >= 0) return result;
  // The thread was killed. Its parent gets a signal when the end is waited for.
  eddy_listener_expect(0);
  eddy_notifications_expect_signal(thread);
  return result;
}

int32_t eddy_trace_interrupt(int32_t thread) {
  eddy_tracee *tracee = eddy_stop_by_ptrace(thread);
  if (tracee != NULL) tracee->is_interrupted = true;
  return eddy_ptrace(PTRACE_INTERRUPT, thread, 0, NULL);
}

// MARK: Waiting

/// Whether a thread's call counts towards the threshold. The files that an interpreter reads at its start do not: the programs
/// that it starts would inherit the filter, whatever they do.
static bool would_gain(const eddy_tracee *tracee) {
  if (tracee->listener != NULL || tracee->family->threshold == 0) return false;
  return eddy_is_notified(tracee) && (tracee->call.number != SYS_read || tracee->call.arguments[0] == 0);
}

/// Handles a stop before a call. Returns whether it is one for the caller.
static bool note_call(eddy_tracee *tracee) {
  if (tracee->place == EDDY_PLACE_NOTIFIED) {
    if (tracee->family->is_exposed || tracee->is_interrupted) eddy_stop_by_ptrace(tracee->id);
  } else if (eddy_plain_call(tracee->id, &tracee->call) == 0) {
    tracee->place = EDDY_PLACE_TRACED;
    if (eddy_exposes(&tracee->call)) return expose(tracee), false;
    if (tracee->call.number == SYS_prlimit64 || tracee->call.number == SYS_setrlimit) return eddy_cap_new_limit(tracee), false;
    eddy_family *family = tracee->family;
    if (family->answer_call != NULL && family->answer_call(tracee)) return false;
    if (would_gain(tracee) && ++tracee->gain >= family->threshold && !eddy_listener_install(tracee)) family->threshold = 0;
  }
  if (tracee->place != EDDY_PLACE_OTHER) last_stopped = tracee->id;
  return true;
}

/// Another thread than the first has called exec, and has the first one's id now.
static void take_over(eddy_tracee *first, int32_t thread) {
  const eddy_tracee *caller = eddy_tracee_find(thread);
  if (caller != NULL) first->users = caller->users, first->groups = caller->groups;
  eddy_tracee_remove(thread);
}

/// Brings a record up to date with a stop that is not the thread's end. Returns whether the stop is one for the caller.
static bool note_stop(eddy_tracee *tracee, const eddy_stop *stop) {
  bool is_marked = tracee->is_marked, is_stale = tracee->may_have_stale_interrupt && !tracee->is_interrupted;
  tracee->is_marked = tracee->may_have_stale_interrupt = false;
  switch (stop->kind) {
    case EDDY_STOP_PAUSED: return !is_stale;
    case EDDY_STOP_CALL: return note_call(tracee);
    case EDDY_STOP_CALL_DONE:
      if (is_marked) eddy_set_last_argument(tracee->id, tracee->call.arguments[5]);
      return !is_marked || tracee->is_stepping;
    case EDDY_STOP_CLONE:
      if (tracee->gain < tracee->family->threshold) tracee->gain += CALLS_PER_THREAD;
      eddy_tracee_add(stop->detail, tracee);
      break;
    case EDDY_STOP_FORK:
    case EDDY_STOP_VFORK: eddy_tracee_add(stop->detail, tracee); break;
    case EDDY_STOP_EXEC:
      if (stop->detail != tracee->id) take_over(tracee, stop->detail);
      tracee->place = EDDY_PLACE_OTHER;
      tracee->refuses_cpuid = false;
      tracee->gain = 0;
      break;
    default: break;
  }
  return true;
}

int32_t eddy_trace_wait(int32_t thread, bool waits, eddy_stop *stop) {
  while (true) {
    eddy_tracee *tracee = eddy_tracee_find(thread);
    bool listens = waits && tracee != NULL && tracee->listener != NULL && !tracee->is_marked;
    int32_t result = listens ? eddy_listener_wait(tracee, stop) : eddy_plain_wait(thread, waits, stop);
    if (result == 0 || tracee == NULL) return result;
    if (result < 0 || stop->kind == EDDY_STOP_EXITED || stop->kind == EDDY_STOP_KILLED) {
      eddy_tracee_remove(thread);
      return result;
    }
    if (note_stop(tracee, stop)) return tracee->is_interrupted = false, result;
    // Each stop meets a request to stop, also one that the caller does not see.
    if (tracee->is_interrupted) eddy_trace_interrupt(thread);
    eddy_trace_continue(thread, 0);
  }
}

int32_t eddy_trace_get_call(int32_t thread, eddy_call *call) {
  const eddy_tracee *tracee = eddy_tracee_find(thread);
  bool is_known = tracee != NULL && (tracee->place == EDDY_PLACE_NOTIFIED || thread == last_stopped);
  if (!is_known) return eddy_plain_call(thread, call);
  *call = tracee->call;
  return 0;
}
