#define _GNU_SOURCE
#include "CProcess.h"
#include "eddy_result.h"

#include <sched.h>
#include <signal.h>
#include <string.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <sys/resource.h>
#include <time.h>
#include <unistd.h>

int32_t eddy_process_id(void) { return getpid(); }

char *const *eddy_environment(void) { return environ; }

int32_t eddy_set_variable(const char *name, const char *value) {
  return (int32_t)eddy_result_of(setenv(name, value, true));
}

void eddy_remove_variable(const char *name) {
  char *value = getenv(name);
  if (value != NULL) memset(value, 0, strlen(value));
  unsetenv(name);
}

int32_t eddy_change_directory(const char *path) { return (int32_t)eddy_result_of(chdir(path)); }

int32_t eddy_processor_count(void) {
  cpu_set_t processors;
  return sched_getaffinity(0, sizeof processors, &processors) < 0 ? 1 : CPU_COUNT(&processors);
}

int32_t eddy_allowed_processors(int32_t *numbers, int32_t capacity) {
  cpu_set_t allowed;
  int current = sched_getcpu();
  if (current < 0 || sched_getaffinity(0, sizeof allowed, &allowed) < 0) return -errno;
  int32_t count = 0;
  for (int step = 0; step < CPU_SETSIZE && count < capacity; step++) {
    int processor = (current + step) % CPU_SETSIZE;
    if (CPU_ISSET(processor, &allowed)) numbers[count++] = processor;
  }
  return count;
}

int32_t eddy_raise_descriptor_limit(void) {
  struct rlimit limit;
  if (getrlimit(RLIMIT_NOFILE, &limit) < 0) return -errno;
  limit.rlim_cur = limit.rlim_max;
  return (int32_t)eddy_result_of(setrlimit(RLIMIT_NOFILE, &limit));
}

int64_t eddy_resident_memory(int32_t process) {
  char path[32];
  snprintf(path, sizeof path, "/proc/%d/statm", process);
  FILE *file = fopen(path, "re");
  if (file == NULL) return -errno;
  long pages = 0;
  // The size comes first, then what is resident, in pages.
  bool is_read = fscanf(file, "%*d %ld", &pages) == 1;
  fclose(file);
  return is_read ? pages * sysconf(_SC_PAGESIZE) : -ESRCH;
}

int32_t eddy_terminal_width(int32_t fd) {
  struct winsize size;
  return ioctl(fd, TIOCGWINSZ, &size) < 0 ? -errno : size.ws_col;
}

void eddy_ignore_sigxfsz(void) { signal(SIGXFSZ, SIG_IGN); }

static pid_t announcer;

static void announce(int32_t number) {
  const char *text = number == SIGINT    ? "The run was interrupted by signal 2 (SIGINT).\n"
                     : number == SIGTERM ? "The run was interrupted by signal 15 (SIGTERM).\n"
                                         : "The run was interrupted by signal 1 (SIGHUP).\n";
  // A fork inherits the handler.
  if (getpid() == announcer && write(STDERR_FILENO, text, strlen(text)) < 0) {}
  // The default disposition is back, and ends this process when the handler returns.
  raise(number);
}

void eddy_announce_interruptions(void) {
  announcer = getpid();
  struct sigaction action = {.sa_handler = announce, .sa_flags = SA_RESETHAND};
  sigaction(SIGINT, &action, NULL);
  sigaction(SIGTERM, &action, NULL);
  // Under nohup, the run outlives its terminal.
  struct sigaction earlier;
  sigaction(SIGHUP, NULL, &earlier);
  if (earlier.sa_handler != SIG_IGN) sigaction(SIGHUP, &action, NULL);
}

enum { INTERRUPTION_COUNT = 3, SECONDS_TO_STORE = 20 };
static const int interruptions[INTERRUPTION_COUNT] = {SIGINT, SIGTERM, SIGHUP};
static struct sigaction earlier_actions[INTERRUPTION_COUNT];
static volatile sig_atomic_t deferred_signal, seconds_to_stop;
static timer_t grace_timer;

static void end_after(int seconds) {
  struct itimerspec grace = {.it_value = {.tv_sec = seconds}};
  timer_settime(grace_timer, 0, &grace, NULL);
}

/// A second signal changes nothing, because timeout(1) sends its signal twice.
static void defer_signal(int number, siginfo_t *info, void *context) {
  (void)context;
  if (getpid() != announcer || info->si_code == SI_TIMER) {
    if (deferred_signal != 0) number = deferred_signal;
    signal(number, SIG_DFL);
    announce(number);
  } else if (deferred_signal == 0) {
    deferred_signal = number;
    end_after(seconds_to_stop);
  }
}

bool eddy_defer_interruptions(int32_t seconds) {
  seconds_to_stop = seconds;
  struct sigevent event = {.sigev_notify = SIGEV_SIGNAL, .sigev_signo = SIGTERM};
  if (timer_create(CLOCK_MONOTONIC, &event, &grace_timer) < 0) return false;
  announcer = getpid();
  struct sigaction action = {.sa_sigaction = defer_signal, .sa_flags = SA_SIGINFO | SA_RESTART};
  for (int i = 0; i < INTERRUPTION_COUNT; i++) {
    sigaction(interruptions[i], NULL, &earlier_actions[i]);
    bool is_under_nohup = interruptions[i] == SIGHUP && earlier_actions[i].sa_handler == SIG_IGN;
    if (!is_under_nohup) sigaction(interruptions[i], &action, NULL);
  }
  return true;
}

int32_t eddy_deferred_interruption(void) { return deferred_signal; }

void eddy_end_deferral(void) {
  if (deferred_signal != 0) {
    end_after(SECONDS_TO_STORE);
    return;
  }
  for (int i = 0; i < INTERRUPTION_COUNT; i++) sigaction(interruptions[i], &earlier_actions[i], NULL);
  timer_delete(grace_timer);
}

int32_t eddy_execute(const char *path, char *const arguments[]) {
  signal(SIGPIPE, SIG_DFL);
  signal(SIGXFSZ, SIG_DFL);
  execv(path, arguments);
  return -errno;
}

size_t eddy_format_time(int64_t seconds, const char *format, char *text, size_t capacity) {
  time_t time = seconds;
  struct tm fields;
  return gmtime_r(&time, &fields) ? strftime(text, capacity, format, &fields) : 0;
}
