/// Keeps the order of events in real time, however late a thread runs.
#define _GNU_SOURCE
#include "probe.h"

#include <glob.h>
#include <pthread.h>
#include <signal.h>
#include <sys/time.h>

bool is_real_time;

static int count_awake_threads(pid_t process) {
  char pattern[64];
  snprintf(pattern, sizeof pattern, "/proc/%d/task/*/stat", process);
  glob_t paths;
  if (glob(pattern, 0, NULL, &paths) != 0) return 0;
  int count = 0;
  for (size_t i = 0; i < paths.gl_pathc; i++) {
    FILE *file = fopen(paths.gl_pathv[i], "r");
    if (file == NULL) continue;
    char state;
    count += fscanf(file, "%*d %*s %c", &state) == 1 && state != 'S' && state != 'Z';
    fclose(file);
  }
  globfree(&paths);
  return count;
}

void await_process(pid_t process) { AWAIT(count_awake_threads(process) == 0); }

void let_others_wait(int count) {
  struct timespec delay = milliseconds(count);
  AWAIT(count_awake_threads(getpid()) <= 1);
  nanosleep(&delay, NULL);
  AWAIT(count_awake_threads(getpid()) <= 1);
}

static void *interrupt(void *thread) {
  let_others_wait(20);
  pthread_kill((pthread_t)thread, SIGALRM);
  return NULL;
}

void interrupt_next_wait(void) {
  pthread_t thread;
  if (!is_real_time) {
    setitimer(ITIMER_REAL, &(struct itimerval){.it_value.tv_usec = 20000}, NULL);
  } else if (pthread_create(&thread, NULL, interrupt, (void *)pthread_self()) == 0) {
    pthread_detach(thread);
  }
}
