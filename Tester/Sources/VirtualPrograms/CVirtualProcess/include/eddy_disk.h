/// The real files below a simulated disk.
#ifndef EDDY_DISK_H
#define EDDY_DISK_H

#include "CVirtualProcess.h"

#pragma clang assume_nonnull begin

/// The flags of an open file, and its position.
int32_t eddy_disk_position(int32_t file, int64_t *position);

/// Returns the flags of an open file.
int32_t eddy_disk_flags(int32_t file);

/// Opens a file for reading, or for writing too, also if its owner has taken these rights away.
int32_t eddy_disk_open(const char *path, bool writes);

/// Makes a file with exactly these permissions, and opens it for writing.
int32_t eddy_disk_create(const char *path, uint32_t permissions);

/// Makes a file and removes its name.
int32_t eddy_disk_open_nameless(const char *path);

/// Reads `count` bytes, with zeros for those beyond the end of the file.
int32_t eddy_disk_read(int32_t file, int64_t offset, void *bytes, int64_t count);
int32_t eddy_disk_write(int32_t file, int64_t offset, const void *bytes, int64_t count);

/// Makes a part of a file zeros, and gives its whole blocks back if it is long.
int32_t eddy_disk_clear(int32_t file, int64_t start, int64_t end);
int32_t eddy_disk_resize(int32_t file, int64_t size);

/// Narrows a part of a file to the first run of pages, at most 1 MiB, in which it differs from another file, and then to the
/// first and last byte that differ. -1 is a file of zeros. Returns whether there is a difference. Moves the files' positions.
bool eddy_disk_find_difference(int32_t file, int32_t other, int64_t *start, int64_t *end);

/// Makes a directory with exactly these permissions, and with this owner if this process may set it.
int32_t eddy_disk_make_directory(const char *path, uint32_t permissions, uint32_t owner, uint32_t group);

/// Sets the permissions of a file, and its owner if this process may. A symbolic link is not followed.
int32_t eddy_disk_set_access(const char *path, uint32_t permissions, uint32_t owner, uint32_t group);

/// Makes a named pipe, or a socket on which nobody listens.
int32_t eddy_disk_make_special(const char *path, bool is_pipe);

void eddy_directory_seek(int32_t directory, int64_t position);

/// Seeks in a directory that another process can list for its owner. False for /proc/sys/net, which shows the reader's network
/// namespace, and for the kernel's empty mount points, such as /proc/fs/nfsd, which reject the position.
bool eddy_directory_is_ordinary(int32_t directory, int64_t position);

/// A new descriptor at the start of a directory. Without the permission to open it, rewinds and duplicates `directory`.
int32_t eddy_directory_reopen(int32_t directory);

/// getdents64(2).
int64_t eddy_directory_read(int32_t directory, void *buffer, size_t size);

/// Whether a directory is known to have no entry with a null-terminated name.
bool eddy_directory_lacks(int32_t directory, const uint8_t *name);

#pragma clang assume_nonnull end
#endif
