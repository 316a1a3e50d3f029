#define _GNU_SOURCE
#include "eddy_filesystem.h"
#include "eddy_result.h"

#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

static int32_t describe(int result, const struct stat *file, eddy_file_status *status) {
  if (result < 0) return -errno;
  *status = (eddy_file_status){
      .attributes = {file->st_mode, file->st_uid, file->st_gid, file->st_mtim.tv_sec, file->st_mtim.tv_nsec},
      .device = file->st_dev,
      .inode = file->st_ino,
      .links = file->st_nlink,
      .size = file->st_size,
      .allocated = file->st_blocks * S_BLKSIZE,
      .changed = (uint64_t)file->st_ctim.tv_sec * 1000000000 + (uint64_t)file->st_ctim.tv_nsec,
  };
  return 0;
}

int32_t eddy_fs_stat(const char *path, bool follows_link, eddy_file_status *status) {
  struct stat file;
  return describe(follows_link ? stat(path, &file) : lstat(path, &file), &file, status);
}

int32_t eddy_fs_stat_entry(int32_t directory, const char *name, eddy_file_status *status) {
  struct stat file;
  return describe(fstatat(directory, name, &file, AT_SYMLINK_NOFOLLOW), &file, status);
}

int32_t eddy_fs_fstat(int32_t descriptor, eddy_file_status *status) {
  struct stat file;
  return describe(fstat(descriptor, &file), &file, status);
}

int32_t eddy_fs_create(const char *path) {
  int64_t result;
  EDDY_UNINTERRUPTED(result, open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600));
  return (int32_t)result;
}

int64_t eddy_fs_read_at(int32_t file, void *buffer, size_t count, int64_t offset) {
  int64_t result;
  EDDY_UNINTERRUPTED(result, pread(file, buffer, count, offset));
  return result;
}

int32_t eddy_fs_await(int32_t input, int32_t output) {
  struct pollfd ends[] = {{.fd = input, .events = POLLIN}, {.fd = output, .events = POLLOUT}};
  int64_t result;
  EDDY_UNINTERRUPTED(result, poll(ends, 2, -1));
  return result < 0 ? (int32_t)result : ends[0].revents != 0;
}

int32_t eddy_fs_make(const char *path, uint32_t mode, const char *target) {
  if (S_ISLNK(mode)) return (int32_t)eddy_result_of(symlink(target, path));
  return (int32_t)eddy_result_of(S_ISDIR(mode) ? mkdir(path, 0700) : mkfifo(path, 0600));
}

int32_t eddy_fs_link(const char *existing, const char *path, bool keeps_existing) {
  return (int32_t)eddy_result_of(keeps_existing ? linkat(AT_FDCWD, existing, AT_FDCWD, path, 0) : rename(existing, path));
}

int32_t eddy_fs_set(const char *path, const eddy_file_attributes *attributes, bool sets_owner) {
  // A change of owner clears the bits setuid and setgid, so it comes first.
  if (sets_owner && lchown(path, attributes->user, attributes->group) < 0) return -errno;
  if (!S_ISLNK(attributes->mode) && chmod(path, attributes->mode & 07777) < 0) return -errno;
  struct timespec time = {attributes->seconds, attributes->nanoseconds}, times[] = {time, time};
  return (int32_t)eddy_result_of(utimensat(AT_FDCWD, path, times, AT_SYMLINK_NOFOLLOW));
}

static int32_t lock_with(int32_t file, int operation) {
  int64_t result;
  EDDY_UNINTERRUPTED(result, flock(file, operation));
  return (int32_t)result;
}

int32_t eddy_fs_share(int32_t file) { return lock_with(file, LOCK_SH); }

int32_t eddy_fs_claim(int32_t file) { return lock_with(file, LOCK_EX | LOCK_NB); }
