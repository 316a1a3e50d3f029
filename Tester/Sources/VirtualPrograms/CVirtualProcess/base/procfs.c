/// What /proc shows about threads, their memory and their descriptors.
#define _GNU_SOURCE
#include "CEventLoop.h"
#include "base.h"
#include "eddy_result.h"
#include "eddy_waits.h"

#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <time.h>
#include <unistd.h>

int32_t eddy_read_text(const char *path, char *text, size_t capacity) {
  int file = open(path, O_RDONLY | O_CLOEXEC);
  if (file < 0) return -errno;
  int64_t count = eddy_read(file, text, capacity - 1);
  close(file);
  text[count < 0 ? 0 : count] = '\0';
  return count < 0 ? (int32_t)count : 0;
}

bool eddy_write_file(const char *path, const char *text) {
  int file = open(path, O_WRONLY | O_CLOEXEC);
  if (file < 0) return false;
  bool is_written = write(file, text, strlen(text)) == (ssize_t)strlen(text);
  close(file);
  return is_written;
}

// MARK: Activity of a thread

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
      // The mode of the link is that of the open file.
      char link[96];
      snprintf(link, sizeof link, "/proc/%d/map_files/%" PRIx64 "-%" PRIx64, process, start, end);
      struct stat status;
      bool may_write = permissions[1] == 'w' || (lstat(link, &status) == 0 && (status.st_mode & S_IWUSR) != 0);
      *place = (eddy_shared_place){makedev(major, minor), inode, offset + (address - start), may_write};
      result = 1;
    }
    break;
  }
  free(line);
  fclose(file);
  return result;
}

// MARK: Descriptors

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
  int32_t process = 0;
  for (const char *member = text; (member = field(member, "\ntfd:")) != NULL;) {
    if (process == 0) process = eddy_descriptor_process(process_descriptor);
    char path[64], description[512];
    snprintf(path, sizeof path, "/proc/%d/fdinfo/%d", process, atoi(member));
    if (eddy_read_text(path, description, sizeof description) == 0) signals |= signals_in(description, "\nsigmask:");
  }
  return signals;
}

#if EDDY_VIRTUAL_TIME

// MARK: Named pipes

bool eddy_thread_opens_pipe(int32_t process, int32_t thread) {
  char path[PATH_MAX + 64], text[256], name[PATH_MAX] = {0};
  snprintf(path, sizeof path, "/proc/%d/task/%d/syscall", process, thread);
  int call;
  uint64_t first, second;
  if (eddy_read_text(path, text, sizeof text) < 0 || sscanf(text, "%d %" SCNx64 " %" SCNx64, &call, &first, &second) != 3) {
    return false;
  }
  bool has_directory = call == SYS_openat || call == SYS_openat2;
  if (!has_directory && call != SYS_open && call != SYS_creat) return false;
  if (eddy_memory_read(process, has_directory ? second : first, name, sizeof name - 1) <= 0) return false;
  // The process has its own view of the files.
  if (name[0] != '/' && has_directory && (int)first != AT_FDCWD) {
    snprintf(path, sizeof path, "/proc/%d/fd/%d/%s", thread, (int)first, name);
  } else {
    snprintf(path, sizeof path, "/proc/%d/%s/%s", thread, name[0] == '/' ? "root" : "cwd", name);
  }
  struct stat file;
  return stat(path, &file) == 0 && S_ISFIFO(file.st_mode);
}

#endif
