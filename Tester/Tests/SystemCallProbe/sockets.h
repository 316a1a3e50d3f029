/// What the probes of internet sockets have in common. All of it happens on loopback, at ports that the kernel gives.
#ifndef SOCKETS_H
#define SOCKETS_H

#include "probe.h"

#include <netinet/in.h>
#include <sys/socket.h>

/// 127.0.0.1 and ::1, with a port in the machine's order.
struct sockaddr_in loopback(int port);
struct sockaddr_in6 loopback6(int port);

/// The port that a socket has, and the one it is connected to; 0 if there is none.
int port_of(int socket);
int peer_port_of(int socket);

/// A socket that listens on 127.0.0.1.
int listener(void);

/// Makes a connection: ends[0] has asked for it, ends[1] was accepted.
void join(int ends[2]);

/// Prints what poll finds when everything has arrived that is on its way on loopback.
void show_events(const char *name, int socket);

/// Prints what was read, and how much of it.
void show_text(const char *name, ssize_t count, const char *bytes);

/// Prints the error that a socket has, which takes it away.
void show_error(const char *name, int socket);

/// Prints an option that is a number.
void show_option(const char *name, int socket, int level, int option);

/// Sets an option that is a number. Returns what setsockopt does.
int set_option(int socket, int level, int option, int value);

/// Lets everything arrive that is on its way on loopback.
void settle(void);

/// Writes to a nonblocking socket until neither end has room. Returns the number of bytes; errno is that of the last write.
ssize_t fill_connection(int socket);

/// Lets a thread that was started come to the call in which it waits.
void let_wait(void);

#endif
