/// The system calls for file attributes, links and locks. The conventions are those of CEventLoop.h.
#ifndef EDDY_FILESYSTEM_H
#define EDDY_FILESYSTEM_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#pragma clang assume_nonnull begin

typedef struct {
  /// The kind of file and its permissions, as `st_mode`.
  uint32_t mode;
  uint32_t user, group;
  /// The time of the last modification.
  int64_t seconds, nanoseconds;
} eddy_file_attributes;

typedef struct {
  eddy_file_attributes attributes;
  uint64_t device, inode, links;
  int64_t size;
  /// The bytes that the file occupies on its disk.
  int64_t allocated;
  /// The time of the last change of any kind, in nanoseconds. No program can set it.
  uint64_t changed;
} eddy_file_status;

// MARK: Reading

int32_t eddy_fs_stat(const char *path, bool follows_link, eddy_file_status *status);
int32_t eddy_fs_stat_entry(int32_t directory, const char *name, eddy_file_status *status);
int32_t eddy_fs_fstat(int32_t descriptor, eddy_file_status *status);
int64_t eddy_fs_read_at(int32_t file, void *buffer, size_t count, int64_t offset);

/// Waits until `input` can be read or `output`, unless it is negative, can be written. Returns 1 for the first, else 0.
int32_t eddy_fs_await(int32_t input, int32_t output);

// MARK: Writing

/// Makes a file of the kind in `mode`, for its owner only: a folder, a FIFO, or a symbolic link to `target`.
int32_t eddy_fs_make(const char *path, uint32_t mode, const char *target);
/// Makes a regular file for its owner only, and opens it for writing.
int32_t eddy_fs_create(const char *path);
/// Gives a file another name. A symbolic link is not followed.
int32_t eddy_fs_link(const char *existing, const char *path, bool keeps_existing);

/// Sets a file's permissions and times, and first its owner if `sets_owner`. A symbolic link is not followed.
int32_t eddy_fs_set(const char *path, const eddy_file_attributes *attributes, bool sets_owner);

// MARK: Locks

/// Waits for a shared lock on an open file. The lock ends with the descriptor.
int32_t eddy_fs_share(int32_t file);
/// Takes the exclusive lock on an open file; EAGAIN if there is another lock.
int32_t eddy_fs_claim(int32_t file);

#pragma clang assume_nonnull end
#endif
