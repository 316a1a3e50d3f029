/// Makes a stopped thread execute a system call.
#define _GNU_SOURCE
#include "inject.h"
#include "eddy_result.h"

#include <signal.h>
#include <sys/wait.h>

#if EDDY_VIRTUAL_TIME

int32_t eddy_advance(int32_t thread, enum __ptrace_request request) {
  int status = 0;
  do {
    int64_t result = eddy_ptrace(request, thread, 0, NULL);
    if (result < 0) return (int32_t)result;
    EDDY_UNINTERRUPTED(result, waitpid(thread, &status, __WALL));
    if (result < 0) return (int32_t)result;
  } while (status >> 8 == (SIGTRAP | PTRACE_EVENT_SECCOMP << 8) || status >> 8 == (SIGTRAP | PTRACE_EVENT_STOP << 8));
  return WIFSTOPPED(status) ? 0 : -ESRCH;
}

int64_t eddy_make_call(int32_t thread, uint64_t instruction, int64_t number, const uint64_t arguments[6]) {
  eddy_registers before, registers;
  int32_t result = eddy_trace_get_registers(thread, &before);
  if (result < 0) return result;
  before.orig_rax = (uint64_t)-1;
  registers = before;
  registers.rip = instruction;
  registers.rax = (uint64_t)number;
  registers.rdi = arguments[0], registers.rsi = arguments[1], registers.rdx = arguments[2];
  registers.r10 = arguments[3], registers.r8 = arguments[4], registers.r9 = arguments[5];
  result = eddy_trace_set_registers(thread, &registers);
  // To the call's entry and to its end. The trap of a single step would reset a blocked or ignored SIGTRAP.
  for (int stop = 0; stop < 2 && result == 0; stop++) result = eddy_advance(thread, PTRACE_SYSCALL);
  if (result == 0) result = eddy_trace_get_registers(thread, &registers);
  if (result == 0) result = eddy_trace_set_registers(thread, &before);
  return result < 0 ? result : (int64_t)registers.rax;
}

#endif
