/// Unix sockets in place of those of the internet, in the network of a world. Each has an abstract name of at most
/// EDDY_SOCKET_NAME_LENGTH characters. No call waits.
#ifndef EDDY_SOCKETS_H
#define EDDY_SOCKETS_H

#include "eddy_world.h"

#pragma clang assume_nonnull begin

enum { EDDY_SOCKET_NAME_LENGTH = 100 };

/// The inode of a socket; ENOTSOCK for other descriptors.
int64_t eddy_socket_id(int32_t descriptor);

/// A socket in a world's network, or in this process's if that is null.
int32_t eddy_socket_make(const eddy_world *_Nullable world, bool is_stream);

int32_t eddy_socket_set_name(int32_t socket, const char *name);

int32_t eddy_socket_listen(int32_t socket);

/// Connects a socket. EAGAIN if the other one has no room.
int32_t eddy_socket_connect(int32_t socket, const char *name);

/// Takes a connection of a listening socket.
int32_t eddy_socket_accept(int32_t socket);

/// Writes zeros into a connected socket until it cannot be written. Returns how many.
int64_t eddy_socket_fill(int32_t socket);

/// Writes and reads bytes. A peer that has gone is EPIPE, not a signal.
int64_t eddy_socket_send(int32_t socket, const void *bytes, size_t count);
int64_t eddy_socket_receive(int32_t socket, void *bytes, size_t count);

/// Reads bytes, and leaves them in the socket.
int64_t eddy_socket_peek(int32_t socket, void *bytes, size_t count);

/// Reads bytes at a place of a file that is to be sent.
int64_t eddy_socket_read_file(int32_t file, void *bytes, size_t count, int64_t place);

/// Sets an option of SOL_SOCKET.
int32_t eddy_socket_set_option(int32_t socket, int32_t name, const void *value, size_t size);

/// Sends a datagram to the socket with this name.
int64_t eddy_socket_send_to(int32_t socket, const char *name, const void *_Nullable bytes, size_t count);

/// The number of bytes that can be read.
int32_t eddy_socket_unread(int32_t socket);

/// Ends writing.
int32_t eddy_socket_shut(int32_t socket);

/// The error that the kernel has noted, which this takes away.
int32_t eddy_socket_error(int32_t socket);

/// Whether both directions have ended.
bool eddy_socket_is_hung_up(int32_t socket);

// MARK: Watching

/// A set of sockets of which one can ask at once which have something to do.
int32_t eddy_watcher_make(void);

/// Adds a socket under a name, or changes what it waits for. The end of a connection counts always.
void eddy_watcher_set(
    int32_t watcher, int32_t descriptor, uint64_t name, bool waits_for_input, bool waits_for_room, bool is_known);

void eddy_watcher_remove(int32_t watcher, int32_t descriptor);

/// Fills `names` with those of the sockets that are ready now, in no order, and returns how many. Of more than `capacity`
/// some are left out.
int32_t eddy_watcher_take(int32_t watcher, uint64_t *names, int32_t capacity);

#pragma clang assume_nonnull end
#endif
