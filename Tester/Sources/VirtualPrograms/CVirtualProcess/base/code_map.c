/// The files whose code a process has mapped.
#define _GNU_SOURCE
#include "code_map.h"

#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

eddy_code_map eddy_read_code_map(int32_t process) {
  eddy_code_map map = {0};
  char line[PATH_MAX + 128], permissions[5];
  snprintf(line, sizeof line, "/proc/%d/maps", process);
  FILE *maps = fopen(line, "re");
  if (maps == NULL) return map;
  while (fgets(line, sizeof line, maps) != NULL) {
    line[strcspn(line, "\n")] = 0;
    eddy_code code = {.path = strchr(line, '/')};
    if (sscanf(line, "%" SCNx64 "-%" SCNx64 " %4s %" SCNx64, &code.start, &code.end, permissions, &code.offset) != 4) continue;
    if (code.path == NULL || permissions[2] != 'x') continue;
    code.path = strdup(code.path);
    map.all = realloc(map.all, (map.count + 1) * sizeof code);
    if (code.path == NULL || map.all == NULL) abort();
    map.all[map.count++] = code;
  }
  fclose(maps);
  return map;
}

void eddy_free_code_map(eddy_code_map map) {
  for (size_t i = 0; i < map.count; i++) free(map.all[i].path);
  free(map.all);
}

const eddy_code *eddy_code_at(const eddy_code_map *map, uint64_t address) {
  for (size_t i = 0; i < map->count; i++) {
    if (map->all[i].start <= address && address < map->all[i].end) return &map->all[i];
  }
  return NULL;
}

eddy_bytes eddy_map_code(int32_t process, const eddy_code *code) {
  char path[PATH_MAX + 32];
  snprintf(path, sizeof path, "/proc/%d/root%s", process, code->path);
  return eddy_map_file(path, O_NOFOLLOW);
}

uint64_t eddy_address_in_file(eddy_bytes file, const eddy_code *code, uint64_t address) {
  const uint64_t offset = address - code->start + code->offset;
  const Elf64_Shdr *section;
  for (uint64_t i = 0; (section = eddy_section_at(file, i)) != NULL; i++) {
    const bool is_code = (section->sh_flags & SHF_EXECINSTR) != 0;
    if (is_code && offset - section->sh_offset < section->sh_size) return offset - section->sh_offset + section->sh_addr;
  }
  return offset;
}
