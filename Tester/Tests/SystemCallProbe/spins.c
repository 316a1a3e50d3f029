// Threads that wait or compute without system calls.
#define _GNU_SOURCE
#include "probe.h"

#include <pthread.h>
#include <sched.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <time.h>

static atomic_long flag;
static volatile long counter;
static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static pthread_spinlock_t spin_lock;

static long nanoseconds(void) {
  struct timespec time;
  clock_gettime(CLOCK_MONOTONIC, &time);
  return time.tv_sec * 1000000000 + time.tv_nsec;
}

static void take_turns(long side) {
  for (int i = 0; i < 20; i++) {
    while (flag != side) {}
    flag = !side;
  }
}

/// Like MongoDB, it counts its attempts.
static void poll_under_mutex(long side) {
  if (side) usleep(20000);
  for (long seen = 0; seen == 0;) {
    flag++;
    pthread_mutex_lock(&mutex);
    seen = counter += side;
    pthread_mutex_unlock(&mutex);
  }
}

static void poll_under_two_mutexes(long side) {
  static pthread_mutex_t inner = PTHREAD_MUTEX_INITIALIZER;
  if (side) usleep(2000);
  for (long seen = 0; seen == 0;) {
    if (flag++ > 2000000) abort();
    pthread_mutex_lock(&mutex);
    pthread_mutex_lock(&inner);
    seen = counter += side;
    pthread_mutex_unlock(&inner);
    pthread_mutex_unlock(&mutex);
  }
}

static void wait_long_under_mutex(long side) {
  if (side) sleep(30);
  for (long seen = 0; seen == 0;) {
    pthread_mutex_lock(&mutex);
    seen = counter += side;
    pthread_mutex_unlock(&mutex);
  }
}

static void count_locks(long side) {
  for (long i = 0; !side && i < 25000000; i++) {
    pthread_mutex_lock(&mutex);
    pthread_mutex_unlock(&mutex);
  }
}

static void count_locks_in_memory(long side) {
  while (!side && counter++ < 25000000) {
    pthread_mutex_lock(&mutex);
    pthread_mutex_unlock(&mutex);
  }
}

static void poll_under_spin_lock(long side) {
  for (long seen = 0; seen == 0;) {
    pthread_spin_lock(&spin_lock);
    seen = counter += side;
    pthread_spin_unlock(&spin_lock);
  }
}

static void set_flag(int signal) { flag = signal; }

/// A single step must leave the handler and the mask of SIGTRAP as they are.
static void wait_for_signal(long side) {
  static pthread_t waiter;
  if (side) {
    usleep(20000);
    pthread_kill(waiter, SIGUSR1);
    return;
  }
  waiter = pthread_self();
  sigset_t mask;
  sigemptyset(&mask);
  sigaddset(&mask, SIGTRAP);
  pthread_sigmask(SIG_BLOCK, &mask, NULL);
  signal(SIGTRAP, set_flag);
  signal(SIGUSR1, set_flag);
  while (flag == 0) {}
  pthread_sigmask(SIG_BLOCK, NULL, &mask);
  if (!sigismember(&mask, SIGTRAP) || signal(SIGTRAP, SIG_DFL) != set_flag) abort();
}

/// The registers repeat, but the memory does not. So the other thread must not get a turn.
static void count_in_memory(long side) {
  if (side && counter != 0) abort();
  if (side) return;
  counter = 10000000;
#if defined(__x86_64__)
  __asm__ volatile("1: lock decq %0; jnz 1b" : "+m"(counter) : : "cc");
#endif
}

static void count_while_waiting(long side) {
  if (side) flag = 1;
  while (flag == 0) counter++;
}

static void calibrate(long side) {
  for (int round = 0; round < 10; round++) {
    // As in .NET, the second measurement starts with the size of the first.
    for (long size = 1, passed = 0; passed < 2; size *= 2) {
      if (size > 4000000) abort();
      const long start = nanoseconds();
      for (long i = 0; i < size; i++) counter += side ? sched_getcpu() : 1;
      passed += nanoseconds() - start > 1000;
    }
  }
}

/// Only a patched read takes so little virtual time. The counter must also end a loop that waits for it.
static void read_counter(long side) {
#if defined(__x86_64__)
  uint64_t start = 0, last = 0;
  for (int count = 0; side ? last - start < 5000000 : count < 10000; count++) {
    uint64_t low, high;
    __asm__ volatile("rdtsc; shlq $32, %%rdx" : "=a"(low), "=d"(high) : : "cc");
    if ((high | low) <= last) abort();
    last = high | low;
    if (count == 0) start = last;
  }
#endif
}

/// The code is where a program has it that is not position-independent.
static void read_counter_at_low_address(long side) {
  if (side) return;
  void *page = mmap((void *)0x300000, 4096, PROT_READ | PROT_WRITE | PROT_EXEC, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  if (page != (void *)0x300000) abort();
  // rdtsc; shl $32, %rdx; ret
  memcpy(page, "\x0F\x31\x48\xC1\xE2\x20\xC3", 7);
  for (int count = 0; count < 10000; count++) ((void (*)(void))page)();
}

static void (*body)(long side);

static void *run_second_side(void *unused) {
  body(1);
  return unused;
}

void show_spins(const char *scene) {
  static const struct {
    const char *name;
    void (*body)(long);
  } scenes[] = {
      {"turns", take_turns},       {"mutex", poll_under_mutex}, {"spin-lock", poll_under_spin_lock}, {"signal", wait_for_signal},
      {"memory", count_in_memory}, {"calibrate", calibrate},    {"counter", count_while_waiting},
      {"rdtsc", read_counter},     {"low-rdtsc", read_counter_at_low_address}, {"nested", poll_under_two_mutexes},
      {"long-wait", wait_long_under_mutex}, {"count-locks", count_locks}, {"count-locks-in-memory", count_locks_in_memory},
  };
  for (size_t i = 0; i < sizeof scenes / sizeof *scenes; i++) {
    if (strcmp(scene, scenes[i].name) == 0) body = scenes[i].body;
  }
  pthread_spin_init(&spin_lock, PTHREAD_PROCESS_PRIVATE);
  const long start = nanoseconds();
  pthread_t thread;
  pthread_create(&thread, NULL, run_second_side, NULL);
  body(0);
  pthread_join(thread, NULL);
  printf("%ld\n", nanoseconds() - start);
  exit(EXIT_SUCCESS);
}
