/// Changes the call and the registers of a thread without continuing it.
#define _GNU_SOURCE
#include "stops.h"

#if EDDY_VIRTUAL_TIME

int32_t eddy_traced_set_registers(int32_t thread, const eddy_registers *registers) {
  eddy_tracee *tracee = eddy_tracee_find(thread);
  if (tracee != NULL && tracee->place == EDDY_PLACE_TRACED) {
    const eddy_registers *new = registers;
    tracee->call = (eddy_call){new->orig_rax, {new->rdi, new->rsi, new->rdx, new->r10, new->r8, new->r9}};
  }
  return eddy_ptrace(PTRACE_SETREGS, thread, 0, (void *)registers);
}

int32_t eddy_traced_set_arguments(int32_t thread, const eddy_call *call, bool is_before) {
  eddy_registers registers;
  int32_t result = eddy_ptrace(PTRACE_GETREGS, thread, 0, &registers);
  if (result < 0) return result;
  if (is_before) registers.orig_rax = call->number;
  registers.rdi = call->arguments[0];
  registers.rsi = call->arguments[1];
  registers.rdx = call->arguments[2];
  registers.r10 = call->arguments[3];
  registers.r8 = call->arguments[4];
  registers.r9 = call->arguments[5];
  return eddy_traced_set_registers(thread, &registers);
}

int32_t eddy_traced_restart_call(int32_t thread) {
  eddy_registers registers;
  int32_t result = eddy_ptrace(PTRACE_GETREGS, thread, 0, &registers);
  if (result < 0) return result;
  // As the kernel does it: the instruction is two bytes long.
  registers.rip -= 2;
  registers.rax = registers.orig_rax;
  registers.orig_rax = UINT64_MAX;
  return eddy_traced_set_registers(thread, &registers);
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

#endif
