// A test, a server or a Maelstrom node that ends as it is told: actor ROLE ENDING [BOOT_ID...]
// With boot IDs, it ends that way only on those machines. A machine's boot ID follows from the seed.
// Some endings only write something or make a mistake, and the program then goes on.
#include <dlfcn.h>
#include <fcntl.h>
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

static int shared;

static void *count_up(void *unused) {
  shared++;
  return unused;
}

/// Passes each line to the library of the SDKs.
static void use_library(void *library, char *text) {
  void (*send)(const char *, size_t) = (void (*)(const char *, size_t))dlsym(library, "fuzz_json_data");
  for (char *line = strtok(text, "\n"); line != NULL; line = strtok(NULL, "\n")) send(line, strlen(line));
}

/// Carries out an ending CHANNEL:TEXT. In the text, `|` stands for a newline, and `*` for two million letters.
static void say(const char *ending) {
  static char text[3000000];
  char *next = text;
  for (const char *letter = strchr(ending, ':') + 1; *letter != 0; letter++) {
    size_t count = *letter == '*' ? 2000000 : 1;
    next = (char *)memset(next, *letter == '|' ? '\n' : *letter, count) + count;
  }
  *next = 0;
  // Like an SDK, it falls back from the library to the file, and does nothing without both.
  void *library = strncmp(ending, "library:", 8) == 0 ? dlopen("/usr/lib/libvoidstar.so", RTLD_NOW) : NULL;
  if (library != NULL) return use_library(library, text);
  const char *path = getenv("ANTITHESIS_SDK_LOCAL_OUTPUT");
  FILE *stream = strncmp(ending, "stdout:", 7) == 0 ? stdout : stderr;
  if (strncmp(ending, "std", 3) != 0) stream = fopen(path == NULL ? "/dev/null" : path, "a");
  // Eddy checks a Raft state when the program next waits.
  for (char *line = text; *line != 0; line = next, usleep(1000)) {
    next = line + strcspn(line, "\n");
    if (*next != 0) next++;
    fwrite(line, 1, (size_t)(next - line), stream);
    fflush(stream);
  }
}

/// Carries out an ending write=DIRECTORY or sync=DIRECTORY, up to a comma. Crashes if an earlier write is gone.
static void store(const char *ending) {
  const char *directory = strtok(strdup(strchr(ending, '=') + 1), ",");
  char letter;
  int file = openat(open(directory, O_RDONLY), "value", O_RDWR | O_CREAT, 0644);
  if (access("written", F_OK) == 0 && read(file, &letter, 1) != 1) abort();
  if (pwrite(file, "a", 1, 0) != 1) exit(2);
  if (ending[0] == 's') sync();
  close(creat("written", 0644));
}

static void end(const char *ending) {
  if (ending[0] == '+') ending++;
  if (strchr(ending, ':') != NULL) return say(ending);
  if (strchr(ending, '=') != NULL) return store(ending);
  if (strcmp(ending, "overflow") == 0) shared = strdup(ending)[strlen(ending) + 1];
  if (strcmp(ending, "failure") == 0) exit(1);
  if (strcmp(ending, "crash") == 0) abort();
  while (strcmp(ending, "hang") == 0) sleep(100);
  pthread_t thread;
  if (strcmp(ending, "race") == 0) {
    pthread_create(&thread, NULL, count_up, NULL);
    usleep(10000);
    count_up(NULL);
    pthread_join(thread, NULL);
  }
  if (strcmp(ending, "deadlock") != 0) return;
  take_lock(NULL);
  pthread_create(&thread, NULL, take_lock, NULL);
  pthread_join(thread, NULL);
}

/// Carries out the ending before each reply.
static void serve(const char *ending) {
  struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(7000)};
  int listener = socket(AF_INET, SOCK_STREAM, 0);
  setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
  if (bind(listener, (struct sockaddr *)&address, sizeof address) < 0 || listen(listener, 8) < 0) exit(2);
  for (char request[64];;) {
    int peer = accept(listener, NULL, NULL);
    if (read(peer, request, sizeof request) > 0) {
      end(ending);
      dprintf(peer, "+OK\r\n");
    }
    close(peer);
  }
}

/// Speaks like a client of Redis, so that --suite has faults to try. Returns -1 if the connection breaks.
static int call(void) {
  struct addrinfo *address;
  char reply[16];
  int peer = socket(AF_INET, SOCK_STREAM, 0);
  if (getaddrinfo("db", "7000", NULL, &address) != 0 || connect(peer, address->ai_addr, address->ai_addrlen) < 0) return 0;
  if (dprintf(peer, "*2\r\n$4\r\nINCR\r\n$1\r\na\r\n") <= 0 || read(peer, reply, sizeof reply) <= 0) return -1;
  return close(peer);
}

/// Answers `init`, and then the requests of the workload unique-ids.
static void answer(const char *ending) {
  char line[1000], client[16];
  for (int count = 0; fgets(line, sizeof line, stdin) != NULL; count++) {
    sscanf(strstr(line, "\"src\""), "\"src\":\"%15[^\"]", client);
    int number = atoi(strstr(line, "\"msg_id\":") + 9);
    printf("{\"src\":\"n0\",\"dest\":\"%s\",\"body\":{\"in_reply_to\":%d,", client, number);
    if (strstr(line, "\"init\"") != NULL) {
      puts("\"type\":\"init_ok\"}}");
    } else if (strcmp(ending, "errors") == 0 && count > 3) {
      puts("\"type\":\"error\",\"code\":11}}");
    } else {
      printf("\"type\":\"generate_ok\",\"id\":%d}}\n", strcmp(ending, "repeat") == 0 ? 0 : atoi(client + 1) * 1000 + number);
    }
    fflush(stdout);
    if (count == 3) end(ending);
  }
}

/// Acts after one second. A caller then calls the server, and again at the end. An ending with `+` follows the first call.
static void run_for_three_seconds(const char *role, const char *ending) {
  sleep(1);
  if (ending[0] != '+') end(ending);
  if (strcmp(role, "caller") == 0 && call() < 0) puts("\nconnection lost"), exit(1);
  if (ending[0] == '+') end(ending);
  sleep(2);
  if (strcmp(role, "caller") == 0 && call() < 0) puts("\nconnection lost"), exit(1);
}

/// The server of adapter.py, with which it talks through files.
static void run_as_child(const char *ending) {
  close(creat("started", 0644));
  while (access("asked", F_OK) != 0) usleep(10000);
  end(ending);
  close(creat("answered", 0644));
  for (;;) sleep(100);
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
  if (strcmp(role, "responder") == 0) serve(ending);
  if (strcmp(role, "once") == 0) return end(ending), 0;
  if (strcmp(role, "child") == 0) run_as_child(ending);
  if (strcmp(role, "caller") == 0 || strcmp(role, "loner") == 0) return run_for_three_seconds(role, ending), 0;
  usleep(strcmp(role, "server") == 0 ? 100000 : 1000000);
  if (strcmp(role, "client") == 0 && call() < 0) puts("\nconnection lost"), exit(1);
  end(ending);
  if (strcmp(role, "server") == 0) serve("pass");
}
