/// The watch of simulated nodes: its thread, its hook in Swift's runtime and its stream for `print`. See CSteps.h.
#define _GNU_SOURCE
#include "CSteps.h"

#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

// The simulation's thread writes its place and the watching thread reads it. The order does not matter, because the place
// is only used when it has not changed for a second.
#define STORE(member, value) __atomic_store_n(&(member), (value), __ATOMIC_RELAXED)
#define LOAD(member) __atomic_load_n(&(member), __ATOMIC_RELAXED)

enum { LOOKS_PER_SECOND = 2 };

/// Guards the list of watches and `is_watching`.
static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static eddy_steps *watches;
static bool is_watching;
/// The watch whose node runs on this thread.
static _Thread_local eddy_steps *current;

// MARK: Steps that do not end

/// Whether the simulation has computed for the time of a look, or is blocked. On a busy machine, it may only wait for a CPU.
static bool has_spent_a_look(eddy_steps *steps) {
  char path[64], state = 0;
  long user = 0, system = 0, share = sysconf(_SC_CLK_TCK) / LOOKS_PER_SECOND;
  snprintf(path, sizeof path, "/proc/self/task/%d/stat", steps->thread_id);
  FILE *file = fopen(path, "re");
  if (file == NULL) return true;
  int count = fscanf(file, "%*d (%*[^)]) %c %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %ld %ld", &state, &user, &system);
  fclose(file);
  bool is_running = count == 3 && state == 'R' && steps->looks > 0;
  if (is_running && user + system < steps->ticks + share) return false;
  steps->ticks = is_running ? steps->ticks + share : user + system;
  return true;
}

static void look(eddy_steps *steps) {
  uint64_t count = LOAD(steps->count);
  eddy_place place = {LOAD(steps->place.node), LOAD(steps->place.phase), LOAD(steps->place.time)};
  bool is_stuck = count == steps->seen && (place.node >= 0 || place.phase >= 0);
  steps->seen = count;
  if (is_stuck && !has_spent_a_look(steps)) return;
  steps->looks = is_stuck ? steps->looks + 1 : 0;
  if (!is_stuck || steps->looks % LOOKS_PER_SECOND != 0) return;
  if (steps->events.stuck(steps->events.owner, place, steps->looks / LOOKS_PER_SECOND)) {
    pthread_kill(LOAD(steps->thread), SIGABRT);
  }
}

static void *watch(void *unused) {
  (void)unused;
  for (;;) {
    nanosleep(&(struct timespec){.tv_nsec = 1000000000 / LOOKS_PER_SECOND}, NULL);
    pthread_mutex_lock(&mutex);
    for (eddy_steps *steps = watches; steps != NULL; steps = steps->next) look(steps);
    pthread_mutex_unlock(&mutex);
  }
}

/// Without the thread, simulations run all the same.
static void start_watching(void) {
  sigset_t all, before;
  sigfillset(&all);
  // Swift's runtime suspends other threads by it while it prints a backtrace.
  sigdelset(&all, SIGPROF);
  pthread_sigmask(SIG_SETMASK, &all, &before);
  pthread_t thread;
  if (pthread_create(&thread, NULL, watch, NULL) == 0) pthread_detach(thread);
  pthread_sigmask(SIG_SETMASK, &before, NULL);
  is_watching = true;
}

static void lock(void) { pthread_mutex_lock(&mutex); }
static void unlock(void) { pthread_mutex_unlock(&mutex); }

/// A fork has only the thread that made it.
static void forget_threads(void) {
  watches = NULL;
  is_watching = false;
  unlock();
}

// MARK: Tasks

#define SWIFT_CALL __attribute__((swiftcall))
typedef SWIFT_CALL void (*enqueue_function)(void *job);
typedef SWIFT_CALL void (*enqueue_hook)(void *job, enqueue_function original);
/// Of Swift's runtime, which a program without tasks may lack.
extern enqueue_hook swift_task_enqueueGlobal_hook __attribute__((weak));
static enqueue_hook earlier_hook;

static SWIFT_CALL void enqueue(void *job, enqueue_function original) {
  if (current != NULL) {
    current->events.enqueued(current->events.owner, job);
  } else if (earlier_hook != NULL) {
    earlier_hook(job, original);
  } else {
    original(job);
  }
}

static void install(void) {
  pthread_atfork(lock, unlock, forget_threads);
  if (&swift_task_enqueueGlobal_hook == NULL) return;
  earlier_hook = swift_task_enqueueGlobal_hook;
  swift_task_enqueueGlobal_hook = enqueue;
}

// MARK: Output

static ssize_t write_output(void *unused, const char *bytes, size_t count) {
  (void)unused;
  if (current == NULL) return write(STDOUT_FILENO, bytes, count);
  current->events.printed(current->events.owner, bytes, count);
  return (ssize_t)count;
}

void eddy_steps_capture_output(void) {
  FILE *stream = fopencookie(NULL, "w", (cookie_io_functions_t){.write = write_output});
  if (stream == NULL) return;
  // A buffer would pass the end of one node's text on in the step of another.
  setvbuf(stream, NULL, _IONBF, 0);
  fflush(stdout);
  stdout = stream;
}

void eddy_steps_say(const char *text) {
  if (write(STDERR_FILENO, text, strlen(text)) < 0) {}
}

// MARK: A watch

eddy_steps *eddy_steps_open(eddy_step_events events) {
  static pthread_once_t once = PTHREAD_ONCE_INIT;
  pthread_once(&once, install);
  eddy_steps *steps = malloc(sizeof *steps);
  if (steps == NULL) abort();
  lock();
  *steps = (eddy_steps){.events = events, .place = {.node = -1, .phase = -1}, .thread_id = gettid(), .next = watches};
  watches = steps;
  if (!is_watching) start_watching();
  unlock();
  return steps;
}

void eddy_steps_close(eddy_steps *steps) {
  lock();
  eddy_steps **link = &watches;
  while (*link != NULL && *link != steps) link = &(*link)->next;
  if (*link != NULL) *link = steps->next;
  unlock();
  free(steps);
}

static void move(eddy_steps *steps, int64_t time) {
  STORE(steps->place.time, time);
  STORE(steps->thread, pthread_self());
  STORE(steps->count, steps->count + 1);
}

void eddy_steps_enter(eddy_steps *steps, int32_t node, int64_t time) {
  STORE(steps->place.node, node);
  move(steps, time);
  steps->outer = current;
  current = steps;
}

void eddy_steps_leave(eddy_steps *steps) {
  STORE(steps->place.node, -1);
  STORE(steps->count, steps->count + 1);
  current = steps->outer;
}

void eddy_steps_advance(eddy_steps *steps, int32_t phase, int64_t time) {
  STORE(steps->place.phase, phase);
  move(steps, time);
}

uint64_t eddy_steps_thread(void) { return (uint64_t)pthread_self(); }
