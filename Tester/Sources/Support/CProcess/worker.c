#define _GNU_SOURCE
#include "CProcess.h"
#include "eddy_result.h"

#include <poll.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

enum { END_REQUEST = SIGUSR1, SECONDS_FOR_ORPHANS = 10 };

/// Reaps the worker and its orphans, such as the process that removes its files. A container may have no init that would.
static _Noreturn void supervise(pid_t worker) {
  sigset_t events;
  sigemptyset(&events);
  sigaddset(&events, SIGCHLD);
  sigaddset(&events, END_REQUEST);
  const struct timespec patience = {.tv_sec = SECONDS_FOR_ORPHANS};
  bool is_running = true, has_succeeded = false;
  int status;
  pid_t ended;
  while ((ended = waitpid(-1, &status, WNOHANG | __WALL)) >= 0) {
    if (ended == worker && is_running) {
      is_running = false;
      has_succeeded = status == 0;
    }
    if (ended > 0) continue;
    int event = sigtimedwait(&events, NULL, is_running ? NULL : &patience);
    if (event == END_REQUEST && is_running) kill(worker, SIGKILL);
    if (event < 0 && errno == EAGAIN) break;
  }
  _exit(has_succeeded ? 0 : 1);
}

int32_t eddy_worker_fork(int32_t errors) {
  sigset_t all, before;
  sigfillset(&all);
  pthread_sigmask(SIG_BLOCK, &all, &before);
  int32_t supervisor = eddy_fork(errors);
  if (supervisor == 0) {
    prctl(PR_SET_CHILD_SUBREAPER, 1);
    int32_t worker = eddy_fork(-1);
    if (worker < 0) _exit(1);
    if (worker > 0) supervise(worker);
  }
  pthread_sigmask(SIG_SETMASK, &before, NULL);
  return supervisor;
}

bool eddy_worker_end(int32_t supervisor) {
  kill(supervisor, END_REQUEST);
  int status = 1;
  int64_t result;
  EDDY_UNINTERRUPTED(result, waitpid(supervisor, &status, 0));
  return status == 0;
}

int32_t eddy_first_hang_up(const int32_t *pipes, int32_t count, int32_t timeout) {
  struct pollfd ends[count + 1];
  for (int32_t i = 0; i < count; i++) ends[i] = (struct pollfd){.fd = pipes[i]};
  (void)poll(ends, (nfds_t)count, timeout);
  for (int32_t i = 0; i < count; i++) {
    if (ends[i].revents != 0) return i;
  }
  return -1;
}
