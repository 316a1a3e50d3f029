#define _GNU_SOURCE
#include "sockets.h"

#include <netinet/tcp.h>
#include <sys/ioctl.h>
#include <unistd.h>

/// An option that is a number, with a value that it does not have at first.
struct number {
  const char *name;
  int level, option, value;
};

static const struct number of_all[] = {
    {"SO_KEEPALIVE", SOL_SOCKET, SO_KEEPALIVE, 1},
    {"SO_REUSEADDR", SOL_SOCKET, SO_REUSEADDR, 1},
    {"SO_REUSEPORT", SOL_SOCKET, SO_REUSEPORT, 5},
    {"SO_BROADCAST", SOL_SOCKET, SO_BROADCAST, 1},
    {"SO_OOBINLINE", SOL_SOCKET, SO_OOBINLINE, 1},
    {"SO_DONTROUTE", SOL_SOCKET, SO_DONTROUTE, 1},
    {"SO_PRIORITY", SOL_SOCKET, SO_PRIORITY, 3},
    {"SO_RCVLOWAT", SOL_SOCKET, SO_RCVLOWAT, 2},
    {"SO_TIMESTAMP", SOL_SOCKET, SO_TIMESTAMP, 1},
    {"SO_TYPE", SOL_SOCKET, SO_TYPE, 1},
    {"SO_ACCEPTCONN", SOL_SOCKET, SO_ACCEPTCONN, 1},
    {"no such option", SOL_SOCKET, 999, 1},
    {"IP_TOS", IPPROTO_IP, IP_TOS, 16},
    {"IP_TTL", IPPROTO_IP, IP_TTL, 9},
    {"IP_RECVERR", IPPROTO_IP, IP_RECVERR, 1},
    {"IP_MULTICAST_LOOP", IPPROTO_IP, IP_MULTICAST_LOOP, 0},
    {"IP_PKTINFO", IPPROTO_IP, IP_PKTINFO, 1},
    {"IP_BIND_ADDRESS_NO_PORT", IPPROTO_IP, IP_BIND_ADDRESS_NO_PORT, 1},
};

static const struct number of_tcp[] = {
    {"TCP_NODELAY", IPPROTO_TCP, TCP_NODELAY, 1},
    {"TCP_CORK", IPPROTO_TCP, TCP_CORK, 1},
    {"TCP_KEEPIDLE", IPPROTO_TCP, TCP_KEEPIDLE, 15},
    {"TCP_KEEPINTVL", IPPROTO_TCP, TCP_KEEPINTVL, 7},
    {"TCP_KEEPCNT", IPPROTO_TCP, TCP_KEEPCNT, 3},
    {"TCP_USER_TIMEOUT", IPPROTO_TCP, TCP_USER_TIMEOUT, 5000},
    {"TCP_SYNCNT", IPPROTO_TCP, TCP_SYNCNT, 2},
    {"TCP_LINGER2", IPPROTO_TCP, TCP_LINGER2, 9},
    {"TCP_NOTSENT_LOWAT", IPPROTO_TCP, TCP_NOTSENT_LOWAT, 16384},
};

static const struct number of_v6[] = {
    {"IPV6_V6ONLY", IPPROTO_IPV6, IPV6_V6ONLY, 1},
    {"IPV6_TCLASS", IPPROTO_IPV6, IPV6_TCLASS, 16},
    {"IPV6_UNICAST_HOPS", IPPROTO_IPV6, IPV6_UNICAST_HOPS, 9},
    {"IPV6_RECVPKTINFO", IPPROTO_IPV6, IPV6_RECVPKTINFO, 1},
};

/// Prints each option at first, what setting it returns, and what it is then.
static void show_numbers(int made, const struct number *numbers, size_t count) {
  for (size_t i = 0; i < count; i++) {
    show_option(numbers[i].name, made, numbers[i].level, numbers[i].option);
    SHOW("  set", set_option(made, numbers[i].level, numbers[i].option, numbers[i].value));
    show_option("  then", made, numbers[i].level, numbers[i].option);
  }
}

static void probe_numbers(void) {
  int tcp = socket(AF_INET, SOCK_STREAM, 0), udp = socket(AF_INET, SOCK_DGRAM, 0);
  int six = socket(AF_INET6, SOCK_STREAM, 0);
  show_numbers(tcp, of_all, sizeof of_all / sizeof *of_all);
  show_numbers(tcp, of_tcp, sizeof of_tcp / sizeof *of_tcp);
  show_numbers(six, of_v6, sizeof of_v6 / sizeof *of_v6);
  printf("of others\n");
  show_numbers(udp, of_tcp, 1);
  show_numbers(tcp, of_v6, 1);
  show_numbers(udp, of_all, 4);
  close(tcp), close(udp), close(six);
}

/// Options of other sizes, and wrong ones.
static void probe_sizes(void) {
  int made = socket(AF_INET, SOCK_STREAM, 0), value = 1;
  SHOW("a short number", setsockopt(made, SOL_SOCKET, SO_KEEPALIVE, &value, 1));
  SHOW("a long number of TCP", setsockopt(made, IPPROTO_TCP, TCP_NODELAY, &(int64_t){1}, 8));
  SHOW("nothing", setsockopt(made, IPPROTO_TCP, TCP_NODELAY, NULL, 4));
  SHOW("of a closed one", setsockopt(999, IPPROTO_TCP, TCP_NODELAY, &value, 4));
  int64_t much = 0;
  socklen_t size = sizeof much;
  SHOW("much room", getsockopt(made, IPPROTO_TCP, TCP_NODELAY, &much, &size));
  printf("%lld, %u bytes\n", (long long)much, size);
  size = 1, much = 0;
  SHOW("little room", getsockopt(made, IPPROTO_TCP, TCP_NODELAY, &much, &size));
  printf("%lld, %u bytes\n", (long long)much, size);
  size = (socklen_t)-1;
  SHOW("wrong room", getsockopt(made, SOL_SOCKET, SO_ERROR, &much, &size));
  struct linger linger = {0};
  size = sizeof linger;
  SHOW("SO_LINGER", getsockopt(made, SOL_SOCKET, SO_LINGER, &linger, &size));
  printf("%d %d, %u bytes\n", linger.l_onoff, linger.l_linger, size);
  linger = (struct linger){1, 3};
  SHOW("set", setsockopt(made, SOL_SOCKET, SO_LINGER, &linger, sizeof linger));
  linger = (struct linger){0};
  SHOW("SO_LINGER", getsockopt(made, SOL_SOCKET, SO_LINGER, &linger, &size));
  printf("%d %d, %u bytes\n", linger.l_onoff, linger.l_linger, size);
  struct timeval timeout = {1, 500000};
  size = sizeof timeout;
  SHOW("SO_RCVTIMEO", setsockopt(made, SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof timeout));
  SHOW("SO_SNDTIMEO", getsockopt(made, SOL_SOCKET, SO_SNDTIMEO, &timeout, &size));
  printf("%ld %ld, %u bytes\n", (long)timeout.tv_sec, (long)timeout.tv_usec, size);
  SHOW("SO_RCVTIMEO", getsockopt(made, SOL_SOCKET, SO_RCVTIMEO, &timeout, &size));
  printf("%ld, more than 0.49 s: %d, %u bytes\n", (long)timeout.tv_sec, timeout.tv_usec > 490000, size);
  // The kernel takes twice of what is asked for.
  SHOW("SO_SNDBUF", set_option(made, SOL_SOCKET, SO_SNDBUF, 50000));
  show_option("SO_SNDBUF", made, SOL_SOCKET, SO_SNDBUF);
  SHOW("SO_RCVBUF", set_option(made, SOL_SOCKET, SO_RCVBUF, 50000));
  show_option("SO_RCVBUF", made, SOL_SOCKET, SO_RCVBUF);
  close(made);
}

/// What an accepted socket has from the one that listens, and what TCP_INFO says first.
static void probe_connected_options(void) {
  int server = listener(), client = socket(AF_INET, SOCK_STREAM, 0), made_idle = socket(AF_INET, SOCK_STREAM, 0);
  struct sockaddr_in address = loopback(port_of(server));
  set_option(server, SOL_SOCKET, SO_KEEPALIVE, 1);
  set_option(server, SOL_SOCKET, SO_REUSEADDR, 1);
  set_option(server, IPPROTO_TCP, TCP_NODELAY, 1);
  set_option(server, IPPROTO_TCP, TCP_KEEPIDLE, 11);
  SHOW("TCP_DEFER_ACCEPT", set_option(server, IPPROTO_TCP, TCP_DEFER_ACCEPT, 1));
  SHOW("TCP_DEFER_ACCEPT", set_option(server, IPPROTO_TCP, TCP_DEFER_ACCEPT, 0));
  SHOW("TCP_FASTOPEN", set_option(server, IPPROTO_TCP, TCP_FASTOPEN, 16));
  SHOW("connect", connect(client, &address, sizeof address));
  int accepted = accept(server, NULL, NULL);
  show_option("SO_KEEPALIVE", accepted, SOL_SOCKET, SO_KEEPALIVE);
  show_option("SO_REUSEADDR", accepted, SOL_SOCKET, SO_REUSEADDR);
  show_option("TCP_NODELAY", accepted, IPPROTO_TCP, TCP_NODELAY);
  show_option("TCP_KEEPIDLE", accepted, IPPROTO_TCP, TCP_KEEPIDLE);
  show_option("SO_TYPE", accepted, SOL_SOCKET, SO_TYPE);
  show_option("SO_PROTOCOL", accepted, SOL_SOCKET, SO_PROTOCOL);
  show_option("SO_ACCEPTCONN", accepted, SOL_SOCKET, SO_ACCEPTCONN);
  SHOW("TCP_QUICKACK", set_option(accepted, IPPROTO_TCP, TCP_QUICKACK, 1));
  struct tcp_info state = {0};
  socklen_t size = sizeof state;
  SHOW("TCP_INFO", getsockopt(accepted, IPPROTO_TCP, TCP_INFO, &state, &size));
  printf("established: %d, more than 100 bytes: %d\n", state.tcpi_state == TCP_ESTABLISHED, size > 100);
  shutdown(accepted, SHUT_WR);
  settle();
  // Linux delays the acknowledgment of the FIN.
  AWAIT(getsockopt(accepted, IPPROTO_TCP, TCP_INFO, &state, &size) == 0 && state.tcpi_state != TCP_FIN_WAIT1);
  int ends[] = {accepted, client, server, made_idle};
  for (int i = 0; i < 4; i++) {
    size = sizeof state;
    getsockopt(ends[i], IPPROTO_TCP, TCP_INFO, &state, &size);
    printf("state: %d\n", state.tcpi_state);
  }
  int left = -1;
  SHOW("TIOCOUTQ", ioctl(client, TIOCOUTQ, &left));
  printf("left: %d\n", left);
  SHOW("FIONBIO", ioctl(client, FIONBIO, &(int){1}));
  char byte;
  SHOW("recv", recv(client, &byte, 1, 0));
  SHOW("TCP_MAXSEG too small", set_option(client, IPPROTO_TCP, TCP_MAXSEG, 10));
  SHOW("TCP_USER_TIMEOUT below 0", set_option(client, IPPROTO_TCP, TCP_USER_TIMEOUT, -1));
  SHOW("IP_TTL 0", set_option(client, IPPROTO_IP, IP_TTL, 0));
  close(accepted), close(client), close(server), close(made_idle);
}

void probe_options(void) {
  probe_numbers();
  probe_sizes();
  probe_connected_options();
}
