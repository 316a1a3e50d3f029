/// Walks the stack of a thread. See eddy_stacks.h.
#define _GNU_SOURCE
#include "sites.h"

#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <ucontext.h>

#if EDDY_VIRTUAL_TIME

/// The number of words in which a return address is sought, and the most bytes from a function's entry to a call in it.
enum { SEARCHED_WORDS = 2048, FUNCTION_REACH = 4096 };

static uint64_t word_at(int32_t process, uint64_t address) {
  uint64_t word = 0;
  eddy_memory_read(process, address, &word, sizeof word);
  return word;
}

/// Whether the code calls rt_sigreturn(2), as the return address of a signal handler does.
static bool ends_handler(int32_t process, uint64_t address) {
  uint8_t code[9] = {0};
  eddy_memory_read(process, address, code, sizeof code);
  return memcmp(code, "\x48\xC7\xC0\x0F\0\0\0\x0F\x05", 9) == 0 || memcmp(code, "\xB8\x0F\0\0\0\x0F\x05", 7) == 0;
}

static bool leave_handler(int32_t process, uint64_t *registers) {
  static const int order[EDDY_REGISTER_COUNT] = {REG_RAX, REG_RDX, REG_RCX, REG_RBX, REG_RSI, REG_RDI, REG_RBP, REG_RSP, REG_R8,
                                                 REG_R9,  REG_R10, REG_R11, REG_R12, REG_R13, REG_R14, REG_R15, REG_RIP};
  gregset_t saved;
  if (eddy_memory_read(process, registers[EDDY_RSP] + offsetof(ucontext_t, uc_mcontext), saved, sizeof saved) != sizeof saved) return false;
  for (int i = 0; i < EDDY_REGISTER_COUNT; i++) registers[i] = (uint64_t)saved[order[i]];
  return true;
}

// MARK: Code without call frame information

/// Follows an entry of the procedure linkage table.
static uint64_t final_target(int32_t process, uint64_t address) {
  uint8_t code[12] = {0};
  eddy_memory_read(process, address, code, sizeof code);
  uint64_t start = memcmp(code, "\xF3\x0F\x1E\xFA", 4) == 0 ? 4 : 0;
  if (code[start] == 0xF2) start++;
  if (code[start] != 0xFF || code[start + 1] != 0x25) return address;
  const int32_t distance = (int32_t)eddy_number_at((eddy_bytes){code, sizeof code}, start + 2, 4);
  return word_at(process, address + start + 6 + (uint64_t)distance);
}

/// Whether a call ends at an address. Its target is 0 if that depends on a register.
static bool follows_call(int32_t process, uint64_t address, uint64_t *target) {
  uint8_t code[7];
  if (eddy_memory_read(process, address - sizeof code, code, sizeof code) != sizeof code) return false;
  const uint64_t operand = address + (uint64_t)(int32_t)eddy_number_at((eddy_bytes){code, sizeof code}, 3, 4);
  *target = code[2] == 0xE8 ? final_target(process, operand) : code[1] == 0xFF && code[2] == 0x15 ? word_at(process, operand) : 0;
  for (int i = 0; i < 6 && *target == 0; i++) {
    if (code[i] == 0xFF && (code[i + 1] & 0x38) == 0x10) return true;
  }
  return *target != 0;
}

/// Searches the stack for the return address. Earlier calls have left theirs too, so a direct call counts only if it leads to
/// the current function. If there is none, that function was reached by a jump, and the first call counts.
static bool search_caller(int32_t process, const eddy_code_map *map, uint64_t *registers) {
  uint64_t words[SEARCHED_WORDS];
  const int64_t count = eddy_memory_read(process, registers[EDDY_RSP], words, sizeof words) / 8;
  int64_t found = -1;
  for (int64_t i = 0; i < count; i++) {
    if (eddy_code_at(map, words[i]) == NULL) continue;
    uint64_t target = 0;
    if (!ends_handler(process, words[i]) && !follows_call(process, words[i], &target)) continue;
    const bool is_caller = target == 0 || registers[EDDY_RIP] - target < FUNCTION_REACH;
    if (found < 0 || (is_caller && target != 0) || ends_handler(process, words[i])) found = i;
    if (is_caller) break;
  }
  if (found < 0) return false;
  registers[EDDY_RIP] = words[found];
  registers[EDDY_RSP] += 8 * (uint64_t)(found + 1);
  return true;
}

// MARK: Stacks

int32_t eddy_stack_unwind(int32_t process, const eddy_registers *r, eddy_frame *frames, int32_t capacity) {
  uint64_t registers[EDDY_REGISTER_COUNT] = {r->rax, r->rdx, r->rcx, r->rbx, r->rsi, r->rdi, r->rbp, r->rsp, r->r8,
                                             r->r9,  r->r10, r->r11, r->r12, r->r13, r->r14, r->r15, r->rip};
  const eddy_code_map map = eddy_read_code_map(process);
  int32_t count = 0;
  for (bool is_interrupted = true; count < capacity;) {
    if (!is_interrupted && ends_handler(process, registers[EDDY_RIP])) {
      if (!leave_handler(process, registers)) break;
      is_interrupted = true;
    }
    const eddy_frame frame = {registers[EDDY_RIP], registers[EDDY_RSP], is_interrupted};
    // A call that does not return may be the last instruction of its function.
    const uint64_t address = frame.address - !is_interrupted;
    const eddy_code *code = eddy_code_at(&map, address);
    eddy_unwinding result = EDDY_CALLER_UNKNOWN;
    if (code != NULL) {
      const eddy_bytes file = eddy_map_code(process, code);
      result = eddy_unwind_call(process, file, eddy_address_in_file(file, code, address), registers);
      eddy_unmap_file(file);
    }
    // The entry point of a program or a thread is the same in every stack.
    if (result == EDDY_CALLER_NONE) break;
    frames[count++] = frame;
    if (result == EDDY_CALLER_UNKNOWN && !search_caller(process, &map, registers)) break;
    is_interrupted = false;
  }
  eddy_free_code_map(map);
  return count;
}

eddy_signal_origin eddy_origin_of_signal(int32_t thread) {
  siginfo_t signal = {0};
  eddy_ptrace(PTRACE_GETSIGINFO, thread, 0, &signal);
  if (signal.si_code <= 0) return (eddy_signal_origin){.is_sent = true, .sender = signal.si_pid};
  return (eddy_signal_origin){.address = (uint64_t)signal.si_addr};
}

#endif
