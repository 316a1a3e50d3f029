#define _GNU_SOURCE
#include "eddy_roots.h"
#include "eddy_result.h"
#include "sandbox.h"

#include <dirent.h>
#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <pthread.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/syscall.h>
#include <sys/xattr.h>
#include <unistd.h>

// MARK: Mounts

typedef struct {
  void (*build)(void *);
  void *context;
  int32_t result;
} stage;

static void *build_stage(void *argument) {
  stage *job = argument;
  if (unshare(CLONE_FS | CLONE_NEWNS) < 0 || mount(NULL, "/", NULL, MS_REC | MS_PRIVATE, NULL) < 0) {
    return job->result = -errno, NULL;
  }
  umask(022);
  job->result = (int32_t)eddy_result_of(open("/proc/thread-self/ns/mnt", O_RDONLY | O_CLOEXEC));
  if (job->result >= 0) job->build(job->context);
  return NULL;
}

/// `result` begins as the descriptor of the namespace.
static void *visit_stage(void *argument) {
  stage *job = argument;
  if (unshare(CLONE_FS) < 0 || setns(job->result, CLONE_NEWNS) < 0) return job->result = -errno, NULL;
  umask(022);
  job->build(job->context);
  return NULL;
}

static int32_t run_on_thread(void *(*run)(void *), stage job) {
  // The thread takes no signal but that of a fault.
  sigset_t all, before;
  sigfillset(&all);
  sigdelset(&all, SIGSEGV);
  pthread_sigmask(SIG_BLOCK, &all, &before);
  pthread_t thread;
  int error = pthread_create(&thread, NULL, run, &job);
  pthread_sigmask(SIG_SETMASK, &before, NULL);
  if (error != 0) return -error;
  pthread_join(thread, NULL);
  return job.result;
}

int32_t eddy_stage_make(void (*build)(void *), void *context) {
  return run_on_thread(build_stage, (stage){build, context, 0});
}

int32_t eddy_stage_visit(int32_t descriptor, void (*build)(void *), void *context) {
  return run_on_thread(visit_stage, (stage){build, context, descriptor});
}

int32_t eddy_stage_enter(const char *path) { return (int32_t)eddy_result_of(chdir(path)); }

int32_t eddy_mount_new(const char *type, const char *target, const char *options) {
  unsigned long flags = MS_NOSUID | (strcmp(type, "devpts") == 0 ? 0 : MS_NODEV);
  return (int32_t)eddy_result_of(mount(type, target, type, flags, options));
}

int32_t eddy_mount_bind(const char *source, const char *target) {
  return (int32_t)eddy_result_of(mount(source, target, NULL, MS_BIND | MS_REC, NULL));
}

int32_t eddy_mount_protect(const char *target) {
  struct statvfs found;
  if (statvfs(target, &found) < 0) return -errno;
  // A user namespace may not take these flags away. ST_ and MS_ are the same numbers for them.
  unsigned long kept = found.f_flag & (ST_NOSUID | ST_NODEV | ST_NOEXEC);
  return (int32_t)eddy_result_of(mount(NULL, target, NULL, MS_REMOUNT | MS_BIND | MS_RDONLY | kept, NULL));
}

int32_t eddy_mount_bind_read_only(const char *source, const char *target) {
  if (mount(source, target, NULL, MS_BIND, NULL) < 0) return -errno;
  int32_t result = eddy_mount_protect(target);
  if (result < 0) umount2(target, MNT_DETACH);
  return result;
}

/// Hides this process's command line, which ps and pgrep would find, and which differs between runs of one seed.
static void become_init(void) {
  static const char name[] = "init";
  prctl(PR_SET_NAME, name);
  char text[1024];
  const char *field = eddy_read_text("/proc/self/stat", text, sizeof text) < 0 ? NULL : strrchr(text, ')');
  // The addresses of its arguments are the fields 48 and 49. The name is the second.
  for (int i = 2; i < 48 && field != NULL; i++) field = strchr(field + 1, ' ');
  uintptr_t start, end;
  if (field == NULL || sscanf(field, "%" SCNuPTR " %" SCNuPTR, &start, &end) != 2 || end <= start + sizeof name) return;
  memcpy((void *)start, name, sizeof name);
  // The kernel then shows the text up to its first zero.
  ((char *)end)[-1] = ' ';
}

int32_t eddy_enter_root(const eddy_root *root) {
  const unsigned long plain = MS_NOSUID | MS_NODEV | MS_NOEXEC;
  if (setns(root->stage, CLONE_NEWNS) < 0 || unshare(CLONE_NEWNS) < 0 || chdir(root->path) < 0) return -errno;
  if (mount("proc", "proc", "proc", plain, NULL) < 0) return -errno;
  // Many settings there are the machine's.
  static const char *const settings[] = {"proc/sys", "proc/sysrq-trigger", "proc/irq", "proc/bus", "proc/fs"};
  for (size_t i = 0; i < sizeof settings / sizeof *settings; i++) {
    if (eddy_mount_bind(settings[i], settings[i]) == 0) eddy_mount_protect(settings[i]);
  }
  // In a container, process 1 is the service's program, and scripts write to its log through /proc/1/fd/1.
  (void)eddy_mount_bind("." EDDY_SERVICE_STREAMS, "proc/1/fd");
  // A container may forbid a new one, which shows the service's own interfaces.
  if (mount("sysfs", "sys", "sysfs", plain | MS_RDONLY, NULL) < 0 && eddy_mount_bind("/sys", "sys") == 0) {
    eddy_mount_protect("sys");
  }
  if (syscall(SYS_pivot_root, ".", ".") < 0 || umount2(".", MNT_DETACH) < 0 || chdir("/") < 0) return -errno;
  eddy_replace_sysfs();
  eddy_show_cgroup(root->memory_limit);
  (void)unshare(CLONE_NEWIPC);
  become_init();
  return 0;
}

// MARK: Files

static int32_t resemble(const char *path, const struct stat *model) {
  // Only root gives files away. It takes the set-user-id bit, so it comes first.
  (void)!lchown(path, model->st_uid, model->st_gid);
  if (!S_ISLNK(model->st_mode) && chmod(path, model->st_mode & 07777) < 0) return -errno;
  const struct timespec times[] = {model->st_mtim, model->st_mtim};
  return (int32_t)eddy_result_of(utimensat(AT_FDCWD, path, times, AT_SYMLINK_NOFOLLOW));
}

int32_t eddy_file_resemble(const char *path, const char *model) {
  struct stat found;
  return stat(model, &found) < 0 ? -errno : resemble(path, &found);
}

static int32_t copy_bytes(const char *source, const char *target) {
  int from = open(source, O_RDONLY | O_CLOEXEC);
  if (from < 0) return -errno;
  int to = open(target, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
  int64_t result = to < 0 ? -errno : 1;
  while (result > 0) EDDY_UNINTERRUPTED(result, sendfile(to, from, NULL, 1 << 30));
  close(from);
  if (to >= 0) close(to);
  return (int32_t)result;
}

static int32_t copy_link(const char *source, const char *target) {
  char text[PATH_MAX];
  ssize_t length = readlink(source, text, sizeof text - 1);
  if (length < 0) return -errno;
  text[length] = '\0';
  return (int32_t)eddy_result_of(symlink(text, target));
}

static int32_t copy(char *source, char *target);

/// Both paths have room for PATH_MAX bytes, and are as before afterwards.
static int32_t copy_folder(char *source, char *target) {
  struct stat existing;
  if (mkdir(target, 0700) < 0 && (errno != EEXIST || lstat(target, &existing) < 0 || !S_ISDIR(existing.st_mode))) {
    return -errno;
  }
  DIR *folder = opendir(source);
  if (folder == NULL) return errno == EACCES ? 0 : -errno;
  size_t from = strlen(source), to = strlen(target);
  int32_t result = 0;
  for (struct dirent *entry; result == 0 && (entry = readdir(folder)) != NULL;) {
    if (strcmp(entry->d_name, ".") == 0 || strcmp(entry->d_name, "..") == 0) continue;
    bool fits = (size_t)snprintf(source + from, PATH_MAX - from, "/%s", entry->d_name) < PATH_MAX - from &&
                (size_t)snprintf(target + to, PATH_MAX - to, "/%s", entry->d_name) < PATH_MAX - to;
    result = fits ? copy(source, target) : -ENAMETOOLONG;
  }
  source[from] = target[to] = '\0';
  closedir(folder);
  return result;
}

static int32_t copy(char *source, char *target) {
  struct stat found;
  int32_t result = lstat(source, &found) < 0 ? -errno
                   : S_ISDIR(found.st_mode)  ? copy_folder(source, target)
                   : S_ISREG(found.st_mode)  ? copy_bytes(source, target)
                   : S_ISLNK(found.st_mode)  ? copy_link(source, target)
                   : S_ISFIFO(found.st_mode) ? (int32_t)eddy_result_of(mkfifo(target, 0600))
                                             : -EACCES;
  return result == 0 ? resemble(target, &found) : result == -EACCES || result == -EEXIST ? 0 : result;
}

int32_t eddy_file_copy(const char *source, const char *target) {
  char from[PATH_MAX], to[PATH_MAX];
  if (strlen(source) >= PATH_MAX || strlen(target) >= PATH_MAX) return -ENAMETOOLONG;
  return copy(strcpy(from, source), strcpy(to, target));
}

int32_t eddy_file_set_mode(const char *path, uint32_t mode) { return (int32_t)eddy_result_of(chmod(path, mode)); }

int32_t eddy_file_set_time(const char *path, int64_t seconds) {
  const struct timespec times[] = {{.tv_sec = seconds}, {.tv_sec = seconds}};
  return (int32_t)eddy_result_of(utimensat(AT_FDCWD, path, times, 0));
}

int32_t eddy_file_make_whiteout(const char *path) { return (int32_t)eddy_result_of(mknod(path, S_IFCHR, 0)); }

bool eddy_folder_may_enter(const char *path) { return access(path, X_OK) == 0; }

bool eddy_directory_is_opaque(const char *path) {
  char value;
  return (lgetxattr(path, "trusted.overlay.opaque", &value, 1) == 1 ||
          lgetxattr(path, "user.overlay.opaque", &value, 1) == 1) &&
         value == 'y';
}
