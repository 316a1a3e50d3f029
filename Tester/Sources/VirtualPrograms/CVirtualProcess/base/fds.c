/// Descriptors of other processes, and the open files behind them.
#define _GNU_SOURCE
#include "base.h"
#include "eddy_disk.h"
#include "eddy_result.h"
#include "eddy_waits.h"

#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <sys/timerfd.h>
#include <unistd.h>

int32_t eddy_process_descriptor(int32_t process) {
  return (int32_t)eddy_result_of(syscall(SYS_pidfd_open, process, 0));
}

/// The path of the open file; empty if it has none.
static void path_of(int32_t descriptor, char *path, size_t capacity) {
  char link[64];
  snprintf(link, sizeof link, "/proc/self/fd/%d", descriptor);
  ssize_t length = readlink(link, path, capacity - 1);
  path[length < 0 ? 0 : length] = '\0';
}

/// The kind of a file that may be in /proc.
static eddy_descriptor_kind kind_of_empty_file(int32_t descriptor) {
  char path[16];
  path_of(descriptor, path, sizeof path);
  return strncmp(path, "/proc/", 6) == 0 ? EDDY_KIND_PROCFS : EDDY_KIND_FILE;
}

static eddy_descriptor_kind kind_of(int32_t descriptor, const struct stat *file) {
  if (S_ISFIFO(file->st_mode) || S_ISSOCK(file->st_mode)) return EDDY_KIND_STREAM;
  // The block size of procfs is 1024.
  if (S_ISREG(file->st_mode) && (file->st_size == 0 || file->st_blksize == 1024)) return kind_of_empty_file(descriptor);
  if (S_ISREG(file->st_mode) || S_ISDIR(file->st_mode) || S_ISBLK(file->st_mode)) return EDDY_KIND_FILE;
  if (S_ISCHR(file->st_mode)) {
    // The numbers of /dev/random and /dev/urandom; the terminal is a stream, and the null device never waits.
    if (major(file->st_rdev) != 1) return EDDY_KIND_STREAM;
    return minor(file->st_rdev) == 8 || minor(file->st_rdev) == 9 ? EDDY_KIND_RANDOM : EDDY_KIND_FILE;
  }
  char target[64];
  path_of(descriptor, target, sizeof target);
  return strcmp(target, "anon_inode:[timerfd]") == 0 ? EDDY_KIND_TIMER : EDDY_KIND_STREAM;
}

/// Timeout of a read or write of a socket, in nanoseconds; 0 for none.
static int64_t timeout_of(int32_t descriptor, bool is_write) {
  struct timeval time;
  socklen_t length = sizeof time;
  if (getsockopt(descriptor, SOL_SOCKET, is_write ? SO_SNDTIMEO : SO_RCVTIMEO, &time, &length) < 0) return 0;
  return (int64_t)time.tv_sec * 1000000000 + time.tv_usec * 1000;
}

static bool lists_cpus(int32_t descriptor, const struct stat *file) {
  // Each of them has the line "0".
  if (!S_ISREG(file->st_mode) || file->st_size != 2) return false;
  char path[sizeof "/sys/devices/system/cpu/"];
  path_of(descriptor, path, sizeof path);
  return strcmp(path, "/sys/devices/system/cpu/") == 0;
}

/// Whether it is the master of a pseudoterminal, and gives bytes instead of packets.
static bool is_plain_master(int32_t descriptor) {
  int has_packets = 0;
  return ioctl(descriptor, TIOCGPKT, &has_packets) == 0 && !has_packets;
}

int32_t eddy_descriptor_inspect(int32_t descriptor, bool is_write, eddy_open_file *file) {
  struct stat status;
  if (fstat(descriptor, &status) < 0) return -errno;
  bool is_socket = S_ISSOCK(status.st_mode);
  *file = (eddy_open_file){
      .kind = kind_of(descriptor, &status),
      .lists_cpus = !is_write && lists_cpus(descriptor, &status),
      .socket = is_socket ? (int64_t)status.st_ino : -ENOTSOCK,
  };
  file->is_nonblocking = file->kind != EDDY_KIND_FILE && eddy_descriptor_is_nonblocking(descriptor) == 1;
  if (S_ISFIFO(status.st_mode)) file->channel = EDDY_CHANNEL_PIPE;
  if (S_ISCHR(status.st_mode) && file->kind == EDDY_KIND_STREAM && isatty(descriptor) &&
      (is_write || is_plain_master(descriptor))) {
    file->channel = EDDY_CHANNEL_TERMINAL;
  }
  if (!is_socket || file->is_nonblocking) return 0;
  file->timeout = timeout_of(descriptor, is_write);
  int type = 0;
  socklen_t length = sizeof type;
  (void)getsockopt(descriptor, SOL_SOCKET, SO_TYPE, &type, &length);
  file->channel = type == SOCK_STREAM ? EDDY_CHANNEL_BYTES : EDDY_CHANNEL_PACKETS;
  return 0;
}

int64_t eddy_descriptor_advance(int32_t descriptor, int64_t count) {
  return eddy_result_of(lseek(descriptor, count, SEEK_CUR));
}

void eddy_directory_seek(int32_t directory, int64_t position) { (void)lseek(directory, position, SEEK_SET); }

bool eddy_directory_is_ordinary(int32_t directory, int64_t position) {
  char path[16];
  path_of(directory, path, sizeof path);
  return strcmp(path, "/proc/sys/net") != 0 && lseek(directory, position, SEEK_SET) == position;
}

int32_t eddy_directory_reopen(int32_t directory) {
  // On overlayfs, each seek in an open file that was read walks through the entries.
  int fresh = openat(directory, ".", O_RDONLY | O_CLOEXEC);
  if (fresh >= 0) return fresh;
  eddy_directory_seek(directory, 0);
  return (int32_t)eddy_result_of(fcntl(directory, F_DUPFD_CLOEXEC, 0));
}

int64_t eddy_directory_read(int32_t directory, void *buffer, size_t size) {
  return eddy_result_of(syscall(SYS_getdents64, directory, buffer, size));
}

bool eddy_directory_lacks(int32_t directory, const uint8_t *name) {
  struct stat status;
  return fstatat(directory, (const char *)name, &status, AT_SYMLINK_NOFOLLOW) < 0 && errno == ENOENT;
}

int32_t eddy_descriptor_is_nonblocking(int32_t descriptor) {
  int flags = fcntl(descriptor, F_GETFL);
  return flags < 0 ? -errno : (flags & O_NONBLOCK) != 0;
}

int32_t eddy_poll_now(struct pollfd *descriptors, uint32_t count) {
  int64_t result;
  EDDY_UNINTERRUPTED(result, poll(descriptors, count, 0));
  return (int32_t)result;
}

bool eddy_descriptor_is_event_queue(int32_t descriptor) {
  struct epoll_event event;
  int64_t result;
  EDDY_UNINTERRUPTED(result, epoll_wait(descriptor, &event, 1, 0));
  return result >= 0;
}

int32_t eddy_timer_descriptor_set(int32_t descriptor, bool is_due) {
  // One nanosecond after the clock's origin has long passed.
  struct itimerspec when = {.it_value = {.tv_nsec = is_due ? 1 : 0}};
  if (timerfd_settime(descriptor, TFD_TIMER_ABSTIME, &when, NULL) < 0) return -errno;
  if (!is_due) return 0;
  // The kernel's timer interrupt comes a moment later.
  struct pollfd timer = {.fd = descriptor, .events = POLLIN};
  int64_t result;
  EDDY_UNINTERRUPTED(result, poll(&timer, 1, 1000));
  return result < 0 ? (int32_t)result : result == 1 ? 0 : -EAGAIN;
}

int32_t eddy_pipe_enlarge(int32_t descriptor) {
  // Fails above the user's limit, whose default this is.
  (void)fcntl(descriptor, F_SETPIPE_SZ, 1 << 20);
  return (int32_t)eddy_result_of(fcntl(descriptor, F_GETPIPE_SZ));
}

int64_t eddy_channel_id(int32_t descriptor) {
  struct stat file;
  if (fstat(descriptor, &file) < 0) return -errno;
  return S_ISFIFO(file.st_mode) || S_ISSOCK(file.st_mode) ? (int64_t)file.st_ino : -EINVAL;
}
