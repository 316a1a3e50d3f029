// A node for the workload echo whose threads race. Each request starts two threads; if their race is lost, the node answers
// with another value. Each step of work is a system call at which threads can switch, which a log line is not.
#include "message.h"

#include <err.h>
#include <pthread.h>
#include <sys/random.h>

static void work(int steps) {
  while (steps-- > 0) {
    char byte;
    if (getrandom(&byte, 1, 0) < 0) err(1, "getrandom");
  }
}

static volatile bool is_broken;

// Both threads read the total, and write it later.
static volatile int total;

static void *add(void *unused) {
  work(20);
  int old = total;
  work(1);
  total = old + 1;
  work(20);
  return unused;
}

// One thread says that the data is there before it is. The other looks once.
static volatile bool is_published;
static volatile int data;

static void *publish(void *unused) {
  work(3);
  is_published = true;
  work(1);
  data = 7;
  return unused;
}

static void *consume(void *unused) {
  work(20);
  if (is_published && data != 7) is_broken = true;
  return unused;
}

// One thread uses a pointer that it has tested. The other takes it away for a moment.
static int value;
static int *volatile pointer;

static void *use(void *unused) {
  work(20);
  if (pointer != NULL) {
    work(1);
    if (pointer == NULL) is_broken = true;
  }
  return unused;
}

static void *exchange(void *unused) {
  work(20);
  pointer = NULL;
  work(1);
  pointer = &value;
  work(20);
  return unused;
}

// One thread needs what the other makes at once, but only after long work.
static volatile bool is_made;

static void *make(void *unused) {
  work(2);
  is_made = true;
  return unused;
}

static void *need(void *unused) {
  work(200);
  if (!is_made) is_broken = true;
  return unused;
}

static const struct {
  const char *name;
  void *(*first)(void *), *(*second)(void *);
} races[] = {{"update", add, add}, {"publication", publish, consume}, {"test", use, exchange}, {"start", make, need}};

static void race(const char *name) {
  is_broken = is_published = is_made = false;
  total = data = 0;
  pointer = &value;
  for (size_t i = 0; i < sizeof races / sizeof *races; i++) {
    if (strcmp(races[i].name, name) != 0) continue;
    pthread_t first, second;
    if (pthread_create(&first, NULL, races[i].first, NULL) != 0) errx(1, "pthread_create");
    if (pthread_create(&second, NULL, races[i].second, NULL) != 0) errx(1, "pthread_create");
    pthread_join(first, NULL);
    pthread_join(second, NULL);
    if (races[i].first == add && total != 2) is_broken = true;
    return;
  }
  errx(1, "there is no race %s", name);
}

int main(int argc, char **argv) {
  if (argc != 2) errx(1, "name a race");
  char *line = NULL;
  for (size_t size = 0; getline(&line, &size, stdin) >= 0;) {
    if (equals(field(line, "type"), "echo")) race(argv[1]);
    if (is_broken) {
      reply(field(line, "src"), "echo_ok", field(line, "msg_id"));
      fputs(",\"echo\":\"broken\"", stdout);
      end_message();
    } else {
      handle(line);
    }
  }
  free(line);
}
