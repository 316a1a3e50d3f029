#define _GNU_SOURCE
#include "CEventLoop.h"
#include "CProcess.h"
#include "CVirtualProcess.h"
#include "sandbox.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <limits.h>
#include <pwd.h>
#include <sched.h>
#include <stdio.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <unistd.h>

/// Shows the programs `text` as the content of the file `path`. `place` is the new file, on a temporary file system.
static void replace_file(const char *path, const char *place, const char *text) {
  int file = open(place, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0644);
  if (file < 0) return;
  bool is_written = eddy_write(file, text, strlen(text)) == (int64_t)strlen(text);
  close(file);
  if (is_written) (void)mount(place, path, NULL, MS_BIND, NULL);
}

/// Makes a directory of the machine an empty one of the node's own.
static void replace_directory(const char *path, const char *options) {
  if (mkdir(path, 0755) < 0 && errno != EEXIST) return;
  (void)mount("tmpfs", path, "tmpfs", MS_NOSUID | MS_NODEV, options);
}

/// The directory in which the user's Java virtual machines publish their statistics; empty if it is not known. The files there
/// are named by process ids, which runs at the same time have in common.
static char java_statistics[128];

void eddy_find_own_files(void) {
  const struct passwd *user = java_statistics[0] == '\0' ? getpwuid(geteuid()) : NULL;
  if (user != NULL) snprintf(java_statistics, sizeof java_statistics, "/tmp/hsperfdata_%s", user->pw_name);
}

bool eddy_may_own_files(void) {
  struct statx root;
  if (statx(AT_FDCWD, "/", 0, STATX_BASIC_STATS, &root) < 0) return false;
  // Kernels before 5.8 do not say.
  return (root.stx_attributes & STATX_ATTR_MOUNT_ROOT) == (root.stx_attributes_mask & STATX_ATTR_MOUNT_ROOT);
}

/// Shows the node's working directory, and hides the directories of the other nodes, which are beside its own.
static bool show_directories(const eddy_host *host) {
  (void)mkdir(EDDY_WORKING_DIRECTORY, 0755);
  if (host->data_directory == NULL) {
    replace_directory(EDDY_WORKING_DIRECTORY, "mode=1777");
    return true;
  }
  char parent[PATH_MAX];
  snprintf(parent, sizeof parent, "%s", host->data_directory);
  if (mount(host->working_directory, EDDY_WORKING_DIRECTORY, NULL, MS_BIND, NULL) < 0) return false;
  // The working directory stays the machine's when the mount covers it.
  if (chdir(host->data_directory) < 0) return true;
  replace_directory(dirname(parent), "mode=755");
  return mkdir(host->data_directory, 0755) < 0 || mount(".", host->data_directory, NULL, MS_BIND, NULL) == 0;
}

void eddy_make_own_files(const eddy_host *host) {
  if (!eddy_may_own_files() || unshare(CLONE_NEWNS) < 0) return;
  if (mount(NULL, "/", NULL, MS_REC | MS_PRIVATE, NULL) < 0) return;
  if (mount("tmpfs", "/proc", "tmpfs", MS_NOSUID | MS_NODEV | MS_NOEXEC, "mode=755") == 0) {
    replace_file("/etc/hosts", "/proc/hosts", host->hosts);
    replace_file("/etc/nsswitch.conf", "/proc/names", "passwd: files\ngroup: files\nhosts: files\n");
    replace_file("/etc/resolv.conf", "/proc/resolvers", "");
  }
  (void)mount("proc", "/proc", "proc", MS_NOSUID | MS_NODEV | MS_NOEXEC, NULL);
  if (java_statistics[0] != '\0') replace_directory(java_statistics, "mode=755,size=16m");
  // The tracer takes this directory as the sign that the others are the node's own too.
  if (show_directories(host)) replace_directory(EDDY_OUTPUT_FOLDER, "mode=1777");
  eddy_make_own_shared_memory();
  (void)mount("sysfs", "/sys", "sysfs", MS_NOSUID | MS_NODEV | MS_NOEXEC | MS_RDONLY, NULL);
  eddy_replace_sysfs();
}
