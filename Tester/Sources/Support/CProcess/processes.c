#define _GNU_SOURCE
#include "CEventLoop.h"
#include "CProcess.h"
#include "eddy_child.h"
#include "eddy_result.h"
#include "spawning.h"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

/// waitid's P_PIDFD, which C libraries name only since glibc 2.36.
enum { WAIT_FOR_PIDFD = 3 };

int eddy_enter_surroundings(const eddy_command *command) {
  if (eddy_assign_standard_streams(command->standard_input, command->standard_output, command->standard_error) < 0) {
    return -1;
  }
  if (command->host != NULL && eddy_host_enter(command->host) < 0) return -1;
  return command->working_directory == NULL ? 0 : chdir(command->working_directory);
}

void eddy_become_program(const eddy_command *command, pid_t parent) {
  if (prctl(PR_SET_PDEATHSIG, SIGKILL) < 0) return;
  // The parent may have died before that call.
  if (getppid() != parent) _exit(EDDY_COULD_NOT_EXECUTE);
  if (setpgid(0, 0) < 0) return;
  eddy_reset_signals();
  // Marked rather than closed: the failure pipe must stay open until exec succeeds.
  if (eddy_close_others_on_exec() < 0) return;
  execve(command->path, command->arguments, command->environment != NULL ? command->environment : eddy_environment());
}

static void reap(pid_t pid) {
  int64_t result;
  EDDY_UNINTERRUPTED(result, waitpid(pid, NULL, 0));
}

int32_t eddy_spawn(const eddy_command *command, eddy_process *process) {
  int32_t read_end, write_end;
  int32_t result = eddy_pipe(&read_end, &write_end);
  if (result < 0) return result;

  signal(SIGCHLD, SIG_DFL);
  pid_t parent = getpid();
  pid_t pid = eddy_fork_undisturbed();
  if (pid == 0) {
    // Among the standard three it would be overwritten.
    int failure = fcntl(write_end, F_DUPFD_CLOEXEC, STDERR_FILENO + 1);
    if (failure >= 0 && eddy_enter_surroundings(command) == 0) eddy_become_program(command, parent);
    int32_t error = errno;
    eddy_write(failure, &error, sizeof error);
    _exit(EDDY_COULD_NOT_EXECUTE);
  }
  result = (int32_t)eddy_result_of(pid);
  eddy_close(write_end);
  if (pid > 0) {
    // Exec closes the pipe: its input ends without a byte when the child has become the program.
    int32_t error = 0;
    if (eddy_read(read_end, &error, sizeof error) > 0) {
      result = -error;
    } else {
      // The child is not reaped yet, so its number names no other process. The C library wraps pidfd_open only
      // since glibc 2.36.
      result = (int32_t)eddy_result_of(syscall(SYS_pidfd_open, pid, 0));
      if (result < 0) kill(-pid, SIGKILL);
    }
    if (result < 0) reap(pid);
  }
  eddy_close(read_end);
  if (result < 0) return result;
  *process = (eddy_process){.pid = pid, .pidfd = result};
  return 0;
}

int32_t eddy_process_wait(const eddy_process *process, int32_t timeout, eddy_exit *outcome) {
  struct pollfd ended = {.fd = process->pidfd, .events = POLLIN};
  if (timeout != 0) (void)poll(&ended, 1, timeout);
  siginfo_t info = {0};
  int64_t result;
  EDDY_UNINTERRUPTED(result, waitid(WAIT_FOR_PIDFD, (id_t)process->pidfd, &info, WEXITED | WNOWAIT | WNOHANG));
  if (result < 0) return (int32_t)result;
  if (info.si_pid == 0) {
    // Ended, but still attached to a debugger. Waits a millisecond, or the caller would spin.
    if (ended.revents != 0) (void)poll(NULL, 0, 1);
    return 0;
  }
  kill(-process->pid, SIGKILL);
  reap(process->pid);
  *outcome = (eddy_exit){.signalled = info.si_code != CLD_EXITED, .status = info.si_status};
  return 1;
}

int32_t eddy_process_signal(const eddy_process *process, int32_t signal) {
  return (int32_t)eddy_result_of(syscall(SYS_pidfd_send_signal, process->pidfd, signal, NULL, 0));
}

int32_t eddy_process_group_signal(const eddy_process *process, int32_t signal) {
  return (int32_t)eddy_result_of(kill(-process->pid, signal));
}

/// The number of groups that a watchdog knows at a time: twice the kernel's default limit of process ids.
enum { MAXIMUM_GROUPS = 1 << 16 };

/// The watchdog's main loop. It allocates nothing: the process it was forked from may have threads.
static void watch_groups(int32_t requests) {
  static int32_t groups[MAXIMUM_GROUPS];
  size_t count = 0;
  int32_t group;
  // Written whole, so read whole. Input ends when the last process that can write has ended.
  while (eddy_read(requests, &group, sizeof group) == sizeof group) {
    if (group > 0 && count < MAXIMUM_GROUPS) groups[count++] = group;
    for (size_t i = 0; group < 0 && i < count; i++) {
      if (groups[i] == -group) groups[i] = groups[--count];
    }
  }
  for (size_t i = 0; i < count; i++) kill(-groups[i], SIGKILL);
}

int32_t eddy_watchdog_start(void) {
  int32_t read_end, write_end;
  int32_t result = eddy_pipe(&read_end, &write_end);
  if (result < 0) return result;
  pid_t pid = eddy_fork_undisturbed();
  if (pid == 0) {
    // Out of reach of signals to the parent's process group.
    setsid();
    dup2(read_end, STDIN_FILENO);
    // Its own end for writing, which would keep the pipe open, and pipes whose end of input others await.
    eddy_close_from(STDIN_FILENO + 1, false);
    watch_groups(STDIN_FILENO);
    _exit(0);
  }
  result = (int32_t)eddy_result_of(pid);
  eddy_close(read_end);
  if (result >= 0) return write_end;
  eddy_close(write_end);
  return result;
}

/// Waits for the end of a process that is not a child, then removes its files.
static void remove_after(pid_t process, const char *directory, const char *lock_path, int32_t lock) {
  // Signals for the terminal's group are not for this process, and no pipe stays open whose end others await.
  setsid();
  dup2(lock, STDIN_FILENO);
  eddy_close_from(STDIN_FILENO + 1, false);
  int32_t descriptor = (int32_t)syscall(SYS_pidfd_open, process, 0);
  struct pollfd end = {.fd = descriptor, .events = POLLIN};
  // After a change of parents the process has ended, and its id may be another's.
  while (descriptor >= 0 && getppid() == process && poll(&end, 1, -1) < 0 && errno == EINTR) {}
  // Its own children may write until they have ended too.
  enum { ATTEMPTS = 100, PAUSE_MICROSECONDS = 10000 };
  for (int i = 0; i < ATTEMPTS; i++) {
    int32_t result = eddy_remove_tree(directory);
    if (result >= 0 || result == -ENOENT) break;
    usleep(PAUSE_MICROSECONDS);
  }
  eddy_remove_file(lock_path);
}

int32_t eddy_remove_at_end(const char *directory, const char *lock_path, int32_t lock) {
  pid_t parent = getpid();
  pid_t pid = eddy_fork_undisturbed();
  if (pid == 0) {
    remove_after(parent, directory, lock_path, lock);
    _exit(0);
  }
  return (int32_t)eddy_result_of(pid);
}

int32_t eddy_end_child(int32_t process) {
  if (process <= 0) return -ESRCH;
  kill(process, SIGKILL);
  int64_t result;
  EDDY_UNINTERRUPTED(result, waitpid(process, NULL, 0));
  return result < 0 ? (int32_t)result : 0;
}

int32_t eddy_fork(int32_t errors) {
  // While it is ignored, the kernel reaps children and discards how they ended.
  signal(SIGCHLD, SIG_DFL);
  pid_t parent = getpid();
  pid_t child = fork();
  if (child != 0) return (int32_t)eddy_result_of(child);
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  // The parent may have died before that call.
  if (getppid() != parent) _exit(1);
  if (errors >= 0) {
    dup2(errors, STDERR_FILENO);
    const int traps[] = {SIGILL, SIGTRAP, SIGABRT, SIGBUS, SIGFPE, SIGSEGV};
    for (size_t i = 0; i < sizeof traps / sizeof *traps; i++) signal(traps[i], SIG_DFL);
  }
  return 0;
}

int32_t eddy_fork_job(int32_t input, int32_t output, int32_t errors, eddy_process *process) {
  int32_t child = eddy_fork(-1);
  if (child < 0) return child;
  // In both processes, because either may run first.
  setpgid(child, child);
  if (child == 0) {
    sigset_t none;
    sigemptyset(&none);
    pthread_sigmask(SIG_SETMASK, &none, NULL);
    if (dup2(input, STDIN_FILENO) < 0 || dup2(output, STDOUT_FILENO) < 0 || dup2(errors, STDERR_FILENO) < 0) {
      // Not 1, which is the exit code of a failed test.
      _exit(255);
    }
    return 0;
  }
  int32_t pidfd = (int32_t)eddy_result_of(syscall(SYS_pidfd_open, child, 0));
  if (pidfd < 0) {
    eddy_end_child(child);
    return pidfd;
  }
  *process = (eddy_process){.pid = child, .pidfd = pidfd};
  return child;
}

static volatile pid_t awaited;

/// Passes a signal on to the child, unless a terminal has sent it: then the child, in the same group, has it already.
static void pass_on(int signal, siginfo_t *info, void *context) {
  (void)context;
  if (info->si_code <= 0) kill(awaited, signal);
}

int32_t eddy_fork_wait(int32_t child, eddy_exit *outcome) {
  const int ends[] = {SIGINT, SIGTERM, SIGHUP};
  struct sigaction before[3], action = {.sa_sigaction = pass_on, .sa_flags = SA_SIGINFO | SA_RESTART};
  awaited = child;
  sigset_t blocked;
  pthread_sigmask(SIG_BLOCK, NULL, &blocked);
  // A blocked signal waits for whoever reads it, and is lost when it becomes an ignored one again.
  for (size_t i = 0; i < 3; i++) {
    if (!sigismember(&blocked, ends[i])) sigaction(ends[i], &action, &before[i]);
  }
  int status = 0;
  int64_t result;
  EDDY_UNINTERRUPTED(result, waitpid(child, &status, 0));
  for (size_t i = 0; i < 3; i++) {
    if (!sigismember(&blocked, ends[i])) sigaction(ends[i], &before[i], NULL);
  }
  if (result < 0) return (int32_t)result;
  *outcome = eddy_exit_of(status);
  return 0;
}

int64_t *eddy_shared_number(void) {
  void *memory = mmap(NULL, sizeof(int64_t), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  return memory == MAP_FAILED ? NULL : memory;
}

int32_t eddy_memory_file(void) { return (int32_t)eddy_result_of(memfd_create("eddy", MFD_CLOEXEC)); }
