/// Declarations that the sources of this module share.
#ifndef EDDY_TRACING_H
#define EDDY_TRACING_H

#include "CVirtualProcess.h"
#include "eddy_world.h"

#include <stdbool.h>
#include <stdint.h>
#include <sys/ptrace.h>

/// ARCH_SET_CPUID of arch_prctl.
enum { SET_CPUID = 0x1012 };

/// The events that stop a traced thread. All of its threads and children are traced; none outlives the tracer.
enum {
  TRACE_OPTIONS = PTRACE_O_TRACESECCOMP | PTRACE_O_TRACECLONE | PTRACE_O_TRACEFORK | PTRACE_O_TRACEVFORK |
                  PTRACE_O_TRACEEXEC | PTRACE_O_TRACESYSGOOD | PTRACE_O_EXITKILL
};

/// Enters a new network of one host, which has no way out, and a namespace of names. Without the right to do so, both stay as
/// they are.
void eddy_make_network(const eddy_host *host);

/// Moves this process, a child of the one that has entered a world, to the world's network and files.
void eddy_world_join(void);

/// Looks up what `eddy_make_own_files` needs. Not for a forked child: the C library may allocate memory.
void eddy_find_own_files(void);

/// Whether this process's root directory is a mount, which `eddy_make_own_files` needs. After `chroot` it usually is not. A
/// process that enters another mount namespace then leaves its root directory.
bool eddy_may_own_files(void);

/// Gives this process files of its own: in /proc the ids of its namespace, the names of its network, an empty working
/// directory and EDDY_OUTPUT_FOLDER. Without the right to do so, they stay the machine's.
void eddy_make_own_files(const char *hosts);

/// Moves this process, the first of its namespace, to the root of a service, and mounts /proc and /sys there.
int32_t eddy_enter_root(const eddy_root *root);

/// Enters the working directory of programs. Returns -1 with errno set if that is not possible.
int32_t eddy_enter_working_directory(void);

/// Whether this process may make process id namespaces, and leave them.
bool eddy_world_is_permitted(void);

/// Forgets this process's own namespace. To be called after this process has moved to another one.
void eddy_world_forget_own(void);

/// Reads a file of /proc as a string.
int32_t eddy_read_text(const char *path, char *text, size_t capacity);

/// The id of a thread's process.
int32_t eddy_process_of(int32_t thread);

/// Makes cpuid raise a signal in this thread, or not, as it does in the thread that runs next. The reason is that of
/// `eddy_give_up_counter`, without which this does nothing. The next cpuid here allows it again.
void eddy_match_cpuid(bool is_refused);

/// Writes a whole file that exists. Returns whether that was possible.
bool eddy_write_file(const char *path, const char *text);

/// Makes a system call in a thread that is stopped outside of a call. The model does not decide it. The
/// thread's clock page must be mapped. Returns the call's result.
int64_t eddy_call_unseen(int32_t thread, int64_t number, const uint64_t arguments[6]);

#endif
