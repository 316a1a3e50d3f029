#define _GNU_SOURCE
#include "probe.h"
#include "tsc.h"

#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <sys/epoll.h>
#include <sys/select.h>
#include <sys/signalfd.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

static volatile int handled;
static pthread_t main_thread;

static void handle(int signal) {
  (void)signal;
  handled++;
}

static void install(int flags) {
  struct sigaction action = {.sa_handler = handle, .sa_flags = flags};
  sigaction(SIGUSR1, &action, NULL);
}

/// Sends the main thread a signal after 20 ms, and writes a byte into a pipe after 20 ms more.
static void *disturb(void *descriptor) {
  let_others_wait(20);
  pthread_kill(main_thread, SIGUSR1);
  let_others_wait(20);
  if (descriptor != NULL) {
    ssize_t written = write((int)(intptr_t)descriptor, "x", 1);
    (void)written;
  }
  return NULL;
}

static pthread_t disturbance(int descriptor) {
  pthread_t thread;
  pthread_create(&thread, NULL, disturb, (void *)(intptr_t)descriptor);
  return thread;
}

static void probe_interruptions(int flags) {
  install(flags);
  int ends[2];
  if (pipe(ends) < 0) return;
  char byte;
  handled = 0;
  pthread_t thread = disturbance(ends[1]);
  SHOW("read", read(ends[0], &byte, 1));
  printf("handled %d\n", handled);
  pthread_join(thread, NULL);
  struct timespec time = milliseconds(unreached(100)), rest = {0};
  thread = disturbance(0);
  SHOW("nanosleep", nanosleep(&time, &rest));
  int64_t left = rest.tv_sec * 1000000000LL + rest.tv_nsec;
  printf("left: %d\n", left > 0 && left < unreached(90) * 1000000LL);
  pthread_join(thread, NULL);
  struct pollfd polled = {.fd = -1};
  thread = disturbance(0);
  SHOW("poll", poll(&polled, 1, unreached(100)));
  pthread_join(thread, NULL);
  thread = disturbance(0);
  SHOW("pause", pause());
  pthread_join(thread, NULL);
  printf("handled %d\n", handled);
  close(ends[0]), close(ends[1]);
}

/// Calls that exchange the mask while they wait: a blocked signal is let in, another is kept out.
static void probe_masks(void) {
  sigset_t none, usual;
  sigemptyset(&none), sigemptyset(&usual), sigaddset(&usual, SIGUSR1);
  struct timespec timeout;
  struct epoll_event event;
  int epoll = epoll_create1(0);
  for (int is_let_in = 0; is_let_in < 2; is_let_in++) {
    pthread_sigmask(is_let_in ? SIG_BLOCK : SIG_UNBLOCK, &usual, NULL);
    const sigset_t *mask = is_let_in ? &none : &usual;
    int limit = is_let_in ? unreached(60) : 60;
    timeout = milliseconds(limit);
    for (int call = 0; call < 3; call++) {
      handled = 0;
      pthread_t thread = disturbance(0);
      if (call == 0) SHOW("ppoll with a mask", ppoll(NULL, 0, &timeout, mask));
      if (call == 1) SHOW("pselect with a mask", pselect(0, NULL, NULL, NULL, &timeout, mask));
      if (call == 2) SHOW("epoll_pwait with a mask", epoll_pwait(epoll, &event, 1, limit, mask));
      AWAIT(handled > 0);
      printf("handled %d\n", handled);
      pthread_join(thread, NULL);
    }
  }
  raise(SIGUSR1);
  handled = 0;
  SHOW("ppoll with a signal that waits", ppoll(NULL, 0, &timeout, &none));
  printf("handled %d\n", handled);
  close(epoll);
}

/// Reads a signal from a descriptor of signalfd. Returns its number.
static int next_signal(int descriptor) {
  struct signalfd_siginfo info;
  return read(descriptor, &info, sizeof info) == sizeof info ? (int)info.ssi_signo : -1;
}

/// Blocked signals that are read from a descriptor.
static void probe_descriptors(void) {
  sigset_t usual;
  sigemptyset(&usual), sigaddset(&usual, SIGUSR1), sigaddset(&usual, SIGALRM);
  pthread_sigmask(SIG_BLOCK, &usual, NULL);
  int descriptor = signalfd(-1, &usual, SFD_CLOEXEC), epoll = epoll_create1(0);
  struct pollfd polled = {.fd = descriptor, .events = POLLIN};
  struct epoll_event event = {.events = EPOLLIN, .data.u32 = 9};
  SHOW("poll without a signal", poll(&polled, 1, 10));
  pthread_t thread = disturbance(0);
  SHOW("poll for a signal", poll(&polled, 1, -1));
  printf("found %x, signal %d\n", polled.revents, next_signal(descriptor) == SIGUSR1);
  pthread_join(thread, NULL);
  thread = disturbance(0);
  printf("read: %d\n", next_signal(descriptor) == SIGUSR1);
  pthread_join(thread, NULL);
  SHOW("epoll_ctl", epoll_ctl(epoll, EPOLL_CTL_ADD, descriptor, &event));
  for (int i = 0; i < 2; i++) {
    SHOW("epoll_wait without a signal", epoll_wait(epoll, &event, 1, 10));
    thread = disturbance(0);
    SHOW("epoll_wait for a signal", epoll_wait(epoll, &event, 1, -1));
    printf("found %x %u, signal %d\n", event.events, event.data.u32, next_signal(descriptor) == SIGUSR1);
    pthread_join(thread, NULL);
  }
  // One that a timer sends while no thread runs.
  alarm(1);
  SHOW("epoll_wait for an alarm", epoll_wait(epoll, &event, 1, -1));
  printf("signal %d\n", next_signal(descriptor) == SIGALRM);
  pthread_sigmask(SIG_UNBLOCK, &usual, NULL);
  close(descriptor), close(epoll);
}

/// Reads of the counter while the signal is blocked that forbidden instructions raise.
static void probe_faults(void) {
  struct sigaction action = {.sa_handler = handle}, now;
  sigaction(SIGSEGV, &action, NULL);
  sigset_t fault, mask;
  sigemptyset(&fault), sigaddset(&fault, SIGSEGV);
  pthread_sigmask(SIG_BLOCK, &fault, NULL);
  uint64_t counter = __rdtsc();
  printf("the counter counts: %d\n", __rdtsc() >= counter);
  pthread_sigmask(SIG_UNBLOCK, &fault, &mask);
  sigaction(SIGSEGV, NULL, &now);
  printf("blocked: %d, handler: %d\n", sigismember(&mask, SIGSEGV), now.sa_handler == handle);
  handled = 0;
  raise(SIGSEGV);
  printf("handled %d\n", handled);
  signal(SIGSEGV, SIG_DFL);
}

void probe_signals(void) {
  main_thread = pthread_self();
  printf("without SA_RESTART\n");
  probe_interruptions(0);
  printf("with SA_RESTART\n");
  probe_interruptions(SA_RESTART);

  handled = 0;
  SHOW("raise", raise(SIGUSR1));
  SHOW("kill", kill(getpid(), SIGUSR1));
  printf("handled %d\n", handled);

  sigset_t blocked, none;
  sigemptyset(&none), sigemptyset(&blocked), sigaddset(&blocked, SIGUSR1);
  pthread_sigmask(SIG_BLOCK, &blocked, NULL);
  struct timespec timeout = milliseconds(20);
  SHOW("sigtimedwait for nothing", sigtimedwait(&blocked, NULL, &timeout));
  pthread_t thread = disturbance(0);
  SHOW("sigwaitinfo", sigwaitinfo(&blocked, NULL));
  pthread_join(thread, NULL);
  handled = 0;
  thread = disturbance(0);
  SHOW("sigsuspend", sigsuspend(&none));
  printf("handled %d\n", handled);
  pthread_join(thread, NULL);
  // One that waits already.
  raise(SIGUSR1);
  SHOW("sigsuspend at once", sigsuspend(&none));
  raise(SIGUSR1);
  SHOW("sigtimedwait at once", sigtimedwait(&blocked, NULL, &timeout));
  pthread_sigmask(SIG_UNBLOCK, &blocked, NULL);
  signal(SIGUSR1, SIG_IGN);
  SHOW("an ignored signal", kill(getpid(), SIGUSR1));
  SHOW("kill of no process", kill(999999, 0));
  install(0);
  probe_masks();
  probe_descriptors();
  probe_faults();
}
