#define _GNU_SOURCE
#include "eddy_sockets.h"
#include "eddy_result.h"

#include <fcntl.h>
#include <sched.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

int64_t eddy_socket_id(int32_t descriptor) {
  struct stat file;
  if (fstat(descriptor, &file) < 0) return -errno;
  return S_ISSOCK(file.st_mode) ? (int64_t)file.st_ino : -ENOTSOCK;
}

int32_t eddy_socket_make(const eddy_world *world, bool is_stream) {
  static int own_network = -1;
  bool is_elsewhere = world != NULL && world->network >= 0;
  if (is_elsewhere && own_network < 0) own_network = open("/proc/thread-self/ns/net", O_RDONLY | O_CLOEXEC);
  if (is_elsewhere && setns(world->network, CLONE_NEWNET) < 0) return -errno;
  int32_t result = (int32_t)eddy_result_of(
      socket(AF_UNIX, (is_stream ? SOCK_STREAM : SOCK_DGRAM) | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
  if (is_elsewhere) (void)setns(own_network, CLONE_NEWNET);
  return result;
}

/// An abstract address begins with a zero. Returns its length.
static socklen_t address_of(const char *name, struct sockaddr_un *address) {
  size_t length = strnlen(name, EDDY_SOCKET_NAME_LENGTH);
  *address = (struct sockaddr_un){.sun_family = AF_UNIX};
  memcpy(address->sun_path + 1, name, length);
  return (socklen_t)(offsetof(struct sockaddr_un, sun_path) + 1 + length);
}

int32_t eddy_socket_set_name(int32_t socket, const char *name) {
  struct sockaddr_un address;
  socklen_t length = address_of(name, &address);
  return (int32_t)eddy_result_of(bind(socket, (struct sockaddr *)&address, length));
}

int32_t eddy_socket_listen(int32_t socket) { return (int32_t)eddy_result_of(listen(socket, SOMAXCONN)); }

int32_t eddy_socket_connect(int32_t socket, const char *name) {
  struct sockaddr_un address;
  socklen_t length = address_of(name, &address);
  // The flag is the program's too, which is stopped meanwhile.
  int flags = fcntl(socket, F_GETFL);
  if (flags < 0) return -errno;
  bool waits = (flags & O_NONBLOCK) == 0;
  if (waits) fcntl(socket, F_SETFL, flags | O_NONBLOCK);
  int32_t result = (int32_t)eddy_result_of(connect(socket, (struct sockaddr *)&address, length));
  if (waits) fcntl(socket, F_SETFL, flags);
  return result;
}

int32_t eddy_socket_accept(int32_t socket) {
  return (int32_t)eddy_result_of(accept4(socket, NULL, NULL, SOCK_CLOEXEC | SOCK_NONBLOCK));
}

int64_t eddy_socket_fill(int32_t socket) {
  static const char zeros[1 << 16];
  int capacity = 0;
  (void)getsockopt(socket, SOL_SOCKET, SO_SNDBUF, &capacity, &(socklen_t){sizeof capacity});
  // A Unix socket is writable until a quarter of its buffer is used.
  const size_t quarter = (size_t)capacity / 4 + 1;
  int64_t filled = 0;
  while (true) {
    struct pollfd room = {.fd = socket, .events = POLLOUT};
    if (eddy_poll_now(&room, 1) <= 0 || (room.revents & POLLOUT) == 0) return filled;
    int64_t count = eddy_socket_send(socket, zeros, quarter < sizeof zeros ? quarter : sizeof zeros);
    if (count <= 0) return filled;
    filled += count;
  }
}

int64_t eddy_socket_send(int32_t socket, const void *bytes, size_t count) {
  return eddy_result_of(send(socket, bytes, count, MSG_DONTWAIT | MSG_NOSIGNAL));
}

int64_t eddy_socket_receive(int32_t socket, void *bytes, size_t count) {
  return eddy_result_of(recv(socket, bytes, count, MSG_DONTWAIT));
}

int64_t eddy_socket_peek(int32_t socket, void *bytes, size_t count) {
  return eddy_result_of(recv(socket, bytes, count, MSG_DONTWAIT | MSG_PEEK));
}

int64_t eddy_socket_read_file(int32_t file, void *bytes, size_t count, int64_t place) {
  return eddy_result_of(pread(file, bytes, count, place));
}

int32_t eddy_socket_set_option(int32_t socket, int32_t name, const void *value, size_t size) {
  return (int32_t)eddy_result_of(setsockopt(socket, SOL_SOCKET, name, value, (socklen_t)size));
}

int64_t eddy_socket_send_to(int32_t socket, const char *name, const void *bytes, size_t count) {
  struct sockaddr_un address;
  socklen_t length = address_of(name, &address);
  return eddy_result_of(
      sendto(socket, bytes, count, MSG_DONTWAIT | MSG_NOSIGNAL, (struct sockaddr *)&address, length));
}

int32_t eddy_socket_unread(int32_t socket) {
  int count = 0;
  return ioctl(socket, FIONREAD, &count) < 0 ? -errno : count;
}

int32_t eddy_socket_shut(int32_t socket) { return (int32_t)eddy_result_of(shutdown(socket, SHUT_WR)); }

int32_t eddy_socket_error(int32_t socket) {
  int error = 0;
  socklen_t length = sizeof error;
  return getsockopt(socket, SOL_SOCKET, SO_ERROR, &error, &length) < 0 ? -errno : error;
}

bool eddy_socket_is_hung_up(int32_t socket) {
  struct pollfd state = {.fd = socket};
  return eddy_poll_now(&state, 1) > 0 && (state.revents & POLLHUP) != 0;
}

// MARK: Watching

int32_t eddy_watcher_make(void) { return (int32_t)eddy_result_of(epoll_create1(EPOLL_CLOEXEC)); }

void eddy_watcher_set(
    int32_t watcher, int32_t descriptor, uint64_t name, bool waits_for_input, bool waits_for_room, bool is_known) {
  struct epoll_event event = {
      .events = (waits_for_input ? EPOLLIN : 0) | (waits_for_room ? EPOLLOUT : 0), .data.u64 = name};
  (void)epoll_ctl(watcher, is_known ? EPOLL_CTL_MOD : EPOLL_CTL_ADD, descriptor, &event);
}

void eddy_watcher_remove(int32_t watcher, int32_t descriptor) {
  (void)epoll_ctl(watcher, EPOLL_CTL_DEL, descriptor, NULL);
}

int32_t eddy_watcher_take(int32_t watcher, uint64_t *names, int32_t capacity) {
  struct epoll_event *events = malloc((size_t)capacity * sizeof *events);
  int32_t count = events == NULL ? -ENOMEM : epoll_wait(watcher, events, capacity, 0);
  for (int32_t i = 0; i < count; i++) names[i] = events[i].data.u64;
  free(events);
  return count;
}
