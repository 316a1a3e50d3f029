/// Decodes enough of an x86-64 instruction to tell which memory it may access, and where it may jump.
#include "base.h"

#include <string.h>

#if EDDY_VIRTUAL_TIME

static uint64_t register_value(const eddy_registers *all, unsigned number) {
  const uint64_t values[16] = {
      all->rax, all->rcx, all->rdx, all->rbx, all->rsp, all->rbp, all->rsi, all->rdi,
      all->r8, all->r9, all->r10, all->r11, all->r12, all->r13, all->r14, all->r15};
  return values[number];
}

/// The part of an instruction before its ModRM byte.
typedef struct {
  uint64_t segment;
  bool has_short_address, has_lock, has_repeat, is_evex;
  /// The bits of a REX prefix.
  unsigned rex;
  /// 0 for the one-byte opcodes, 1 after 0F, 2 after 0F 38, and 3 after 0F 3A.
  unsigned map;
  uint8_t opcode;
  int length;
} head;

#define IS_ONE_OF(byte, bytes) (memchr(bytes, byte, sizeof bytes - 1) != NULL)

static head read_head(const uint8_t *code, const eddy_registers *registers) {
  head head = {0};
  int at = 0;
  for (; at < 14 && IS_ONE_OF(code[at], "\x26\x2E\x36\x3E\x64\x65\x66\x67\xF0\xF2\xF3"); at++) {
    if (code[at] == 0x64) head.segment = registers->fs_base;
    if (code[at] == 0x65) head.segment = registers->gs_base;
    head.has_short_address |= code[at] == 0x67;
    head.has_lock |= code[at] == 0xF0;
    head.has_repeat |= code[at] == 0xF3;
  }
  if ((code[at] & 0xF0) == 0x40) head.rex = code[at++];
  if (code[at] == 0xC5) {
    head.map = 1;
    at += 2;
  } else if (code[at] == 0xC4 || code[at] == 0x62) {
    head.is_evex = code[at] == 0x62;
    head.rex = (uint8_t)~code[at + 1] >> 5;
    head.map = code[at + 1] & 7;
    at += head.is_evex ? 4 : 3;
  } else if (code[at] == 0x0F) {
    head.map = code[at + 1] == 0x38 ? 2 : code[at + 1] == 0x3A ? 3 : 1;
    at += head.map == 1 ? 1 : 2;
  }
  head.opcode = code[at];
  head.length = at + 1;
  return head;
}

static bool is_supported(const head *head, uint8_t modrm) {
  const bool has_memory = modrm < 0xC0;
  switch (head->map) {
    // pushf and popf, stores to 64-bit addresses, enter, interrupts, and the prefix of APX.
    case 0: return !IS_ONE_OF(head->opcode, "\x9C\x9D\xA2\xA3\xC8\xCC\xCD\xCF\xF1\xD5");
    case 1:
      // System instructions, syscall, rdtsc, sysenter and cpuid.
      if (IS_ONE_OF(head->opcode, "\x01\x05\x31\x34\xA2")) return false;
      // xsave and bit strings reach far beyond their operand. C7 is rdrand.
      return has_memory ? !IS_ONE_OF(head->opcode, "\xAE\xAB\xB3\xBB") : head->opcode != 0xC7;
    // Scatters, tile stores and movdir64b.
    case 2: return !IS_ONE_OF(head->opcode, "\xA0\xA1\xA2\xA3\x4B\xF8");
    default: return head->map == 3;
  }
}

static void add_memory_operand(const uint8_t *code, const head *head, const eddy_registers *registers, eddy_operands *operands) {
  int at = head->length;
  const unsigned mode = code[at] >> 6;
  unsigned base = code[at++] & 7;
  if (mode == 3) return;
  uint64_t address = mode == 0 && base == 5 ? registers->rip + (uint64_t)at + 4 : 0;
  if (base == 4) {
    const unsigned index = (code[at] >> 3 & 7) | (head->rex & 2) << 2;
    if (index != 4) address = register_value(registers, index) << (code[at] >> 6);
    base = code[at++] & 7;
  }
  const bool has_base = mode != 0 || base != 5;
  if (has_base) address += register_value(registers, base | (head->rex & 1) << 3);
  int32_t displacement = mode == 1 ? (int8_t)code[at] : 0;
  if (mode == 2 || !has_base) memcpy(&displacement, code + at, sizeof displacement);
  // EVEX multiplies a short displacement by the operand's size.
  for (int64_t scale = head->is_evex && mode == 1 ? 64 : 1; scale > 0; scale /= 2) {
    const uint64_t sum = address + (uint64_t)(displacement * scale);
    operands->addresses[operands->count++] = head->segment + (head->has_short_address ? (uint32_t)sum : sum);
  }
}

bool eddy_decode_operands(const uint8_t code[32], const eddy_registers *registers, eddy_operands *operands) {
  const head head = read_head(code, registers);
  const bool is_exchange = head.map == 0 && (head.opcode & 0xFE) == 0x86;
  const bool is_pause = head.map == 0 && head.opcode == 0x90 && head.has_repeat;
  // Pushes and calls write below rsp, and string instructions at rdi.
  *operands = (eddy_operands){
      .addresses = {registers->rsp - 8, registers->rdi}, .count = 2, .synchronizes = head.has_lock || is_exchange || is_pause};
  // If the instruction has no ModRM byte, this only adds a needless address.
  add_memory_operand(code, &head, registers, operands);
  return is_supported(&head, code[head.length]);
}

eddy_flow eddy_decode_flow(const uint8_t code[32]) {
  const head head = read_head(code, &(eddy_registers){0});
  const uint8_t *rest = code + head.length;
  if (head.map == 1 && head.opcode >> 4 == 8) {
    eddy_flow flow = {.length = head.length + 4, .is_jump = true};
    memcpy(&flow.distance, rest, sizeof flow.distance);
    return flow;
  }
  if (head.map != 0) return (eddy_flow){0};
  if (head.opcode >> 4 == 7) return (eddy_flow){.length = head.length + 1, .is_jump = true, .distance = (int8_t)rest[0]};
  if (head.has_repeat && IS_ONE_OF(head.opcode, "\xA4\xA5\xA6\xA7\xAA\xAB")) return (eddy_flow){.length = head.length};
  const int group = head.opcode == 0xFF ? rest[0] >> 3 & 7 : 0;
  return (eddy_flow){.is_call = head.opcode == 0xE8 || group == 2, .is_indirect_jump = group == 4};
}

static bool has_data_operand(const head *head) {
  const uint8_t opcode = head->opcode;
  // All but system instructions, no-ops, vzeroupper, jumps and bswap.
  if (head->map == 1) return opcode >= 0x10 && !IS_ONE_OF(opcode, "\x1E\x1F\x31\x77\xA2") && opcode >> 4 != 8 && opcode >> 3 != 0x19;
  // Arithmetic, comparisons and moves.
  return head->map != 0 || (opcode < 0x40 && (opcode & 7) < 4) || (0x80 <= opcode && opcode <= 0x8B) ||
         IS_ONE_OF(opcode, "\x63\x69\x6B\xC6\xC7\xF6\xF7\xFE\xFF");
}

bool eddy_decode_shared_access(const uint8_t code[32]) {
  const head head = read_head(code, &(eddy_registers){.fs_base = 1});
  const uint8_t *rest = code + head.length;
  const unsigned mode = rest[0] >> 6, has_sib = (rest[0] & 7) == 4, base = (rest[has_sib] & 7) | (head.rex & 1) << 3;
  if (!has_data_operand(&head) || mode == 3 || head.segment != 0) return false;
  // Without a frame pointer, rbp is an ordinary register, whose displacements are rarely negative.
  const bool is_below_frame = base == 5 && mode != 0 && rest[has_sib + (mode == 1 ? 1 : 4)] >= 0x80;
  return base != 4 && !is_below_frame;
}

#endif
