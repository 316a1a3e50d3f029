#define _GNU_SOURCE
#include "CProcess.h"
#include "eddy_result.h"

#include <dirent.h>
#include <fcntl.h>
#include <ftw.h>
#include <limits.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

_Static_assert(EDDY_PATH_CAPACITY == PATH_MAX, "realpath fills PATH_MAX bytes");

static int flags_of(eddy_open_mode mode) {
  switch (mode) {
    case EDDY_OPEN_READ: return O_RDONLY;
    case EDDY_OPEN_WRITE: return O_WRONLY;
    case EDDY_OPEN_REPLACE: return O_WRONLY | O_CREAT | O_TRUNC;
    case EDDY_OPEN_APPEND: return O_WRONLY | O_CREAT | O_APPEND;
  }
  return -1;
}

int32_t eddy_open(const char *path, eddy_open_mode mode) {
  int64_t result;
  EDDY_UNINTERRUPTED(result, open(path, flags_of(mode) | O_CLOEXEC, 0666));
  return (int32_t)result;
}

int64_t eddy_seek_back(int32_t fd, int64_t count) {
  int64_t size = eddy_result_of(lseek(fd, 0, SEEK_END));
  return size < 0 ? size : eddy_result_of(lseek(fd, size > count ? size - count : 0, SEEK_SET));
}

int32_t eddy_sync(int32_t fd) {
  int64_t result;
  EDDY_UNINTERRUPTED(result, fsync(fd));
  // Pipes and devices have nothing to wait for.
  return result == -EINVAL || result == -EROFS ? 0 : (int32_t)result;
}

int32_t eddy_file_contains(int32_t file, const char *text) {
  char buffer[1 << 16];
  size_t length = strlen(text), kept = 0;
  if (length >= sizeof buffer) return -EINVAL;
  while (true) {
    ssize_t count = read(file, buffer + kept, sizeof buffer - kept);
    if (count < 0 && errno == EINTR) continue;
    if (count <= 0) return count < 0 ? -errno : 0;
    size_t filled = kept + (size_t)count;
    if (memmem(buffer, filled, text, length) != NULL) return 1;
    kept = filled < length ? filled : length;
    memmove(buffer, buffer + filled - kept, kept);
  }
}

int32_t eddy_lock(const char *path) {
  while (true) {
    int32_t file = eddy_open(path, EDDY_OPEN_APPEND);
    if (file < 0) return file;
    int64_t result;
    EDDY_UNINTERRUPTED(result, flock(file, LOCK_EX | LOCK_NB));
    struct stat status;
    // The lock's previous owner may have removed the file meanwhile.
    if (result == 0 && fstat(file, &status) == 0 && status.st_nlink > 0) return file;
    close(file);
    if (result < 0) return (int32_t)result;
  }
}

int32_t eddy_make_directory(const char *path) { return (int32_t)eddy_result_of(mkdir(path, 0777)); }

int32_t eddy_remove_file(const char *path) { return (int32_t)eddy_result_of(unlink(path)); }

static int remove_entry(const char *path, const struct stat *file, int kind, struct FTW *position) {
  (void)file, (void)kind, (void)position;
  return remove(path);
}

enum { MAXIMUM_DESCRIPTORS = 16 };

/// Gives the owner of a directory the rights that it takes to empty it.
static int unlock_entry(const char *path, const struct stat *file, int kind, struct FTW *position) {
  (void)position;
  bool is_locked = (kind == FTW_D || kind == FTW_DNR) && (file->st_mode & S_IRWXU) != S_IRWXU;
  if (is_locked && chmod(path, S_IRWXU) == 0 && kind == FTW_DNR) nftw(path, unlock_entry, MAXIMUM_DESCRIPTORS, FTW_PHYS);
  return 0;
}

int32_t eddy_remove_tree(const char *path) {
  if (nftw(path, remove_entry, MAXIMUM_DESCRIPTORS, FTW_DEPTH | FTW_PHYS) == 0) return 0;
  if (errno != EACCES && errno != ENOTEMPTY) return -errno;
  nftw(path, unlock_entry, MAXIMUM_DESCRIPTORS, FTW_PHYS);
  return (int32_t)eddy_result_of(nftw(path, remove_entry, MAXIMUM_DESCRIPTORS, FTW_DEPTH | FTW_PHYS));
}

int32_t eddy_list_directory(const char *path, void *context, void (*take)(void *context, const char *name)) {
  DIR *directory = opendir(path);
  if (directory == NULL) return -errno;
  int32_t result = 0;
  while (true) {
    errno = 0;
    struct dirent *entry = readdir(directory);
    if (entry == NULL) {
      result = -errno;
      break;
    }
    if (strcmp(entry->d_name, ".") != 0 && strcmp(entry->d_name, "..") != 0) take(context, entry->d_name);
  }
  closedir(directory);
  return result;
}

int32_t eddy_release_range(int32_t file, int64_t start, int64_t end) {
  return (int32_t)eddy_result_of(fallocate(file, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, start, end - start));
}

int32_t eddy_rename(const char *from, const char *to) { return (int32_t)eddy_result_of(rename(from, to)); }

int32_t eddy_link(const char *target, const char *path) {
  return (int32_t)eddy_result_of(symlink(target, path));
}

int32_t eddy_make_executable(const char *path) {
  struct stat file;
  if (stat(path, &file) < 0) return -errno;
  return (int32_t)eddy_result_of(chmod(path, (file.st_mode & 07777) | (file.st_mode & 0444) >> 2));
}

int32_t eddy_set_permissions(const char *path, uint32_t mode) { return (int32_t)eddy_result_of(chmod(path, mode)); }

int32_t eddy_may_execute(const char *path) {
  struct stat file;
  if (stat(path, &file) < 0) return -errno;
  // Of a directory, permission to execute is permission to enter.
  return S_ISDIR(file.st_mode) ? -EISDIR : (int32_t)eddy_result_of(access(path, X_OK));
}

int32_t eddy_read_link(const char *path, char *buffer) {
  int32_t length = (int32_t)eddy_result_of(readlink(path, buffer, EDDY_PATH_CAPACITY - 1));
  if (length >= 0) buffer[length] = '\0';
  return length;
}

int32_t eddy_real_path(const char *path, char *buffer) {
  return realpath(path, buffer) == NULL ? -errno : (int32_t)strlen(buffer);
}

int32_t eddy_working_directory(char *buffer) {
  return getcwd(buffer, EDDY_PATH_CAPACITY) == NULL ? -errno : (int32_t)strlen(buffer);
}

int64_t eddy_free_space(const char *path) {
  struct statvfs found;
  if (statvfs(path, &found) < 0) return -errno;
  // A file system without a limit reports no blocks, or no inodes, at all.
  if (found.f_files > 0 && found.f_favail == 0) return 0;
  return found.f_blocks == 0 ? INT64_MAX : (int64_t)(found.f_bavail * found.f_frsize);
}
