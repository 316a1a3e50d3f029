/// Steps of a child process between fork and exec, for the sources of this module and of CVirtualProcess.
///
/// Only calls that are safe after forking a process that may have threads.
#ifndef EDDY_CHILD_H
#define EDDY_CHILD_H

#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <signal.h>
#include <stdbool.h>
#include <stddef.h>
#include <sys/syscall.h>
#include <unistd.h>

#ifndef CLOSE_RANGE_CLOEXEC
#define CLOSE_RANGE_CLOEXEC (1U << 2)
#endif

/// Moves the three descriptors to 0, 1 and 2, whatever their numbers are: each is first copied to a
/// number above those. Returns -1 with errno set when that fails.
static inline int eddy_assign_standard_streams(int input, int output, int errors) {
  int from[] = {input, output, errors};
  for (int i = 0; i < 3; i++) {
    from[i] = fcntl(from[i], F_DUPFD_CLOEXEC, STDERR_FILENO + 1);
    if (from[i] < 0) return -1;
  }
  for (int i = 0; i < 3; i++) {
    if (dup2(from[i], i) < 0) return -1;
  }
  return 0;
}

/// Unblocks every signal and gives it its default disposition. By system call, since sigaction refuses
/// the two signals that the C library keeps for itself, which a parent may have left ignored.
static inline void eddy_reset_signals(void) {
  // The kernel's struct sigaction and an empty mask, all of whose zeros mean the default.
  static const unsigned long standard[8] = {0};
  const size_t mask_size = 8;
  // Fails for SIGKILL and SIGSTOP, which nobody can have changed.
  for (int signal = 1; signal < NSIG; signal++) {
    syscall(SYS_rt_sigaction, signal, standard, NULL, mask_size);
  }
  sigset_t none;
  sigemptyset(&none);
  sigprocmask(SIG_SETMASK, &none, NULL);
}

/// Closes the descriptors from `first` on one by one, or marks them as closed on exec. Returns -1 with errno set when
/// they cannot be listed.
static inline int eddy_close_one_by_one(int first, bool on_exec) {
  int list = open("/proc/self/fd", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  if (list < 0) return -1;
  // struct linux_dirent64: the inode, the offset, the length of the entry, the type, the name.
  enum { LENGTH = 16, NAME = 19 };
  char entries[2048];
  long count;
  while ((count = syscall(SYS_getdents64, list, entries, sizeof entries)) > 0) {
    for (long at = 0; at < count; at += *(unsigned short *)(entries + at + LENGTH)) {
      int descriptor = 0;
      const char *digit = entries + at + NAME;
      for (; *digit >= '0' && *digit <= '9'; digit++) descriptor = 10 * descriptor + (*digit - '0');
      if (*digit != '\0' || descriptor < first || descriptor == list) continue;
      if (on_exec) fcntl(descriptor, F_SETFD, FD_CLOEXEC);
      else close(descriptor);
    }
  }
  int error = errno;
  close(list);
  errno = error;
  return count < 0 ? -1 : 0;
}

/// Closes the descriptors from `first` on, or marks them as closed on exec. Returns -1 with errno set when that fails.
///
/// By system call, since the C library wraps close_range only from glibc 2.34 on. Linux has it from 5.9 on, and its flag
/// from 5.11 on.
static inline int eddy_close_from(int first, bool on_exec) {
  if (syscall(SYS_close_range, first, ~0U, on_exec ? CLOSE_RANGE_CLOEXEC : 0) == 0) return 0;
  return errno == ENOSYS || errno == EINVAL ? eddy_close_one_by_one(first, on_exec) : -1;
}

/// Marks every descriptor but the standard three as closed on exec. Returns -1 with errno set when that fails.
static inline int eddy_close_others_on_exec(void) { return eddy_close_from(STDERR_FILENO + 1, true); }

/// Forks with every signal blocked, so that no handler of the parent's runs in the child.
static inline pid_t eddy_fork_undisturbed(void) {
  sigset_t all, before;
  sigfillset(&all);
  pthread_sigmask(SIG_BLOCK, &all, &before);
  pid_t pid = fork();
  int error = errno;
  if (pid != 0) pthread_sigmask(SIG_SETMASK, &before, NULL);
  errno = error;
  return pid;
}

#endif
