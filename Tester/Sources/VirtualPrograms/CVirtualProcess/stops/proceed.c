/// Lets one thread go on from the stop that it is at, and knows until then which call that is.
#define _GNU_SOURCE
#include "stops.h"

/// The thread that has stopped last, if none has gone on since: it is still at the call of its record.
static _Thread_local int32_t last_stopped;

void eddy_set_last_stopped(int32_t thread) { last_stopped = thread; }

int32_t eddy_trace_get_call(int32_t thread, eddy_call *call) {
  const eddy_tracee *tracee = eddy_tracee_find(thread);
  bool is_known = tracee != NULL && (tracee->place == EDDY_PLACE_NOTIFIED || thread == last_stopped);
  if (!is_known) return eddy_plain_call(thread, call);
  *call = tracee->call;
  return 0;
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

int32_t eddy_proceed(eddy_tracee *tracee, enum __ptrace_request request, int32_t signal) {
  last_stopped = 0;
  eddy_match_cpuid(tracee->refuses_cpuid);
  eddy_listener_expect(tracee->id);
  const bool is_notified = tracee->place == EDDY_PLACE_NOTIFIED;
  int32_t result = is_notified ? eddy_listener_answer(tracee) : resume_traced(tracee, request, signal);
  if (result < 0) eddy_listener_expect(0);
  return result;
}
