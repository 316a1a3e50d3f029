/// The system calls that read archives and write the files of images. The conventions are those of CEventLoop.h.
///
/// Paths are bytes, as archives have them.
#ifndef CIMAGES_H
#define CIMAGES_H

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
} eddy_image_attributes;

typedef struct {
  eddy_image_attributes attributes;
  uint64_t device, inode, links;
  int64_t size;
  /// The time of the last change of any kind, in nanoseconds. No program can set it.
  uint64_t changed;
} eddy_image_status;

// MARK: Reading

int32_t eddy_image_stat(const uint8_t *path, bool follows_link, eddy_image_status *status);
int32_t eddy_image_open(const uint8_t *path);
int64_t eddy_image_read_at(int32_t file, void *buffer, size_t count, int64_t offset);
/// Returns the length of the target, which gets no terminator.
int64_t eddy_image_read_link(const uint8_t *path, uint8_t *target, size_t capacity);

/// Fills `buffer` with the next names of an open folder, each with a terminator. Returns their length, 0 at the end.
int64_t eddy_image_read_names(int32_t folder, uint8_t *buffer, size_t capacity);

/// Waits until `input` can be read or `output`, unless it is negative, can be written. Returns 1 for the first, else 0.
int32_t eddy_image_await(int32_t input, int32_t output);

// MARK: Writing

/// Makes a file of the kind in `mode`, for its owner only: a folder, a FIFO, or a symbolic link to `target`.
int32_t eddy_image_make(const uint8_t *path, uint32_t mode, const uint8_t *target);
/// Makes a regular file for its owner only, and opens it for writing.
int32_t eddy_image_create(const uint8_t *path);
/// Gives a file another name. A symbolic link is not followed.
int32_t eddy_image_link(const uint8_t *existing, const uint8_t *path, bool keeps_existing);

/// Sets a file's permissions and times, and first its owner if `sets_owner`. A symbolic link is not followed.
int32_t eddy_image_set(const uint8_t *path, const eddy_image_attributes *attributes, bool sets_owner);

// MARK: Locks

/// Waits for a shared lock on an open file. The lock ends with the descriptor.
int32_t eddy_image_share(int32_t file);
/// Takes the exclusive lock on an open file; EAGAIN if there is another lock.
int32_t eddy_image_claim(int32_t file);

#pragma clang assume_nonnull end
#endif
