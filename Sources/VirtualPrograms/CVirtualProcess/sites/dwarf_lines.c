/// Finds the file and line of an address in `.debug_line`, by section 6.2 of DWARF 2 to 5.
#define _GNU_SOURCE
#include "sites.h"

enum { LNS_EXTENDED, LNS_COPY, LNS_ADVANCE_PC, LNS_ADVANCE_LINE, LNS_SET_FILE, LNS_CONST_ADD_PC = 8, LNS_FIXED_ADVANCE_PC };
enum { LNE_END_SEQUENCE = 1, LNE_SET_ADDRESS };
enum { LNCT_PATH = 1 };
enum {
  FORM_DATA2 = 0x05, FORM_DATA4, FORM_DATA8, FORM_STRING, FORM_BLOCK, FORM_DATA1 = 0x0B, FORM_STRP = 0x0E, FORM_UDATA,
  FORM_DATA16 = 0x1E, FORM_LINE_STRP,
};

/// The table of one compilation unit.
typedef struct {
  uint64_t version, offset_size, line_range, opcode_base;
  int8_t line_base;
  eddy_bytes operand_counts, names, program;
} unit;

typedef struct {
  uint64_t address, file, line;
} row;

static unit take_unit(eddy_bytes *section) {
  const uint64_t length = eddy_take_number(section, 4);
  unit unit = {.offset_size = length == UINT32_MAX ? 8 : 4};
  unit.program = eddy_take_bytes(section, length == UINT32_MAX ? eddy_take_number(section, 8) : length);
  unit.version = eddy_take_number(&unit.program, 2);
  // The sizes of addresses and instructions are fixed on x86-64, and any row will do, statement or not.
  if (unit.version >= 5) eddy_take_bytes(&unit.program, 2);
  eddy_bytes header = eddy_take_bytes(&unit.program, eddy_take_number(&unit.program, unit.offset_size));
  eddy_take_bytes(&header, unit.version >= 4 ? 3 : 2);
  unit.line_base = (int8_t)eddy_take_number(&header, 1);
  unit.line_range = eddy_take_number(&header, 1);
  unit.opcode_base = eddy_take_number(&header, 1);
  unit.operand_counts = eddy_take_bytes(&header, unit.opcode_base - 1);
  unit.names = header;
  return unit;
}

// MARK: Rows

typedef enum { NO_ROW, ROW, LAST_ROW } effect;

static effect execute(unit *unit, row *state) {
  eddy_bytes *program = &unit->program;
  const uint64_t opcode = eddy_take_number(program, 1);
  if (opcode >= unit->opcode_base) {
    state->address += (opcode - unit->opcode_base) / unit->line_range;
    state->line += (uint64_t)unit->line_base + (opcode - unit->opcode_base) % unit->line_range;
    return ROW;
  }
  switch (opcode) {
    case LNS_EXTENDED: {
      eddy_bytes instruction = eddy_take_bytes(program, eddy_take_leb128(program, false));
      const uint64_t extended = eddy_take_number(&instruction, 1);
      if (extended == LNE_SET_ADDRESS) state->address = eddy_take_number(&instruction, 8);
      return extended == LNE_END_SEQUENCE ? LAST_ROW : NO_ROW;
    }
    case LNS_COPY: return ROW;
    case LNS_ADVANCE_PC: state->address += eddy_take_leb128(program, false); break;
    case LNS_ADVANCE_LINE: state->line += eddy_take_leb128(program, true); break;
    case LNS_SET_FILE: state->file = eddy_take_leb128(program, false); break;
    case LNS_CONST_ADD_PC: state->address += (255 - unit->opcode_base) / unit->line_range; break;
    case LNS_FIXED_ADVANCE_PC: state->address += eddy_take_number(program, 2); break;
    default:
      for (uint64_t left = eddy_number_at(unit->operand_counts, opcode - 1, 1); left > 0; left--) eddy_take_leb128(program, false);
  }
  return NO_ROW;
}

/// Its line is 0 if the unit has none for the address.
static row find_row(unit unit, uint64_t address) {
  const row initial = {.file = 1, .line = 1};
  row state = initial, last = {0};
  bool is_discarded = false;
  while (unit.program.size > 0) {
    const effect effect = execute(&unit, &state);
    if (effect == NO_ROW) continue;
    // Linkers move the code that they have discarded to address 0.
    if (state.address == 0) is_discarded = true;
    if (!is_discarded && last.address != 0 && last.address <= address && address < state.address) return last;
    last = state;
    if (effect != LAST_ROW) continue;
    state = initial;
    last = (row){0};
    is_discarded = false;
  }
  return (row){0};
}

// MARK: File names

/// Empty unless the field is a string.
static const char *take_field(eddy_bytes file, unit *unit, uint64_t form) {
  eddy_bytes *names = &unit->names;
  switch (form) {
    case FORM_STRING: return eddy_take_string(names);
    case FORM_STRP:
    case FORM_LINE_STRP: {
      const Elf64_Shdr *strings = eddy_section_named(file, form == FORM_STRP ? ".debug_str" : ".debug_line_str");
      return eddy_string_at(eddy_section_bytes(file, strings), eddy_take_number(names, unit->offset_size));
    }
    case FORM_UDATA: eddy_take_leb128(names, false); break;
    case FORM_BLOCK: eddy_take_bytes(names, eddy_take_leb128(names, false)); break;
    case FORM_DATA1: eddy_take_bytes(names, 1); break;
    case FORM_DATA2: eddy_take_bytes(names, 2); break;
    case FORM_DATA4: eddy_take_bytes(names, 4); break;
    case FORM_DATA8: eddy_take_bytes(names, 8); break;
    case FORM_DATA16: eddy_take_bytes(names, 16); break;
    default: *names = (eddy_bytes){0};
  }
  return "";
}

/// Takes a list of directories or files of DWARF 5, and returns the path of one entry.
static const char *take_list(eddy_bytes file, unit *unit, uint64_t wanted) {
  const uint64_t field_count = eddy_take_number(&unit->names, 1);
  const eddy_bytes format = unit->names;
  for (uint64_t i = 0; i < 2 * field_count; i++) eddy_take_leb128(&unit->names, false);
  const uint64_t count = eddy_take_leb128(&unit->names, false);
  const char *path = "";
  for (uint64_t entry = 0; entry < count && field_count > 0 && unit->names.size > 0; entry++) {
    eddy_bytes fields = format;
    for (uint64_t i = 0; i < field_count; i++) {
      const uint64_t content = eddy_take_leb128(&fields, false);
      const char *text = take_field(file, unit, eddy_take_leb128(&fields, false));
      if (entry == wanted && content == LNCT_PATH) path = text;
    }
  }
  return path;
}

static const char *file_name(eddy_bytes file, unit unit, uint64_t wanted) {
  // The directories come first.
  if (unit.version >= 5) {
    take_list(file, &unit, 0);
    return take_list(file, &unit, wanted);
  }
  while (eddy_take_string(&unit.names)[0] != 0) continue;
  for (uint64_t entry = 1;; entry++) {
    const char *name = eddy_take_string(&unit.names);
    if (entry == wanted || name[0] == 0) return name;
    // Its directory, time and size.
    for (int i = 0; i < 3; i++) eddy_take_leb128(&unit.names, false);
  }
}

eddy_source_line eddy_dwarf_line(eddy_bytes file, uint64_t address) {
  for (eddy_bytes section = eddy_section_bytes(file, eddy_section_named(file, ".debug_line")); section.size > 0;) {
    const unit unit = take_unit(&section);
    if (unit.version < 2 || unit.version > 5 || unit.line_range == 0) continue;
    const row found = find_row(unit, address);
    if (found.line != 0) return (eddy_source_line){file_name(file, unit, found.file), found.line};
  }
  return (eddy_source_line){.file = ""};
}
