#define _GNU_SOURCE
#include "sockets.h"

#include <arpa/inet.h>
#include <ifaddrs.h>
#include <net/if.h>
#include <netdb.h>
#include <sched.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <unistd.h>

/// Prints what a name leads to, with the kinds of socket that it is for.
static void show_host(const char *name, const char *host, const char *port, int flags, int family) {
  struct addrinfo wanted = {.ai_flags = flags, .ai_family = family, .ai_socktype = SOCK_STREAM}, *found = NULL;
  int error = getaddrinfo(host, port, &wanted, &found);
  printf("%s: %s\n", name, error == 0 ? "found" : error == EAI_NONAME ? "no such name" : "another error");
  if (error != 0) return;
  for (struct addrinfo *one = found; one != NULL; one = one->ai_next) {
    char text[64] = "", service[16] = "";
    getnameinfo(one->ai_addr, one->ai_addrlen, text, sizeof text, service, sizeof service,
                NI_NUMERICHOST | NI_NUMERICSERV);
    printf("  %d %d %d %s %s\n", one->ai_family, one->ai_socktype, one->ai_protocol, text, service);
  }
  freeaddrinfo(found);
}

static void probe_lookups(void) {
  show_host("a number", "127.0.0.1", "80", AI_NUMERICHOST, AF_UNSPEC);
  show_host("a number of IPv6", "::1", "80", 0, AF_UNSPEC);
  show_host("not a number", "localhost", "80", AI_NUMERICHOST, AF_UNSPEC);
  show_host("to listen on IPv4", NULL, "8080", AI_PASSIVE, AF_INET);
  show_host("to listen", NULL, "8080", AI_PASSIVE, AF_UNSPEC);
  show_host("loopback", NULL, "8080", 0, AF_INET);
}

/// A server and a client on this host, found by a name. It is not said where that leads.
static void meet_at(const char *name) {
  struct addrinfo wanted = {.ai_family = AF_INET, .ai_socktype = SOCK_STREAM}, *found = NULL;
  // Not every machine knows its own name. It is localhost's address then.
  if (getaddrinfo(name, NULL, &wanted, &found) != 0) getaddrinfo("localhost", NULL, &wanted, &found);
  if (found == NULL) return;
  int server = socket(AF_INET, SOCK_STREAM, 0), client = socket(AF_INET, SOCK_STREAM, 0);
  SHOW("bind", bind(server, found->ai_addr, found->ai_addrlen));
  SHOW("listen", listen(server, 1));
  ((struct sockaddr_in *)found->ai_addr)->sin_port = htons((uint16_t)port_of(server));
  SHOW("connect", connect(client, found->ai_addr, found->ai_addrlen));
  freeaddrinfo(found), close(server), close(client);
}

static void probe_own_host(void) {
  char name[256];
  meet_at("localhost");
  SHOW("gethostname", gethostname(name, sizeof name));
  meet_at(name);
}

static void probe_interfaces(void) {
  struct ifaddrs *all = NULL;
  SHOW("getifaddrs", getifaddrs(&all));
  for (struct ifaddrs *one = all; one != NULL; one = one->ifa_next) {
    if (one->ifa_addr == NULL || strcmp(one->ifa_name, "lo") != 0) continue;
    char text[64] = "none", mask[64] = "none";
    socklen_t size = one->ifa_addr->sa_family == AF_INET6 ? sizeof(struct sockaddr_in6) : sizeof(struct sockaddr_in);
    if (one->ifa_addr->sa_family == AF_INET || one->ifa_addr->sa_family == AF_INET6) {
      getnameinfo(one->ifa_addr, size, text, sizeof text, NULL, 0, NI_NUMERICHOST);
      getnameinfo(one->ifa_netmask, size, mask, sizeof mask, NULL, 0, NI_NUMERICHOST);
    }
    // A host may have further addresses there.
    if (strcmp(text, "127.0.0.1") != 0 && strcmp(text, "::1") != 0) continue;
    printf("lo: %d %s %s, up %d, loopback %d\n", one->ifa_addr->sa_family, text, mask, (one->ifa_flags & IFF_UP) != 0,
           (one->ifa_flags & IFF_LOOPBACK) != 0);
  }
  freeifaddrs(all);
  printf("index of lo: %u\n", if_nametoindex("lo"));
}

/// What the interface lo says of its address, to a program that asks as ifconfig does.
static void probe_interface_addresses(void) {
  static const struct { const char *name; unsigned long number; } questions[] = {
      {"SIOCGIFADDR", SIOCGIFADDR}, {"SIOCGIFNETMASK", SIOCGIFNETMASK}, {"SIOCGIFDSTADDR", SIOCGIFDSTADDR}};
  int any = socket(AF_INET, SOCK_DGRAM, 0);
  for (size_t i = 0; i < sizeof questions / sizeof *questions; i++) {
    struct ifreq request = {.ifr_name = "lo"};
    SHOW(questions[i].name, ioctl(any, questions[i].number, &request));
    printf("  %s\n", inet_ntoa(((struct sockaddr_in *)&request.ifr_addr)->sin_addr));
  }
  struct ifreq missing = {.ifr_name = "none7"};
  SHOW("SIOCGIFADDR of no interface", ioctl(any, SIOCGIFADDR, &missing));
  close(any);
}

/// Finds a socket in a list of /proc, as ss, lsof and netstat do. Prints its state there.
static void find_in_list(const char *list, int socket) {
  struct stat own;
  fstat(socket, &own);
  FILE *file = fopen(list, "r");
  char line[512];
  bool is_found = false;
  while (file != NULL && fgets(line, sizeof line, file) != NULL) {
    unsigned port = 0, state = 0;
    unsigned long inode = 0;
    if (sscanf(line, " %*d: %*[0-9A-F]:%x %*[0-9A-F]:%*x %x %*x:%*x %*x:%*x %*x %*d %*d %lu", &port, &state, &inode) != 3) {
      continue;
    }
    if (inode != own.st_ino) continue;
    is_found = true;
    printf("%s: state %x, the socket's port %d\n", list, state, (int)port == port_of(socket));
  }
  if (!is_found) printf("%s: not listed\n", list);
  if (file != NULL) fclose(file);
}

static void probe_lists(void) {
  struct sockaddr_in any = {.sin_family = AF_INET};
  int server = socket(AF_INET, SOCK_STREAM, 0), datagrams = socket(AF_INET, SOCK_DGRAM, 0);
  bind(server, (struct sockaddr *)&any, sizeof any), bind(datagrams, (struct sockaddr *)&any, sizeof any);
  listen(server, 5);
  find_in_list("/proc/net/tcp", server);
  find_in_list("/proc/self/net/udp", datagrams);
  find_in_list("/proc/net/tcp", datagrams);
  close(server), close(datagrams);
}

void enter_own_network(void) {
  if (unshare(CLONE_NEWNET) < 0 && unshare(CLONE_NEWUSER | CLONE_NEWNET) < 0) return;
  struct ifreq loopback = {.ifr_name = "lo", .ifr_flags = IFF_UP};
  int any = socket(AF_INET, SOCK_DGRAM, 0);
  if (ioctl(any, SIOCSIFFLAGS, &loopback) < 0) perror("lo");
  close(any);
}

void probe_hosts(void) {
  probe_lookups();
  probe_own_host();
  probe_interfaces();
  probe_interface_addresses();
  probe_lists();
}
