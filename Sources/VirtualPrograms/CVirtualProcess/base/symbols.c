/// The functions of the files that a process has mapped, from their ELF symbol tables.
#define _GNU_SOURCE
#include "base.h"
#include "eddy_spins.h"

#include <elf.h>
#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

/// An executable mapping, and the whole content of its file.
typedef struct {
  uint64_t start, end, offset;
  const char *path;
  const uint8_t *bytes;
  uint64_t size;
} mapping;

/// Null if the range is not inside the file.
static const void *part_of(const mapping *file, uint64_t offset, uint64_t size) {
  return offset <= file->size && size <= file->size - offset ? file->bytes + offset : NULL;
}

static void visit_symbols(const mapping *file, eddy_function_visitor visit, void *context) {
  const Elf64_Ehdr *header = part_of(file, 0, sizeof *header);
  if (header == NULL || memcmp(header->e_ident, ELFMAG, SELFMAG) != 0) return;
  const Elf64_Shdr *sections = part_of(file, header->e_shoff, header->e_shnum * sizeof *sections);
  for (int i = 0; sections != NULL && i < header->e_shnum; i++) {
    const Elf64_Shdr *table = &sections[i];
    if ((table->sh_type != SHT_SYMTAB && table->sh_type != SHT_DYNSYM) || table->sh_link >= header->e_shnum) continue;
    const Elf64_Shdr *strings = &sections[table->sh_link];
    const Elf64_Sym *symbols = part_of(file, table->sh_offset, table->sh_size);
    const char *names = part_of(file, strings->sh_offset, strings->sh_size);
    if (symbols == NULL || names == NULL || strings->sh_size == 0 || names[strings->sh_size - 1] != 0) continue;
    for (const Elf64_Sym *symbol = symbols; symbol < symbols + table->sh_size / sizeof *symbol; symbol++) {
      if (ELF64_ST_TYPE(symbol->st_info) != STT_FUNC || symbol->st_name >= strings->sh_size) continue;
      if (symbol->st_shndx == SHN_UNDEF || symbol->st_shndx >= header->e_shnum) continue;
      const Elf64_Shdr *code = &sections[symbol->st_shndx];
      const uint64_t offset = symbol->st_value - code->sh_addr + code->sh_offset;
      if (offset - file->offset >= file->end - file->start) continue;
      visit(&(eddy_function){names + symbol->st_name, file->path, file->start + offset - file->offset, symbol->st_size, offset},
            context);
    }
  }
}

static bool map_file(const char *path, int flags, mapping *file) {
  const int descriptor = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK | flags);
  if (descriptor < 0) return false;
  struct stat status;
  file->size = fstat(descriptor, &status) < 0 ? 0 : (uint64_t)status.st_size;
  file->bytes = mmap(NULL, file->size, PROT_READ, MAP_PRIVATE, descriptor, 0);
  close(descriptor);
  return file->bytes != MAP_FAILED;
}

static void visit_file(int32_t process, mapping *file, eddy_function_visitor visit, void *context) {
  visit(&(eddy_function){"", file->path, file->start, file->end - file->start, file->offset}, context);
  char path[PATH_MAX + 32];
  snprintf(path, sizeof path, "/proc/%d/root%s", process, file->path);
  if (!map_file(path, O_NOFOLLOW, file)) return;
  visit_symbols(file, visit, context);
  munmap((void *)file->bytes, file->size);
}

bool eddy_file_has_symbol(const char *path, const char *prefix) {
  mapping file;
  if (!map_file(path, 0, &file)) return false;
  const Elf64_Ehdr *header = part_of(&file, 0, sizeof *header);
  const int count = header != NULL ? header->e_shnum : 0;
  const Elf64_Shdr *sections = count > 0 ? part_of(&file, header->e_shoff, count * sizeof *sections) : NULL;
  bool is_found = sections == NULL && memmem(file.bytes, file.size, prefix, strlen(prefix)) != NULL;
  for (int i = 0; sections != NULL && i < count && !is_found; i++) {
    const char *names = sections[i].sh_type == SHT_STRTAB ? part_of(&file, sections[i].sh_offset, sections[i].sh_size) : NULL;
    is_found = names != NULL && memmem(names, sections[i].sh_size, prefix, strlen(prefix)) != NULL;
  }
  munmap((void *)file.bytes, file.size);
  return is_found;
}

void eddy_visit_functions(int32_t process, eddy_function_visitor visit, void *context) {
  char line[PATH_MAX + 128], permissions[5];
  snprintf(line, sizeof line, "/proc/%d/maps", process);
  FILE *maps = fopen(line, "re");
  if (maps == NULL) return;
  while (fgets(line, sizeof line, maps) != NULL) {
    line[strcspn(line, "\n")] = 0;
    mapping file = {.path = strchr(line, '/')};
    if (sscanf(line, "%" SCNx64 "-%" SCNx64 " %4s %" SCNx64, &file.start, &file.end, permissions, &file.offset) != 4) continue;
    if (file.path != NULL && permissions[2] == 'x') visit_file(process, &file, visit, context);
  }
  fclose(maps);
}

// MARK: Describing an address

/// In the C++ library, which Swift's runtime brings along.
extern char *__cxa_demangle(const char *name, char *buffer, size_t *length, int *status) __attribute__((weak));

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
  const bool is_mangled = strncmp(function->name, "_Z", 2) == 0 && __cxa_demangle != NULL;
  char *plain = is_mangled ? __cxa_demangle(function->name, NULL, NULL, NULL) : NULL;
  snprintf(wanted->text, wanted->capacity, "%.120s (%s)", plain != NULL ? plain : function->name, file);
  free(plain);
}

bool eddy_describe_code(int32_t process, uint64_t address, char *text, size_t capacity) {
  text[0] = 0;
  eddy_visit_functions(process, describe, &(description){address, text, capacity});
  return text[0] != 0;
}
