/// Waits until a thread sleeps or stops, and repeats a call.
#define _GNU_SOURCE
#include "eddy_waits.h"
#include "eddy_result.h"
#include "stops.h"

#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>

int32_t eddy_thread_activity_of(int32_t process, int32_t thread, eddy_thread_activity *activity) {
  char path[64], text[512];
  snprintf(path, sizeof path, "/proc/%d/task/%d/stat", process, thread);
  int32_t result = eddy_read_text(path, text, sizeof text);
  if (result < 0) return result;
  // The name before the state may have parentheses itself.
  const char *end = strrchr(text, ')');
  *activity = (eddy_thread_activity){.state = end != NULL && end[1] == ' ' ? end[2] : '?', .call = -1};
  if (activity->state == 'S' && eddy_listener_has_call(thread)) activity->state = 't';
  snprintf(path, sizeof path, "/proc/%d/task/%d/syscall", process, thread);
  if (eddy_read_text(path, text, sizeof text) == 0 && text[0] >= '0' && text[0] <= '9') activity->call = atoi(text);
  return 0;
}

bool eddy_thread_is_asleep(int32_t process, int32_t thread) {
  eddy_thread_activity activity;
  while (eddy_thread_activity_of(process, thread, &activity) == 0) {
    if (activity.state != 'R' && activity.state != 'D') return activity.state == 'S';
    sched_yield();
  }
  return false;
}

bool eddy_await_trap(int32_t thread, eddy_stop *stop) {
  siginfo_t change;
  while (waitid(P_PID, (id_t)thread, &change, WEXITED | WSTOPPED | WNOWAIT | __WALL) < 0) {
    // The end of a first thread is reported only after those of the others.
    eddy_thread_activity activity;
    if (errno != EINTR || (eddy_thread_activity_of(thread, thread, &activity) == 0 && activity.state == 'Z')) return false;
  }
  return change.si_code == CLD_TRAPPED && eddy_plain_wait(thread, false, stop) == 1;
}

#if EDDY_VIRTUAL_TIME

// MARK: Repeating a call

/// Continues a thread until it stops before a call. Stop signals, which cannot be blocked, have no effect.
static int32_t run_to_call(int32_t thread) {
  eddy_stop stop;
  while (eddy_trace_continue(thread, 0) == 0 && eddy_await_trap(thread, &stop)) {
    if (stop.kind == EDDY_STOP_CALL) return 0;
  }
  return -ESRCH;
}

int32_t eddy_trace_repeat_call(int32_t thread, const eddy_call *call) {
  eddy_tracee *tracee = eddy_stop_by_ptrace(thread);
  uint64_t mask, all = UINT64_MAX;
  int32_t result = eddy_ptrace(PTRACE_GETSIGMASK, thread, sizeof mask, &mask);
  if (result < 0) return result;
  // It is ptrace that stops the call, whichever filters the thread has by now.
  eddy_call marked = *call;
  marked.arguments[5] = eddy_marked(call->arguments[5]);
  result = eddy_trace_replace_call(thread, &marked);
  if (result == 0) result = eddy_trace_restart_call(thread);
  if (result == 0) result = eddy_ptrace(PTRACE_SETSIGMASK, thread, sizeof all, &all);
  if (result == 0) result = run_to_call(thread);
  if (result == 0) result = eddy_set_last_argument(thread, call->arguments[5]);
  if (result == 0 && tracee != NULL) tracee->place = EDDY_PLACE_TRACED, tracee->call = *call;
  return result < 0 ? result : eddy_ptrace(PTRACE_SETSIGMASK, thread, sizeof mask, &mask);
}

#endif
