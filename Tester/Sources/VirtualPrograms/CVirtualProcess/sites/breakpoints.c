/// Breakpoints and single steps. See eddy_sites.h.
#define _GNU_SOURCE
#include "sites.h"

#include <signal.h>

#if EDDY_VIRTUAL_TIME

enum { INT3 = 0xCC, LOCK_PREFIX = 0xF0, LONGEST_INSTRUCTION = 15 };

bool eddy_breakpoint_set(int32_t process, uint64_t address, uint8_t original, bool is_armed) {
  const uint8_t expected = is_armed ? original : INT3, wanted = is_armed ? INT3 : original;
  uint8_t current;
  if (eddy_memory_read(process, address, &current, 1) != 1) return false;
  return current != expected || eddy_write_code(process, address, &wanted, 1) == 0;
}

bool eddy_breakpoint_is_hit(int32_t thread) {
  siginfo_t signal;
  return eddy_ptrace(PTRACE_GETSIGINFO, thread, 0, &signal) == 0 && signal.si_code == SI_KERNEL;
}

bool eddy_instruction_is_shared(int32_t process, uint64_t address) {
  uint8_t code[32] = {0};
  if (eddy_memory_read(process, address, code, LONGEST_INSTRUCTION) <= 0) return false;
  return eddy_decode_flow(code).is_call || eddy_decode_shared_access(code);
}

/// Returns the signal at which the thread has stopped, or 0 if it is gone.
static int32_t single_step(int32_t thread) {
  eddy_stop stop;
  // A probe for spin waits may have left a request to stop.
  do {
    if (eddy_ptrace(PTRACE_SINGLESTEP, thread, 0, NULL) < 0 || !eddy_await_trap(thread, &stop)) return 0;
  } while (stop.kind == EDDY_STOP_PAUSED);
  return stop.kind == EDDY_STOP_SIGNAL ? stop.detail : 0;
}

/// 0 unless the tracer emulates the instruction.
static uint64_t end_of_emulated_instruction(int32_t thread, uint64_t address) {
  switch (eddy_instruction_at(thread, address)) {
    case EDDY_INSTRUCTION_RDTSC:
    case EDDY_INSTRUCTION_CPUID: return address + 2;
    case EDDY_INSTRUCTION_RDTSCP: return address + 3;
    case EDDY_INSTRUCTION_RDTSC_SHIFT: return address + 6;
    default: return 0;
  }
}

eddy_step eddy_instruction_step(int32_t thread) {
  eddy_step step = {0};
  eddy_registers before, after;
  eddy_operands operands;
  uint8_t code[32] = {0};
  if (eddy_trace_get_registers(thread, &before) < 0 || eddy_memory_read(thread, before.rip, code, LONGEST_INSTRUCTION) <= 0) return step;
  const eddy_flow flow = eddy_decode_flow(code);
  // glibc jumps over a lock prefix, into the middle of an instruction.
  if (flow.is_jump && flow.distance == 1 && code[flow.length] == LOCK_PREFIX) return step;
  if (!eddy_decode_operands(code, &before, &operands)) {
    step.successors[0] = end_of_emulated_instruction(thread, before.rip);
    return step;
  }
  if (flow.length > 0) step.successors[0] = before.rip + (uint64_t)flow.length;
  if (flow.is_jump) step.successors[1] = step.successors[0] + (uint64_t)flow.distance;
  const int32_t signal = single_step(thread);
  if (signal == 0 || eddy_trace_get_registers(thread, &after) < 0) return step;
  siginfo_t information = {0};
  // If the thread has not moved, a program may have sent the SIGTRAP.
  const bool is_sent = after.rip == before.rip && eddy_ptrace(PTRACE_GETSIGINFO, thread, 0, &information) == 0 && information.si_code <= 0;
  if (signal != SIGTRAP || is_sent) return (eddy_step){.signal = signal};
  if (flow.is_call) eddy_memory_read(thread, after.rsp, &step.successors[0], sizeof step.successors[0]);
  step.next = after.rip;
  step.has_unknown_successors = flow.is_indirect_jump;
  return step;
}

#endif
