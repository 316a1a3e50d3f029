#define _GNU_SOURCE
#include "sockets.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/epoll.h>
#include <sys/select.h>
#include <unistd.h>

/// A port of loopback where nobody listens: another socket has it.
static int closed_port(int *holder) {
  *holder = socket(AF_INET, SOCK_STREAM, 0);
  struct sockaddr_in address = loopback(0);
  bind(*holder, &address, sizeof address);
  return port_of(*holder);
}

static void probe_refusals(void) {
  int holder, client = socket(AF_INET, SOCK_STREAM, 0), server = listener();
  struct sockaddr_in nobody = loopback(closed_port(&holder)), somebody = loopback(port_of(server));
  SHOW("connect to nobody", connect(client, &nobody, sizeof nobody));
  show_error("error", client);
  show_events("refused", client);
  printf("peer: %d\n", peer_port_of(client));
  SHOW("and again", connect(client, &nobody, sizeof nobody));
  SHOW("send", send(client, "x", 1, MSG_NOSIGNAL));
  SHOW("connect to somebody", connect(client, &somebody, sizeof somebody));
  SHOW("again", connect(client, &somebody, sizeof somebody));
  SHOW("elsewhere", connect(client, &nobody, sizeof nobody));
  SHOW("send", send(client, "x", 1, 0));
  close(client);

  client = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
  SHOW("connect to nobody, without waiting", connect(client, &nobody, sizeof nobody));
  show_events("refused", client);
  show_error("error", client);
  show_error("error again", client);
  show_events("afterwards", client);
  close(client), close(server), close(holder);
}

static void probe_wrong_connects(void) {
  int client = socket(AF_INET, SOCK_STREAM, 0);
  struct sockaddr_in address = loopback(0);
  struct sockaddr_in6 address6 = loopback6(1);
  char byte;
  SHOW("recv before connect", recv(client, &byte, 1, 0));
  SHOW("send before connect", send(client, "x", 1, MSG_NOSIGNAL));
  SHOW("shutdown before connect", shutdown(client, SHUT_WR));
  SHOW("connect to port 0", connect(client, &address, sizeof address));
  SHOW("connect to half an address", connect(client, &address, 8));
  SHOW("connect to nowhere", connect(client, (struct sockaddr *)8, sizeof address));
  SHOW("connect to the other family", connect(client, &address6, sizeof address6));
  SHOW("connect of a closed one", connect(999, &address, sizeof address));
  int file = open("/dev/null", O_RDONLY);
  SHOW("connect of a file", connect(file, &address, sizeof address));
  SHOW("getpeername of a file", getpeername(file, &address, &(socklen_t){16}));
  close(client), close(file);
  client = socket(AF_INET6, SOCK_STREAM, 0);
  struct sockaddr_in plain = loopback(1);
  SHOW("IPv6 to IPv4", connect(client, &plain, sizeof plain));
  close(client);
}

/// How event loops connect: without waiting, then poll, select or epoll, then the error.
static void probe_event_loops(void) {
  int server = listener();
  struct sockaddr_in address = loopback(port_of(server));
  int client = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
  SHOW("connect without waiting", connect(client, &address, sizeof address));
  struct pollfd writable = {.fd = client, .events = POLLOUT};
  SHOW("poll", poll(&writable, 1, 1000));
  printf("found %x\n", writable.revents);
  show_error("error", client);
  printf("names match: %d\n", peer_port_of(client) == port_of(server));
  SHOW("connect again", connect(client, &address, sizeof address));
  SHOW("and again", connect(client, &address, sizeof address));
  close(client), close(accept(server, NULL, NULL));

  client = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
  int epoll = epoll_create1(0);
  struct epoll_event event = {.events = EPOLLIN | EPOLLOUT | EPOLLRDHUP | EPOLLET, .data.u32 = 7}, found;
  SHOW("epoll_ctl of a new socket", epoll_ctl(epoll, EPOLL_CTL_ADD, client, &event));
  SHOW("epoll_wait", epoll_wait(epoll, &found, 1, 0));
  printf("found %x\n", found.events);
  SHOW("connect", connect(client, &address, sizeof address));
  SHOW("epoll_wait", epoll_wait(epoll, &found, 1, 1000));
  printf("found %x\n", found.events);
  SHOW("and not again", epoll_wait(epoll, &found, 1, 5));
  int accepted = accept(server, NULL, NULL);
  SHOW("send", send(accepted, "x", 1, 0));
  SHOW("epoll_wait", epoll_wait(epoll, &found, 1, 1000));
  printf("found %x\n", found.events);
  SHOW("and not again", epoll_wait(epoll, &found, 1, 5));
  SHOW("send", send(accepted, "x", 1, 0));
  SHOW("epoll_wait", epoll_wait(epoll, &found, 1, 1000));
  close(accepted);
  SHOW("epoll_wait for the end", epoll_wait(epoll, &found, 1, 1000));
  printf("found %x\n", found.events);
  close(client), close(epoll), close(server);
}

static void probe_refused_loops(void) {
  int holder, port = closed_port(&holder), client = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
  struct sockaddr_in address = loopback(port);
  SHOW("connect", connect(client, &address, sizeof address));
  fd_set writable, wrong;
  FD_ZERO(&writable);
  FD_SET(client, &writable);
  wrong = writable;
  SHOW("select", select(client + 1, NULL, &writable, &wrong, NULL));
  printf("found %d %d\n", FD_ISSET(client, &writable) != 0, FD_ISSET(client, &wrong) != 0);
  SHOW("connect again", connect(client, &address, sizeof address));
  close(client);

  client = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
  int epoll = epoll_create1(0);
  struct epoll_event event = {.events = EPOLLIN | EPOLLOUT | EPOLLRDHUP | EPOLLET}, found = {0};
  SHOW("connect", connect(client, &address, sizeof address));
  SHOW("epoll_ctl", epoll_ctl(epoll, EPOLL_CTL_ADD, client, &event));
  SHOW("epoll_wait", epoll_wait(epoll, &found, 1, 1000));
  printf("found %x\n", found.events);
  char byte;
  SHOW("read", read(client, &byte, 1));
  close(client), close(epoll), close(holder);
}

/// Prints the address of a socket or of its peer.
static void show_name(const char *name, int socket, bool is_peer) {
  struct sockaddr_in6 address = {0};
  socklen_t size = sizeof address;
  int result = (is_peer ? getpeername : getsockname)(socket, (struct sockaddr *)&address, &size);
  if (result < 0) {
    printf("%s: %s\n", name, strerrorname_np(errno));
    return;
  }
  printf("%s: family %d, %u bytes, port %d, ", name, address.sin6_family, size, address.sin6_port != 0);
  const uint8_t *bytes = address.sin6_family == AF_INET6 ? address.sin6_addr.s6_addr : (uint8_t *)&address + 4;
  for (int i = 0; i < (address.sin6_family == AF_INET6 ? 16 : 4); i++) printf("%02x", bytes[i]);
  printf("\n");
}

static void probe_names(void) {
  int made = socket(AF_INET, SOCK_STREAM, 0);
  show_name("new", made, false);
  show_name("new, peer", made, true);
  struct sockaddr_in address = {0};
  socklen_t size = 5;
  SHOW("getsockname with little room", getsockname(made, &address, &size));
  printf("family %d, %u bytes\n", address.sin_family, size);
  size = (socklen_t)-1;
  SHOW("getsockname with wrong room", getsockname(made, &address, &size));
  SHOW("getsockname to nowhere", getsockname(made, (struct sockaddr *)8, &(socklen_t){16}));
  close(made);

  // One server for both families.
  int server = socket(AF_INET6, SOCK_STREAM, 0);
  set_option(server, IPPROTO_IPV6, IPV6_V6ONLY, 0);
  SHOW("listen", listen(server, 4));
  show_name("server", server, false);
  address = loopback(port_of(server));
  struct sockaddr_in6 address6 = loopback6(port_of(server));
  int four = socket(AF_INET, SOCK_STREAM, 0), six = socket(AF_INET6, SOCK_STREAM, 0);
  SHOW("connect with IPv4", connect(four, &address, sizeof address));
  SHOW("connect with IPv6", connect(six, &address6, sizeof address6));
  for (int i = 0; i < 2; i++) {
    int accepted = accept(server, NULL, NULL);
    show_name("accepted", accepted, false);
    show_name("accepted, peer", accepted, true);
    show_option("domain", accepted, SOL_SOCKET, SO_DOMAIN);
    close(accepted);
  }
  show_name("IPv4", four, false);
  show_name("IPv6", six, true);
  close(four), close(six);
  six = socket(AF_INET6, SOCK_STREAM, 0);
  address6.sin6_addr = (struct in6_addr){{{[10] = 0xFF, 0xFF, 127, 0, 0, 1}}};
  SHOW("connect with IPv4 as IPv6", connect(six, &address6, sizeof address6));
  show_name("its name", six, false);
  show_name("its peer", six, true);
  close(six), close(server);
}

/// Connects to 0.0.0.0 and ::, which lead to loopback, and from an address that was chosen.
static void probe_ways(void) {
  int server = listener(), client = socket(AF_INET, SOCK_STREAM, 0);
  struct sockaddr_in address = loopback(port_of(server)), own = loopback(0);
  address.sin_addr.s_addr = htonl(INADDR_ANY);
  SHOW("connect to any", connect(client, &address, sizeof address));
  show_name("its name", client, false);
  show_name("its peer", client, true);
  close(client), close(accept(server, NULL, NULL));
  client = socket(AF_INET, SOCK_STREAM, 0);
  own.sin_addr.s_addr = htonl(INADDR_LOOPBACK + 4);
  SHOW("bind", bind(client, &own, sizeof own));
  int port = port_of(client);
  address = loopback(port_of(server));
  SHOW("connect", connect(client, &address, sizeof address));
  show_name("its name", client, false);
  printf("the same port: %d\n", port == port_of(client));
  int accepted = accept(server, NULL, NULL);
  show_name("accepted, peer", accepted, true);
  SHOW("bind of a connected one", bind(client, &own, sizeof own));
  SHOW("listen of a connected one", listen(client, 1));
  close(client), close(accepted), close(server);
}

void probe_clients(void) {
  probe_refusals();
  probe_wrong_connects();
  probe_event_loops();
  probe_refused_loops();
  probe_names();
  probe_ways();
}
