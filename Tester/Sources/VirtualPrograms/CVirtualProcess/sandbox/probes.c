#define _GNU_SOURCE
#include "eddy_probes.h"
#include "eddy_child.h"
#include "sandbox.h"

#include <errno.h>
#include <linux/magic.h>
#include <linux/seccomp.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/vfs.h>
#include <sys/wait.h>
#include <sys/xattr.h>
#include <unistd.h>

/// Runs a test that returns whether it has succeeded, and otherwise leaves its reason in errno.
static int32_t in_child(bool (*test)(void)) {
  pid_t child = eddy_fork_undisturbed();
  if (child < 0) return -errno;
  if (child == 0) _exit(test() ? 0 : errno != 0 ? errno : EPERM);
  int status = 0;
  while (waitpid(child, &status, 0) < 0) {
    if (errno != EINTR) return -errno;
  }
  // A seccomp filter may kill the child instead of failing its call.
  return WIFEXITED(status) ? -WEXITSTATUS(status) : -EPERM;
}

static bool be_traced(void) { return eddy_ptrace(PTRACE_TRACEME, 0, 0, NULL) == 0; }

static bool install_filter(void) {
  struct sock_filter code[16];
  int32_t count = eddy_filter_assemble(&(eddy_filter){0}, code, sizeof code / sizeof *code);
  if (count < 0) return errno = -count, false;
  struct sock_fprog program = {.len = (unsigned short)count, .filter = code};
  return prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 && syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, 0, &program) == 0;
}

/// Enters new namespaces, and mounts a private tmpfs on /tmp.
static bool enter_namespaces(void) {
  return unshare(CLONE_NEWNS | CLONE_NEWPID | CLONE_NEWNET) == 0 && mount(NULL, "/", NULL, MS_REC | MS_PRIVATE, NULL) == 0 &&
         mount("tmpfs", "/tmp", "tmpfs", 0, NULL) == 0;
}

static bool enter_user_namespace(void) {
  char users[64], groups[64];
  snprintf(users, sizeof users, "%u %u 1", getuid(), getuid());
  snprintf(groups, sizeof groups, "%u %u 1", getgid(), getgid());
  return unshare(CLONE_NEWUSER) == 0 && eddy_write_file("/proc/self/setgroups", "deny") &&
         eddy_write_file("/proc/self/uid_map", users) && eddy_write_file("/proc/self/gid_map", groups) && enter_namespaces();
}

bool eddy_has_layer_attributes(const char *directory) {
  // Outside of a user namespace, overlayfs uses trusted.* attributes instead.
  char map[128];
  if (geteuid() == 0 && (eddy_read_text("/proc/self/uid_map", map, sizeof map) < 0 || strstr(map, " 4294967295"))) return true;
  struct statfs system;
  if (statfs(directory, &system) < 0 || system.f_type == OVERLAYFS_SUPER_MAGIC) return false;
  return getxattr(directory, "user.eddy", NULL, 0) >= 0 || errno != ENOTSUP;
}

const char *eddy_layer_directory(void) {
  const char *const candidates[] = {"/tmp", getenv("TMPDIR"), "/var/tmp"};
  for (size_t i = 0; i < sizeof candidates / sizeof *candidates; i++) {
    const char *path = candidates[i];
    if (path != NULL && path[0] == '/' && access(path, W_OK | X_OK) == 0 && eddy_has_layer_attributes(path)) return path;
  }
  return NULL;
}

static bool mount_overlay(void) {
  const bool has_directory = eddy_layer_directory() != NULL;
  if (!(enter_namespaces() || enter_user_namespace()) || chdir("/tmp") < 0) return false;
  if (!has_directory && !eddy_has_layer_attributes(".")) return errno = ENOTSUP, false;
  return mkdir("lower", 0700) == 0 && mkdir("upper", 0700) == 0 && mkdir("work", 0700) == 0 &&
         mount("overlay", "lower", "overlay", 0, "lowerdir=lower,upperdir=upper,workdir=work") == 0;
}

int32_t eddy_probe_ptrace(void) { return in_child(be_traced); }
int32_t eddy_probe_seccomp(void) { return in_child(install_filter); }
int32_t eddy_probe_namespaces(void) { return in_child(enter_namespaces); }
int32_t eddy_probe_user_namespace(void) { return in_child(enter_user_namespace); }
int32_t eddy_probe_overlayfs(void) { return in_child(mount_overlay); }
