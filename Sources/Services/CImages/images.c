#define _GNU_SOURCE
#include "CImages.h"
#include "eddy_result.h"

#include <dirent.h>
#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

int32_t eddy_image_stat(const uint8_t *path, bool follows_link, eddy_image_status *status) {
  struct stat file;
  if (fstatat(AT_FDCWD, (const char *)path, &file, follows_link ? 0 : AT_SYMLINK_NOFOLLOW) < 0) return -errno;
  *status = (eddy_image_status){
      .attributes = {file.st_mode, file.st_uid, file.st_gid, file.st_mtim.tv_sec, file.st_mtim.tv_nsec},
      .device = file.st_dev,
      .inode = file.st_ino,
      .links = file.st_nlink,
      .size = file.st_size,
      .changed = (uint64_t)file.st_ctim.tv_sec * 1000000000 + (uint64_t)file.st_ctim.tv_nsec,
  };
  return 0;
}

static int32_t open_with(const uint8_t *path, int flags) {
  int64_t result;
  EDDY_UNINTERRUPTED(result, open((const char *)path, flags | O_CLOEXEC, 0600));
  return (int32_t)result;
}

int32_t eddy_image_open(const uint8_t *path) { return open_with(path, O_RDONLY); }

int32_t eddy_image_create(const uint8_t *path) { return open_with(path, O_WRONLY | O_CREAT | O_EXCL); }

int64_t eddy_image_read_at(int32_t file, void *buffer, size_t count, int64_t offset) {
  int64_t result;
  EDDY_UNINTERRUPTED(result, pread(file, buffer, count, offset));
  return result;
}

int64_t eddy_image_read_link(const uint8_t *path, uint8_t *target, size_t capacity) {
  return eddy_result_of(readlink((const char *)path, (char *)target, capacity));
}

int64_t eddy_image_read_names(int32_t folder, uint8_t *buffer, size_t capacity) {
  int64_t count = eddy_result_of(syscall(SYS_getdents64, folder, buffer, capacity));
  if (count < 0) return count;
  // A name is shorter than its entry, so the names move to the front without overwriting an entry that is to come.
  int64_t length = 0;
  for (int64_t at = 0; at < count;) {
    const struct dirent64 *entry = (const struct dirent64 *)(buffer + at);
    size_t size = strlen(entry->d_name) + 1;
    at += entry->d_reclen;
    memmove(buffer + length, entry->d_name, size);
    length += (int64_t)size;
  }
  return length;
}

int32_t eddy_image_await(int32_t input, int32_t output) {
  struct pollfd ends[] = {{.fd = input, .events = POLLIN}, {.fd = output, .events = POLLOUT}};
  int64_t result;
  EDDY_UNINTERRUPTED(result, poll(ends, 2, -1));
  return result < 0 ? (int32_t)result : ends[0].revents != 0;
}

int32_t eddy_image_make(const uint8_t *path, uint32_t mode, const uint8_t *target) {
  const char *name = (const char *)path;
  if (S_ISLNK(mode)) return (int32_t)eddy_result_of(symlink((const char *)target, name));
  return (int32_t)eddy_result_of(S_ISDIR(mode) ? mkdir(name, 0700) : mkfifo(name, 0600));
}

int32_t eddy_image_link(const uint8_t *existing, const uint8_t *path, bool keeps_existing) {
  const char *from = (const char *)existing, *to = (const char *)path;
  return (int32_t)eddy_result_of(keeps_existing ? linkat(AT_FDCWD, from, AT_FDCWD, to, 0) : rename(from, to));
}

int32_t eddy_image_set(const uint8_t *path, const eddy_image_attributes *attributes, bool sets_owner) {
  const char *name = (const char *)path;
  // A change of owner clears the bits setuid and setgid, so it comes first.
  if (sets_owner && lchown(name, attributes->user, attributes->group) < 0) return -errno;
  if (!S_ISLNK(attributes->mode) && chmod(name, attributes->mode & 07777) < 0) return -errno;
  struct timespec time = {attributes->seconds, attributes->nanoseconds}, times[] = {time, time};
  return (int32_t)eddy_result_of(utimensat(AT_FDCWD, name, times, AT_SYMLINK_NOFOLLOW));
}

static int32_t lock_with(int32_t file, int operation) {
  int64_t result;
  EDDY_UNINTERRUPTED(result, flock(file, operation));
  return (int32_t)result;
}

int32_t eddy_image_share(int32_t file) { return lock_with(file, LOCK_SH); }

int32_t eddy_image_claim(int32_t file) { return lock_with(file, LOCK_EX | LOCK_NB); }
