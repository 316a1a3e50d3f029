/// Waits until a thread sleeps or stops.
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
