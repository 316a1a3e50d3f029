#define _GNU_SOURCE
#include "CEventLoop.h"
#include "CVirtualProcess.h"
#include "eddy_result.h"
#include "tracee.h"
#include "tracing.h"

#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <sys/timerfd.h>
#include <time.h>
#include <unistd.h>

// MARK: Activity of a thread

int32_t eddy_read_text(const char *path, char *text, size_t capacity) {
  int file = open(path, O_RDONLY | O_CLOEXEC);
  if (file < 0) return -errno;
  int64_t count = eddy_read(file, text, capacity - 1);
  close(file);
  text[count < 0 ? 0 : count] = '\0';
  return count < 0 ? (int32_t)count : 0;
}

int32_t eddy_thread_activity_of(int32_t process, int32_t thread, eddy_thread_activity *activity) {
  char path[64], text[512];
  snprintf(path, sizeof path, "/proc/%d/task/%d/stat", process, thread);
  int32_t result = eddy_read_text(path, text, sizeof text);
  if (result < 0) return result;
  // The name before the state may have parentheses itself.
  const char *end = strrchr(text, ')');
  *activity = (eddy_thread_activity){.state = end != NULL && end[1] == ' ' ? end[2] : '?', .call = -1};
  if (activity->state == 'S' && eddy_listener_has_call(thread)) activity->state = 't';
  snprintf(path, sizeof path, "/proc/%d/task/%d/syscall", process, thread);
  if (eddy_read_text(path, text, sizeof text) == 0 && text[0] >= '0' && text[0] <= '9') activity->call = atoi(text);
  return 0;
}

int64_t eddy_processor_time(int32_t process) {
  // The clock of a process's processor time, as clock_getcpuclockid makes it.
  clockid_t clock = (clockid_t)((~(unsigned)process << 3) | 2);
  struct timespec time;
  if (clock_gettime(clock, &time) < 0) return -errno;
  return (int64_t)time.tv_sec * 1000000000 + time.tv_nsec;
}

/// The text after `name` in a file of /proc; null if there is none.
static const char *field(const char *text, const char *name) {
  const char *line = strstr(text, name);
  return line == NULL ? NULL : line + strlen(name);
}

static int32_t read_status(int32_t thread, char *text, size_t capacity) {
  char path[64];
  snprintf(path, sizeof path, "/proc/%d/status", thread);
  return eddy_read_text(path, text, capacity);
}

int32_t eddy_process_of(int32_t thread) {
  char text[512];
  const char *id = read_status(thread, text, sizeof text) < 0 ? NULL : field(text, "\nTgid:");
  return id == NULL ? -ESRCH : atoi(id);
}

int32_t eddy_inner_id(int32_t thread) {
  char text[4096];
  int32_t result = read_status(thread, text, sizeof text);
  if (result < 0) return result;
  const char *ids = field(text, "\nNSpid:");
  if (ids == NULL) return thread;
  // One id per namespace, the innermost last.
  int32_t id = thread;
  for (char *end; *ids != '\0' && *ids != '\n'; ids = end) {
    long value = strtol(ids, &end, 10);
    if (end == ids) break;
    id = (int32_t)value;
  }
  return id;
}

static uint64_t signals_in(const char *text, const char *name) {
  const char *value = field(text, name);
  return value == NULL ? 0 : strtoull(value, NULL, 16);
}

int32_t eddy_signal_sets_of(int32_t process, int32_t thread, eddy_signal_sets *sets) {
  char path[64], text[4096];
  snprintf(path, sizeof path, "/proc/%d/task/%d/status", process, thread);
  int32_t result = eddy_read_text(path, text, sizeof text);
  if (result < 0) return result;
  *sets = (eddy_signal_sets){
      .pending = signals_in(text, "\nSigPnd:") | signals_in(text, "\nShdPnd:"),
      .blocked = signals_in(text, "\nSigBlk:"),
      .ignored = signals_in(text, "\nSigIgn:"),
      .caught = signals_in(text, "\nSigCgt:"),
  };
  return 0;
}

// MARK: Memory

int32_t eddy_memory_shared_place(int32_t process, uint64_t address, eddy_shared_place *place) {
  char path[64];
  snprintf(path, sizeof path, "/proc/%d/maps", process);
  FILE *file = fopen(path, "re");
  if (file == NULL) return -errno;
  char *line = NULL;
  size_t capacity = 0;
  int32_t result = 0;
  while (getline(&line, &capacity, file) >= 0) {
    // start-end permissions offset major:minor inode name; the last permission is s or p.
    uint64_t start, end, offset, inode;
    unsigned major, minor;
    char permissions[5];
    if (sscanf(line, "%" SCNx64 "-%" SCNx64 " %4s %" SCNx64 " %x:%x %" SCNu64, &start, &end, permissions, &offset, &major,
               &minor, &inode) != 7) {
      continue;
    }
    if (address < start || address >= end) continue;
    if (permissions[3] == 's') {
      *place = (eddy_shared_place){makedev(major, minor), inode, offset + (address - start)};
      result = 1;
    }
    break;
  }
  free(line);
  fclose(file);
  return result;
}

// MARK: Descriptors

int32_t eddy_process_descriptor(int32_t process) {
  return (int32_t)eddy_result_of(syscall(SYS_pidfd_open, process, 0));
}

int32_t eddy_descriptor_take(int32_t process_descriptor, int32_t descriptor) {
  return (int32_t)eddy_result_of(syscall(SYS_pidfd_getfd, process_descriptor, descriptor, 0));
}

/// The path of the open file; empty if it has none.
static void path_of(int32_t descriptor, char *path, size_t capacity) {
  char link[64];
  snprintf(link, sizeof link, "/proc/self/fd/%d", descriptor);
  ssize_t length = readlink(link, path, capacity - 1);
  path[length < 0 ? 0 : length] = '\0';
}

/// The kind of a file of length 0. A process's statistics and socket lists in /proc have kinds of their own.
static eddy_descriptor_kind kind_of_empty_file(int32_t descriptor) {
  static const struct { const char *name; eddy_descriptor_kind kind; } special[] = {
      {"/stat", EDDY_KIND_STATISTICS}, {"/statm", EDDY_KIND_STATISTICS}, {"/net/tcp", EDDY_KIND_TCP},
      {"/net/tcp6", EDDY_KIND_TCP6},   {"/net/udp", EDDY_KIND_UDP},      {"/net/udp6", EDDY_KIND_UDP6},
      {"/net/unix", EDDY_KIND_UNIX},   {"/mountinfo", EDDY_KIND_MOUNTS},
  };
  char path[64];
  path_of(descriptor, path, sizeof path);
  if (strncmp(path, "/proc/", 6) != 0 || path[6] < '0' || path[6] > '9') return EDDY_KIND_FILE;
  // The files of a thread are in a folder of the process.
  const char *name = strstr(path, "/net/");
  if (name == NULL) name = strrchr(path, '/');
  for (size_t i = 0; i < sizeof special / sizeof *special; i++) {
    if (strcmp(name, special[i].name) == 0) return special[i].kind;
  }
  return EDDY_KIND_FILE;
}

static eddy_descriptor_kind kind_of(int32_t descriptor, const struct stat *file) {
  if (S_ISFIFO(file->st_mode) || S_ISSOCK(file->st_mode)) return EDDY_KIND_STREAM;
  if (S_ISREG(file->st_mode) && file->st_size == 0) return kind_of_empty_file(descriptor);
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

int32_t eddy_descriptor_inspect(int32_t descriptor, bool is_write, eddy_open_file *file) {
  struct stat status;
  if (fstat(descriptor, &status) < 0) return -errno;
  bool is_socket = S_ISSOCK(status.st_mode);
  *file = (eddy_open_file){
      .kind = kind_of(descriptor, &status),
      .is_nonblocking = eddy_descriptor_is_nonblocking(descriptor) == 1,
      .socket = is_socket ? (int64_t)status.st_ino : -ENOTSOCK,
  };
  if (S_ISFIFO(status.st_mode)) file->channel = EDDY_CHANNEL_PIPE;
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

/// Reads the description of a descriptor of this process in /proc.
static int32_t read_description(int32_t descriptor, char *text, size_t capacity) {
  char path[64];
  snprintf(path, sizeof path, "/proc/self/fdinfo/%d", descriptor);
  return eddy_read_text(path, text, capacity);
}

int32_t eddy_descriptor_process(int32_t descriptor) {
  char text[512];
  int32_t result = read_description(descriptor, text, sizeof text);
  if (result < 0) return result;
  const char *id = field(text, "\nPid:");
  return id == NULL ? -EBADF : atoi(id);
}

uint64_t eddy_descriptor_signals(int32_t process_descriptor, int32_t descriptor) {
  // Enough for the first hundred descriptors of one of epoll.
  char text[8192];
  if (read_description(descriptor, text, sizeof text) < 0) return 0;
  uint64_t signals = signals_in(text, "\nsigmask:");
  for (const char *member = text; (member = field(member, "\ntfd:")) != NULL;) {
    int32_t duplicate = eddy_descriptor_take(process_descriptor, atoi(member));
    if (duplicate < 0) continue;
    char description[512];
    if (read_description(duplicate, description, sizeof description) == 0) {
      signals |= signals_in(description, "\nsigmask:");
    }
    close(duplicate);
  }
  return signals;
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
