/// Finds the file and line of an address in `.debug_line`, by section 6.2 of DWARF 2 to 5.
#define _GNU_SOURCE
#include "sites.h"

#include <string.h>

enum { LNS_EXTENDED, LNS_COPY, LNS_ADVANCE_PC, LNS_ADVANCE_LINE, LNS_SET_FILE, LNS_CONST_ADD_PC = 8, LNS_FIXED_ADVANCE_PC };
enum { LNE_END_SEQUENCE = 1, LNE_SET_ADDRESS };
enum { LNCT_PATH = 1, LNCT_DIRECTORY_INDEX };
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

static const row initial_row = {.file = 1, .line = 1};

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
  row state = initial_row, last = {0};
  bool is_discarded = false;
  while (unit.program.size > 0) {
    const effect effect = execute(&unit, &state);
    if (effect == NO_ROW) continue;
    // Linkers move the code that they have discarded to address 0.
    if (state.address == 0) is_discarded = true;
    if (!is_discarded && last.address != 0 && last.address <= address && address < state.address) return last;
    last = state;
    if (effect != LAST_ROW) continue;
    state = initial_row;
    last = (row){0};
    is_discarded = false;
  }
  return (row){0};
}

// MARK: File names

/// A field has either a text or a number.
typedef struct {
  const char *text;
  uint64_t number;
} field;

/// A file or a directory.
typedef struct {
  const char *path;
  uint64_t directory;
} list_entry;

static field take_field(eddy_bytes file, unit *unit, uint64_t form) {
  eddy_bytes *names = &unit->names;
  switch (form) {
    case FORM_STRING: return (field){eddy_take_string(names), 0};
    case FORM_STRP:
    case FORM_LINE_STRP: {
      const Elf64_Shdr *strings = eddy_section_named(file, form == FORM_STRP ? ".debug_str" : ".debug_line_str");
      return (field){eddy_string_at(eddy_section_bytes(file, strings), eddy_take_number(names, unit->offset_size)), 0};
    }
    case FORM_UDATA: return (field){"", eddy_take_leb128(names, false)};
    case FORM_DATA1: return (field){"", eddy_take_number(names, 1)};
    case FORM_DATA2: return (field){"", eddy_take_number(names, 2)};
    case FORM_BLOCK: eddy_take_bytes(names, eddy_take_leb128(names, false)); break;
    case FORM_DATA4: eddy_take_bytes(names, 4); break;
    case FORM_DATA8: eddy_take_bytes(names, 8); break;
    case FORM_DATA16: eddy_take_bytes(names, 16); break;
    default: *names = (eddy_bytes){0};
  }
  return (field){"", 0};
}

/// Takes a list of directories or files of DWARF 5, and returns one entry.
static list_entry take_list(eddy_bytes file, unit *unit, uint64_t wanted) {
  const uint64_t field_count = eddy_take_number(&unit->names, 1);
  const eddy_bytes format = unit->names;
  for (uint64_t i = 0; i < 2 * field_count; i++) eddy_take_leb128(&unit->names, false);
  const uint64_t count = eddy_take_leb128(&unit->names, false);
  list_entry found = {"", 0};
  for (uint64_t entry = 0; entry < count && field_count > 0 && unit->names.size > 0; entry++) {
    eddy_bytes fields = format;
    for (uint64_t i = 0; i < field_count; i++) {
      const uint64_t content = eddy_take_leb128(&fields, false);
      const field field = take_field(file, unit, eddy_take_leb128(&fields, false));
      if (entry == wanted && content == LNCT_PATH) found.path = field.text;
      if (entry == wanted && content == LNCT_DIRECTORY_INDEX) found.directory = field.number;
    }
  }
  return found;
}

/// Takes the list of directories, which precedes that of the files, and returns one path.
static const char *take_directories(eddy_bytes file, unit *unit, uint64_t wanted) {
  if (unit->version >= 5) return take_list(file, unit, wanted).path;
  const char *found = "", *path;
  for (uint64_t entry = 1; (path = eddy_take_string(&unit->names))[0] != 0; entry++) {
    if (entry == wanted) found = path;
  }
  return found;
}

static list_entry file_entry(eddy_bytes file, unit unit, uint64_t wanted) {
  take_directories(file, &unit, 0);
  if (unit.version >= 5) return take_list(file, &unit, wanted);
  for (uint64_t entry = 1;; entry++) {
    const char *name = eddy_take_string(&unit.names);
    const uint64_t directory = eddy_take_leb128(&unit.names, false);
    if (entry == wanted || name[0] == 0) return (list_entry){name, directory};
    // Its time and size.
    for (int i = 0; i < 2; i++) eddy_take_leb128(&unit.names, false);
  }
}

static bool is_standard_path(const char *path) {
  static const char *const roots[] = {"/usr/include", "/usr/lib/", "/rustc/", "/usr/src/rustc-", NULL};
  return eddy_has_any_prefix(path, roots) || strstr(path, "/include/c++/") != NULL;
}

static bool is_standard_file(eddy_bytes file, unit unit, uint64_t index) {
  const list_entry entry = file_entry(file, unit, index);
  return is_standard_path(entry.path) || is_standard_path(take_directories(file, &unit, entry.directory));
}

// MARK: Lines

/// The last row from `first` to `last` that is outside the standard libraries, or else `fallback`.
static row last_own_row(eddy_bytes file, unit unit, uint64_t first, uint64_t last, row fallback) {
  // Reading the lists of files is slow.
  enum { UNSEEN, OWN, STANDARD, CACHED_FILES = 1024 };
  uint8_t kinds[CACHED_FILES] = {UNSEEN};
  row state = initial_row, found = fallback;
  bool is_discarded = false;
  while (unit.program.size > 0) {
    const effect effect = execute(&unit, &state);
    if (effect == NO_ROW) continue;
    is_discarded = effect != LAST_ROW && (is_discarded || state.address == 0);
    if (effect == LAST_ROW) state = initial_row;
    if (is_discarded || state.address < first || state.address > last || state.line == 0 || state.file >= CACHED_FILES) continue;
    if (kinds[state.file] == UNSEEN) kinds[state.file] = is_standard_file(file, unit, state.file) ? STANDARD : OWN;
    if (kinds[state.file] == OWN) found = state;
  }
  return found;
}

eddy_source_line eddy_dwarf_line(eddy_bytes file, uint64_t entry, uint64_t address) {
  for (eddy_bytes section = eddy_section_bytes(file, eddy_section_named(file, ".debug_line")); section.size > 0;) {
    const unit unit = take_unit(&section);
    if (unit.version < 2 || unit.version > 5 || unit.line_range == 0) continue;
    const row exact = find_row(unit, address);
    if (exact.line == 0) continue;
    const bool is_inlined = entry != 0 && is_standard_file(file, unit, exact.file);
    const row found = is_inlined ? last_own_row(file, unit, entry, address, exact) : exact;
    return (eddy_source_line){file_entry(file, unit, found.file).path, found.line, .is_near = found.file != exact.file};
  }
  return (eddy_source_line){.file = ""};
}

// MARK: Ranges

static bool is_dependency_path(const char *path) {
  static const char *const directories[] = {"/.cargo/registry/", "/.cargo/git/", "/rust/deps/", "/_deps/", "/.conan", "/vcpkg/"};
  for (size_t i = 0; i < sizeof directories / sizeof *directories; i++) {
    if (strstr(path, directories[i]) != NULL) return true;
  }
  return false;
}

void eddy_dwarf_visit_own_code(eddy_bytes file, void (*visit)(uint64_t start, uint64_t end, void *context), void *context) {
  for (eddy_bytes section = eddy_section_bytes(file, eddy_section_named(file, ".debug_line")); section.size > 0;) {
    unit rest = take_unit(&section);
    if (rest.version < 2 || rest.version > 5 || rest.line_range == 0) continue;
    for (row state = initial_row, first = {0}; rest.program.size > 0;) {
      const effect effect = execute(&rest, &state);
      if (effect != NO_ROW && first.line == 0) first = (row){state.address, state.file, 1};
      if (effect != LAST_ROW) continue;
      unit lists = rest;
      const list_entry entry = file_entry(file, lists, first.file);
      const bool is_foreign = is_dependency_path(entry.path) || is_dependency_path(take_directories(file, &lists, entry.directory));
      if (first.address != 0 && !is_foreign) visit(first.address, state.address, context);
      state = initial_row;
      first = (row){0};
    }
  }
}
