/// Walks /proc to signal every descendant of a process. See descendants.h.
#define _GNU_SOURCE
#include "descendants.h"

#include <dirent.h>
#include <fcntl.h>
#include <signal.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

// MARK: Reading /proc

/// Fields of a file `stat`, numbered as in proc(5).
enum { STAT_ID = 1, STAT_STATE = 3, STAT_PARENT = 4 };

typedef struct {
  char text[1024];
} stat_line;

static bool read_stat(int directory, const char *path, stat_line *line) {
  int file = openat(directory, path, O_RDONLY | O_CLOEXEC);
  if (file < 0) return false;
  ssize_t count = read(file, line->text, sizeof line->text - 1);
  close(file);
  line->text[count > 0 ? count : 0] = '\0';
  return count > 0;
}

/// The text from a field on; empty if there is no such field.
static const char *field(const stat_line *line, int number) {
  if (number == STAT_ID) return line->text;
  // The second field is the name, in parentheses, which may contain anything.
  const char *place = strrchr(line->text, ')');
  for (int i = STAT_STATE; i <= number && place != NULL; i++) place = strchr(place + 1, ' ');
  return place == NULL ? "" : place + 1;
}

uint64_t eddy_own_stat_field(int number) {
  stat_line line;
  return read_stat(AT_FDCWD, "/proc/self/stat", &line) ? strtoull(field(&line, number), NULL, 10) : 0;
}

/// The parent's id in a file `stat`; -1 if the process is gone.
__attribute__((noinline)) static int32_t parent_in(int directory, const char *path) {
  stat_line line;
  return read_stat(directory, path, &line) ? atoi(field(&line, STAT_PARENT)) : -1;
}

static int open_process(int32_t id) {
  char path[32];
  snprintf(path, sizeof path, "/proc/%d", id);
  return open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
}

// MARK: A walk

/// Maximum of the processes that wait for their turn, and of the generations of a walk, which bounds its stack.
enum { MAXIMUM_WAITING = 1 << 18, MAXIMUM_DEPTH = 4096 };

typedef struct {
  eddy_walk kind;
  /// Whether the kernel lists the children of a thread (CONFIG_PROC_CHILDREN). If not, all processes are read.
  bool has_lists;
  /// A stack of the ids that wait for their turn.
  int32_t *waiting;
  size_t count;
  eddy_census census;
} walker;

/// A process that is visited. Its directory in /proc stands for it alone, also when its id has become another's.
typedef struct {
  int32_t id;
  int directory;
  bool has_running, has_stopped;
} visited;

static void push(walker *walk, int32_t id) {
  if (walk->count < MAXIMUM_WAITING) walk->waiting[walk->count++] = id;
  walk->census.fingerprint = walk->census.fingerprint * 1000003 + (uint64_t)id;
}

/// Calls `take` for each entry of a directory whose name is a number.
static void each_id(
    int base, const char *path, void (*take)(walker *, visited *, int32_t), walker *walk, visited *process) {
  int list = openat(base, path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  if (list < 0) return;
  _Alignas(struct dirent64) char entries[2048];
  long count;
  while ((count = syscall(SYS_getdents64, list, entries, sizeof entries)) > 0) {
    for (long at = 0; at < count; at += ((struct dirent64 *)(entries + at))->d_reclen) {
      int32_t id = atoi(entries + at + offsetof(struct dirent64, d_name));
      if (id > 0) take(walk, process, id);
    }
  }
  close(list);
}

static void push_children_of_thread(walker *walk, visited *process, int32_t thread) {
  char text[1024];
  snprintf(text, sizeof text, "task/%d/children", thread);
  int file = openat(process->directory, text, O_RDONLY | O_CLOEXEC);
  if (file < 0) return;
  int32_t id = 0;
  ssize_t count;
  while ((count = read(file, text, sizeof text)) > 0) {
    // A space follows each id.
    for (ssize_t i = 0; i < count; i++) {
      if (text[i] == ' ') push(walk, id);
      id = text[i] == ' ' ? 0 : 10 * id + (text[i] - '0');
    }
  }
  close(file);
}

static void push_if_child(walker *walk, visited *process, int32_t other) {
  char path[32];
  snprintf(path, sizeof path, "/proc/%d/stat", other);
  if (parent_in(AT_FDCWD, path) == process->id) push(walk, other);
}

static void look_at_thread(walker *walk, visited *process, int32_t thread) {
  char path[32];
  snprintf(path, sizeof path, "task/%d/stat", thread);
  stat_line line;
  if (!read_stat(process->directory, path, &line)) return;
  char state = *field(&line, STAT_STATE);
  process->has_stopped |= state == 'T';
  process->has_running |= strchr("TtZX", state) == NULL;
  // After the state: a thread that has stopped has completed its fork.
  if (walk->has_lists) push_children_of_thread(walk, process, thread);
}

/// Notes the states of a process's threads, and pushes its children. Not inlined, so that its buffers are not part of the
/// recursion.
__attribute__((noinline)) static void look_at(walker *walk, visited *process) {
  each_id(process->directory, "task", look_at_thread, walk, process);
  if (!walk->has_lists) each_id(AT_FDCWD, "/proc", push_if_child, walk, process);
}

static void send_signal(const visited *process, int signal) {
  // Fails if the process has ended, or has become another user's.
  (void)syscall(SYS_pidfd_send_signal, process->directory, signal, NULL, 0);
}

/// Whether a process is a child of `parent`. The id that led to it may have become a stranger's since it was listed.
static bool is_child(const visited *process, const visited *parent) {
  // The parent is still there afterwards, so its id was its own.
  return parent_in(process->directory, "stat") == parent->id && faccessat(parent->directory, "stat", F_OK, 0) == 0;
}

/// Kills a process that /proc hides (hidepid), if it is a child of this one. Its id is its own until it is reaped.
static void kill_own_child(int32_t id) {
  siginfo_t unused;
  if (waitid(P_PID, (id_t)id, &unused, WEXITED | WNOHANG | WNOWAIT | __WALL) == 0) kill(id, SIGKILL);
}

static void visit_children(walker *walk, visited *parent, int depth) {
  size_t others = walk->count;
  look_at(walk, parent);
  if (depth == MAXIMUM_DEPTH) walk->count = others;
  // The youngest first: it is the most likely one to fork or end.
  while (walk->count > others) {
    visited child = {.id = walk->waiting[--walk->count]};
    child.directory = open_process(child.id);
    if (child.directory >= 0 && is_child(&child, parent)) {
      if (walk->kind == EDDY_WALK_STOP || walk->kind == EDDY_WALK_KILL) send_signal(&child, SIGSTOP);
      visit_children(walk, &child, depth + 1);
      if (walk->kind == EDDY_WALK_KILL) send_signal(&child, SIGKILL);
      if (walk->kind == EDDY_WALK_CONTINUE || (walk->kind == EDDY_WALK_CONTINUE_REST && child.has_stopped)) {
        send_signal(&child, SIGCONT);
      }
      walk->census.has_running |= child.has_running;
      walk->census.has_stopped |= child.has_stopped;
    } else if (walk->kind == EDDY_WALK_KILL) {
      kill_own_child(child.id);
    }
    if (child.directory >= 0) close(child.directory);
  }
}

eddy_census eddy_walk_below(int32_t root, eddy_walk kind) {
  const size_t size = MAXIMUM_WAITING * sizeof(int32_t);
  walker walk = {
      .kind = kind,
      .has_lists = access("/proc/thread-self/children", F_OK) == 0,
      .waiting = mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0),
  };
  // Whoever wants all of them stopped tries again.
  if (walk.waiting == MAP_FAILED) return (eddy_census){.has_running = true, .has_stopped = true};
  visited process = {.id = root, .directory = open_process(root)};
  if (process.directory >= 0) {
    visit_children(&walk, &process, 0);
    close(process.directory);
  }
  munmap(walk.waiting, size);
  return walk.census;
}
