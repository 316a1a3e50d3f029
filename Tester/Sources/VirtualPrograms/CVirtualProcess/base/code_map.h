/// The files whose code a process has mapped.
#ifndef EDDY_CODE_MAP_H
#define EDDY_CODE_MAP_H

#include "elf_file.h"

/// An executable mapping of a file.
typedef struct {
  uint64_t start, end, offset;
  char *path;
} eddy_code;

typedef struct {
  eddy_code *all;
  size_t count;
} eddy_code_map;

eddy_code_map eddy_read_code_map(int32_t process);
void eddy_free_code_map(eddy_code_map map);

/// Null if the address is in no file.
const eddy_code *eddy_code_at(const eddy_code_map *map, uint64_t address);

/// Maps the whole file into this process.
eddy_bytes eddy_map_code(int32_t process, const eddy_code *code);

/// The address in the ELF file for an address of the process, or else the offset in the file.
uint64_t eddy_address_in_file(eddy_bytes file, const eddy_code *code, uint64_t address);

#endif
