// A test, a server or a Maelstrom node that ends as it is told: actor ROLE ENDING [BOOT_ID...]
// With boot IDs, it ends that way only on those machines. A machine's boot ID follows from the seed.
#include <netdb.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;

static void *take_lock(void *unused) {
  pthread_mutex_lock(&lock);
  return unused;
}

static void end(const char *ending) {
  if (strcmp(ending, "failure") == 0) exit(1);
  if (strcmp(ending, "crash") == 0) abort();
  while (strcmp(ending, "hang") == 0) sleep(100);
  if (strcmp(ending, "deadlock") != 0) return;
  pthread_t thread;
  take_lock(NULL);
  pthread_create(&thread, NULL, take_lock, NULL);
  pthread_join(thread, NULL);
}

static void serve(void) {
  struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(7000)};
  int listener = socket(AF_INET, SOCK_STREAM, 0);
  if (bind(listener, (struct sockaddr *)&address, sizeof address) < 0 || listen(listener, 8) < 0) exit(2);
  for (char request[64];;) {
    int peer = accept(listener, NULL, NULL);
    if (read(peer, request, sizeof request) > 0) dprintf(peer, "+OK\r\n");
    close(peer);
  }
}

/// Speaks like a client of Redis, so that --suite has faults to try.
static void call(void) {
  struct addrinfo *address;
  char reply[16];
  int peer = socket(AF_INET, SOCK_STREAM, 0);
  if (getaddrinfo("db", "7000", NULL, &address) != 0 || connect(peer, address->ai_addr, address->ai_addrlen) < 0) return;
  if (dprintf(peer, "*2\r\n$4\r\nINCR\r\n$1\r\na\r\n") <= 0 || read(peer, reply, sizeof reply) <= 0) exit(1);
  close(peer);
}

/// Answers `init`, and then the requests of the workload unique-ids.
static void answer(const char *ending) {
  char line[1000], client[16];
  for (int count = 0; fgets(line, sizeof line, stdin) != NULL; count++) {
    sscanf(strstr(line, "\"src\""), "\"src\":\"%15[^\"]", client);
    printf("{\"src\":\"n0\",\"dest\":\"%s\",\"body\":{\"in_reply_to\":%d,", client, atoi(strstr(line, "\"msg_id\":") + 9));
    printf(count == 0 ? "\"type\":\"init_ok\"}}\n" : "\"type\":\"generate_ok\",\"id\":%d}}\n", count);
    fflush(stdout);
    if (count == 3) end(ending);
  }
}

int main(int count, char **words) {
  char boot[40];
  if (fscanf(fopen("/proc/sys/kernel/random/boot_id", "r"), "%39s", boot) != 1) return 2;
  fprintf(stderr, "boot %s\n", boot);
  signal(SIGPIPE, SIG_IGN);
  const char *role = words[1], *ending = count == 3 ? words[2] : "pass";
  for (int i = 3; i < count; i++) {
    if (strcmp(words[i], boot) == 0) ending = words[2];
  }
  if (strcmp(role, "node") == 0) answer(ending);
  usleep(strcmp(role, "server") == 0 ? 100000 : 1000000);
  if (strcmp(role, "client") == 0) call();
  end(ending);
  if (strcmp(role, "server") == 0) serve();
}
