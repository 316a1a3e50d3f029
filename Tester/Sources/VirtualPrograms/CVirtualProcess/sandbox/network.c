#define _GNU_SOURCE
#include "eddy_interface.h"
#include "eddy_result.h"
#include "sandbox.h"

#include <arpa/inet.h>
#include <linux/netlink.h>
#include <linux/rtnetlink.h>
#include <linux/veth.h>
#include <net/if.h>
#include <net/if_arp.h>
#include <net/route.h>
#include <sched.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <unistd.h>

/// The kernel's struct in6_ifreq, whose header does not go with that of the C library.
typedef struct {
  struct in6_addr address;
  uint32_t prefix_length;
  int32_t interface;
} v6_request;

// MARK: The interface

/// A message that asks for a new interface.
typedef struct {
  struct nlmsghdr header;
  struct ifinfomsg interface;
  char attributes[256];
} new_link;

/// Appends an attribute. Others may follow within it: `close_attribute` ends it then.
static struct rtattr *append_attribute(new_link *link, uint16_t type, const void *value, size_t size) {
  struct rtattr *attribute = (struct rtattr *)((char *)link + NLMSG_ALIGN(link->header.nlmsg_len));
  *attribute = (struct rtattr){.rta_type = type, .rta_len = (uint16_t)RTA_LENGTH(size)};
  if (size > 0) memcpy(RTA_DATA(attribute), value, size);
  link->header.nlmsg_len = (uint32_t)((char *)attribute - (char *)link) + RTA_ALIGN(attribute->rta_len);
  return attribute;
}

static void close_attribute(const new_link *link, struct rtattr *attribute) {
  attribute->rta_len = (uint16_t)((const char *)link + link->header.nlmsg_len - (char *)attribute);
}

/// Makes the interface eth0, whose other end is in the same network. Programs look for an interface that is not the loopback
/// one to learn their host's address. Returns whether the kernel can.
static bool make_interface(void) {
  static const char kind[] = "veth", name[] = "eth0", other_name[] = "eth0-peer";
  int netlink = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_ROUTE);
  if (netlink < 0) return false;
  new_link link = {.header = {.nlmsg_len = NLMSG_LENGTH(sizeof(struct ifinfomsg)),
                              .nlmsg_type = RTM_NEWLINK,
                              .nlmsg_flags = NLM_F_REQUEST | NLM_F_CREATE | NLM_F_EXCL | NLM_F_ACK}};
  append_attribute(&link, IFLA_IFNAME, name, sizeof name);
  struct rtattr *information = append_attribute(&link, IFLA_LINKINFO, NULL, 0);
  append_attribute(&link, IFLA_INFO_KIND, kind, sizeof kind - 1);
  struct rtattr *data = append_attribute(&link, IFLA_INFO_DATA, NULL, 0);
  struct ifinfomsg other = {0};
  struct rtattr *peer = append_attribute(&link, VETH_INFO_PEER, &other, sizeof other);
  append_attribute(&link, IFLA_IFNAME, other_name, sizeof other_name);
  close_attribute(&link, peer);
  close_attribute(&link, data);
  close_attribute(&link, information);
  struct {
    struct nlmsghdr header;
    struct nlmsgerr error;
    char rest[512];
  } answer = {.error.error = -EIO};
  bool is_asked = send(netlink, &link, link.header.nlmsg_len, 0) > 0 && recv(netlink, &answer, sizeof answer, 0) > 0;
  close(netlink);
  return is_asked && answer.error.error == 0;
}

/// Sets the hardware address of an interface. The kernel's own choice is random.
static void set_hardware_address(int control, const char *name, uint8_t first, uint32_t number) {
  struct ifreq request = {.ifr_hwaddr.sa_family = ARPHRD_ETHER};
  strncpy(request.ifr_name, name, IFNAMSIZ - 1);
  uint32_t rest = htonl(number);
  request.ifr_hwaddr.sa_data[0] = (char)first;
  memcpy(request.ifr_hwaddr.sa_data + 2, &rest, sizeof rest);
  ioctl(control, SIOCSIFHWADDR, &request);
}

// MARK: Addresses

/// Gives the host its addresses: programs ask which ones there are. Where the kernel has no other interface, they belong to the
/// loopback one.
static void set_addresses(uint32_t number, uint32_t end_of_v6) {
  // No duplicate address detection, which takes a second of real time, and no link-local addresses.
  (void)eddy_write_file("/proc/sys/net/ipv6/conf/default/accept_dad", "0");
  (void)eddy_write_file("/proc/sys/net/ipv6/conf/default/addr_gen_mode", "1");
  int socket_v4 = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  eddy_interface_switch_on(socket_v4, "lo");
  bool has_interface = make_interface();
  const char *name = has_interface ? "eth0" : "lo:1";
  if (has_interface) {
    set_hardware_address(socket_v4, "eth0", 2, number);
    set_hardware_address(socket_v4, "eth0-peer", 6, number);
    eddy_interface_switch_on(socket_v4, "eth0-peer");
  }
  eddy_interface_set_address(socket_v4, name, SIOCSIFADDR, number);
  if (has_interface) eddy_interface_switch_on(socket_v4, name);

  int socket_v6 = socket(AF_INET6, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  int32_t index = (int32_t)if_nametoindex(has_interface ? name : "lo");
  close(socket_v4);
  if (socket_v6 < 0) return;
  v6_request host = {.prefix_length = 64, .interface = index};
  host.address.s6_addr[0] = 0xFD;
  uint32_t last = htonl(end_of_v6);
  memcpy(host.address.s6_addr + 12, &last, sizeof last);
  ioctl(socket_v6, SIOCSIFADDR, &host);
  close(socket_v6);
}

/// Programs find their main interface by the default route. Nothing answers at the gateway, which is at the end of the
/// network because the first address belongs to a service.
static void add_default_route(uint32_t address) {
  uint32_t last = address | (IN_CLASSA(address) ? IN_CLASSA_HOST : IN_CLASSB(address) ? IN_CLASSB_HOST : IN_CLASSC_HOST);
  struct sockaddr_in gateway = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(last - (address == last - 1 ? 2 : 1))};
  struct rtentry route = {.rt_dst.sa_family = AF_INET, .rt_genmask.sa_family = AF_INET, .rt_flags = RTF_UP | RTF_GATEWAY};
  memcpy(&route.rt_gateway, &gateway, sizeof gateway);
  int control = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  if (control < 0) return;
  ioctl(control, SIOCADDRT, &route);
  close(control);
}

void eddy_make_network(const eddy_host *host) {
  if (unshare(CLONE_NEWNET | CLONE_NEWUTS) < 0) return;
  (void)sethostname(host->name, strlen(host->name));
  set_addresses(host->address, host->number);
  if (host->root != NULL) add_default_route(host->address);
  // Datagrams that a program has not read. Ten is the usual number.
  (void)eddy_write_file("/proc/sys/net/unix/max_dgram_qlen", "1000");
}
