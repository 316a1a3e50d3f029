#define _GNU_SOURCE
#include "CVirtualProcess.h"
#include "eddy_notifications.h"
#include "eddy_result.h"
#include "tracee.h"
#include "tracing.h"

#include <linux/ptrace.h>
#include <signal.h>
#include <string.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <sys/wait.h>
#include <unistd.h>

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
    if (stop->kind != EDDY_STOP_CALL) ptrace(PTRACE_GETEVENTMSG, id, NULL, &message);
    stop->detail = (int32_t)message;
  } else if (WSTOPSIG(status) == (SIGTRAP | 0x80)) {
    stop->kind = EDDY_STOP_CALL_DONE;
  } else {
    stop->kind = EDDY_STOP_SIGNAL;
    stop->detail = WSTOPSIG(status);
  }
  return 1;
}

int32_t eddy_trace_continue(int32_t thread, int32_t signal) { return eddy_resume(thread, PTRACE_CONT, signal); }

int32_t eddy_trace_step_call(int32_t thread) { return eddy_resume(thread, PTRACE_SYSCALL, 0); }

int32_t eddy_trace_kill(int32_t process) {
  eddy_notifications_expect_signal(process);
  return (int32_t)eddy_result_of(kill(process, SIGKILL));
}

int32_t eddy_trace_signal(int32_t process, int32_t thread, int32_t signal, uint64_t value, bool is_timer) {
  eddy_notifications_expect_signal(process);
  siginfo_t info = {.si_signo = signal, .si_code = is_timer ? SI_TIMER : SI_QUEUE};
  info.si_value.sival_ptr = (void *)value;
  long result = thread == 0 ? syscall(SYS_rt_sigqueueinfo, process, signal, &info)
                            : syscall(SYS_rt_tgsigqueueinfo, process, thread, signal, &info);
  return (int32_t)eddy_result_of(result);
}

// MARK: Calls and registers

#if EDDY_VIRTUAL_TIME

int32_t eddy_plain_call(int32_t thread, eddy_call *call) {
  struct ptrace_syscall_info information;
  // Half as long as reading the registers.
  long result = ptrace(PTRACE_GET_SYSCALL_INFO, thread, sizeof information, &information);
  if (result < 0) return -errno;
  if (information.op != PTRACE_SYSCALL_INFO_SECCOMP) return -EINVAL;
  call->number = information.seccomp.nr;
  memcpy(call->arguments, information.seccomp.args, sizeof call->arguments);
  return 0;
}

/// Sets one register.
static int32_t set_register(int32_t thread, size_t offset, uint64_t value) {
  return (int32_t)eddy_result_of(ptrace(PTRACE_POKEUSER, thread, (void *)offset, (void *)value));
}

int32_t eddy_set_last_argument(int32_t thread, uint64_t value) {
  return set_register(thread, offsetof(struct user_regs_struct, r9), value);
}

int32_t eddy_trace_skip_call(int32_t thread, int64_t result) {
  eddy_tracee *tracee = eddy_tracee_find(thread);
  if (tracee != NULL && tracee->place == EDDY_PLACE_NOTIFIED) {
    tracee->is_skipped = true;
    tracee->result = result;
    return 0;
  }
  if (tracee != NULL) tracee->call.number = UINT64_MAX;
  // Two registers take less than half as long as all.
  int32_t error = set_register(thread, offsetof(struct user_regs_struct, orig_rax), UINT64_MAX);
  return error < 0 ? error : set_register(thread, offsetof(struct user_regs_struct, rax), (uint64_t)result);
}

/// Sets the registers of a call's arguments.
static int32_t set_arguments(int32_t thread, const eddy_call *call, bool is_before) {
  eddy_registers registers;
  int32_t result = eddy_trace_get_registers(thread, &registers);
  if (result < 0) return result;
  if (is_before) registers.orig_rax = call->number;
  registers.rdi = call->arguments[0];
  registers.rsi = call->arguments[1];
  registers.rdx = call->arguments[2];
  registers.r10 = call->arguments[3];
  registers.r8 = call->arguments[4];
  registers.r9 = call->arguments[5];
  return eddy_trace_set_registers(thread, &registers);
}

int32_t eddy_trace_replace_call(int32_t thread, const eddy_call *call) { return set_arguments(thread, call, true); }

int32_t eddy_trace_finish_call(int32_t thread, const eddy_call *call) { return set_arguments(thread, call, false); }

int32_t eddy_trace_restart_call(int32_t thread) {
  eddy_registers registers;
  int32_t result = eddy_trace_get_registers(thread, &registers);
  if (result < 0) return result;
  // As the kernel does it: the instruction is two bytes long.
  registers.rip -= 2;
  registers.rax = registers.orig_rax;
  registers.orig_rax = UINT64_MAX;
  return eddy_trace_set_registers(thread, &registers);
}

int32_t eddy_trace_get_registers(int32_t thread, eddy_registers *registers) {
  eddy_stop_by_ptrace(thread);
  return (int32_t)eddy_result_of(ptrace(PTRACE_GETREGS, thread, NULL, registers));
}

int32_t eddy_trace_set_registers(int32_t thread, const eddy_registers *registers) {
  eddy_tracee *tracee = eddy_stop_by_ptrace(thread);
  if (tracee != NULL && tracee->place == EDDY_PLACE_TRACED) {
    const eddy_registers *new = registers;
    tracee->call = (eddy_call){new->orig_rax, {new->rdi, new->rsi, new->rdx, new->r10, new->r8, new->r9}};
  }
  return (int32_t)eddy_result_of(ptrace(PTRACE_SETREGS, thread, NULL, (void *)registers));
}

#else

int32_t eddy_trace_get_registers(int32_t thread, eddy_registers *registers) {
  (void)thread;
  *registers = (eddy_registers){0};
  return -ENOSYS;
}

int32_t eddy_trace_set_registers(int32_t thread, const eddy_registers *registers) {
  (void)thread, (void)registers;
  return -ENOSYS;
}

int32_t eddy_plain_call(int32_t thread, eddy_call *call) {
  (void)thread, (void)call;
  return -ENOSYS;
}

int32_t eddy_set_last_argument(int32_t thread, uint64_t value) {
  (void)thread, (void)value;
  return -ENOSYS;
}

int32_t eddy_trace_skip_call(int32_t thread, int64_t result) {
  (void)thread, (void)result;
  return -ENOSYS;
}

int32_t eddy_trace_replace_call(int32_t thread, const eddy_call *call) {
  (void)thread, (void)call;
  return -ENOSYS;
}

int32_t eddy_trace_finish_call(int32_t thread, const eddy_call *call) {
  (void)thread, (void)call;
  return -ENOSYS;
}

int32_t eddy_trace_restart_call(int32_t thread) {
  (void)thread;
  return -ENOSYS;
}

#endif

// MARK: Memory

int64_t eddy_memory_read(int32_t process, uint64_t address, void *buffer, size_t count) {
  struct iovec local = {buffer, count}, remote = {(void *)address, count};
  return eddy_result_of(process_vm_readv(process, &local, 1, &remote, 1, 0));
}

int64_t eddy_memory_write(int32_t process, uint64_t address, const void *buffer, size_t count) {
  struct iovec local = {(void *)buffer, count}, remote = {(void *)address, count};
  return eddy_result_of(process_vm_writev(process, &local, 1, &remote, 1, 0));
}

eddy_instruction eddy_instruction_at(int32_t process, uint64_t address) {
  uint8_t bytes[3] = {0};
  // The third byte may be on a page that is missing.
  if (eddy_memory_read(process, address, bytes, 3) < 2 && eddy_memory_read(process, address, bytes, 2) < 2) {
    return EDDY_INSTRUCTION_OTHER;
  }
  if (bytes[0] != 0x0F) return EDDY_INSTRUCTION_OTHER;
  if (bytes[1] == 0x31) return EDDY_INSTRUCTION_RDTSC;
  if (bytes[1] == 0xA2) return EDDY_INSTRUCTION_CPUID;
  return bytes[1] == 0x01 && bytes[2] == 0xF9 ? EDDY_INSTRUCTION_RDTSCP : EDDY_INSTRUCTION_OTHER;
}
