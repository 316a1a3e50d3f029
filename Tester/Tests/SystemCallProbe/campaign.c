#define _GNU_SOURCE
#include "probe.h"
#include "tsc.h"

#include <errno.h>
#include <poll.h>
#include <pthread.h>
#include <semaphore.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/select.h>
#include <sys/timerfd.h>
#include <sys/wait.h>
#include <unistd.h>

// Threads that spin, sleep, lock, signal, pass values and start processes, in an order that follows from a seed. Whatever
// the schedule is, what they print is the same: sums, counts, and whether each wait was long enough.

enum { MOST_THREADS = 6, PHASES = 3, STEPS = 8, LOCKS = 3 };

typedef struct {
  int number;
  uint64_t random;
  pthread_t thread;
  /// How many waits ended too soon, or with another result than they must.
  int mistakes;
  /// The answers of the server, and the codes of ended children.
  long sum;
  int answers[2];
} worker;

static worker workers[MOST_THREADS];
static int thread_count;
static pthread_barrier_t barrier;
static pthread_mutex_t locks[LOCKS];
static long counters[LOCKS], additions;
static pthread_rwlock_t shared = PTHREAD_RWLOCK_INITIALIZER;
static sem_t never;
static int questions[2];
static atomic_int sent, taken;

/// The next number below `limit` (splitmix64).
static int draw(worker *self, int limit) {
  uint64_t z = self->random += 0x9E3779B97F4A7C15;
  z = (z ^ z >> 30) * 0xBF58476D1CE4E5B9;
  z = (z ^ z >> 27) * 0x94D049BB133111EB;
  return (int)((z ^ z >> 31) % (uint64_t)limit);
}

static void take_signal(int signal) {
  (void)signal;
  atomic_fetch_add(&taken, 1);
}

static struct timespec after(clockid_t clock, int count) {
  int64_t time = now_of(clock) + count * 1000000LL;
  return (struct timespec){time / 1000000000, time % 1000000000};
}

// MARK: Steps

/// Looks at a clock until a time has come.
static void spin(worker *self, int count) {
  static const clockid_t clocks[] = {CLOCK_MONOTONIC, CLOCK_REALTIME, CLOCK_BOOTTIME, CLOCK_MONOTONIC_RAW};
  clockid_t clock = clocks[draw(self, 4)];
  bool counts = draw(self, 4) == 0;
  uint64_t counter = counts ? __rdtsc() : 0;
  for (int64_t end = now_of(clock) + count * 1000000LL; now_of(clock) < end;) {}
  if (counts && __rdtsc() <= counter) self->mistakes++;
}

/// Waits for a time in one of many ways. Signals may interrupt it.
static void wait_for(worker *self, int count) {
  int64_t start = now_of(CLOCK_MONOTONIC);
  struct timespec rest = milliseconds(count), until = after(CLOCK_REALTIME, count);
  struct epoll_event event;
  struct itimerspec once = {.it_value = rest};
  uint64_t expirations;
  int way = draw(self, 8), descriptor = -1;
  if (way == 4) descriptor = epoll_create1(0);
  if (way == 5) descriptor = timerfd_create(CLOCK_MONOTONIC, 0), timerfd_settime(descriptor, 0, &once, NULL);
  while (!has_passed(start, count)) {
    int result = 0;
    if (way == 0) result = nanosleep(&rest, &rest);
    if (way == 1) result = clock_nanosleep(CLOCK_REALTIME, TIMER_ABSTIME, &until, NULL);
    if (way == 2) result = poll(NULL, 0, count);
    if (way == 3) result = select(0, NULL, NULL, NULL, &(struct timeval){.tv_usec = count * 1000});
    if (way == 4) result = epoll_wait(descriptor, &event, 1, count);
    if (way == 5) result = (int)read(descriptor, &expirations, 8);
    if (way == 6) result = sem_timedwait(&never, &until);
    if (way == 7) result = ppoll(NULL, 0, &rest, NULL);
    // A call that was not interrupted has waited long enough.
    bool is_interrupted = (result < 0 && errno == EINTR) || (way == 1 && result == EINTR);
    if (!is_interrupted && !has_passed(start, count)) self->mistakes++;
  }
  if (descriptor >= 0) close(descriptor);
}

/// Adds to a counter under its lock, with something else between the two halves.
static void add(worker *self) {
  int lock = draw(self, LOCKS);
  if (draw(self, 3) == 0) {
    struct timespec until = after(CLOCK_REALTIME, 20000);
    if (pthread_mutex_timedlock(&locks[lock], &until) != 0) self->mistakes++;
  } else {
    pthread_mutex_lock(&locks[lock]);
  }
  long before = counters[lock];
  if (draw(self, 2) == 0) spin(self, 1);
  else if (draw(self, 2) == 0) wait_for(self, 1);
  else sched_yield();
  counters[lock] = before + 1;
  pthread_mutex_unlock(&locks[lock]);
  pthread_rwlock_wrlock(&shared);
  additions++;
  pthread_rwlock_unlock(&shared);
}

/// Sends a signal that queues: none is lost.
static void disturb(worker *self) {
  atomic_fetch_add(&sent, 1);
  pthread_kill(workers[draw(self, thread_count)].thread, SIGRTMIN + 3);
}

/// Asks the server, and waits for its answer.
static void ask(worker *self) {
  int question[2] = {self->number, draw(self, 1000)}, answer = 0;
  if (write(questions[1], question, sizeof question) != sizeof question) self->mistakes++;
  struct pollfd polled = {.fd = self->answers[0], .events = POLLIN};
  if (draw(self, 2) == 0) while (poll(&polled, 1, -1) < 0) {}
  while (read(self->answers[0], &answer, sizeof answer) < 0 && errno == EINTR) {}
  if (answer != 2 * question[1] + 1) self->mistakes++;
  self->sum += answer;
}

static void *serve(void *unused) {
  int question[2];
  while (true) {
    ssize_t count = read(questions[0], question, sizeof question);
    if (count < 0 && errno == EINTR) continue;
    if (count <= 0) return unused;
    int answer = 2 * question[1] + 1;
    if (write(workers[question[0]].answers[1], &answer, sizeof answer) < 0) return unused;
  }
}

/// Starts a process, and waits for its end.
static void start(worker *self) {
  int code = draw(self, 100), delay = draw(self, 3), status = 0;
  pid_t pid = fork();
  if (pid == 0) {
    int64_t begin = now_of(CLOCK_MONOTONIC);
    while (!has_passed(begin, delay)) {}
    _exit(code);
  }
  while (waitpid(pid, &status, 0) < 0 && errno == EINTR) {}
  if (!WIFEXITED(status) || WEXITSTATUS(status) != code) self->mistakes++;
  self->sum += code;
}

// MARK: The program

static void *work(void *context) {
  worker *self = context;
  for (int phase = 0; phase < PHASES; phase++) {
    pthread_barrier_wait(&barrier);
    for (int i = 0; i < STEPS; i++) {
      switch (draw(self, 9)) {
        case 0: case 1: spin(self, 1 + draw(self, 3)); break;
        case 2: case 3: wait_for(self, 1 + draw(self, 5)); break;
        case 4: case 5: add(self); break;
        case 6: disturb(self); break;
        case 7: ask(self); break;
        default: if (draw(self, 3) == 0) start(self); else sched_yield();
      }
    }
  }
  pthread_barrier_wait(&barrier);
  // All signals have been sent.
  while (atomic_load(&taken) < atomic_load(&sent)) wait_for(self, 1);
  pthread_barrier_wait(&barrier);
  return NULL;
}

void run_campaign(uint64_t seed) {
  worker first = {.random = seed};
  thread_count = 2 + draw(&first, MOST_THREADS - 1);
  struct sigaction action = {.sa_handler = take_signal, .sa_flags = draw(&first, 2) == 0 ? SA_RESTART : 0};
  sigaction(SIGRTMIN + 3, &action, NULL);
  pthread_barrier_init(&barrier, NULL, (unsigned)thread_count);
  sem_init(&never, 0, 0);
  pthread_mutexattr_t attributes;
  pthread_mutexattr_init(&attributes);
  for (int i = 0; i < LOCKS; i++) {
    if (i == 1) pthread_mutexattr_setrobust(&attributes, PTHREAD_MUTEX_ROBUST);
    pthread_mutex_init(&locks[i], &attributes);
  }
  pthread_t server;
  if (pipe(questions) < 0) return;
  for (int i = 0; i < thread_count; i++) {
    workers[i] = (worker){.number = i, .random = (uint64_t)draw(&first, 1 << 30)};
    if (pipe(workers[i].answers) < 0) return;
  }
  pthread_create(&server, NULL, serve, NULL);
  for (int i = 0; i < thread_count; i++) pthread_create(&workers[i].thread, NULL, work, &workers[i]);
  for (int i = 0; i < thread_count; i++) {
    SHOW("join", pthread_join(workers[i].thread, NULL));
    printf("sum %ld, mistakes %d\n", workers[i].sum, workers[i].mistakes);
  }
  close(questions[1]);
  SHOW("join of the server", pthread_join(server, NULL));
  printf("counted %ld of %ld, signals %d of %d\n", counters[0] + counters[1] + counters[2], additions, taken, sent);
}
