/// Waits for threads, whether ptrace or a notification stops them. See eddy_notifications.h.
#define _GNU_SOURCE
#include "eddy_notifications.h"
#include "eddy_result.h"
#include "eddy_waits.h"
#include "stops.h"

#include <sys/syscall.h>

/// What a new thread counts towards its creator's threshold. A server with one thread per request makes few calls in each.
enum { CALLS_PER_THREAD = 16 };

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
    if (eddy_exposes(&tracee->call)) return eddy_expose(tracee), false;
    if (tracee->call.number == SYS_prlimit64 || tracee->call.number == SYS_setrlimit) return eddy_cap_new_limit(tracee), false;
    eddy_family *family = tracee->family;
    if (family->answer_call != NULL && family->answer_call(tracee)) return false;
    if (would_gain(tracee) && ++tracee->gain >= family->threshold && !eddy_listener_install(tracee)) family->threshold = 0;
  }
  if (tracee->place != EDDY_PLACE_OTHER) eddy_set_last_stopped(tracee->id);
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
