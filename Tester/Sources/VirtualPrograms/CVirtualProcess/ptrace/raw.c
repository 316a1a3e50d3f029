/// Plain ptrace requests and waits, which know nothing of notifications or of the records of threads.
#define _GNU_SOURCE
#include "tracee.h"
#include "eddy_result.h"

#include <linux/ptrace.h>
#include <signal.h>
#include <string.h>
#include <sys/wait.h>

// MARK: Requests

/// See `eddy_trace_take_error`.
static _Thread_local int32_t first_error;

void eddy_note_error(int32_t error) {
  // ESRCH is expected: a thread can be killed at any time.
  if (first_error == 0 && error != ESRCH) first_error = error;
}

int32_t eddy_ptrace(enum __ptrace_request request, int32_t thread, uintptr_t address, void *data) {
  long result = ptrace(request, thread, (void *)address, data);
  if (result >= 0) return (int32_t)result;
  if (request != PTRACE_SEIZE) eddy_note_error(errno);
  return -errno;
}

int32_t eddy_trace_take_error(void) {
  int32_t error = first_error;
  first_error = 0;
  return error;
}

// MARK: Stops

/// The stop that the event of a wait status means. The event's message is the id of a thread.
static eddy_stop_kind kind_of_event(int event) {
  switch (event) {
    case PTRACE_EVENT_SECCOMP: return EDDY_STOP_CALL;
    case PTRACE_EVENT_CLONE: return EDDY_STOP_CLONE;
    case PTRACE_EVENT_FORK: return EDDY_STOP_FORK;
    case PTRACE_EVENT_VFORK: return EDDY_STOP_VFORK;
    case PTRACE_EVENT_EXEC: return EDDY_STOP_EXEC;
    default: return EDDY_STOP_PAUSED;
  }
}

int32_t eddy_plain_wait(int32_t thread, bool waits, eddy_stop *stop) {
  int status;
  pid_t id = waitpid(thread, &status, __WALL | (waits ? 0 : WNOHANG));
  if (id < 0) return errno == EINTR ? 0 : -errno;
  if (id == 0) return 0;
  *stop = (eddy_stop){.thread = id};
  int event = status >> 16;
  if (WIFEXITED(status)) {
    stop->kind = EDDY_STOP_EXITED;
    stop->detail = WEXITSTATUS(status);
  } else if (WIFSIGNALED(status)) {
    stop->kind = EDDY_STOP_KILLED;
    stop->detail = WTERMSIG(status);
  } else if (event != 0) {
    stop->kind = kind_of_event(event);
    unsigned long message = 0;
    if (stop->kind != EDDY_STOP_CALL) eddy_ptrace(PTRACE_GETEVENTMSG, id, 0, &message);
    stop->detail = (int32_t)message;
  } else if (WSTOPSIG(status) == (SIGTRAP | 0x80)) {
    stop->kind = EDDY_STOP_CALL_DONE;
  } else {
    stop->kind = EDDY_STOP_SIGNAL;
    stop->detail = WSTOPSIG(status);
  }
  return 1;
}

// MARK: Calls and registers

#if EDDY_VIRTUAL_TIME

int32_t eddy_plain_call(int32_t thread, eddy_call *call) {
  struct ptrace_syscall_info information;
  // Half as long as reading the registers.
  int32_t result = eddy_ptrace(PTRACE_GET_SYSCALL_INFO, thread, sizeof information, &information);
  if (result < 0) return result;
  if (information.op != PTRACE_SYSCALL_INFO_SECCOMP) return -EINVAL;
  call->number = information.seccomp.nr;
  memcpy(call->arguments, information.seccomp.args, sizeof call->arguments);
  return 0;
}

int32_t eddy_set_last_argument(int32_t thread, uint64_t value) {
  return set_register(thread, offsetof(struct user_regs_struct, r9), value);
}

#endif
