/// Network interfaces, for the sources of this module and of CVirtualProcess.
#ifndef EDDY_INTERFACE_H
#define EDDY_INTERFACE_H

#include <arpa/inet.h>
#include <net/if.h>
#include <stdint.h>
#include <string.h>
#include <sys/ioctl.h>

/// Sets an address of an interface: SIOCSIFADDR or SIOCSIFNETMASK. `control` is any internet socket.
static inline int eddy_interface_set_address(int control, const char *name, unsigned long what, uint32_t address) {
  struct ifreq request = {0};
  strncpy(request.ifr_name, name, IFNAMSIZ - 1);
  struct sockaddr_in value = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(address)};
  memcpy(&request.ifr_addr, &value, sizeof value);
  return ioctl(control, what, &request);
}

static inline int eddy_interface_switch_on(int control, const char *name) {
  struct ifreq request = {0};
  strncpy(request.ifr_name, name, IFNAMSIZ - 1);
  if (ioctl(control, SIOCGIFFLAGS, &request) < 0) return -1;
  request.ifr_flags |= IFF_UP;
  return ioctl(control, SIOCSIFFLAGS, &request);
}

#endif
