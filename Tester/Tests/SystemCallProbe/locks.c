/// Threads that take locks and make no system call in between.
#define _GNU_SOURCE
#include "probe.h"

#include <pthread.h>
#include <stdlib.h>
#include <unistd.h>

static pthread_mutex_t locks[2] = {PTHREAD_MUTEX_INITIALIZER, PTHREAD_MUTEX_INITIALIZER};
static long count;

/// Counts how often the lock passes from one thread to the other.
static void *alternate(void *side) {
  static intptr_t owner = -1;
  for (int i = 0; i < 200000; i++) {
    pthread_mutex_lock(&locks[0]);
    if (owner == !side) count++;
    owner = (intptr_t)side;
    pthread_mutex_unlock(&locks[0]);
  }
  return NULL;
}

/// Takes both locks in the opposite order of the other thread, and counts the deadlocks.
static void *invert(void *side) {
  pthread_mutex_t *first = &locks[(intptr_t)side], *second = &locks[!side];
  for (int i = 0; i < 100; i++) {
    const struct timespec deadline = {time(NULL) + 2, 0};
    pthread_mutex_lock(first);
    int error = pthread_mutex_timedlock(second, &deadline);
    if (error == 0) pthread_mutex_unlock(second);
    if (error == ETIMEDOUT) count++;
    pthread_mutex_unlock(first);
  }
  return NULL;
}

/// One thread polls the count, which the other sets after a sleep.
static void *poll_count(void *side) {
  if (side != NULL) usleep(1000);
  for (long seen = 0; seen == 0;) {
    pthread_mutex_lock(&locks[0]);
    seen = count += (intptr_t)side;
    pthread_mutex_unlock(&locks[0]);
  }
  return NULL;
}

void show_locks(const char *scene) {
  void *(*body)(void *) = strcmp(scene, "invert") == 0 ? invert : strcmp(scene, "poll") == 0 ? poll_count : alternate;
  pthread_t threads[2];
  for (intptr_t side = 0; side < 2; side++) pthread_create(&threads[side], NULL, body, (void *)side);
  for (int side = 0; side < 2; side++) pthread_join(threads[side], NULL);
  printf("%ld\n", count);
  exit(EXIT_SUCCESS);
}
