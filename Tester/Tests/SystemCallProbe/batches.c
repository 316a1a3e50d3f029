// UDP beyond single datagrams: batches, control messages, segments, full buffers, shared ports, groups.
#define _GNU_SOURCE
#include "sockets.h"

#include <arpa/inet.h>
#include <net/if.h>
#include <netinet/udp.h>
#include <pthread.h>
#include <stdlib.h>
#include <sys/uio.h>
#include <unistd.h>

static struct sockaddr_in at(const char *host, int port) {
  struct sockaddr_in name = loopback(port);
  inet_pton(AF_INET, host, &name.sin_addr);
  return name;
}

/// A socket of UDP at an address, with an option of SOL_SOCKET switched on unless that is 0.
static int bound(const char *host, int port, int option) {
  int made = socket(AF_INET, SOCK_DGRAM, 0);
  if (option != 0) set_option(made, SOL_SOCKET, option, 1);
  struct sockaddr_in name = at(host, port);
  if (bind(made, &name, sizeof name) < 0) perror("bind");
  return made;
}

static int plain(void) { return bound("127.0.0.1", 0, 0); }

static ssize_t send_to(int from, int to, const void *bytes, size_t count, int flags) {
  struct sockaddr_in name = loopback(port_of(to));
  return sendto(from, bytes, count, flags, &name, sizeof name);
}

/// Prints the lengths of the datagrams that a socket has.
static void show_lengths(const char *name, int socket) {
  settle();
  printf("%s:", name);
  for (ssize_t length; (length = recv(socket, NULL, 0, MSG_DONTWAIT | MSG_TRUNC)) >= 0;) printf(" %zd", length);
  printf("\n");
}

static void *send_late(void *ends) {
  let_wait();
  send_to(((int *)ends)[0], ((int *)ends)[1], "late", 4, 0);
  return NULL;
}

static void probe_senders(void) {
  int first = plain(), second = plain(), server = plain(), ends[] = {second, server};
  char bytes[3][8];
  struct sockaddr_in names[3] = {0};
  struct iovec places[3];
  struct mmsghdr found[3];
  for (int i = 0; i < 3; i++) {
    places[i] = (struct iovec){bytes[i], 8};
    found[i].msg_hdr = (struct msghdr){.msg_name = &names[i], .msg_namelen = 16, .msg_iov = &places[i], .msg_iovlen = 1};
  }
  for (int i = 0; i < 6; i++) send_to(i % 2 ? second : first, server, "abcdef", (size_t)i + 1, 0);
  settle();
  SHOW("recvmmsg", recvmmsg(server, found, 2, 0, NULL));
  SHOW("senders", ntohs(names[0].sin_port) == port_of(first) && ntohs(names[1].sin_port) == port_of(second));
  SHOW("readv", readv(server, places, 1));
  SHOW("recvmsg after them", recvmsg(server, &found[0].msg_hdr, 0));
  SHOW("its sender", ntohs(names[0].sin_port) == port_of(second));
  SHOW("the queue of errors", recvmsg(server, &found[0].msg_hdr, MSG_ERRQUEUE));
  pthread_t thread;
  pthread_create(&thread, NULL, send_late, ends);
  SHOW("recvmmsg waits for all", recvmmsg(server, found, 3, 0, NULL));
  printf("lengths: %u %u %u\n", found[0].msg_len, found[1].msg_len, found[2].msg_len);
  pthread_join(thread, NULL);
  pthread_create(&thread, NULL, send_late, ends);
  SHOW("recvmmsg waits for one", recvmmsg(server, found, 3, MSG_WAITFORONE, NULL));
  pthread_join(thread, NULL);
  pthread_create(&thread, NULL, send_late, ends);
  SHOW("its timeout counts after a message", recvmmsg(server, found, 3, 0, &(struct timespec){0, 1000}));
  pthread_join(thread, NULL);
  SHOW("a bad timeout", recvmmsg(server, found, 3, 0, &(struct timespec){0, -1}));
  close(first), close(second), close(server);
}

/// Receives a datagram, and prints its control messages.
static void show_control(int socket, size_t room) {
  _Alignas(8) char control[256];
  struct sockaddr_in name = {0};
  struct msghdr message = {.msg_name = &name, .msg_namelen = sizeof name, .msg_control = control, .msg_controllen = room};
  SHOW("recvmsg", recvmsg(socket, &message, 0));
  printf("flags %d, %zu bytes of control\n", message.msg_flags, (size_t)message.msg_controllen);
  if (name.sin_family == AF_INET) printf("from %s\n", inet_ntoa(name.sin_addr));
  for (struct cmsghdr *part = CMSG_FIRSTHDR(&message); part != NULL; part = CMSG_NXTHDR(&message, part)) {
    printf("level %d, type %d:", part->cmsg_level, part->cmsg_type);
    if (part->cmsg_level == SOL_SOCKET) {
      printf(" now %d", labs(*(long *)CMSG_DATA(part) - time(NULL)) < 10);
    } else {
      for (size_t i = 0; i < part->cmsg_len - CMSG_LEN(0); i++) printf(" %d", CMSG_DATA(part)[i]);
    }
    printf("\n");
  }
}

/// Sends 250 bytes with one control message.
static ssize_t send_with(int from, int to, int level, int type, const void *value, size_t size) {
  _Alignas(8) char control[64] = {0}, bytes[250] = {0};
  struct sockaddr_in name = at("127.0.0.7", port_of(to));
  struct iovec part = {bytes, sizeof bytes};
  struct msghdr message = {&name, sizeof name, &part, 1, control, CMSG_SPACE(size), 0};
  *CMSG_FIRSTHDR(&message) = (struct cmsghdr){.cmsg_len = CMSG_LEN(size), .cmsg_level = level, .cmsg_type = type};
  memcpy(CMSG_DATA(CMSG_FIRSTHDR(&message)), value, size);
  return sendmsg(from, &message, 0);
}

static void probe_control(void) {
  int client = plain(), server = bound("0.0.0.0", 0, SO_TIMESTAMP);
  const int options[] = {IP_PKTINFO, IP_RECVTTL, IP_RECVTOS};
  for (int i = 0; i < 3; i++) set_option(server, IPPROTO_IP, options[i], 1);
  struct in_pktinfo source = {.ipi_spec_dst = at("127.0.0.9", 0).sin_addr};
  SHOW("from another address", send_with(client, server, IPPROTO_IP, IP_PKTINFO, &source, sizeof source));
  show_control(server, 256);
  set_option(client, IPPROTO_IP, IP_TTL, 9);
  SHOW("with a type of service", send_with(client, server, IPPROTO_IP, IP_TOS, &(int){2}, 4));
  show_control(server, 256);
  SHOW("with a time to live", send_with(client, server, IPPROTO_IP, IP_TTL, &(int){3}, 4));
  show_control(server, 82);
  SHOW("a bad one", send_with(client, server, IPPROTO_IP, IP_TTL, &(int){300}, 4));
  SHOW("an unknown message", send_with(client, server, IPPROTO_IP, 99, &(int){1}, 4));
  int six = socket(AF_INET6, SOCK_DGRAM, 0);
  struct sockaddr_in6 name = loopback6(0);
  if (bind(six, &name, sizeof name) < 0) perror("bind");
  const int of_six[] = {IPV6_RECVPKTINFO, IPV6_RECVHOPLIMIT, IPV6_RECVTCLASS};
  for (int i = 0; i < 3; i++) set_option(six, IPPROTO_IPV6, of_six[i], 1);
  set_option(six, IPPROTO_IPV6, IPV6_TCLASS, 1);
  name = loopback6(port_of(six));
  if (sendto(six, "x", 1, 0, &name, sizeof name) == 1) show_control(six, 256);
  close(client), close(server), close(six);
}

static void probe_segments(void) {
  int client = plain(), server = bound("0.0.0.0", 0, 0);
  char bytes[300] = {0};
  SHOW("segments by a message", send_with(client, server, IPPROTO_UDP, UDP_SEGMENT, &(uint16_t){200}, 2));
  SHOW("too many", send_with(client, server, IPPROTO_UDP, UDP_SEGMENT, &(uint16_t){1}, 2));
  SHOW("UDP_SEGMENT", set_option(client, IPPROTO_UDP, UDP_SEGMENT, 120));
  show_option("it is", client, IPPROTO_UDP, UDP_SEGMENT);
  SHOW("sendto", send_to(client, server, bytes, 300, 0));
  show_lengths("segments", server);
  SHOW("MSG_MORE", send_to(client, server, bytes, 1, MSG_MORE));
  SHOW("the rest", send_to(client, server, bytes, 2, 0));
  SHOW("UDP_CORK", set_option(client, IPPROTO_UDP, UDP_CORK, 1));
  send_to(client, server, bytes, 4, 0), send_to(client, server, bytes, 5, 0);
  show_lengths("while corked", server);
  set_option(client, IPPROTO_UDP, UDP_CORK, 0);
  show_lengths("after it", server);
  SHOW("an unknown option", set_option(client, IPPROTO_UDP, 77, 1));
  close(client), close(server);
}

static void *wait_for_datagram(void *socket) {
  SHOW("recv that shutdown ends", recv(*(int *)socket, (char[1]){0}, 1, 0));
  return NULL;
}

static void probe_buffers(void) {
  int client = plain(), lazy[8], busy = plain(), count = 0;
  static char bytes[60000];
  for (int i = 0; i < 8; i++) {
    lazy[i] = plain();
    set_option(lazy[i], SOL_SOCKET, SO_RCVBUF, 100000);
    for (int j = 0; j < (i == 0 ? 400 : 5); j++) send_to(client, lazy[i], bytes, i == 0 ? 1000 : sizeof bytes, 0);
  }
  send_to(client, busy, "x", 1, 0);
  show_lengths("beside sockets that nobody reads", busy);
  while (recv(lazy[0], bytes, 1000, MSG_DONTWAIT) > 0) count++;
  SHOW("a full one has dropped some", count > 40 && count < 200);
  pthread_t thread;
  pthread_create(&thread, NULL, wait_for_datagram, &busy);
  let_wait();
  int result = shutdown(busy, SHUT_RD) < 0 ? errno : 0;
  pthread_join(thread, NULL);
  SHOW("shutdown without a peer", result == ENOTCONN);
  struct sockaddr_in nobody = loopback(port_of(busy));
  close(busy);
  SHOW("send to a closed port", connect(client, &nobody, sizeof nobody) + send(client, "x", 1, 0));
  SHOW("the next one", send(client, "x", 1, 0));
  for (int i = 0; i < 8; i++) close(lazy[i]);
  close(client);
}

static void probe_shared_ports(void) {
  int first = bound("127.0.0.1", 0, SO_REUSEPORT), second = bound("127.0.0.1", port_of(first), SO_REUSEPORT);
  for (int i = 0; i < 40; i++) {
    int client = plain();
    send_to(client, first, "", 0, 0);
    close(client);
  }
  settle();
  SHOW("both get some", recv(first, NULL, 0, MSG_DONTWAIT) == 0 && recv(second, NULL, 0, MSG_DONTWAIT) == 0);
  close(first);
  while (recv(second, NULL, 0, MSG_DONTWAIT) == 0) continue;
  for (int i = 0; i < 6; i++) {
    int client = plain();
    send_to(client, second, "x", 1, 0);
    close(client);
  }
  show_lengths("the one that is left gets all", second);
  close(second);
}

static void probe_groups(void) {
  int first = bound("0.0.0.0", 0, SO_REUSEADDR), second = bound("239.1.2.3", port_of(first), SO_REUSEADDR);
  int client = plain();
  struct sockaddr_in group = at("239.1.2.3", port_of(first)), all = at("127.255.255.255", port_of(first));
  struct ip_mreq request = {group.sin_addr, loopback(0).sin_addr};
  setsockopt(client, IPPROTO_IP, IP_MULTICAST_IF, &request.imr_interface, 4);
  SHOW("to a group without members", sendto(client, "a", 1, 0, &group, sizeof group));
  SHOW("join", setsockopt(second, IPPROTO_IP, IP_ADD_MEMBERSHIP, &request, sizeof request));
  SHOW("to the group", sendto(client, "ab", 2, 0, &group, sizeof group));
  settle();
  SHOW("leave", setsockopt(second, IPPROTO_IP, IP_DROP_MEMBERSHIP, &request, sizeof request));
  SHOW("again", setsockopt(second, IPPROTO_IP, IP_DROP_MEMBERSHIP, &request, sizeof request));
  SHOW("to the group", sendto(client, "abc", 3, 0, &group, sizeof group));
  SHOW("broadcast", sendto(client, "abcd", 4, 0, &all, sizeof all));
  set_option(client, SOL_SOCKET, SO_BROADCAST, 1);
  SHOW("with SO_BROADCAST", sendto(client, "abcde", 5, 0, &all, sizeof all));
  show_lengths("at all addresses", first);
  show_lengths("at the group's", second);
  close(first), close(second), close(client);
}

void probe_batches(void) {
  probe_senders();
  probe_control();
  probe_segments();
  probe_buffers();
  probe_shared_ports();
  probe_groups();
}
