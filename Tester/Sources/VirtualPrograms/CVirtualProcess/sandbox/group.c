#define _GNU_SOURCE
#include "CVirtualProcess.h"
#include "eddy_child.h"
#include "eddy_result.h"
#include "sandbox.h"

#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/wait.h>

/// Signals that a terminal sends to the whole process group stay blocked: the parent handles them.
static void unblock_faults_and_ticks(void) {
  static const int signals[] = {SIGSEGV, SIGBUS, SIGILL, SIGFPE, SIGTRAP, SIGABRT, SIGALRM};
  sigset_t set;
  sigemptyset(&set);
  for (size_t i = 0; i < sizeof signals / sizeof *signals; i++) sigaddset(&set, signals[i]);
  sigprocmask(SIG_UNBLOCK, &set, NULL);
}

/// Ends this process when its parent ends, even if that has happened already.
static void end_with(pid_t parent) {
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (getppid() != parent) _exit(1);
}

/// Enters a user namespace, and others with it, in which this user has all rights. Returns whether that is permitted.
static bool enter_user_namespace(int others) {
  char users[64], groups[64];
  snprintf(users, sizeof users, "%u %u 1", getuid(), getuid());
  snprintf(groups, sizeof groups, "%u %u 1", getgid(), getgid());
  return unshare(CLONE_NEWUSER | others) == 0 && eddy_write_file("/proc/self/setgroups", "deny") &&
         eddy_write_file("/proc/self/uid_map", users) && eddy_write_file("/proc/self/gid_map", groups);
}

/// Goes on in a child that is in namespaces of its own, with a /proc that shows their process ids. Returns whether all of
/// that is permitted.
static bool enter_own_namespaces(void) {
  if (!enter_user_namespace(CLONE_NEWNS | CLONE_NEWPID)) return false;
  pid_t pid = fork();
  if (pid < 0) return false;
  if (pid > 0) {
    // Closes inherited pipes, so that readers see their end.
    eddy_close_from(0, false);
    int status = 1;
    waitpid(pid, &status, 0);
    _exit(status == 0 ? 0 : 1);
  }
  // The parent is outside of the namespace, where it has no id.
  end_with(0);
  eddy_world_forget_own();
  return mount(NULL, "/", NULL, MS_REC | MS_PRIVATE, NULL) == 0 &&
         mount("proc", "/proc", "proc", MS_NOSUID | MS_NODEV | MS_NOEXEC, NULL) == 0;
}

/// Enters a user namespace, and one of process ids for the next child. Returns whether that is permitted.
///
/// Ubuntu from 24.04 on permits a user namespace, but no rights in it.
static bool enter_process_namespace(void) {
  enter_user_namespace(0);
  return unshare(CLONE_NEWPID) == 0;
}

/// Whether `enter` is permitted. A child tries it, because namespaces cannot be left.
static bool can(bool (*enter)(void)) {
  pid_t pid = eddy_fork_undisturbed();
  if (pid == 0) _exit(enter() ? 0 : 1);
  int status = 1;
  if (pid > 0) waitpid(pid, &status, 0);
  return status == 0;
}

eddy_group_rights eddy_group_needed_rights(void) {
  if (eddy_world_is_permitted()) return EDDY_RIGHTS_OF_PARENT;
  if (can(enter_own_namespaces)) return EDDY_RIGHTS_OVER_NAMESPACES;
  // Without any of them, programs have the ids of this machine.
  return can(enter_process_namespace) ? EDDY_RIGHTS_OVER_ONE_NAMESPACE : EDDY_RIGHTS_OF_PARENT;
}

int32_t eddy_group_fork(eddy_group_rights rights) {
  pid_t parent = getpid();
  pid_t pid = eddy_fork_undisturbed();
  if (pid != 0) return (int32_t)eddy_result_of(pid);
  end_with(parent);
  if (rights == EDDY_RIGHTS_OVER_NAMESPACES) enter_own_namespaces();
  if (rights == EDDY_RIGHTS_OVER_ONE_NAMESPACE) enter_user_namespace(0);
  unblock_faults_and_ticks();
  return 0;
}

bool eddy_group_take_rights(void) { return unshare(CLONE_NEWNS) == 0 || enter_user_namespace(CLONE_NEWNS); }

int32_t eddy_group_wait(int32_t process) {
  int64_t result;
  EDDY_UNINTERRUPTED(result, waitpid(process, NULL, 0));
  return result < 0 ? (int32_t)result : 0;
}

void eddy_group_exit(void) { _exit(0); }
