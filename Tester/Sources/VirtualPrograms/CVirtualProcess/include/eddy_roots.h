/// The mounts and files of which the roots of services are made.
#ifndef EDDY_ROOTS_H
#define EDDY_ROOTS_H

#include "CVirtualProcess.h"

#pragma clang assume_nonnull begin

// MARK: Mounts

/// Calls `build` on a new thread, which has a mount namespace, a working directory and the umask 022 of its own, and waits for
/// it. Returns a descriptor of that namespace.
int32_t eddy_stage_make(void (*build)(void *context), void *context);

/// The same in a namespace that `eddy_stage_make` has returned.
int32_t eddy_stage_visit(int32_t descriptor, void (*build)(void *context), void *context);

/// Sets the working directory. Only for the threads of these two functions.
int32_t eddy_stage_enter(const char *path);

/// Mounts a new file system.
int32_t eddy_mount_new(const char *type, const char *target, const char *options);

/// Shows a file or a folder, with the mounts below it, at another place too.
int32_t eddy_mount_bind(const char *source, const char *target);

/// Shows a file or a folder at another place too, read-only and without the mounts below it.
int32_t eddy_mount_bind_read_only(const char *source, const char *target);

/// Makes a mount read-only, but not those below it.
int32_t eddy_mount_protect(const char *target);

// MARK: Files

/// Gives a file the mode and the times of another, and its owner if this process may.
int32_t eddy_file_resemble(const char *path, const char *model);

/// Copies a file, a link or a folder with all that is in it, as `eddy_file_resemble` does. Leaves out what exists, what this
/// process may not read, sockets and devices.
int32_t eddy_file_copy(const char *source, const char *target);

int32_t eddy_file_set_mode(const char *path, uint32_t mode);

/// Sets the times of a file, in seconds since 1970.
int32_t eddy_file_set_time(const char *path, int64_t seconds);

/// Makes the file by which a layer of overlayfs hides a name of the layers below.
int32_t eddy_file_make_whiteout(const char *path);

/// Whether this user may look up names in a folder.
bool eddy_folder_may_enter(const char *path);

/// Whether a directory of a writable layer hides the lower ones, because it was removed and created again.
bool eddy_directory_is_opaque(const char *path);

#pragma clang assume_nonnull end
#endif
