/// Signals, and the call and registers of a stopped thread, for both kinds of stop.
#define _GNU_SOURCE
#include "eddy_notifications.h"
#include "eddy_result.h"
#include "stops.h"

#include <signal.h>
#include <sys/syscall.h>
#include <unistd.h>

// MARK: Stops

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
  return eddy_ptrace(PTRACE_GETREGS, thread, 0, registers);
}

int32_t eddy_trace_set_registers(int32_t thread, const eddy_registers *registers) {
  eddy_tracee *tracee = eddy_stop_by_ptrace(thread);
  if (tracee != NULL && tracee->place == EDDY_PLACE_TRACED) {
    const eddy_registers *new = registers;
    tracee->call = (eddy_call){new->orig_rax, {new->rdi, new->rsi, new->rdx, new->r10, new->r8, new->r9}};
  }
  return eddy_ptrace(PTRACE_SETREGS, thread, 0, (void *)registers);
}

#endif
