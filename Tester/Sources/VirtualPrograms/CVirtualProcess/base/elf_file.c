/// See elf_file.h.
#define _GNU_SOURCE
#include "elf_file.h"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

// MARK: Bytes

eddy_bytes eddy_slice(eddy_bytes bytes, uint64_t offset, uint64_t size) {
  const bool is_inside = offset < bytes.size && size <= bytes.size - offset;
  return is_inside ? (eddy_bytes){bytes.start + offset, size} : (eddy_bytes){0};
}

eddy_bytes eddy_suffix(eddy_bytes bytes, uint64_t offset) { return eddy_slice(bytes, offset, bytes.size - offset); }

uint64_t eddy_number_at(eddy_bytes bytes, uint64_t offset, uint64_t size) {
  const eddy_bytes part = eddy_slice(bytes, offset, size);
  uint64_t number = 0;
  for (uint64_t i = 0; i < part.size && i < 8; i++) number |= (uint64_t)part.start[i] << 8 * i;
  return number;
}

const char *eddy_string_at(eddy_bytes bytes, uint64_t offset) {
  const eddy_bytes rest = eddy_suffix(bytes, offset);
  return rest.size > 0 && memchr(rest.start, 0, rest.size) != NULL ? (const char *)rest.start : "";
}

eddy_bytes eddy_take_bytes(eddy_bytes *bytes, uint64_t size) {
  const eddy_bytes front = eddy_slice(*bytes, 0, size);
  *bytes = eddy_suffix(*bytes, size);
  return front;
}

uint64_t eddy_take_number(eddy_bytes *bytes, uint64_t size) { return eddy_number_at(eddy_take_bytes(bytes, size), 0, size); }

uint64_t eddy_take_leb128(eddy_bytes *bytes, bool is_signed) {
  uint64_t number = 0, byte;
  unsigned shift = 0;
  do {
    byte = eddy_take_number(bytes, 1);
    number |= (byte & 0x7F) << shift;
    shift += 7;
  } while (byte >= 0x80 && shift < 64);
  return is_signed && shift < 64 && (byte & 0x40) != 0 ? number | UINT64_MAX << shift : number;
}

const char *eddy_take_string(eddy_bytes *bytes) {
  const char *string = eddy_string_at(*bytes, 0);
  eddy_take_bytes(bytes, strlen(string) + 1);
  return string;
}

// MARK: Files and sections

eddy_bytes eddy_map_file(const char *path, int flags) {
  const int descriptor = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK | flags);
  if (descriptor < 0) return (eddy_bytes){0};
  struct stat status;
  const uint64_t size = fstat(descriptor, &status) < 0 ? 0 : (uint64_t)status.st_size;
  const void *start = mmap(NULL, size, PROT_READ, MAP_PRIVATE, descriptor, 0);
  close(descriptor);
  return start == MAP_FAILED ? (eddy_bytes){0} : (eddy_bytes){start, size};
}

void eddy_unmap_file(eddy_bytes file) {
  if (file.size > 0) munmap((void *)file.start, file.size);
}

const Elf64_Shdr *eddy_section_at(eddy_bytes file, uint64_t index) {
  const Elf64_Ehdr *header = (const void *)eddy_slice(file, 0, sizeof *header).start;
  if (header == NULL || memcmp(header->e_ident, ELFMAG, SELFMAG) != 0 || header->e_ident[EI_CLASS] != ELFCLASS64) return NULL;
  const eddy_bytes all = eddy_slice(file, header->e_shoff, header->e_shnum * sizeof(Elf64_Shdr));
  return (const void *)eddy_slice(all, index * sizeof(Elf64_Shdr), sizeof(Elf64_Shdr)).start;
}

const Elf64_Shdr *eddy_section_named(eddy_bytes file, const char *name) {
  const Elf64_Shdr *section = eddy_section_at(file, eddy_number_at(file, offsetof(Elf64_Ehdr, e_shstrndx), 2));
  const eddy_bytes names = eddy_section_bytes(file, section);
  for (uint64_t i = 0; (section = eddy_section_at(file, i)) != NULL; i++) {
    if (strcmp(eddy_string_at(names, section->sh_name), name) == 0) return section;
  }
  return NULL;
}

eddy_bytes eddy_section_bytes(eddy_bytes file, const Elf64_Shdr *section) {
  if (section == NULL || section->sh_type == SHT_NOBITS || (section->sh_flags & SHF_COMPRESSED) != 0) return (eddy_bytes){0};
  return eddy_slice(file, section->sh_offset, section->sh_size);
}

// MARK: Symbols

void eddy_visit_symbols(eddy_bytes file, uint32_t type, eddy_symbol_visitor visit, void *context) {
  const Elf64_Shdr *table;
  for (uint64_t i = 0; (table = eddy_section_at(file, i)) != NULL; i++) {
    if (table->sh_type != type) continue;
    const eddy_bytes names = eddy_section_bytes(file, eddy_section_at(file, table->sh_link));
    for (eddy_bytes symbols = eddy_section_bytes(file, table); symbols.size >= sizeof(Elf64_Sym);) {
      const Elf64_Sym *symbol = (const void *)eddy_take_bytes(&symbols, sizeof *symbol).start;
      if (ELF64_ST_TYPE(symbol->st_info) != STT_FUNC || symbol->st_shndx == SHN_UNDEF) continue;
      const Elf64_Shdr *code = eddy_section_at(file, symbol->st_shndx);
      const char *name = eddy_string_at(names, symbol->st_name);
      if (code != NULL && name[0] != 0) visit(name, symbol, code, context);
    }
  }
}

static bool contains(eddy_bytes bytes, const char *text) {
  return bytes.size > 0 && memmem(bytes.start, bytes.size, text, strlen(text)) != NULL;
}

bool eddy_mentions_symbol(eddy_bytes file, const char *text) {
  const Elf64_Shdr *section = eddy_section_at(file, 0);
  if (section == NULL) return contains(file, text);
  for (uint64_t i = 0; (section = eddy_section_at(file, i)) != NULL; i++) {
    if (section->sh_type == SHT_STRTAB && contains(eddy_section_bytes(file, section), text)) return true;
  }
  return false;
}

/// In the C++ library, which Swift's runtime brings along.
extern char *__cxa_demangle(const char *name, char *buffer, size_t *length, int *status) __attribute__((weak));

void eddy_demangle(const char *name, char *text, size_t capacity) {
  const bool is_mangled = strncmp(name, "_Z", 2) == 0 && __cxa_demangle != NULL;
  char *plain = is_mangled ? __cxa_demangle(name, NULL, NULL, NULL) : NULL;
  snprintf(text, capacity, "%s", plain != NULL ? plain : name);
  free(plain);
}
