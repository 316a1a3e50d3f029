#define _GNU_SOURCE
#include "sockets.h"

#include <pthread.h>
#include <signal.h>
#include <stdlib.h>
#include <unistd.h>

static volatile sig_atomic_t broken_pipes;

static void count_broken_pipe(int signal) {
  (void)signal;
  broken_pipes++;
}

static void show_pipes(void) {
  printf("SIGPIPE: %d\n", broken_pipes);
  broken_pipes = 0;
}

/// Each direction ends by itself.
static void probe_half_closed(void) {
  int ends[2];
  char bytes[8];
  join(ends);
  SHOW("shutdown in no way", shutdown(ends[0], 7));
  SHOW("send", send(ends[0], "last", 4, 0));
  SHOW("shutdown of writing", shutdown(ends[0], SHUT_WR));
  show_events("reader", ends[1]);
  show_events("writer", ends[0]);
  SHOW("recv", recv(ends[1], bytes, 8, 0));
  SHOW("recv of the end", recv(ends[1], bytes, 8, 0));
  SHOW("and again", recv(ends[1], bytes, 8, 0));
  SHOW("send after the end", send(ends[0], "x", 1, 0));
  show_pipes();
  SHOW("send the other way", send(ends[1], "back", 4, 0));
  SHOW("recv", recv(ends[0], bytes, 8, 0));
  SHOW("shutdown again", shutdown(ends[0], SHUT_WR));
  SHOW("shutdown of the other", shutdown(ends[1], SHUT_WR));
  show_events("both are closed", ends[0]);
  show_events("both are closed", ends[1]);
  SHOW("recv", recv(ends[0], bytes, 8, 0));
  SHOW("shutdown once more", shutdown(ends[0], SHUT_WR));
  printf("peer: %d\n", peer_port_of(ends[0]) == port_of(ends[1]));
  close(ends[0]), close(ends[1]);
}

/// Who reads no more does not keep the other from writing.
static void probe_ended_reading(void) {
  int ends[2];
  char bytes[8];
  join(ends);
  SHOW("shutdown of reading", shutdown(ends[0], SHUT_RD));
  show_events("reader", ends[0]);
  show_events("writer", ends[1]);
  SHOW("recv", recv(ends[0], bytes, 8, 0));
  SHOW("send", send(ends[1], "more", 4, MSG_NOSIGNAL));
  SHOW("send the other way", send(ends[0], "back", 4, MSG_NOSIGNAL));
  SHOW("recv", recv(ends[1], bytes, 8, 0));
  SHOW("shutdown of both", shutdown(ends[0], SHUT_RDWR));
  show_events("after it", ends[0]);
  show_events("the other", ends[1]);
  SHOW("recv", recv(ends[1], bytes, 8, 0));
  SHOW("send", send(ends[1], "x", 1, MSG_NOSIGNAL));
  settle();
  SHOW("and again", send(ends[1], "x", 1, MSG_NOSIGNAL));
  close(ends[0]), close(ends[1]);
}

/// Writing to a peer that is gone: the first time it is not known yet.
static void probe_closed_peer(void) {
  int ends[2];
  char bytes[8];
  join(ends);
  close(ends[1]);
  show_events("the peer is closed", ends[0]);
  SHOW("send", send(ends[0], "x", 1, 0));
  show_pipes();
  settle();
  SHOW("send", send(ends[0], "x", 1, 0));
  show_pipes();
  SHOW("send without a signal", send(ends[0], "x", 1, MSG_NOSIGNAL));
  SHOW("write", write(ends[0], "x", 1));
  show_pipes();
  show_error("error", ends[0]);
  SHOW("recv", recv(ends[0], bytes, 8, 0));
  printf("peer: %d\n", peer_port_of(ends[0]));
  SHOW("shutdown", shutdown(ends[0], SHUT_WR));
  close(ends[0]);
  join(ends);
  SHOW("send", send(ends[1], "answer", 6, 0));
  close(ends[1]);
  SHOW("send to a closed one", send(ends[0], "x", 1, 0));
  settle();
  SHOW("recv of its answer", recv(ends[0], bytes, 8, 0));
  SHOW("recv", recv(ends[0], bytes, 8, 0));
  close(ends[0]);
}

static void probe_resets(void) {
  int ends[2];
  char bytes[8];
  join(ends);
  send(ends[0], "unread", 6, 0);
  SHOW("send", send(ends[1], "answer", 6, 0));
  settle();
  close(ends[1]);
  show_events("closed with unread bytes", ends[0]);
  SHOW("recv", recv(ends[0], bytes, 8, 0));
  SHOW("recv again", recv(ends[0], bytes, 8, 0));
  SHOW("and again", recv(ends[0], bytes, 8, 0));
  SHOW("send", send(ends[0], "x", 1, 0));
  show_pipes();
  close(ends[0]);
  for (int way = 0; way < 2; way++) {
    join(ends);
    struct linger at_once = {.l_onoff = 1};
    SHOW("SO_LINGER", setsockopt(ends[1], SOL_SOCKET, SO_LINGER, &at_once, sizeof at_once));
    close(ends[1]);
    if (way == 0) {
      show_events("reset", ends[0]);
      show_error("error", ends[0]);
      show_error("error again", ends[0]);
      show_events("afterwards", ends[0]);
    }
    settle();
    SHOW("recv", recv(ends[0], bytes, 8, 0));
    SHOW("recv again", recv(ends[0], bytes, 8, 0));
    SHOW("send", send(ends[0], "x", 1, 0));
    show_pipes();
    printf("peer: %d\n", peer_port_of(ends[0]));
    close(ends[0]);
  }
}

// MARK: By other threads

static void *receive(void *socket) {
  char bytes[8];
  ssize_t count = recv((int)(intptr_t)socket, bytes, 8, 0);
  return (void *)(intptr_t)(count < 0 ? -errno : count);
}

static void *take(void *socket) {
  int accepted = accept((int)(intptr_t)socket, NULL, NULL);
  return (void *)(intptr_t)(accepted < 0 ? -errno : 1);
}

static void show_end(const char *name, pthread_t thread) {
  void *result;
  pthread_join(thread, &result);
  int value = (int)(intptr_t)result;
  if (value < 0) printf("%s: %s\n", name, strerrorname_np(-value));
  else printf("%s: %d\n", name, value);
}

/// What a thread that waits learns when another ends its socket.
static void probe_ends_by_others(void) {
  int ends[2];
  join(ends);
  pthread_t thread;
  pthread_create(&thread, NULL, receive, (void *)(intptr_t)ends[0]);
  let_wait();
  SHOW("shutdown", shutdown(ends[0], SHUT_RDWR));
  show_end("recv", thread);
  close(ends[0]), close(ends[1]);

  int server = listener();
  pthread_create(&thread, NULL, take, (void *)(intptr_t)server);
  let_wait();
  SHOW("shutdown of a listener", shutdown(server, SHUT_RDWR));
  show_end("accept", thread);
  SHOW("accept", accept(server, NULL, NULL));
  close(server);
}

void probe_closing(void) {
  struct sigaction counted = {.sa_handler = count_broken_pipe}, before;
  sigaction(SIGPIPE, &counted, &before);
  probe_half_closed();
  probe_ended_reading();
  probe_closed_peer();
  probe_resets();
  probe_ends_by_others();
  sigaction(SIGPIPE, &before, NULL);
}
