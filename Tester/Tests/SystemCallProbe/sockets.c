#define _GNU_SOURCE
#include "sockets.h"

#include <fcntl.h>
#include <poll.h>
#include <unistd.h>

struct sockaddr_in loopback(int port) {
  return (struct sockaddr_in){
      .sin_family = AF_INET, .sin_port = htons((uint16_t)port), .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
}

struct sockaddr_in6 loopback6(int port) {
  return (struct sockaddr_in6){
      .sin6_family = AF_INET6, .sin6_port = htons((uint16_t)port), .sin6_addr = IN6ADDR_LOOPBACK_INIT};
}

// The port is in the same place in both families.

int port_of(int socket) {
  struct sockaddr_in6 address = {0};
  socklen_t size = sizeof address;
  return getsockname(socket, &address, &size) == 0 ? ntohs(address.sin6_port) : 0;
}

int peer_port_of(int socket) {
  struct sockaddr_in6 address = {0};
  socklen_t size = sizeof address;
  return getpeername(socket, &address, &size) == 0 ? ntohs(address.sin6_port) : 0;
}

int listener(void) {
  int server = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  struct sockaddr_in address = loopback(0);
  if (bind(server, &address, sizeof address) < 0 || listen(server, 16) < 0) perror("listener");
  return server;
}

void join(int ends[2]) {
  int server = listener();
  struct sockaddr_in address = loopback(port_of(server));
  ends[0] = socket(AF_INET, SOCK_STREAM, 0);
  if (connect(ends[0], &address, sizeof address) < 0) perror("join");
  ends[1] = accept(server, NULL, NULL);
  close(server);
}

void settle(void) {
  struct timespec delay = milliseconds(5);
  nanosleep(&delay, NULL);
  await_packets();
}

void let_wait(void) { let_others_wait(50); }

void show_events(const char *name, int socket) {
  settle();
  struct pollfd one = {.fd = socket, .events = POLLIN | POLLOUT | POLLRDHUP | POLLPRI};
  poll(&one, 1, 0);
  printf("%s:%s%s%s%s%s%s%s\n", name, one.revents & POLLIN ? " in" : "", one.revents & POLLOUT ? " out" : "",
         one.revents & POLLPRI ? " urgent" : "", one.revents & POLLRDHUP ? " half-closed" : "",
         one.revents & POLLHUP ? " closed" : "", one.revents & POLLERR ? " error" : "",
         one.revents == 0 ? " nothing" : "");
}

void show_error(const char *name, int socket) {
  int error = -1;
  socklen_t size = sizeof error;
  int result = getsockopt(socket, SOL_SOCKET, SO_ERROR, &error, &size);
  printf("%s: %d %s\n", name, result, error == 0 ? "none" : strerrorname_np(error));
}

void show_option(const char *name, int socket, int level, int option) {
  int value = -1;
  socklen_t size = sizeof value;
  if (getsockopt(socket, level, option, &value, &size) < 0) printf("%s: %s\n", name, strerrorname_np(errno));
  else printf("%s: %d, %u bytes\n", name, value, size);
}

int set_option(int socket, int level, int option, int value) {
  return setsockopt(socket, level, option, &value, sizeof value);
}

// MARK: Making and binding

static void show_socket(const char *name, int family, int type, int protocol) {
  int made = socket(family, type, protocol);
  if (made < 0) {
    printf("%s: %s\n", name, strerrorname_np(errno));
    return;
  }
  printf("%s: does not wait %d, closes %d\n", name, (fcntl(made, F_GETFL) & O_NONBLOCK) != 0,
         (fcntl(made, F_GETFD) & FD_CLOEXEC) != 0);
  show_option("  domain", made, SOL_SOCKET, SO_DOMAIN);
  show_option("  type", made, SOL_SOCKET, SO_TYPE);
  show_option("  protocol", made, SOL_SOCKET, SO_PROTOCOL);
  close(made);
}

static void probe_kinds(void) {
  show_socket("TCP", AF_INET, SOCK_STREAM, 0);
  show_socket("TCP by name", AF_INET, SOCK_STREAM | SOCK_CLOEXEC, IPPROTO_TCP);
  show_socket("TCP with IPv6", AF_INET6, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, IPPROTO_TCP);
  show_socket("UDP", AF_INET, SOCK_DGRAM | SOCK_NONBLOCK, 0);
  show_socket("UDP with IPv6", AF_INET6, SOCK_DGRAM | SOCK_CLOEXEC, IPPROTO_UDP);
  show_socket("UDP as a stream", AF_INET, SOCK_STREAM, IPPROTO_UDP);
  show_socket("TCP as datagrams", AF_INET6, SOCK_DGRAM, IPPROTO_TCP);
  show_socket("packets in order", AF_INET, SOCK_SEQPACKET, 0);
  show_socket("no such type", AF_INET, 9, 0);
  show_socket("no such protocol", AF_INET, SOCK_STREAM, 300);
  show_socket("no such family", 99, SOCK_STREAM, 0);
  int pair[2];
  SHOW("a pair of TCP", socketpair(AF_INET, SOCK_STREAM, 0, pair));
}

/// Binds a new socket, with an option that it has, and prints what that returns. Returns the socket.
static int bound(const char *name, in_addr_t host, int port, int option) {
  int made = socket(AF_INET, SOCK_STREAM, 0);
  if (option != 0) set_option(made, SOL_SOCKET, option, 1);
  struct sockaddr_in address = loopback(port);
  address.sin_addr.s_addr = htonl(host);
  SHOW(name, bind(made, &address, sizeof address));
  return made;
}

static void probe_wrong_addresses(void) {
  int made = socket(AF_INET, SOCK_STREAM, 0), other = socket(AF_INET6, SOCK_STREAM, 0);
  struct sockaddr_in address = loopback(0);
  struct sockaddr_in6 address6 = loopback6(0);
  SHOW("bind to nowhere", bind(made, (struct sockaddr *)8, sizeof address));
  SHOW("bind to half an address", bind(made, &address, 8));
  SHOW("bind to a long address", bind(made, &address, 1000));
  SHOW("bind to the other family", bind(made, &address6, sizeof address6));
  SHOW("bind to the other family", bind(other, &address, sizeof address));
  address.sin_family = AF_UNSPEC;
  SHOW("bind to loopback without a family", bind(made, &address, sizeof address));
  address.sin_family = AF_UNIX;
  SHOW("bind to a path", bind(made, &address, sizeof address));
  address = loopback(0);
  address.sin_addr.s_addr = htonl(0x09090909);
  SHOW("bind to another host", bind(made, &address, sizeof address));
  SHOW("bind of a closed one", bind(999, &address, sizeof address));
  int file = open("/dev/null", O_RDONLY);
  SHOW("bind of a file", bind(file, &address, sizeof address));
  SHOW("listen of a file", listen(file, 1));
  printf("not bound: %d %d\n", port_of(made), port_of(other));
  address = loopback(0);
  SHOW("bind", bind(made, &address, sizeof address));
  printf("has a port: %d\n", port_of(made) > 0);
  SHOW("bind again", bind(made, &address, sizeof address));
  close(made), close(other), close(file);
}

static void probe_binding(void) {
  int first = bound("bind", INADDR_LOOPBACK, 0, 0), port = port_of(first);
  close(bound("the same", INADDR_LOOPBACK, port, 0));
  close(bound("the same as any", INADDR_ANY, port, 0));
  close(bound("another of loopback", INADDR_LOOPBACK + 1, port, 0));
  close(bound("the second may share", INADDR_LOOPBACK, port, SO_REUSEADDR));
  close(first);
  first = bound("after it was closed", INADDR_ANY, port, SO_REUSEADDR);
  int second = bound("both may share", INADDR_ANY, port, SO_REUSEADDR);
  int third = bound("both may share, one of any", INADDR_LOOPBACK, port, SO_REUSEADDR);
  SHOW("listen", listen(first, 1));
  SHOW("listen of the second", listen(second, 1));
  SHOW("listen of the third", listen(third, 1));
  close(bound("while one listens", INADDR_LOOPBACK, port, SO_REUSEADDR));
  close(first);
  SHOW("listen of the second", listen(second, 1));
  close(second), close(third);

  first = bound("SO_REUSEPORT", INADDR_LOOPBACK, 0, SO_REUSEPORT);
  port = port_of(first);
  second = bound("again", INADDR_LOOPBACK, port, SO_REUSEPORT);
  SHOW("listen", listen(first, 1));
  SHOW("listen of the second", listen(second, 1));
  close(bound("without it", INADDR_LOOPBACK, port, 0));
  close(bound("with SO_REUSEADDR", INADDR_LOOPBACK, port, SO_REUSEADDR));
  close(first), close(second);
}

static int bound6(const char *name, struct in6_addr host, int port, int is_v6_only) {
  int made = socket(AF_INET6, SOCK_STREAM, 0);
  set_option(made, IPPROTO_IPV6, IPV6_V6ONLY, is_v6_only);
  struct sockaddr_in6 address = loopback6(port);
  address.sin6_addr = host;
  SHOW(name, bind(made, &address, sizeof address));
  return made;
}

static void probe_both_families(void) {
  int four = bound("IPv4", INADDR_ANY, 0, 0), port = port_of(four);
  close(bound6("IPv6 for both", in6addr_any, port, 0));
  close(bound6("loopback of IPv6", in6addr_loopback, port, 0));
  int six = bound6("IPv6 only", in6addr_any, port, 1);
  SHOW("listen", listen(four, 1));
  SHOW("listen", listen(six, 1));
  close(four), close(six);
  six = bound6("IPv6 for both", in6addr_any, 0, 0);
  close(bound("IPv4", INADDR_ANY, port_of(six), 0));
  SHOW("only IPv6, too late", set_option(six, IPPROTO_IPV6, IPV6_V6ONLY, 1));
  show_option("only IPv6", six, IPPROTO_IPV6, IPV6_V6ONLY);
  close(six);
  struct in6_addr mapped = {{{[10] = 0xFF, 0xFF, 127, 0, 0, 1}}};
  close(bound6("IPv4 as IPv6", mapped, 0, 0));
  close(bound6("IPv4 as IPv6, where only that is", mapped, 0, 1));
  struct in6_addr other = {{{0x20, 1, 0xD, 0xB8, [15] = 7}}};
  close(bound6("another host", other, 0, 1));
}

// MARK: Listening and accepting

static void probe_listening(void) {
  int server = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0), packets = socket(AF_INET, SOCK_DGRAM, 0);
  show_events("a new socket", server);
  SHOW("accept before listen", accept(server, NULL, NULL));
  SHOW("listen without bind", listen(server, 0));
  printf("has a port: %d\n", port_of(server) > 0);
  SHOW("listen again", listen(server, 8));
  show_option("listens", server, SOL_SOCKET, SO_ACCEPTCONN);
  show_events("nobody there", server);
  SHOW("accept of nobody", accept4(server, NULL, NULL, SOCK_CLOEXEC));
  SHOW("accept with a wrong flag", accept4(server, NULL, NULL, 1));
  SHOW("accept of UDP", accept(packets, NULL, NULL));
  SHOW("listen of UDP", listen(packets, 1));
  char byte;
  SHOW("read of a listener", read(server, &byte, 1));
  SHOW("write to a listener", send(server, "x", 1, MSG_NOSIGNAL));
  struct sockaddr_in address = loopback(port_of(server));
  SHOW("connect of a listener", connect(server, &address, sizeof address));
  printf("peer: %d\n", peer_port_of(server));
  close(server), close(packets);
}

static void probe_accepting(void) {
  int server = listener(), clients[4];
  struct sockaddr_in address = loopback(port_of(server));
  socklen_t rooms[] = {0, 5, sizeof address, 128};
  for (int i = 0; i < 4; i++) {
    clients[i] = socket(AF_INET, SOCK_STREAM, 0);
    SHOW("connect", connect(clients[i], &address, sizeof address));
  }
  show_events("somebody there", server);
  for (int i = 0; i < 4; i++) {
    union {
      struct sockaddr_in name;
      char bytes[128];
    } peer;
    memset(&peer, 0x55, sizeof peer);
    socklen_t size = rooms[i];
    int accepted = accept4(server, &peer.name, &size, i % 2 ? SOCK_NONBLOCK : 0);
    printf("room for %d: %d bytes, family %x, %s port, then %x\n", (int)rooms[i], (int)size, peer.name.sin_family,
           peer.name.sin_port == htons((uint16_t)port_of(clients[i])) ? "its" : "no", peer.bytes[16]);
    printf("does not wait: %d\n", (fcntl(accepted, F_GETFL) & O_NONBLOCK) != 0);
    printf("names match: %d %d\n", port_of(accepted) == peer_port_of(clients[i]),
           peer_port_of(accepted) == port_of(clients[i]));
    close(accepted);
  }
  for (int i = 0; i < 4; i++) close(clients[i]);
  close(server);
}

/// Connections that end before a server takes them.
static void probe_late_accepts(void) {
  int server = listener(), client = socket(AF_INET, SOCK_STREAM, 0);
  struct sockaddr_in address = loopback(port_of(server)), peer;
  char bytes[8];
  connect(client, &address, sizeof address);
  SHOW("send", send(client, "early", 5, 0));
  close(client);
  socklen_t size = sizeof peer;
  int accepted = accept(server, &peer, &size);
  printf("accepted: %d, has a peer: %d %d\n", accepted >= 0, size, peer.sin_port != 0);
  SHOW("read", read(accepted, bytes, 8));
  SHOW("read of the end", read(accepted, bytes, 8));
  close(accepted);

  client = socket(AF_INET, SOCK_STREAM, 0);
  connect(client, &address, sizeof address);
  struct linger at_once = {.l_onoff = 1};
  setsockopt(client, SOL_SOCKET, SO_LINGER, &at_once, sizeof at_once);
  close(client);
  show_events("a connection that was reset", server);
  peer = (struct sockaddr_in){0}, size = sizeof peer;
  accepted = accept(server, &peer, &size);
  printf("accepted: %d, has a peer: %d %d\n", accepted >= 0, size, peer.sin_port != 0);
  SHOW("read", read(accepted, bytes, 8));
  SHOW("read again", read(accepted, bytes, 8));
  close(accepted);

  client = socket(AF_INET, SOCK_STREAM, 0);
  connect(client, &address, sizeof address);
  close(server);
  show_events("the listener was closed", client);
  SHOW("read", read(client, bytes, 8));
  SHOW("read again", read(client, bytes, 8));
  close(client);
  client = socket(AF_INET, SOCK_STREAM, 0);
  SHOW("connect where it was", connect(client, &address, sizeof address));
  close(client);
}

/// A server starts again while the connections of the last one remain.
static void probe_starting_again(void) {
  int server = bound("bind", INADDR_LOOPBACK, 0, SO_REUSEADDR), port = port_of(server);
  struct sockaddr_in address = loopback(port);
  SHOW("listen", listen(server, 4));
  int client = socket(AF_INET, SOCK_STREAM, 0);
  SHOW("connect", connect(client, &address, sizeof address));
  int accepted = accept(server, NULL, NULL);
  close(server);
  close(bound("bind beside a connection", INADDR_LOOPBACK, port, 0));
  server = bound("with SO_REUSEADDR", INADDR_LOOPBACK, port, SO_REUSEADDR);
  SHOW("listen", listen(server, 4));
  close(server), close(accepted);
  settle();
  close(client);
  settle();
  close(bound("bind after a connection that the server ended", INADDR_LOOPBACK, port, 0));
  server = bound("with SO_REUSEADDR", INADDR_LOOPBACK, port, SO_REUSEADDR);
  SHOW("listen", listen(server, 4));
  close(server);
}

void probe_servers(void) {
  probe_kinds();
  probe_wrong_addresses();
  probe_binding();
  probe_both_families();
  probe_listening();
  probe_accepting();
  probe_late_accepts();
  probe_starting_again();
}
