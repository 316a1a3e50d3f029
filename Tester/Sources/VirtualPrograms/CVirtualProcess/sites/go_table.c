/// Reads Go's table of functions and lines. The layouts are `pcHeader`, `moduledata` and `_func` in Go's runtime.
#define _GNU_SOURCE
#include "sites.h"

#include <stdlib.h>
#include <string.h>

/// Indices of 8-byte words.
enum { HEADER_COUNT = 1, HEADER_NAMES = 4, HEADER_UNITS, HEADER_FILES, HEADER_VALUES, HEADER_FUNCTIONS, HEADER_WORDS };
enum { MODULE_HEADER, MODULE_NAMES, MODULE_MIN_PC = 20, MODULE_MAX_PC, MODULE_TEXT, MODULE_WORDS };

/// Offsets in a function's record.
enum { FUNCTION_NAME = 4, FUNCTION_FILES = 20, FUNCTION_LINES = 24, FUNCTION_UNIT = 32 };

/// The first word of the header for x86-64: since Go 1.18, and since Go 1.20.
static const uint64_t magic_118 = 0x08010000FFFFFFF0, magic_120 = 0x08010000FFFFFFF1;

bool eddy_is_go(eddy_bytes file) {
  return eddy_section_named(file, ".go.buildinfo") != NULL || eddy_section_named(file, ".gopclntab") != NULL;
}

static eddy_bytes bytes_at(eddy_bytes file, uint64_t address) {
  const Elf64_Shdr *section;
  for (uint64_t i = 0; (section = eddy_section_at(file, i)) != NULL; i++) {
    const eddy_bytes bytes = eddy_suffix(eddy_section_bytes(file, section), address - section->sh_addr);
    if ((section->sh_flags & SHF_ALLOC) != 0 && bytes.size > 0) return bytes;
  }
  return (eddy_bytes){0};
}

static uint64_t word(eddy_bytes header, uint64_t index) { return eddy_number_at(header, 8 * index, 8); }

static uint64_t entry_of(const eddy_go_table *table, uint64_t index) {
  return table->text + eddy_number_at(table->functions, 8 * index, 4);
}

/// The table has no functions unless the words are a `moduledata` that agrees with it.
static eddy_go_table table_of_module(eddy_bytes file, const uint64_t *module, uint64_t bias) {
  const eddy_bytes header = bytes_at(file, module[MODULE_HEADER] - bias);
  const eddy_go_table table = {
      .function_count = word(header, HEADER_COUNT),
      .text = module[MODULE_TEXT] - bias,
      .names = eddy_suffix(header, word(header, HEADER_NAMES)),
      .units = eddy_suffix(header, word(header, HEADER_UNITS)),
      .files = eddy_suffix(header, word(header, HEADER_FILES)),
      .values = eddy_suffix(header, word(header, HEADER_VALUES)),
      .functions = eddy_suffix(header, word(header, HEADER_FUNCTIONS)),
  };
  const bool agrees = (word(header, 0) == magic_118 || word(header, 0) == magic_120) &&
                      table.function_count < table.functions.size / 8 && entry_of(&table, 0) == module[MODULE_MIN_PC] - bias &&
                      entry_of(&table, table.function_count) == module[MODULE_MAX_PC] - bias;
  return agrees ? table : (eddy_go_table){0};
}

// The name of the table's section depends on the linker, and its header does not always have the address of the code. So
// this looks for the `moduledata`, which points to both.
eddy_go_table eddy_go_find_table(eddy_bytes file, int32_t process, uint64_t bias) {
  eddy_go_table table = {0};
  const Elf64_Shdr *data = eddy_section_named(file, ".go.module");
  if (data == NULL) data = eddy_section_named(file, ".noptrdata");
  const uint64_t size = eddy_section_bytes(file, data).size;
  uint64_t *words = size == 0 ? NULL : malloc(size);
  if (words != NULL && eddy_memory_read(process, bias + data->sh_addr, words, size) == (int64_t)size) {
    for (uint64_t i = 0; i + MODULE_WORDS <= size / 8 && table.function_count == 0; i++) {
      // The names follow the header, after some padding.
      const uint64_t gap = words[i + MODULE_NAMES] - words[i + MODULE_HEADER];
      if (8 * HEADER_WORDS <= gap && gap <= 256) table = table_of_module(file, words + i, bias);
    }
  }
  free(words);
  return table;
}

static eddy_go_value first_value(const eddy_go_table *table, uint64_t offset, uint64_t entry) {
  return (eddy_go_value){offset == 0 ? (eddy_bytes){0} : eddy_suffix(table->values, offset), entry, UINT32_MAX};
}

eddy_go_function eddy_go_function_at(const eddy_go_table *table, uint64_t index) {
  const eddy_bytes record = eddy_suffix(table->functions, eddy_number_at(table->functions, 8 * index + 4, 4));
  const uint64_t entry = entry_of(table, index);
  return (eddy_go_function){
      .name = eddy_string_at(table->names, eddy_number_at(record, FUNCTION_NAME, 4)),
      .entry = entry,
      .end = entry_of(table, index + 1),
      .unit = eddy_number_at(record, FUNCTION_UNIT, 4),
      .row_end = entry,
      .source = {.file = ""},
      .file = first_value(table, eddy_number_at(record, FUNCTION_FILES, 4), entry),
      .line = first_value(table, eddy_number_at(record, FUNCTION_LINES, 4), entry),
  };
}

/// A value is stored as pairs of a zigzag-encoded change and a number of bytes of code.
static bool advance(eddy_go_value *value) {
  const uint32_t change = (uint32_t)eddy_take_leb128(&value->rest, false);
  const uint32_t length = (uint32_t)eddy_take_leb128(&value->rest, false);
  value->value += -(change & 1) ^ change >> 1;
  value->end += length;
  return change != 0 && length != 0;
}

bool eddy_go_next_row(const eddy_go_table *table, eddy_go_function *function) {
  function->row_start = function->row_end;
  if (function->line.end == function->row_start && !advance(&function->line)) return false;
  if (function->file.end == function->row_start) {
    if (!advance(&function->file)) return false;
    const uint64_t offset = eddy_number_at(table->units, 4 * (function->unit + function->file.value), 4);
    function->source.file = eddy_string_at(table->files, offset);
  }
  function->source.line = function->line.value;
  function->row_end = function->file.end < function->line.end ? function->file.end : function->line.end;
  return function->row_end <= function->end;
}
