/// The functions of the files that a process has mapped, from their ELF symbol tables.
#define _GNU_SOURCE
#include "base.h"
#include "eddy_spins.h"
#include "elf_file.h"

#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>

/// An executable mapping of a file, and the visitor of its functions.
typedef struct {
  uint64_t start, end, offset;
  const char *path;
  eddy_function_visitor visit;
  void *context;
} mapping;

static void visit_symbol(const char *name, const Elf64_Sym *symbol, const Elf64_Shdr *code, void *context) {
  const mapping *file = context;
  const uint64_t offset = symbol->st_value - code->sh_addr + code->sh_offset;
  if (offset - file->offset >= file->end - file->start) return;
  file->visit(&(eddy_function){name, file->path, file->start + offset - file->offset, symbol->st_size, offset}, file->context);
}

static void visit_file(int32_t process, mapping *file) {
  file->visit(&(eddy_function){"", file->path, file->start, file->end - file->start, file->offset}, file->context);
  char path[PATH_MAX + 32];
  snprintf(path, sizeof path, "/proc/%d/root%s", process, file->path);
  const eddy_bytes bytes = eddy_map_file(path, O_NOFOLLOW);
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
  char line[PATH_MAX + 128], permissions[5];
  snprintf(line, sizeof line, "/proc/%d/maps", process);
  FILE *maps = fopen(line, "re");
  if (maps == NULL) return;
  while (fgets(line, sizeof line, maps) != NULL) {
    line[strcspn(line, "\n")] = 0;
    mapping file = {.path = strchr(line, '/'), .visit = visit, .context = context};
    if (sscanf(line, "%" SCNx64 "-%" SCNx64 " %4s %" SCNx64, &file.start, &file.end, permissions, &file.offset) != 4) continue;
    if (file.path != NULL && permissions[2] == 'x') visit_file(process, &file);
  }
  fclose(maps);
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
