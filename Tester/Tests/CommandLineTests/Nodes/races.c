// Scenes with threads, which the first argument selects. Those that begin with "safe" are correct.
#define _GNU_SOURCE
#include <assert.h>
#include <pthread.h>
#include <semaphore.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/timerfd.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

static atomic_int next, traps, stage;
static atomic_flag spin_lock;
static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static sem_t ready;
static int timer, ends[2];

static pthread_t start(void *(*body)(void *)) {
  pthread_t thread;
  pthread_create(&thread, NULL, body, NULL);
  return thread;
}

static void run_twice(void *(*body)(void *)) {
  const pthread_t first = start(body), second = start(body);
  pthread_join(first, NULL);
  pthread_join(second, NULL);
}

static void *draw(void *result) {
  next = next + 1;
  return result;
}

static void *draw_with_mutex(void *result) {
  for (int i = 0; i < 1000; i++) {
    pthread_mutex_lock(&mutex);
    draw(NULL);
    pthread_mutex_unlock(&mutex);
  }
  return result;
}

static void *draw_with_spin_lock(void *result) {
  while (atomic_flag_test_and_set(&spin_lock)) continue;
  draw(NULL);
  atomic_flag_clear(&spin_lock);
  return result;
}

static void *draw_with_counting_lock(void *result) {
  while (atomic_flag_test_and_set(&spin_lock)) stage++;
  draw(NULL);
  atomic_flag_clear(&spin_lock);
  return result;
}

static void *draw_in_second_case(void *result) {
  static void *const cases[] = {&&first, &&second};
  for (int turn = 0; turn < 2; turn++) {
    goto *cases[turn];
  second:
    __builtin_ia32_rdtsc();
    next = next + 1;
  first:
    usleep(1000);
  }
  return result;
}

static void *draw_without_signals(void *result) {
  sigset_t all;
  sigfillset(&all);
  pthread_sigmask(SIG_BLOCK, &all, NULL);
  return draw_with_mutex(result);
}

static void count_trap(int signal) { traps += signal == SIGTRAP; }

static void *expect_first_stage(void *result) {
  assert(stage == 0);
  return result;
}

static void *post_then_store(void *result) {
  sem_post(&ready);
  stage = 1;
  return result;
}

static void *write_then_set_timer(void *result) {
  assert(write(ends[1], "", 1) == 1);
  timerfd_settime(timer, 0, &(struct itimerspec){.it_value.tv_sec = 9}, NULL);
  return result;
}

static long microseconds(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return now.tv_sec * 1000000 + now.tv_nsec / 1000;
}

int main(int count, char **arguments) {
  const char *scene = count > 1 ? arguments[1] : "";
  if (strcmp(scene, "exit") == 0) {
    start(expect_first_stage);
    stage = 1;
  } else if (strcmp(scene, "futex") == 0) {
    sem_init(&ready, 0, 0);
    start(post_then_store);
    sem_wait(&ready);
    assert(stage == 1);
  } else if (strcmp(scene, "pipe") == 0) {
    char byte;
    struct itimerspec left;
    timer = timerfd_create(CLOCK_MONOTONIC, 0);
    assert(pipe(ends) == 0);
    start(write_then_set_timer);
    assert(read(ends[0], &byte, 1) == 1);
    timerfd_gettime(timer, &left);
    assert(left.it_value.tv_sec > 0);
  } else if (strcmp(scene, "main") == 0) {
    stage = 1;
    const pthread_t thread = start(expect_first_stage);
    stage = 0;
    pthread_join(thread, NULL);
  } else if (strcmp(scene, "exec") == 0) {
    execl(arguments[0], arguments[0], NULL);
  } else if (strcmp(scene, "fork") == 0 && fork() != 0) {
    int status;
    wait(&status);
    return WIFSIGNALED(status) && WTERMSIG(status) == SIGABRT;
  } else if (strcmp(scene, "safe-deadline") == 0) {
    const long before = microseconds();
    run_twice(draw_with_mutex);
    assert(next == 2000 && microseconds() - before < 10000);
  } else if (strcmp(scene, "safe-spin") == 0) {
    run_twice(draw_with_spin_lock);
    assert(next == 2);
  } else if (strcmp(scene, "safe-counting") == 0) {
    run_twice(draw_with_counting_lock);
  } else if (strcmp(scene, "safe-polling") == 0) {
    char byte;
    assert(pipe(ends) == 0);
    start(draw);
    for (int round = 0; next == 0; round++) assert(round < 2000 && write(ends[1], "", 1) == 1 && read(ends[0], &byte, 1) == 1);
  } else if (strcmp(scene, "safe-signals") == 0) {
    signal(SIGTRAP, count_trap);
    run_twice(draw_without_signals);
    raise(SIGTRAP);
    assert(traps == 1);
  } else if (strcmp(scene, "safe-children") == 0) {
    const pthread_t thread = start(draw_with_mutex);
    int status;
    if (fork() == 0) _exit(draw(NULL) != NULL);
    assert(wait(&status) > 0 && status == 0 && system("exit 0") == 0);
    pthread_join(thread, NULL);
  } else if (strcmp(scene, "safe-private") == 0) {
    prctl(PR_SET_DUMPABLE, 0);
    run_twice(draw_with_mutex);
  } else if (strcmp(scene, "safe-other-user") == 0) {
    assert(setuid(1000) == 0);
    run_twice(draw_with_mutex);
  } else if (strcmp(scene, "safe-other-user-sleeping") == 0) {
    assert(setuid(1000) == 0 && usleep(1000) == 0);
  } else if (strcmp(scene, "safe-other-user-exec") == 0) {
    assert(setuid(1000) == 0 && execl("/bin/true", "true", NULL) == 0);
  } else if (strcmp(scene, "safe-unreadable-code") == 0) {
    extern char etext[];
    char *page = (char *)((size_t)draw_with_mutex & -4096UL);
    assert(mprotect(page, (size_t)(etext - page), PROT_EXEC) == 0);
    run_twice(draw_with_mutex);
  } else if (strcmp(scene, "safe-ignoring") == 0) {
    run_twice(draw_with_mutex);
    assert(signal(SIGTRAP, SIG_DFL) == SIG_IGN);
  } else {
    run_twice(strcmp(scene, "switch") == 0 ? draw_in_second_case : draw);
    assert(next == 2);
  }
  return 0;
}
