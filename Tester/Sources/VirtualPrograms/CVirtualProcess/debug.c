/// Starts the programs that are not traced. See eddy_debug.h.
#define _GNU_SOURCE
#include "eddy_debug.h"
#include "CProcess.h"
#include "eddy_child.h"
#include "eddy_result.h"
#include "eddy_roots.h"
#include "sandbox/sandbox.h"

#include <limits.h>
#include <linux/capability.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/stat.h>
#include <sys/wait.h>

enum { MOUNT_LIMIT = 8 };

/// OPEN_TREE_CLONE and MOVE_MOUNT_F_EMPTY_PATH, which the headers of older C libraries lack.
enum { CLONE_TREE = 1, FROM_DESCRIPTOR = 4 };

/// Ends the child with the code that a shell uses for a command that it cannot run.
static _Noreturn void give_up(const char *action, const char *object) {
  dprintf(STDERR_FILENO, "error: cannot %s %s: %s\n", action, object, strerror(errno));
  _exit(126);
}

static void make_directories(const char *path) {
  char partial[PATH_MAX];
  snprintf(partial, sizeof partial, "%s/", path);
  for (char *slash = strchr(partial + 1, '/'); slash != NULL; slash = strchr(slash + 1, '/')) {
    *slash = '\0';
    (void)mkdir(partial, 0755);
    *slash = '/';
  }
}

static void join_world(const eddy_debug_command *command) {
  // The host's directories are out of reach once this process has joined the world.
  int trees[MOUNT_LIMIT];
  size_t count = 0;
  for (; count < MOUNT_LIMIT && command->mounts[2 * count] != NULL; count++) {
    trees[count] = (int)syscall(SYS_open_tree, AT_FDCWD, command->mounts[2 * count], CLONE_TREE | O_CLOEXEC);
    if (trees[count] < 0) give_up("mount the host's", command->mounts[2 * count]);
  }
  eddy_world_join();
  if (count > 0 && unshare(CLONE_NEWNS) < 0) give_up("create", "a mount namespace");
  for (size_t i = 0; i < count; i++) {
    const char *target = command->mounts[2 * i + 1];
    char resolved[PATH_MAX];
    make_directories(target);
    if (realpath(target, resolved) == NULL || syscall(SYS_move_mount, trees[i], "", AT_FDCWD, resolved, FROM_DESCRIPTOR) < 0 ||
        eddy_mount_protect(resolved) < 0) {
      give_up("make a read-only mount on", target);
    }
  }
  if (chdir(command->working_directory) < 0) give_up("enter", command->working_directory);
  if (command->user != NULL && eddy_become_user(command->user) < 0) give_up("switch to", "the service's user");
}

/// Without root, the tracer has its capabilities only from its user namespace, and exec would drop them.
static void keep_ptrace_capability(void) {
  struct __user_cap_header_struct header = {.version = _LINUX_CAPABILITY_VERSION_3};
  struct __user_cap_data_struct sets[2];
  if (syscall(SYS_capget, &header, sets) < 0) return;
  sets[0].inheritable |= 1U << CAP_SYS_PTRACE;
  if (syscall(SYS_capset, &header, sets) == 0) prctl(PR_CAP_AMBIENT, PR_CAP_AMBIENT_RAISE, CAP_SYS_PTRACE, 0, 0);
}

static _Noreturn void execute(const eddy_debug_command *command) {
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (command->replaces_caller) {
    // It must not reach the terminal of the user.
    setsid();
  } else {
    eddy_take_counter();
    eddy_use_processor(-1);
  }
  // A shell needs a process group that exists in its PID namespace. SIGTTOU is still blocked here.
  if (command->takes_terminal && setpgid(0, 0) == 0) tcsetpgrp(STDIN_FILENO, getpid());
  eddy_reset_signals();
  if (command->joins_world) {
    join_world(command);
  } else {
    keep_ptrace_capability();
  }
  if (eddy_close_others_on_exec() == 0) execve(command->path, command->arguments, command->environment);
  give_up("run", command->arguments[0]);
}

/// Passes signals on to the child, and ends as the child does.
static _Noreturn void stand_for(pid_t child) {
  prctl(PR_SET_NAME, EDDY_KEEPER_NAME);
  // The peers learn from the end of a stream that the program has closed it.
  for (int stream = STDIN_FILENO; stream <= STDERR_FILENO; stream++) close(stream);
  eddy_exit end = {.status = 126};
  eddy_fork_wait(child, &end);
  if (!end.signalled) _exit(end.status);
  prctl(PR_SET_DUMPABLE, 0);
  eddy_reset_signals();
  raise(end.status);
  _exit(128 + end.status);
}

int32_t eddy_debug_run(const eddy_debug_command *command) {
  pid_t child = eddy_fork_undisturbed();
  if (child == 0) execute(command);
  if (child < 0) return -errno;
  if (command->replaces_caller) stand_for(child);
  int status = 0;
  int64_t result;
  EDDY_UNINTERRUPTED(result, waitpid(child, &status, 0));
  if (result < 0) return (int32_t)result;
  return WIFSIGNALED(status) ? 128 + WTERMSIG(status) : WEXITSTATUS(status);
}

bool eddy_debug_has_terminal(void) { return tcgetpgrp(STDIN_FILENO) == getpgrp(); }

void eddy_debug_reclaim_terminal(void) {
  void (*previous)(int) = signal(SIGTTOU, SIG_IGN);
  tcsetpgrp(STDIN_FILENO, getpgrp());
  signal(SIGTTOU, previous);
}

int32_t eddy_debug_get_float_registers(int32_t thread, void *registers) {
#if EDDY_VIRTUAL_TIME
  return eddy_ptrace(PTRACE_GETFPREGS, thread, 0, registers);
#else
  (void)thread, (void)registers;
  return -ENOSYS;
#endif
}
