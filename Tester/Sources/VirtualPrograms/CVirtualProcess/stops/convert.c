/// Turns notifications into stops of ptrace, by repeating their calls. See eddy_notifications.h.
#define _GNU_SOURCE
#include "eddy_notifications.h"
#include "stops.h"

#include <errno.h>

/// The number of notifications that save as much time as it takes to turn one into a stop of ptrace.
enum { PRICE = 6 };

// MARK: Repeating a call

static int32_t continue_thread(int32_t thread) {
  eddy_tracee *tracee = eddy_tracee_find(thread);
  if (tracee == NULL) return eddy_ptrace(PTRACE_CONT, thread, 0, NULL);
  return eddy_proceed_in_family(tracee, PTRACE_CONT, 0);
}

/// Continues a thread until it stops before a call. Stop signals, which cannot be blocked, have no effect.
static int32_t run_to_call(int32_t thread) {
  eddy_stop stop;
  while (continue_thread(thread) == 0 && eddy_await_trap(thread, &stop)) {
    if (stop.kind == EDDY_STOP_CALL) return 0;
  }
  return -ESRCH;
}

int32_t eddy_traced_repeat_call(int32_t thread, const eddy_call *call) {
  eddy_tracee *tracee = eddy_tracee_find(thread);
  uint64_t mask, all = UINT64_MAX;
  int32_t result = eddy_ptrace(PTRACE_GETSIGMASK, thread, sizeof mask, &mask);
  if (result < 0) return result;
  // It is ptrace that stops the call, whichever filters the thread has by now.
  eddy_call marked = *call;
  marked.arguments[5] = eddy_marked(call->arguments[5]);
  result = eddy_traced_set_arguments(thread, &marked, true);
  if (result == 0) result = eddy_traced_restart_call(thread);
  if (result == 0) result = eddy_ptrace(PTRACE_SETSIGMASK, thread, sizeof all, &all);
  if (result == 0) result = run_to_call(thread);
  if (result == 0) result = eddy_set_last_argument(thread, call->arguments[5]);
  if (result == 0 && tracee != NULL) tracee->place = EDDY_PLACE_TRACED, tracee->call = *call;
  return result < 0 ? result : eddy_ptrace(PTRACE_SETSIGMASK, thread, sizeof mask, &mask);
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
  if (eddy_traced_repeat_call(thread, &call) == 0 && is_skipped) eddy_trace_skip_call(thread, tracee->result);
  return tracee;
}

void eddy_charge(eddy_tracee *tracee) {
  if (tracee->place != EDDY_PLACE_TRACED || !eddy_is_notified(tracee)) return;
  tracee->gain = tracee->gain > PRICE ? tracee->gain - PRICE : 0;
}

void eddy_notifications_expect_signal(int32_t thread) {
  const eddy_tracee *tracee = eddy_tracee_find(thread);
  eddy_set_last_stopped(0);
  if (tracee == NULL) return;
  for (eddy_tracee *other = NULL; (other = eddy_tracee_next(tracee->family, other)) != NULL;) {
    eddy_charge(other);
    eddy_stop_by_ptrace(other->id);
  }
}

void eddy_expose(eddy_tracee *tracee) {
  tracee->family->is_exposed = true;
  eddy_notifications_forgo(tracee->id);
  eddy_notifications_expect_signal(tracee->id);
}

int32_t eddy_proceed_in_family(eddy_tracee *tracee, enum __ptrace_request request, int32_t signal) {
  int32_t result = eddy_proceed(tracee, request, signal);
  // The thread was killed. Its parent gets a signal when the end is waited for.
  if (result < 0) eddy_notifications_expect_signal(tracee->id);
  return result;
}
