/// Installs the filter that notifies in a process that runs.
#define _GNU_SOURCE
#include "../inject/scratch.h"
#include "eddy_waits.h"
#include "stops.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/kcmp.h>
#include <linux/seccomp.h>
#include <signal.h>
#include <sys/syscall.h>
#include <unistd.h>

// Older headers lack this: Linux has it since 5.19.
#ifndef SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV
#define SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV (1UL << 5)
#endif

static const uint64_t FILTER_PLACE = EDDY_SCRATCH_ADDRESS(filter);

/// Writes the filter into a process. A notification takes precedence over the stop that the first filter asks for.
static bool write_filter(const eddy_tracee *tracee) {
  const eddy_notified_calls *notified = &tracee->family->notified;
  const eddy_filter filter = {.rules = notified->rules, .rule_count = notified->count, .notifies_unless = EDDY_MARK};
  return eddy_filter_write(&filter, tracee->id, FILTER_PLACE, EDDY_SCRATCH_SIZE(filter)) == 0;
}

/// Makes a call in a thread that ptrace has stopped before its own, and takes it back there. Returns the result.
static int64_t make_before(eddy_tracee *tracee, eddy_call other) {
  const eddy_call own = tracee->call;
  eddy_stop stop;
  eddy_registers registers;
  if (eddy_trace_replace_call(tracee->id, &other) < 0 || eddy_trace_step_call(tracee->id) < 0 ||
      !eddy_await_trap(tracee->id, &stop) || eddy_trace_get_registers(tracee->id, &registers) < 0) {
    return -ESRCH;
  }
  return eddy_trace_repeat_call(tracee->id, &own) < 0 ? -ESRCH : (int64_t)registers.rax;
}

/// Installs the filter in all threads of a process, and moves its descriptor here. Returns that descriptor.
static int32_t install_filter(eddy_tracee *tracee, int32_t process, int32_t handle) {
  const uint64_t flags = SECCOMP_FILTER_FLAG_NEW_LISTENER | SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV |
                         SECCOMP_FILTER_FLAG_TSYNC | SECCOMP_FILTER_FLAG_TSYNC_ESRCH;
  // A filter cannot be removed, and without a listener its calls fail. So the descriptor must be within reach, and have room.
  if (tracee->id != process && syscall(SYS_kcmp, process, tracee->id, KCMP_FILES, 0, 0) != 0) return -EPERM;
  int spare = fcntl(handle, F_DUPFD_CLOEXEC, 0);
  if (spare < 0) return -errno;
  int64_t own = write_filter(tracee)
                    ? make_before(tracee, (eddy_call){SYS_seccomp, {SECCOMP_SET_MODE_FILTER, flags, FILTER_PLACE}}) : -EFAULT;
  close(spare);
  if (own < 0) return (int32_t)own;
  int32_t descriptor = eddy_descriptor_take(handle, (int32_t)own);
  if (descriptor < 0) return kill(process, SIGKILL), descriptor;
  make_before(tracee, (eddy_call){SYS_close, {(uint64_t)own}});
  return descriptor;
}

bool eddy_listener_install(eddy_tracee *tracee) {
  if (!eddy_has_pidfd_getfd()) return false;
  int32_t process = eddy_process_of(tracee->id);
  int32_t handle = process < 0 ? process : eddy_process_descriptor(process);
  if (handle < 0) return false;
  int32_t descriptor = install_filter(tracee, process, handle);
  close(handle);
  if (descriptor < 0) return false;
  tracee->family->notified.is_installed = true;
  eddy_listener *listener = eddy_listener_make(descriptor);
  for (eddy_tracee *other = NULL; (other = eddy_tracee_next(tracee->family, other)) != NULL;) {
    // Signal 0 only asks whether the process has the thread.
    if (other != tracee && syscall(SYS_tgkill, process, other->id, 0) < 0 && errno == ESRCH) continue;
    other->listener = listener;
    listener->references++;
  }
  return true;
}
