/// The sandbox layer: isolates programs from the host. It creates their namespaces, mounts, network and users, obtains the
/// rights to do so, and probes what the host allows.
#ifndef EDDY_SANDBOX_H
#define EDDY_SANDBOX_H

#include "../inject/inject.h"
#include "eddy_world.h"

// MARK: namespaces.c

/// Moves this process, a child of the one that has entered a world, to the world's network and files.
void eddy_world_join(void);

/// Whether this process may make process id namespaces, and leave them.
bool eddy_world_is_permitted(void);

/// Forgets this process's own namespace. To be called after this process has moved to another one.
void eddy_world_forget_own(void);

// MARK: network.c

/// Enters a new network of one host, which has no way out, and a namespace of names. Without the right to do so, both stay as
/// they are.
void eddy_make_network(const eddy_host *host);

// MARK: files.c

/// Looks up what `eddy_make_own_files` needs. Not for a forked child: the C library may allocate memory.
void eddy_find_own_files(void);

/// Whether this process's root directory is a mount, which `eddy_make_own_files` needs. After `chroot` it usually is not. A
/// process that enters another mount namespace then leaves its root directory.
bool eddy_may_own_files(void);

/// Gives this process files of its own: in /proc the ids of its namespace, the names of its network, its directories and
/// EDDY_OUTPUT_FOLDER. Without the right to do so, they stay the machine's.
void eddy_make_own_files(const eddy_host *host);

// MARK: mounts.c

/// Moves this process, the first of its namespace, to the root of a service, and mounts /proc and /sys there.
int32_t eddy_enter_root(const eddy_root *root);

// MARK: sysfs.c

/// Covers /sys with the files of the simulated machine. This process must have its own mount namespace.
void eddy_replace_sysfs(void);

/// Covers /sys/fs/cgroup with the files of an idle cgroup v2. The limit is in bytes, or 0 for none. Nothing enforces it.
void eddy_show_cgroup(int64_t memory_limit);

// MARK: users.c

/// Gives this process, a child before its exec, the user and the rights of a service's program. Returns -1 with errno set if
/// that is not possible.
int eddy_become_user(const eddy_service_user *user);

/// Installs a filter that stops at the calls which `eddy_pretend_user` answers.
int eddy_install_user_filter(void);

/// Notes the user of a service's program that has just started.
void eddy_note_user(eddy_tracee *tracee, const eddy_service_user *user);

/// Answers the call that ptrace has stopped a thread at, if it concerns users. Returns whether it does.
bool eddy_pretend_user(eddy_tracee *tracee);

/// Moves a process to a user namespace that has its pretended ids. It is stopped after its exec, and has its clock page.
void eddy_show_user(eddy_tracee *tracee);

#endif
