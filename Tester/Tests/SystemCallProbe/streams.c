#define _GNU_SOURCE
#include "sockets.h"

#include <fcntl.h>
#include <linux/tcp.h>
#include <pthread.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <sys/sendfile.h>
#include <sys/time.h>
#include <sys/uio.h>
#include <sys/wait.h>
#include <unistd.h>

/// More than the buffers of a connection hold.
enum { large = 12 << 20 };

void show_text(const char *name, ssize_t count, const char *bytes) {
  if (count < 0) printf("%s: %s\n", name, strerrorname_np(errno));
  else printf("%s: %zd '%.*s'\n", name, count, (int)count, bytes);
}

static void probe_reading(void) {
  int ends[2];
  char bytes[16] = {0};
  join(ends);
  SHOW("recv of nothing", recv(ends[1], bytes, 8, MSG_DONTWAIT));
  SHOW("send", send(ends[0], "abcdef", 6, 0));
  settle();
  int waiting = -1;
  SHOW("FIONREAD", ioctl(ends[1], FIONREAD, &waiting));
  printf("waiting: %d\n", waiting);
  show_text("peek", recv(ends[1], bytes, 4, MSG_PEEK), bytes);
  show_text("recv", recv(ends[1], bytes, 2, 0), bytes);
  show_text("peek at more", recv(ends[1], bytes, 16, MSG_PEEK | MSG_DONTWAIT), bytes);
  struct iovec parts[] = {{bytes, 1}, {bytes + 8, 8}};
  struct sockaddr_in name = {.sin_port = 7};
  struct msghdr message = {.msg_name = &name, .msg_namelen = sizeof name, .msg_iov = parts, .msg_iovlen = 2};
  SHOW("recvmsg", recvmsg(ends[1], &message, 0));
  printf("%c %.3s, name %u, flags %x\n", bytes[0], bytes + 8, message.msg_namelen, message.msg_flags);
  SHOW("send", send(ends[0], "ghij", 4, MSG_MORE | MSG_NOSIGNAL));
  SHOW("send", send(ends[0], "kl", 2, 0));
  show_text("recv of all", recv(ends[1], bytes, 6, MSG_WAITALL), bytes);
  SHOW("send of nothing", send(ends[0], "", 0, 0));
  SHOW("recv of nothing", recv(ends[1], bytes, 8, MSG_DONTWAIT));
  SHOW("recv without room", recv(ends[1], bytes, 0, MSG_DONTWAIT));
  SHOW("send from nowhere", send(ends[0], (char *)8, 5, 0));
  SHOW("send", send(ends[0], "mnopq", 5, 0));
  socklen_t size = sizeof name;
  show_text("recvfrom", recvfrom(ends[1], bytes, 8, 0, &name, &size), bytes);
  printf("name: %u\n", size);
  SHOW("sendto with an address", sendto(ends[0], "x", 1, 0, &name, sizeof name));
  show_text("readv", readv(ends[1], parts, 1), bytes);
  close(ends[0]), close(ends[1]);
}

/// Sends the same number of bytes again and again, with a pause before each.
static void *send_slowly(void *socket) {
  for (int i = 0; i < 4; i++) {
    settle();
    if (send((int)(intptr_t)socket, "abc", 3, 0) != 3) perror("send");
  }
  return NULL;
}

static void probe_waits(void) {
  int ends[2];
  char bytes[16] = {0};
  join(ends);
  pthread_t thread;
  pthread_create(&thread, NULL, send_slowly, (void *)(intptr_t)ends[0]);
  show_text("recv of all", recv(ends[1], bytes, 12, MSG_WAITALL), bytes);
  pthread_join(thread, NULL);

  struct timeval timeout = {.tv_usec = 20000};
  SHOW("setsockopt", setsockopt(ends[1], SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof timeout));
  int64_t start = now_of(CLOCK_MONOTONIC);
  SHOW("recv with a timeout", recv(ends[1], bytes, 8, 0));
  printf("waited: %d\n", has_passed(start, 20));
  SHOW("send", send(ends[0], "abc", 3, 0));
  start = now_of(CLOCK_MONOTONIC);
  show_text("recv of all, with a timeout", recv(ends[1], bytes, 12, MSG_WAITALL), bytes);
  printf("waited: %d\n", has_passed(start, 20));
  int server = listener();
  SHOW("setsockopt", setsockopt(server, SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof timeout));
  start = now_of(CLOCK_MONOTONIC);
  SHOW("accept with a timeout", accept(server, NULL, NULL));
  printf("waited: %d\n", has_passed(start, 20));
  close(ends[0]), close(ends[1]), close(server);
}

/// Sends two bytes after 100 ms, with SIGALRM blocked: the signal is for the thread that waits.
static void *send_later(void *socket) {
  sigset_t alarm;
  sigemptyset(&alarm);
  sigaddset(&alarm, SIGALRM);
  pthread_sigmask(SIG_BLOCK, &alarm, NULL);
  let_others_wait(100);
  return (void *)(intptr_t)send((int)(intptr_t)socket, "hi", 2, 0);
}

static void ignore(int signal) { (void)signal; }

/// Calls that a signal interrupts, and one that goes on after it.
static void probe_interruptions(void) {
  int ends[2], server = listener();
  char bytes[8];
  join(ends);
  struct sigaction ignored = {.sa_handler = ignore}, before;
  struct itimerval soon = {.it_value.tv_usec = 20000};
  sigaction(SIGALRM, &ignored, &before);
  interrupt_next_wait();
  SHOW("recv that is interrupted", recv(ends[1], bytes, 8, 0));
  interrupt_next_wait();
  SHOW("accept that is interrupted", accept(server, NULL, NULL));
  send(ends[0], "abc", 3, 0);
  interrupt_next_wait();
  SHOW("recv of all that is interrupted", recv(ends[1], bytes, 8, MSG_WAITALL));
  ignored.sa_flags = SA_RESTART;
  sigaction(SIGALRM, &ignored, NULL);
  pthread_t thread;
  pthread_create(&thread, NULL, send_later, (void *)(intptr_t)ends[0]);
  setitimer(ITIMER_REAL, &soon, NULL);
  SHOW("recv that goes on", recv(ends[1], bytes, 8, 0));
  pthread_join(thread, NULL);
  // With a timeout it never does.
  struct timeval timeout = {.tv_sec = unreached(1000) / 1000};
  setsockopt(ends[1], SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof timeout);
  interrupt_next_wait();
  SHOW("recv with a timeout", recv(ends[1], bytes, 8, 0));
  sigaction(SIGALRM, &before, NULL);
  close(ends[0]), close(ends[1]), close(server);
}

// MARK: Large writes

/// Reads all that comes, 64 KiB at a time, with pauses. Returns the number of bytes, or -1 if one is wrong.
static void *read_slowly(void *socket) {
  char *bytes = malloc(1 << 16);
  int64_t sum = 0;
  for (ssize_t count; (count = read((int)(intptr_t)socket, bytes, 1 << 16)) > 0; sum += count) {
    for (ssize_t i = 0; i < count; i++) {
      if (bytes[i] != (char)((sum + i) % 251)) return (void *)-1;
    }
    if (sum % 7 == 0) settle();
  }
  free(bytes);
  return (void *)sum;
}

static char *numbered_bytes(void) {
  char *bytes = malloc(large);
  for (int i = 0; i < large; i++) bytes[i] = (char)(i % 251);
  return bytes;
}

/// A call that waits until all of it is written, however slow the reader is.
static void probe_large_writes(void) {
  char *bytes = numbered_bytes();
  for (int way = 0; way < 4; way++) {
    int ends[2];
    join(ends);
    pthread_t reader;
    pthread_create(&reader, NULL, read_slowly, (void *)(intptr_t)ends[1]);
    struct iovec parts[] = {{bytes, 5 << 20}, {bytes + (5 << 20), 1}, {bytes + (5 << 20) + 1, large - (5 << 20) - 1}};
    struct msghdr message = {.msg_iov = parts, .msg_iovlen = 3};
    switch (way) {
    case 0: SHOW("write", write(ends[0], bytes, large)); break;
    case 1: SHOW("writev", writev(ends[0], parts, 3)); break;
    case 2: SHOW("sendmsg", sendmsg(ends[0], &message, 0)); break;
    default: SHOW("send", send(ends[0], bytes, large, MSG_NOSIGNAL));
    }
    SHOW("shutdown", shutdown(ends[0], SHUT_WR));
    void *count;
    pthread_join(reader, &count);
    printf("read: %lld\n", (long long)(intptr_t)count);
    close(ends[0]), close(ends[1]);
  }
  free(bytes);
}

/// Whether the peer has acknowledged all that was sent, and has closed its window. Until then, Linux's timers can make room.
static bool is_stalled(int socket) {
  struct tcp_info state = {0};
  getsockopt(socket, IPPROTO_TCP, TCP_INFO, &state, &(socklen_t){sizeof state});
  return state.tcpi_unacked == 0 && state.tcpi_snd_wnd == 0;
}

ssize_t fill_connection(int socket) {
  static const char bytes[1 << 18];
  ssize_t count, sum = 0;
  for (int quiet = 0; quiet < 10; quiet++) {
    settle();
    if (is_real_time && !is_stalled(socket)) quiet = 0;
    for (; (count = write(socket, bytes, sizeof bytes)) > 0; quiet = 0) sum += count;
  }
  return sum;
}

static void probe_full_buffers(void) {
  int ends[2];
  char *bytes = numbered_bytes();
  join(ends);
  fcntl(ends[0], F_SETFL, O_NONBLOCK);
  ssize_t count, sum = fill_connection(ends[0]);
  printf("full: %s, more than 100 KB: %d\n", strerrorname_np(errno), sum > 100000);
  show_events("a full one", ends[0]);
  SHOW("send that does not wait", send(ends[0], bytes, 1, MSG_DONTWAIT));
  ssize_t left = sum;
  while (left > 0 && (count = read(ends[1], bytes, large)) > 0) left -= count;
  printf("read all: %d\n", left == 0);
  show_events("an empty one", ends[0]);

  fcntl(ends[0], F_SETFL, 0);
  struct timeval timeout = {.tv_usec = 20000};
  SHOW("setsockopt", setsockopt(ends[0], SOL_SOCKET, SO_SNDTIMEO, &timeout, sizeof timeout));
  int64_t start = now_of(CLOCK_MONOTONIC);
  sum = 0;
  while ((count = write(ends[0], bytes, large)) > 0) sum += count;
  printf("full: %s, more than 100 KB: %d\n", strerrorname_np(errno), sum > 100000);
  printf("waited: %d\n", has_passed(start, 20));
  close(ends[1]);
  close(ends[0]), free(bytes);
}

/// What proxies do: bytes go from one socket to another by way of a pipe.
static void probe_proxies(void) {
  int from[2], to[2], between[2];
  char bytes[8];
  join(from), join(to);
  if (pipe(between) < 0) return;
  fcntl(from[1], F_SETFL, O_NONBLOCK);
  SHOW("splice of nothing", splice(from[1], NULL, between[1], NULL, 1 << 16, SPLICE_F_NONBLOCK));
  SHOW("send", send(from[0], "abcdef", 6, 0));
  settle();
  SHOW("splice", splice(from[1], NULL, between[1], NULL, 1 << 16, SPLICE_F_NONBLOCK));
  SHOW("splice", splice(between[0], NULL, to[0], NULL, 6, SPLICE_F_NONBLOCK));
  show_text("recv", recv(to[1], bytes, 8, 0), bytes);
  int file = open("/etc/passwd", O_RDONLY);
  SHOW("sendfile", sendfile(to[0], file, NULL, 5));
  SHOW("recv", recv(to[1], bytes, 8, 0));
  close(file), close(from[0]);
  settle();
  SHOW("splice of the end", splice(from[1], NULL, between[1], NULL, 1 << 16, 0));
  close(from[1]), close(to[0]), close(to[1]), close(between[0]), close(between[1]);
}

// MARK: Descriptors

static void probe_copies(void) {
  int ends[2];
  char bytes[8];
  join(ends);
  int copy = dup(ends[0]);
  close(ends[0]);
  show_events("one of two is closed", ends[1]);
  SHOW("send", send(copy, "x", 1, 0));
  show_text("recv", recv(ends[1], bytes, 8, 0), bytes);
  printf("has a peer: %d\n", peer_port_of(copy) == port_of(ends[1]));
  pid_t child = fork();
  if (child == 0) {
    close(ends[1]);
    _exit(send(copy, "child", 5, 0) == 5 ? 3 : 4);
  }
  int status = 0;
  close(copy);
  waitpid(child, &status, 0);
  printf("child: %d\n", WEXITSTATUS(status));
  show_text("recv", recv(ends[1], bytes, 8, 0), bytes);
  SHOW("recv of the end", recv(ends[1], bytes, 8, 0));
  close(ends[1]);
}

/// Several processes accept from one socket, as servers with workers do.
static void probe_workers(void) {
  int server = listener(), sum = 0;
  struct sockaddr_in address = loopback(port_of(server));
  pid_t workers[3];
  for (int i = 0; i < 3; i++) {
    workers[i] = fork();
    if (workers[i] != 0) continue;
    int client = accept(server, NULL, NULL);
    char byte = 0;
    _exit(read(client, &byte, 1) == 1 && write(client, "!", 1) == 1 ? byte : 99);
  }
  for (int i = 0; i < 3; i++) {
    int client = socket(AF_INET, SOCK_STREAM, 0);
    char byte = (char)(1 << i);
    SHOW("connect", connect(client, &address, sizeof address));
    SHOW("send", send(client, &byte, 1, 0));
    SHOW("recv", recv(client, &byte, 1, 0));
    SHOW("recv of the end", recv(client, &byte, 1, 0));
    close(client);
  }
  for (int i = 0; i < 3; i++) {
    int status;
    waitpid(workers[i], &status, 0);
    sum += WEXITSTATUS(status);
  }
  printf("workers: %d\n", sum);
  close(server);
}

void probe_streams(void) {
  probe_reading();
  probe_waits();
  probe_interruptions();
  probe_large_writes();
  probe_full_buffers();
  probe_proxies();
  probe_copies();
  probe_workers();
}
