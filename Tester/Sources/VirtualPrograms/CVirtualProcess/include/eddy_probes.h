/// Tests of what this machine allows, for `eddy doctor`. Each probe runs in a child process, and returns 0 or a negated errno.
#ifndef EDDY_PROBES_H
#define EDDY_PROBES_H

#include <stdbool.h>
#include <stdint.h>

/// Whether a process can be traced by its parent.
int32_t eddy_probe_ptrace(void);

/// Whether a process can install a seccomp filter.
int32_t eddy_probe_seccomp(void);

/// Whether this process can create mount, PID and network namespaces without a user namespace, as root can.
int32_t eddy_probe_namespaces(void);

/// Whether this process can create a user namespace, and mount file systems in it.
int32_t eddy_probe_user_namespace(void);

/// Whether this process can mount overlayfs in a mount namespace. ENOTSUP if there is no place for writable layers.
int32_t eddy_probe_overlayfs(void);

/// Whether a directory has the extended attributes that a writable layer needs. Without them, overlayfs mounts, but fails to
/// remove a directory of the image. tmpfs has user.* attributes since Linux 6.6.
bool eddy_has_layer_attributes(const char *directory);

/// The first of /tmp, $TMPDIR and /var/tmp that has those attributes; NULL if none has.
const char *eddy_layer_directory(void);

/// The hard limit that traced programs get if the host allows it.
uint64_t eddy_fixed_hard_limit(int32_t resource);

#endif
