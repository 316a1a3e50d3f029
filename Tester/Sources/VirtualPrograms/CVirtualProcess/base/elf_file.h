/// Reads ELF files and the tables in them. Any of their bytes may be damaged.
#ifndef EDDY_ELF_FILE_H
#define EDDY_ELF_FILE_H

#include <elf.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/// A range of bytes. The `take` functions remove from its front. Past its end, they return zeros and empty strings.
typedef struct {
  const uint8_t *start;
  uint64_t size;
} eddy_bytes;

/// Empty unless the whole range is inside.
eddy_bytes eddy_slice(eddy_bytes bytes, uint64_t offset, uint64_t size);
eddy_bytes eddy_suffix(eddy_bytes bytes, uint64_t offset);
/// A little-endian number of up to 8 bytes.
uint64_t eddy_number_at(eddy_bytes bytes, uint64_t offset, uint64_t size);
const char *eddy_string_at(eddy_bytes bytes, uint64_t offset);

eddy_bytes eddy_take_bytes(eddy_bytes *bytes, uint64_t size);
uint64_t eddy_take_number(eddy_bytes *bytes, uint64_t size);
uint64_t eddy_take_leb128(eddy_bytes *bytes, bool is_signed);
const char *eddy_take_string(eddy_bytes *bytes);

/// Empty if the file cannot be mapped.
eddy_bytes eddy_map_file(const char *path, int flags);
void eddy_unmap_file(eddy_bytes file);

/// Null if there is no such section.
const Elf64_Shdr *eddy_section_at(eddy_bytes file, uint64_t index);
const Elf64_Shdr *eddy_section_named(eddy_bytes file, const char *name);
/// Empty if the section is null or compressed.
eddy_bytes eddy_section_bytes(eddy_bytes file, const Elf64_Shdr *section);

typedef void (*eddy_symbol_visitor)(const char *name, const Elf64_Sym *symbol, const Elf64_Shdr *code, void *context);

/// Visits the functions that the symbol tables of a type define.
void eddy_visit_symbols(eddy_bytes file, uint32_t type, eddy_symbol_visitor visit, void *context);

/// Whether the name of any symbol contains a text.
bool eddy_mentions_symbol(eddy_bytes file, const char *text);

/// Writes a symbol's name as it is in the source.
void eddy_demangle(const char *name, char *text, size_t capacity);

#endif
