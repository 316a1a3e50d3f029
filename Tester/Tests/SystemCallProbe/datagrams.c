#define _GNU_SOURCE
#include "sockets.h"

#include <poll.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <sys/uio.h>
#include <unistd.h>

/// A socket of UDP at 127.0.0.1.
static int packets(struct sockaddr_in *address) {
  int made = socket(AF_INET, SOCK_DGRAM, 0);
  *address = loopback(0);
  if (bind(made, address, sizeof *address) < 0) perror("bind");
  *address = loopback(port_of(made));
  return made;
}

static void probe_packets(void) {
  struct sockaddr_in first_name, second_name, name = {0};
  int first = packets(&first_name), second = packets(&second_name);
  char bytes[16] = {0};
  show_events("nothing there", first);
  SHOW("recv of nothing", recv(first, bytes, 8, MSG_DONTWAIT));
  SHOW("send to nobody", send(first, "x", 1, 0));
  SHOW("sendto", sendto(first, "one", 3, 0, &second_name, sizeof second_name));
  SHOW("sendto, empty", sendto(first, "", 0, 0, &second_name, sizeof second_name));
  SHOW("sendto", sendto(first, "three", 5, 0, &second_name, sizeof second_name));
  SHOW("sendto", sendto(first, "fourth", 6, 0, &second_name, sizeof second_name));
  show_events("something there", second);
  int waiting = -1;
  SHOW("FIONREAD", ioctl(second, FIONREAD, &waiting));
  printf("waiting: %d\n", waiting);
  socklen_t size = sizeof name;
  SHOW("peek", recvfrom(second, bytes, 8, MSG_PEEK, &name, &size));
  printf("from the first: %d, %u bytes\n", name.sin_port == first_name.sin_port, size);
  SHOW("recvfrom", recvfrom(second, bytes, 8, 0, &name, &size));
  SHOW("recvfrom, empty", recvfrom(second, bytes, 8, 0, &name, &size));
  memset(&name, 0, sizeof name);
  size = 4;
  SHOW("recvfrom, cut off", recvfrom(second, bytes, 2, 0, &name, &size));
  printf("family %d, port %d, %u bytes\n", name.sin_family, name.sin_port == first_name.sin_port, size);
  SHOW("recv that tells the size", recv(second, bytes, 2, MSG_TRUNC));
  SHOW("recv of nothing", recv(second, bytes, 8, MSG_DONTWAIT));
  SHOW("sendto itself", sendto(first, "me", 2, 0, &first_name, sizeof first_name));
  SHOW("read", read(first, bytes, 8));
  close(first), close(second);
}

static void probe_messages(void) {
  struct sockaddr_in first_name, second_name, name = {0};
  int first = packets(&first_name), second = packets(&second_name);
  char bytes[16] = {0};
  struct iovec parts[] = {{"abc", 3}, {"defg", 4}}, places[] = {{bytes, 2}, {bytes + 8, 3}};
  struct msghdr sent = {.msg_name = &second_name, .msg_namelen = sizeof second_name, .msg_iov = parts, .msg_iovlen = 2};
  struct msghdr taken = {.msg_name = &name, .msg_namelen = sizeof name, .msg_iov = places, .msg_iovlen = 2};
  SHOW("sendmsg", sendmsg(first, &sent, 0));
  SHOW("recvmsg", recvmsg(second, &taken, 0));
  printf("%.2s %.3s, cut off %d, from the first %d, %u bytes\n", bytes, bytes + 8, (taken.msg_flags & MSG_TRUNC) != 0,
         name.sin_port == first_name.sin_port, taken.msg_namelen);
  struct mmsghdr several[] = {{.msg_hdr = sent}, {.msg_hdr = sent}}, found[3] = {0};
  SHOW("sendmmsg", sendmmsg(first, several, 2, 0));
  printf("sent: %u %u\n", several[0].msg_len, several[1].msg_len);
  for (int i = 0; i < 3; i++) found[i].msg_hdr = taken;
  settle();
  SHOW("recvmmsg", recvmmsg(second, found, 3, MSG_DONTWAIT, NULL));
  printf("received: %u %u\n", found[0].msg_len, found[1].msg_len);

  char *large = calloc(1, 65508);
  SHOW("the largest", sendto(first, large, 65507, 0, &second_name, sizeof second_name));
  SHOW("recv", recv(second, large, 65508, MSG_DONTWAIT));
  SHOW("a larger one", sendto(first, large, 65508, 0, &second_name, sizeof second_name));
  free(large);
  struct timeval timeout = {.tv_usec = 20000};
  SHOW("setsockopt", setsockopt(second, SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof timeout));
  int64_t start = now_of(CLOCK_MONOTONIC);
  SHOW("recv with a timeout", recv(second, bytes, 8, 0));
  printf("waited: %d\n", has_passed(start, 20));
  close(first), close(second);
}

static void probe_aimed_packets(void) {
  struct sockaddr_in first_name, second_name, third_name;
  int first = packets(&first_name), second = packets(&second_name), third = packets(&third_name);
  char bytes[16];
  SHOW("connect", connect(first, &second_name, sizeof second_name));
  printf("peer: %d\n", peer_port_of(first) == port_of(second));
  SHOW("send", send(first, "one", 3, 0));
  SHOW("recv", recv(second, bytes, 8, 0));
  SHOW("from another", sendto(third, "other", 5, 0, &first_name, sizeof first_name));
  settle();
  SHOW("recv", recv(first, bytes, 8, MSG_DONTWAIT));
  SHOW("from the peer", sendto(second, "back", 4, 0, &first_name, sizeof first_name));
  SHOW("recv", recv(first, bytes, 8, 0));
  SHOW("to another", sendto(first, "x", 1, 0, &third_name, sizeof third_name));
  SHOW("recv of it", recv(third, bytes, 8, 0));
  SHOW("connect elsewhere", connect(first, &third_name, sizeof third_name));
  SHOW("write", write(first, "two", 3));
  SHOW("recv of it", recv(third, bytes, 8, 0));
  close(third);
  SHOW("send to a closed port", send(first, "x", 1, 0));
  settle();
  SHOW("send", send(first, "x", 1, 0));
  settle();
  SHOW("recv", recv(first, bytes, 8, MSG_DONTWAIT));
  SHOW("recv again", recv(first, bytes, 8, MSG_DONTWAIT));
  SHOW("send", send(first, "x", 1, 0));
  settle();
  struct pollfd refused = {.fd = first, .events = POLLIN};
  SHOW("poll that finds the error", poll(&refused, 1, 1000));
  show_error("error", first);
  SHOW("recv after it", recv(first, bytes, 8, MSG_DONTWAIT));
  SHOW("shutdown", shutdown(first, SHUT_RD));
  SHOW("recv after it", recv(first, bytes, 8, 0));
  struct sockaddr_in nobody = {.sin_family = AF_UNSPEC};
  SHOW("connect to no family", connect(first, &nobody, sizeof nobody));
  printf("peer: %d\n", peer_port_of(first));
  SHOW("send", send(first, "x", 1, 0));
  SHOW("shutdown without a peer", shutdown(first, SHUT_WR));
  SHOW("to a closed port", sendto(second, "x", 1, 0, &third_name, sizeof third_name));
  settle();
  SHOW("it is not told", sendto(second, "x", 1, 0, &third_name, sizeof third_name));
  close(first), close(second);
}

/// Sockets of UDP that have no name yet, and of the other family.
static void probe_unnamed_packets(void) {
  struct sockaddr_in server_name, name = {0};
  int server = packets(&server_name), client = socket(AF_INET, SOCK_DGRAM, 0);
  char bytes[8];
  printf("port: %d\n", port_of(client) > 0);
  SHOW("recv", recv(client, bytes, 8, MSG_DONTWAIT));
  SHOW("sendto", sendto(client, "x", 1, 0, &server_name, sizeof server_name));
  printf("port: %d\n", port_of(client) > 0);
  socklen_t size = sizeof name;
  SHOW("recvfrom", recvfrom(server, bytes, 8, 0, &name, &size));
  printf("from the client: %d, loopback %d\n", ntohs(name.sin_port) == port_of(client),
         name.sin_addr.s_addr == htonl(INADDR_LOOPBACK));
  SHOW("answer", sendto(server, "yes", 3, 0, &name, size));
  SHOW("recv", recv(client, bytes, 8, 0));
  close(client);
  SHOW("sendto port 0", sendto(server, "x", 1, 0, &(struct sockaddr_in){.sin_family = AF_INET}, sizeof name));
  struct sockaddr_in6 six_name = loopback6(port_of(server));
  int six = socket(AF_INET6, SOCK_DGRAM, 0);
  SHOW("sendto where nobody is", sendto(six, "x", 1, 0, &six_name, sizeof six_name));
  six_name.sin6_addr = (struct in6_addr){{{[10] = 0xFF, 0xFF, 127, 0, 0, 1}}};
  SHOW("sendto IPv4 as IPv6", sendto(six, "x", 1, 0, &six_name, sizeof six_name));
  SHOW("recvfrom", recvfrom(server, bytes, 8, 0, &name, &size));
  SHOW("answer", sendto(server, "yes", 3, 0, &name, size));
  size = sizeof six_name;
  SHOW("recvfrom", recvfrom(six, bytes, 8, 0, &six_name, &size));
  printf("family %d, IPv4 as IPv6: %d, %u bytes\n", six_name.sin6_family,
         IN6_IS_ADDR_V4MAPPED(&six_name.sin6_addr), size);
  close(six), close(server);
}

static void probe_packet_ports(void) {
  struct sockaddr_in name;
  int first = packets(&name), second = socket(AF_INET, SOCK_DGRAM, 0), stream = socket(AF_INET, SOCK_STREAM, 0);
  SHOW("the same port", bind(second, &name, sizeof name));
  SHOW("the same port of TCP", bind(stream, &name, sizeof name));
  close(second), close(first);
  first = socket(AF_INET, SOCK_DGRAM, 0), second = socket(AF_INET, SOCK_DGRAM, 0);
  set_option(first, SOL_SOCKET, SO_REUSEADDR, 1), set_option(second, SOL_SOCKET, SO_REUSEADDR, 1);
  SHOW("with SO_REUSEADDR", bind(first, &name, sizeof name));
  SHOW("again", bind(second, &name, sizeof name));
  close(first), close(second), close(stream);
}

void probe_datagrams(void) {
  probe_packets();
  probe_messages();
  probe_aimed_packets();
  probe_unnamed_packets();
  probe_packet_ports();
}
