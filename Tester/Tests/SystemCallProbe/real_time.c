/// Keeps the order of events in real time, however late a thread runs.
#define _GNU_SOURCE
#include "sockets.h"

#include <fcntl.h>
#include <glob.h>
#include <pthread.h>
#include <sched.h>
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

/// A UDP socket that is connected to itself; -1 before `watch_packets`.
static int marker = -1;

void watch_packets(void) {
  cpu_set_t cpus;
  CPU_ZERO(&cpus);
  CPU_SET(sched_getcpu(), &cpus);
  sched_setaffinity(0, sizeof cpus, &cpus);
  int made = socket(AF_INET, SOCK_DGRAM | SOCK_NONBLOCK, 0);
  struct sockaddr_in address = loopback(0);
  if (bind(made, &address, sizeof address) < 0) perror("marker");
  address = loopback(port_of(made));
  if (connect(made, &address, sizeof address) < 0) perror("marker");
  // The probes keep their descriptor numbers.
  marker = fcntl(made, F_DUPFD_CLOEXEC, 500);
  close(made);
}

void await_packets(void) {
  int error = errno;
  // One marker for each packet of a handshake. The thread does not sleep, because `let_others_wait` would count that.
  for (int i = 0; i < 3 && marker >= 0 && send(marker, "", 0, 0) == 0; i++) {
    while (recv(marker, NULL, 0, 0) < 0) sched_yield();
  }
  errno = error;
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
