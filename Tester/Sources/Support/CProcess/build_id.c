#define _GNU_SOURCE
#include "CProcess.h"

#include <link.h>
#include <string.h>

static size_t round_up(size_t size, size_t alignment) { return (size + alignment - 1) / alignment * alignment; }

static int read_build_id(struct dl_phdr_info *object, size_t size, void *id) {
  (void)size;
  for (int index = 0; index < object->dlpi_phnum; index++) {
    const ElfW(Phdr) *segment = &object->dlpi_phdr[index];
    if (segment->p_type != PT_NOTE) continue;
    const char *notes = (const char *)(object->dlpi_addr + segment->p_vaddr);
    size_t alignment = segment->p_align == 8 ? 8 : 4;
    for (size_t offset = 0; offset + sizeof(ElfW(Nhdr)) <= segment->p_memsz;) {
      const ElfW(Nhdr) *note = (const void *)(notes + offset);
      size_t content = round_up(offset + sizeof *note + note->n_namesz, alignment);
      bool is_gnu = note->n_namesz == sizeof "GNU" && memcmp(note + 1, "GNU", sizeof "GNU") == 0;
      if (is_gnu && note->n_type == NT_GNU_BUILD_ID && note->n_descsz >= sizeof(uint64_t)) {
        memcpy(id, notes + content, sizeof(uint64_t));
      }
      offset = round_up(content + note->n_descsz, alignment);
    }
  }
  // The executable is the first object, so stop here.
  return 1;
}

uint64_t eddy_build_id(void) {
  uint64_t id = 0;
  dl_iterate_phdr(read_build_id, &id);
  return id;
}
