/// The functions of the files that a process has mapped, from their ELF symbol tables.
#define _GNU_SOURCE
#include "base.h"
#include "code_map.h"
#include "eddy_spins.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

/// An executable mapping of a file, and the visitor of its functions.
typedef struct {
  const eddy_code *code;
  eddy_function_visitor visit;
  void *context;
} mapping;

static void visit_symbol(const char *name, const Elf64_Sym *symbol, const Elf64_Shdr *section, void *context) {
  const mapping *file = context;
  const eddy_code *code = file->code;
  const uint64_t offset = symbol->st_value - section->sh_addr + section->sh_offset;
  if (offset - code->offset >= code->end - code->start) return;
  file->visit(&(eddy_function){name, code->path, code->start + offset - code->offset, symbol->st_size, offset}, file->context);
}

static void visit_file(int32_t process, mapping *file) {
  const eddy_code *code = file->code;
  file->visit(&(eddy_function){"", code->path, code->start, code->end - code->start, code->offset}, file->context);
  const eddy_bytes bytes = eddy_map_code(process, code);
  eddy_visit_symbols(bytes, SHT_DYNSYM, visit_symbol, file);
  eddy_visit_symbols(bytes, SHT_SYMTAB, visit_symbol, file);
  eddy_unmap_file(bytes);
}

bool eddy_file_has_symbol(const char *path, const char *prefix) {
  const eddy_bytes file = eddy_map_file(path, 0);
  const bool is_found = eddy_mentions_symbol(file, prefix);
  eddy_unmap_file(file);
  return is_found;
}

void eddy_visit_functions(int32_t process, eddy_function_visitor visit, void *context) {
  const eddy_code_map map = eddy_read_code_map(process);
  for (size_t i = 0; i < map.count; i++) visit_file(process, &(mapping){&map.all[i], visit, context});
  eddy_free_code_map(map);
}

// MARK: Describing an address

typedef struct {
  uint64_t address;
  char *text;
  size_t capacity;
} description;

static void describe(const eddy_function *function, void *context) {
  const description *wanted = context;
  const uint64_t distance = wanted->address - function->address;
  if (distance >= function->size) return;
  const char *file = strrchr(function->path, '/') + 1;
  if (function->name[0] == 0) {
    snprintf(wanted->text, wanted->capacity, "%s+0x%" PRIx64, file, function->offset + distance);
    return;
  }
  char name[121];
  eddy_demangle(function->name, name, sizeof name);
  snprintf(wanted->text, wanted->capacity, "%s (%s)", name, file);
}

bool eddy_describe_code(int32_t process, uint64_t address, char *text, size_t capacity) {
  text[0] = 0;
  eddy_visit_functions(process, describe, &(description){address, text, capacity});
  return text[0] != 0;
}
