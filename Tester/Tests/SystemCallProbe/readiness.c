#define _GNU_SOURCE
#include "sockets.h"

#include <fcntl.h>
#include <netinet/tcp.h>
#include <pthread.h>
#include <signal.h>
#include <sys/epoll.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/sendfile.h>
#include <unistd.h>

// When a socket of TCP is ready, and where else it differs from a Unix socket.

static char much[1 << 20];

/// Prints the events that have come.
static void show_edges(const char *name, int epoll) {
  struct epoll_event found = {0};
  settle();
  epoll_wait(epoll, &found, 1, 0);
  printf("%s: %x\n", name, found.events);
}

static void probe_edges(void) {
  int ends[2], epoll = epoll_create1(0), file = memfd_create("sent", 0);
  join(ends);
  fcntl(ends[0], F_SETFL, O_NONBLOCK), fcntl(ends[1], F_SETFL, O_NONBLOCK);
  epoll_ctl(epoll, EPOLL_CTL_ADD, ends[0], &(struct epoll_event){.events = EPOLLIN | EPOLLOUT | EPOLLET});
  show_edges("at first", epoll);
  SHOW("write", write(ends[0], "x", 1));
  show_edges("after it", epoll);
  SHOW("write to a file", write(file, "abc", 3));
  SHOW("sendfile", sendfile(ends[0], file, &(off_t){1}, 100));
  show_edges("after it", epoll);
  SHOW("read", read(ends[1], much, 100));
  show_edges("after it", epoll);
  ssize_t left = fill_connection(ends[0]);
  show_edges("full", epoll);
  for (ssize_t count; left > 0; settle()) {
    while ((count = read(ends[1], much, sizeof much)) > 0) left -= count;
  }
  show_edges("empty again", epoll);
  shutdown(ends[1], SHUT_WR);
  show_edges("the end", epoll);
  SHOW("write", write(ends[0], "x", 1));
  show_edges("after it", epoll);
  close(ends[0]), close(ends[1]), close(epoll), close(file);
}

static void *send_later(void *socket) {
  let_wait();
  return (void *)(intptr_t)send((int)(intptr_t)socket, "late", 4, 0);
}

static void probe_low_water_mark(void) {
  int ends[2];
  char bytes[16];
  join(ends);
  SHOW("send", send(ends[0], "ab", 2, 0));
  SHOW("SO_RCVLOWAT", set_option(ends[1], SOL_SOCKET, SO_RCVLOWAT, 4));
  show_events("2 of 4", ends[1]);
  show_text("peek", recv(ends[1], bytes, 8, MSG_PEEK | MSG_DONTWAIT), bytes);
  SHOW("send", send(ends[0], "cde", 3, 0));
  show_events("5 of 4", ends[1]);
  show_text("recv", recv(ends[1], bytes, 2, 0), bytes);
  show_events("3 of 4", ends[1]);
  show_text("recv of fewer than there are", recv(ends[1], bytes, 1, 0), bytes);
  show_text("recv that does not wait", recv(ends[1], bytes, 8, MSG_DONTWAIT), bytes);
  SHOW("send", send(ends[0], "f", 1, 0));
  pthread_t thread;
  pthread_create(&thread, NULL, send_later, (void *)(intptr_t)ends[0]);
  show_text("recv that waits", recv(ends[1], bytes, 8, 0), bytes);
  pthread_join(thread, NULL);
  SHOW("send", send(ends[0], "g", 1, 0));
  SHOW("SO_RCVLOWAT", set_option(ends[1], SOL_SOCKET, SO_RCVLOWAT, 0));
  show_events("1 of 1", ends[1]);
  SHOW("SO_RCVLOWAT", set_option(ends[1], SOL_SOCKET, SO_RCVLOWAT, 9));
  close(ends[0]);
  show_events("1 of 9, and the end", ends[1]);
  show_text("recv", recv(ends[1], bytes, 8, 0), bytes);
  SHOW("recv", recv(ends[1], bytes, 8, 0));
  close(ends[1]);
}

static void probe_unusual_reads(void) {
  int ends[2], count = -1;
  char bytes[16];
  join(ends);
  SHOW("accept of a connection", accept(ends[0], NULL, NULL));
  SHOW("send", send(ends[1], "abcdefgh", 8, 0));
  ioctl(ends[0], FIONREAD, &count);
  printf("there at once: %d\n", count);
  SHOW("recv that discards", recv(ends[0], NULL, 2, MSG_TRUNC));
  struct sockaddr_in name = {0};
  struct iovec part = {bytes, 2};
  struct msghdr message = {.msg_name = &name, .msg_namelen = sizeof name, .msg_iov = &part, .msg_iovlen = 1};
  SHOW("recvmsg of errors", recvmsg(ends[0], &message, MSG_ERRQUEUE));
  show_text("recvmsg", recvmsg(ends[0], &message, 0), bytes);
  printf("name: %u bytes, family %d\n", message.msg_namelen, name.sin_family);
  name = loopback(9), message.msg_namelen = sizeof name;
  SHOW("sendmsg with an address", sendmsg(ends[0], &message, 0));
  fcntl(ends[1], F_SETFL, O_NONBLOCK);
  SHOW("recv of all that does not wait", recv(ends[1], bytes, 8, MSG_WAITALL));
  SHOW("shutdown of reading", shutdown(ends[0], SHUT_RD));
  SHOW("send", send(ends[1], "late", 4, 0));
  settle();
  show_text("recv", recv(ends[0], bytes, 6, 0), bytes);
  show_text("read", read(ends[0], bytes, 6), bytes);
  SHOW("read of nothing", read(ends[0], bytes, 6));
  close(ends[0]), close(ends[1]);
}

/// Two servers share a port, and what they accept has their options.
static void probe_shared_port(void) {
  struct sockaddr_in address = loopback(0);
  struct timeval timeout = {.tv_sec = 1};
  int servers[2], clients[40];
  for (int i = 0; i < 2; i++) {
    servers[i] = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
    set_option(servers[i], SOL_SOCKET, SO_REUSEPORT, 1);
    timeout.tv_sec = i + 1;
    setsockopt(servers[i], SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof timeout);
    SHOW("bind", bind(servers[i], &address, sizeof address));
    SHOW("listen", listen(servers[i], 64));
    address = loopback(port_of(servers[i]));
  }
  for (int i = 0; i < 40; i++) connect(clients[i] = socket(AF_INET, SOCK_STREAM, 0), &address, sizeof address);
  for (int i = 0; i < 2; i++) {
    int accepted = accept(servers[i], NULL, NULL);
    SHOW("SO_RCVTIMEO", getsockopt(accepted, SOL_SOCKET, SO_RCVTIMEO, &timeout, &(socklen_t){sizeof timeout}));
    printf("%ld s\n", (long)timeout.tv_sec);
    close(accepted), close(servers[i]);
  }
  for (int i = 0; i < 40; i++) close(clients[i]);
}

/// A thread that waits learns that TCP has given up, though nothing else happens.
static void probe_giving_up(void) {
  int ends[2];
  join(ends);
  SHOW("TCP_USER_TIMEOUT", set_option(ends[0], IPPROTO_TCP, TCP_USER_TIMEOUT, 100));
  while (send(ends[0], much, sizeof much, MSG_NOSIGNAL) > 0) {}
  printf("send to one who does not read: %s\n", strerrorname_np(errno));
  SHOW("again", send(ends[0], much, 1, MSG_NOSIGNAL));
  close(ends[0]), close(ends[1]);
}

static void *read_all(void *socket) {
  static char bytes[1 << 16];
  intptr_t sum = 0;
  for (ssize_t count; (count = read((int)(intptr_t)socket, bytes, sizeof bytes)) > 0;) sum += count;
  return (void *)sum;
}

static void probe_large_file(void) {
  int ends[2], file = memfd_create("sent", 0);
  join(ends);
  SHOW("ftruncate", ftruncate(file, 3 << 20));
  pthread_t reader;
  pthread_create(&reader, NULL, read_all, (void *)(intptr_t)ends[1]);
  SHOW("sendfile", sendfile(ends[0], file, NULL, 4 << 20));
  SHOW("place", lseek(file, 0, SEEK_CUR));
  SHOW("sendfile at the end", sendfile(ends[0], file, NULL, 1));
  close(ends[0]);
  void *count;
  pthread_join(reader, &count);
  printf("read: %ld\n", (long)(intptr_t)count);
  close(ends[1]), close(file);
}

static void probe_unknown_options(void) {
  int ends[2];
  char bytes[16];
  join(ends);
  SHOW("TCP_ULP", setsockopt(ends[0], IPPROTO_TCP, TCP_ULP, "nothing", 8));
  SHOW("an option of TLS", set_option(ends[0], 282, 1, 1));
  SHOW("an option of UDP", set_option(ends[0], IPPROTO_UDP, 1, 1));
  SHOW("no option of IP", set_option(ends[0], IPPROTO_IP, 999, 1));
  SHOW("no option of TCP", set_option(ends[0], IPPROTO_TCP, 63, 1));
  SHOW("TCP_SYNCNT 0", set_option(ends[0], IPPROTO_TCP, TCP_SYNCNT, 0));
  SHOW("TCP_CONGESTION", setsockopt(ends[0], IPPROTO_TCP, TCP_CONGESTION, "nothing", 8));
  SHOW("TCP_CONGESTION", setsockopt(ends[0], IPPROTO_TCP, TCP_CONGESTION, "reno", 4));
  static const int asked[][2] = {
      {IPPROTO_TCP, TCP_CONGESTION}, {IPPROTO_TCP, TCP_ULP}, {IPPROTO_IP, IP_OPTIONS}, {SOL_SOCKET, SO_PEERCRED}};
  for (size_t i = 0; i < sizeof asked / sizeof *asked; i++) {
    socklen_t size = sizeof bytes;
    memset(bytes, 0, sizeof bytes);
    SHOW("getsockopt", getsockopt(ends[0], asked[i][0], asked[i][1], bytes, &size));
    printf("%u bytes, '%.4s', then %d\n", size, bytes, bytes[4]);
  }
  close(ends[0]), close(ends[1]);
}

static void probe_signal_without_connection(void) {
  sigset_t pipe, before;
  sigemptyset(&pipe), sigaddset(&pipe, SIGPIPE);
  sigprocmask(SIG_BLOCK, &pipe, &before);
  int made = socket(AF_INET, SOCK_STREAM, 0);
  SHOW("write without a connection", write(made, "x", 1));
  SHOW("signal", sigtimedwait(&pipe, NULL, &(struct timespec){0}));
  sigprocmask(SIG_SETMASK, &before, NULL);
  close(made);
}

void probe_readiness(void) {
  probe_edges();
  probe_low_water_mark();
  probe_unusual_reads();
  probe_shared_port();
  probe_giving_up();
  probe_large_file();
  probe_unknown_options();
  probe_signal_without_connection();
}
