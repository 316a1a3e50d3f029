/// Stopping and continuing a child with several threads.
#define _GNU_SOURCE
#include "probe.h"

#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

static struct {
  atomic_int ticks, continues;
} *counts;

static void count_continue(int signal) { counts->continues += signal == SIGCONT; }

static void *tick(void *unused) {
  while (true) usleep(1000), counts->ticks++;
  return unused;
}

static void await_ticks(void) {
  for (int first = counts->ticks; counts->ticks < first + 4;) usleep(1000);
}

static int status_of(pid_t child, int options) {
  int status;
  return waitpid(child, &status, options) == child ? status : -2;
}

static bool is_shown_as_stopped(pid_t child) {
  char path[64], state = '?';
  snprintf(path, sizeof path, "/proc/%d/stat", child);
  FILE *file = fopen(path, "r");
  bool is_stopped = fscanf(file, "%*d %*s %c", &state) == 1 && state == 'T';
  fclose(file);
  return is_stopped;
}

static void stop_and_continue(pid_t child, int signal) {
  kill(child, signal);
  SHOW("stopped", status_of(child, WUNTRACED));
  SHOW("reported once", status_of(child, WUNTRACED | WNOHANG));
  int ticks = counts->ticks, continues = counts->continues;
  usleep(10000);
  SHOW("ticks while stopped", counts->ticks - ticks);
  SHOW("state T", is_shown_as_stopped(child));
  kill(child, SIGCONT);
  SHOW("continued", status_of(child, WCONTINUED));
  await_ticks();
  SHOW("state T", is_shown_as_stopped(child));
  AWAIT(counts->continues > continues);
  SHOW("handled", counts->continues);
}

void probe_jobs(void) {
  counts = mmap(NULL, sizeof *counts, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  pid_t child = fork();
  if (child == 0) {
    // SIGTSTP has no effect in an orphaned process group, which the parent's may be.
    setpgid(0, 0);
    signal(SIGTSTP, SIG_DFL);
    signal(SIGCONT, count_continue);
    raise(SIGSTOP);
    pthread_t thread;
    pthread_create(&thread, NULL, tick, NULL);
    tick(NULL);
  }
  SHOW("stopped itself", status_of(child, WUNTRACED));
  kill(child, SIGCONT);
  await_ticks();
  stop_and_continue(child, SIGSTOP);
  stop_and_continue(child, SIGTSTP);
  kill(child, SIGSTOP);
  SHOW("stopped", status_of(child, WUNTRACED));
  kill(child, SIGTERM);
  usleep(5000);
  SHOW("SIGTERM stays pending", status_of(child, WNOHANG));
  kill(child, SIGKILL);
  SHOW("killed", status_of(child, WUNTRACED | WCONTINUED));
}
