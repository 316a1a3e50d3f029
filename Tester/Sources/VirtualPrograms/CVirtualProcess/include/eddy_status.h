/// Lets a process complete stat(2) without a stop.
///
/// Injected code makes the real call, and looks its result up in a cache that the tracer shares with a node's processes. An entry
/// holds a real result and what the tracer has made of it.
#ifndef EDDY_STATUS_H
#define EDDY_STATUS_H

#include <stdint.h>

/// The sixth argument of a call that the filter lets pass. `SyscallTraits` has the upper half.
#define EDDY_STATUS_PASSES 0x6EDD57A700000000
/// The sixth argument of a call whose buffer already holds a real result that is not in the cache.
#define EDDY_STATUS_MISSED 0x6EDD57A800000000

/// The cache follows the clock pages. Its first word counts the calls since the last stop, and the entries start at its second
/// page. A file's entry is (device * factor + inode) % count, and has the real result in its first half.
#define EDDY_STATUS_DEVICE_FACTOR 783
#define EDDY_STATUS_ENTRY_COUNT 2048
#define EDDY_STATUS_ENTRY_SIZE 256
enum { EDDY_STATUS_CACHE_SIZE = 4096 + EDDY_STATUS_ENTRY_COUNT * EDDY_STATUS_ENTRY_SIZE };

/// Redirects the code of the stat(2), fstat(2), lstat(2) or newfstatat(2) after which a thread has stopped, if that code is the
/// usual one. `distance` is the number of bytes from the process's shared clock page to the cache.
void eddy_status_redirect(int32_t thread, int64_t distance);

#endif
