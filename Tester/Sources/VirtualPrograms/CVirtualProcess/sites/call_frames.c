/// Reads the call frame information in `.eh_frame`, which stripped programs have too. The formats are those of DWARF 5,
/// section 6.4, and of the Linux Standard Base, "Exception Frames".
#define _GNU_SOURCE
#include "sites.h"

#include <string.h>

/// The instructions. The first three have an operand in their low six bits.
enum {
  CFA_ADVANCE = 0x40, CFA_OFFSET = 0x80, CFA_RESTORE = 0xC0,
  CFA_NOP = 0, CFA_ADVANCE1 = 2, CFA_ADVANCE2, CFA_ADVANCE4, CFA_OFFSET_EXTENDED, CFA_RESTORE_EXTENDED, CFA_UNDEFINED,
  CFA_SAME_VALUE, CFA_REGISTER, CFA_REMEMBER, CFA_RESTORE_STATE, CFA_DEFINE, CFA_DEFINE_REGISTER, CFA_DEFINE_OFFSET,
  CFA_DEFINE_EXPRESSION, CFA_EXPRESSION, CFA_OFFSET_SIGNED, CFA_ARGUMENTS_SIZE = 0x2E,
};

/// The encodings of pointers, and the operations of the expressions with which GCC describes a realigned stack.
enum { POINTER_IS_SIGNED = 0x08, POINTER_IS_RELATIVE = 0x10, OP_DEREF = 0x06, OP_BASE_REGISTER = 0x70 };

/// A common information entry.
typedef struct {
  uint64_t code_factor, data_factor, encoding;
  bool has_augmentation;
  eddy_bytes program;
} common_entry;

typedef struct {
  enum { UNCHANGED, UNDEFINED, AT_FRAME, AT_REGISTER, IN_REGISTER } kind;
  uint64_t base, offset;
} rule;

/// How to find the canonical frame address, which is the caller's stack pointer, and the caller's registers.
typedef struct {
  rule frame, registers[EDDY_REGISTER_COUNT];
} rules;

static eddy_bytes take_entry(eddy_bytes *section) {
  const uint64_t size = eddy_take_number(section, 4);
  return eddy_take_bytes(section, size);
}

static uint64_t take_pointer(eddy_bytes *bytes, uint64_t encoding) {
  const bool is_signed = (encoding & POINTER_IS_SIGNED) != 0;
  switch (encoding & 7) {
    case 1: return eddy_take_leb128(bytes, is_signed);
    case 2: return is_signed ? (uint64_t)(int16_t)eddy_take_number(bytes, 2) : eddy_take_number(bytes, 2);
    case 3: return is_signed ? (uint64_t)(int32_t)eddy_take_number(bytes, 4) : eddy_take_number(bytes, 4);
    default: return eddy_take_number(bytes, 8);
  }
}

static common_entry read_common_entry(eddy_bytes rest) {
  eddy_bytes entry = eddy_suffix(take_entry(&rest), 5);
  const char *augmentation = eddy_take_string(&entry);
  common_entry common = {.has_augmentation = augmentation[0] == 'z'};
  common.code_factor = eddy_take_leb128(&entry, false);
  common.data_factor = eddy_take_leb128(&entry, true);
  // The column of the return address.
  eddy_take_leb128(&entry, false);
  const uint64_t size = common.has_augmentation ? eddy_take_leb128(&entry, false) : 0;
  eddy_bytes data = eddy_take_bytes(&entry, size);
  for (const char *letter = augmentation; *letter != 0; letter++) {
    const uint64_t encoding = strchr("LPR", *letter) != NULL ? eddy_take_number(&data, 1) : 0;
    if (*letter == 'P') take_pointer(&data, encoding);
    if (*letter == 'R') common.encoding = encoding;
  }
  common.program = entry;
  return common;
}

/// Knows only a register plus an offset. As the frame's address, that may be dereferenced.
static rule take_expression(eddy_bytes *program, bool is_of_frame) {
  const uint64_t size = eddy_take_leb128(program, false);
  eddy_bytes expression = eddy_take_bytes(program, size);
  rule found = {.kind = AT_REGISTER, .base = eddy_take_number(&expression, 1) - OP_BASE_REGISTER};
  found.offset = eddy_take_leb128(&expression, true);
  const bool is_known = is_of_frame ? expression.size == 1 && expression.start[0] == OP_DEREF : expression.size == 0;
  return is_known ? found : (rule){.kind = UNDEFINED};
}

/// Executes the instructions for the first `distance` bytes of a function. Returns false at an unknown one.
static bool execute(eddy_bytes program, const common_entry *common, uint64_t distance, rules *state) {
  enum { DEPTH = 8 };
  const rules initial = *state;
  rules remembered[DEPTH];
  int depth = 0;
  for (uint64_t position = 0; program.size > 0 && position <= distance;) {
    const uint64_t byte = eddy_take_number(&program, 1), code = byte < CFA_ADVANCE ? byte : byte & 0xC0;
    const bool names_register = (code >= CFA_OFFSET_EXTENDED && code <= CFA_REGISTER) || code == CFA_DEFINE ||
                                code == CFA_DEFINE_REGISTER || code == CFA_EXPRESSION || code == CFA_OFFSET_SIGNED;
    const uint64_t operand = names_register ? eddy_take_leb128(&program, false) : byte & 0x3F;
    rule ignored, *target = operand < EDDY_REGISTER_COUNT ? &state->registers[operand] : &ignored;
    switch (code) {
      case CFA_NOP: break;
      case CFA_ADVANCE: position += operand * common->code_factor; break;
      case CFA_ADVANCE1:
      case CFA_ADVANCE2:
      case CFA_ADVANCE4: position += eddy_take_number(&program, 1U << (code - CFA_ADVANCE1)) * common->code_factor; break;
      case CFA_OFFSET:
      case CFA_OFFSET_EXTENDED:
      case CFA_OFFSET_SIGNED:
        *target = (rule){AT_FRAME, 0, eddy_take_leb128(&program, code == CFA_OFFSET_SIGNED) * common->data_factor};
        break;
      case CFA_RESTORE:
      case CFA_RESTORE_EXTENDED: *target = initial.registers[operand % EDDY_REGISTER_COUNT]; break;
      case CFA_UNDEFINED: *target = (rule){.kind = UNDEFINED}; break;
      case CFA_SAME_VALUE: *target = (rule){.kind = UNCHANGED}; break;
      case CFA_REGISTER: *target = (rule){IN_REGISTER, eddy_take_leb128(&program, false), 0}; break;
      case CFA_EXPRESSION: *target = take_expression(&program, false); break;
      case CFA_REMEMBER:
        if (depth == DEPTH) return false;
        remembered[depth++] = *state;
        break;
      case CFA_RESTORE_STATE:
        if (depth == 0) return false;
        *state = remembered[--depth];
        break;
      case CFA_DEFINE: state->frame = (rule){IN_REGISTER, operand, eddy_take_leb128(&program, false)}; break;
      case CFA_DEFINE_REGISTER: state->frame = (rule){IN_REGISTER, operand, state->frame.offset}; break;
      case CFA_DEFINE_OFFSET: state->frame.offset = eddy_take_leb128(&program, false); break;
      case CFA_DEFINE_EXPRESSION: state->frame = take_expression(&program, true); break;
      case CFA_ARGUMENTS_SIZE: eddy_take_leb128(&program, false); break;
      default: return false;
    }
  }
  return true;
}

/// It reads the entries one by one, because a static executable may lack their index.
static bool find_rules(eddy_bytes file, uint64_t address, rules *found) {
  const Elf64_Shdr *header = eddy_section_named(file, ".eh_frame");
  const eddy_bytes section = eddy_section_bytes(file, header);
  common_entry common = {0};
  uint64_t common_offset = UINT64_MAX;
  for (eddy_bytes rest = section; rest.size > 0;) {
    const uint64_t offset = section.size - rest.size + 4;
    eddy_bytes entry = take_entry(&rest);
    const uint64_t distance = eddy_take_number(&entry, 4);
    if (distance == 0) continue;
    if (offset - distance != common_offset) common = read_common_entry(eddy_suffix(section, common_offset = offset - distance));
    const uint64_t base = (common.encoding & 0x70) == POINTER_IS_RELATIVE ? header->sh_addr + offset + 4 : 0;
    const uint64_t start = base + take_pointer(&entry, common.encoding);
    if (address - start >= take_pointer(&entry, common.encoding)) continue;
    if (common.has_augmentation) eddy_take_bytes(&entry, eddy_take_leb128(&entry, false));
    *found = (rules){0};
    return execute(common.program, &common, UINT64_MAX, found) && execute(entry, &common, address - start, found);
  }
  return false;
}

bool eddy_has_call_frame(eddy_bytes file, uint64_t address) {
  rules found;
  return find_rules(file, address, &found);
}

static bool evaluate(int32_t process, rule rule, const uint64_t *registers, uint64_t frame, uint64_t *value) {
  if (rule.kind == UNCHANGED || rule.kind == UNDEFINED || rule.base >= EDDY_REGISTER_COUNT) return false;
  const uint64_t sum = (rule.kind == AT_FRAME ? frame : registers[rule.base]) + rule.offset;
  if (rule.kind != IN_REGISTER) return eddy_memory_read(process, sum, value, sizeof *value) == sizeof *value;
  *value = sum;
  return true;
}

eddy_unwinding eddy_unwind_call(int32_t process, eddy_bytes file, uint64_t address, uint64_t registers[EDDY_REGISTER_COUNT]) {
  rules found;
  if (!find_rules(file, address, &found)) return EDDY_CALLER_UNKNOWN;
  if (found.registers[EDDY_RIP].kind == UNDEFINED) return EDDY_CALLER_NONE;
  uint64_t frame, caller[EDDY_REGISTER_COUNT];
  if (!evaluate(process, found.frame, registers, 0, &frame) || frame <= registers[EDDY_RSP]) return EDDY_CALLER_UNKNOWN;
  memcpy(caller, registers, sizeof caller);
  for (int i = 0; i < EDDY_REGISTER_COUNT; i++) {
    if (!evaluate(process, found.registers[i], registers, frame, &caller[i]) && i == EDDY_RIP) return EDDY_CALLER_UNKNOWN;
  }
  caller[EDDY_RSP] = frame;
  memcpy(registers, caller, sizeof caller);
  return EDDY_CALLER_FOUND;
}
