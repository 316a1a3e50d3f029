/// A program whose output shows the order of its threads, and which of them gets each signal. It differs from one real run
/// to the next. In virtual time it must not depend on the way in which threads are stopped.
#define _GNU_SOURCE
#include "probe.h"

#include <fcntl.h>
#include <linux/filter.h>
#include <linux/futex.h>
#include <linux/seccomp.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

enum { WORKERS = 4, ROUNDS = 40 };

static const char *scene;
static pthread_t workers[WORKERS];
/// The number of this thread; -1 for the first one.
static _Thread_local int self = -1;
static int word, zeros, pair[2], noisy[2];

static struct { int thread; const char *what; long result; } events[1 << 14];
static int event_count;

static void note(const char *what, long result) {
  int place = __atomic_fetch_add(&event_count, 1, __ATOMIC_RELAXED) % (int)(sizeof events / sizeof *events);
  events[place].thread = self, events[place].what = what, events[place].result = result < 0 ? -errno : result;
}

static void note_signal(int signal) { note("signal", signal); }

static void print_events(void) {
  for (int i = 0; i < event_count; i++) printf("%d %s %ld\n", events[i].thread, events[i].what, events[i].result);
  fflush(stdout);
}

static bool is(const char *name) { return strcmp(scene, name) == 0; }

static long nap(int count) {
  struct timespec time = milliseconds(count);
  return nanosleep(&time, NULL);
}

/// Reads, and notes if the register of the sixth argument has changed.
static long read_with_care(int descriptor, void *bytes, size_t count) {
#if defined(__x86_64__)
  register uint64_t sixth __asm__("r9") = 7;
  long result = SYS_read;
  __asm__ volatile("syscall" : "+a"(result), "+r"(sixth) : "D"(descriptor), "S"(bytes), "d"(count) : "rcx", "r11", "memory");
  if (sixth != 7) note("changed register", 0);
  return result < 0 ? (errno = (int)-result, -1) : result;
#else
  return read(descriptor, bytes, count);
#endif
}

static void start_child(void) {
  pid_t child = fork();
  if (child == 0) {
    for (int i = 0; i < 3; i++) nap(1);
    if (is("crash")) raise(SIGTERM);
    if (is("stop")) raise(SIGSTOP), nap(1);
    _exit(0);
  }
  if (is("killed") || is("stop")) nap(is("stop") ? 4 : 1), kill(child, is("stop") ? SIGCONT : SIGKILL);
}

static void install_filter(unsigned flags) {
  struct sock_filter filter[] = {
      BPF_STMT(BPF_LD | BPF_W | BPF_ABS, 0), BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_sched_yield, 0, 1),
      BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | EDOM), BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW)};
  struct sock_fprog program = {sizeof filter / sizeof *filter, filter};
  note("filter", syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, flags, &program));
}

/// Does what the scene is named for.
static void act(int round) {
  static char bytes[300000];
  if (is("kill")) kill(getpid(), SIGUSR1), kill(getpid(), SIGUSR2);
  if (is("tgkill")) pthread_kill(workers[0], round % 2 == 0 ? SIGUSR1 : SIGUSR2);
  if (is("continue")) kill(getpid(), SIGCONT);
  if (is("timer")) ualarm(1500, 0);
  if (is("child") || is("crash") || is("killed") || is("stop")) start_child();
  if (is("filter") && round == 10) install_filter(SECCOMP_FILTER_FLAG_TSYNC);
  if (is("attempts")) note("send", send(pair[1], bytes, sizeof bytes, 0));
  if (is("exec") && round == 20) print_events(), execl("/proc/self/exe", "probe", "turns", "kill", NULL);
  if (is("input")) {
    fcntl(noisy[0], F_SETOWN, getpid());
    fcntl(noisy[0], F_SETFL, O_ASYNC);
    note("write", write(noisy[1], "x", 1));
  }
  if (is("statistics")) {
    int file = open("/proc/self/statm", O_RDONLY);
    note("statistics", read_with_care(file, bytes, 1) == 1 && bytes[0] == '0');
    close(file);
  }
}

static void *work(void *number) {
  self = (int)(intptr_t)number;
  char bytes[20000];
  for (int round = 0; round < ROUNDS; round++) {
    if (self == 2 && round % 5 == 0) act(round);
    struct timespec time = milliseconds(2);
    switch ((round + self) % 4) {
      case 0: note("wait", syscall(SYS_futex, &word, FUTEX_WAIT_PRIVATE, 0, &time, NULL, 0)); break;
      case 1: note("wake", syscall(SYS_futex, &word, FUTEX_WAKE_PRIVATE, 1, NULL, NULL, 0)); break;
      case 2: note("sleep", nap(1)), note("yield", sched_yield()); break;
      default: note("poll", poll(NULL, 0, 1));
    }
    // A pending signal makes this read short.
    for (int i = 0; i < 3; i++) note("read", read_with_care(zeros, bytes, sizeof bytes));
  }
  return NULL;
}

/// The number of this process's filters; 0 if the kernel does not say.
static int count_filters(int status) {
  char text[4096] = {0};
  const char *line = pread(status, text, sizeof text - 1, 0) > 0 ? strstr(text, "_filters:") : NULL;
  return line == NULL ? 0 : atoi(line + strlen("_filters:"));
}

static void *receive(void *nothing) {
  static char bytes[100000];
  self = WORKERS;
  while (true) note("receive", recv(pair[0], bytes, sizeof bytes, MSG_WAITALL));
  return nothing;
}

void show_turns(const char *name) {
  scene = name;
  zeros = open("/dev/zero", O_RDONLY);
  if (socketpair(AF_UNIX, SOCK_STREAM, 0, pair) < 0 || pipe(noisy) < 0) exit(1);
  const int signals[] = {SIGUSR1, SIGUSR2, SIGALRM, SIGCHLD, SIGIO};
  for (size_t i = 0; i < sizeof signals / sizeof *signals; i++) {
    sigaction(signals[i], &(struct sigaction){.sa_handler = note_signal, .sa_flags = i % 2 == 0 ? 0 : SA_RESTART}, NULL);
  }
  if (is("listener")) install_filter(SECCOMP_FILTER_FLAG_NEW_LISTENER);
  // The kernel refuses a listener to a process that has no room for its descriptor.
  int status = open("/proc/self/status", O_RDONLY);
  if (is("full")) setrlimit(RLIMIT_NOFILE, &(struct rlimit){(rlim_t)status, (rlim_t)status});
  pthread_t receiver;
  pthread_create(&receiver, NULL, receive, NULL);
  for (intptr_t i = 0; i < WORKERS; i++) pthread_create(&workers[i], NULL, work, (void *)i);
  for (int i = WORKERS - 1; i >= 0; i--) pthread_join(workers[i], NULL);
  print_events();
  printf("%d\n", count_filters(status));
  exit(0);
}
