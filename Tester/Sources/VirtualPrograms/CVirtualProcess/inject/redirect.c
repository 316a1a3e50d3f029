/// Replaces an instruction of a program with a jump to injected code.
#define _GNU_SOURCE
#include "inject.h"

#include <string.h>
#include <sys/mman.h>
#include <sys/syscall.h>

#if EDDY_VIRTUAL_TIME

static bool write_jump(int32_t thread, uint64_t from, uint64_t to) {
  uint8_t code[5] = {0xE9};
  const uint32_t distance = (uint32_t)(to - from - sizeof code);
  memcpy(code + 1, &distance, sizeof distance);
  return eddy_write_code(thread, from, code, sizeof code) == 0;
}

/// A page that may be free, within the 2 GiB that a jump reaches.
static uint64_t page_near(uint64_t site, uint64_t attempt) {
  // A program that is not position-independent starts at 2 or 4 MiB, and its heap needs the addresses above it.
  if (site < 3 << 29) return (1 << 20) + (site + attempt) % 256 * EDDY_PAGE_SIZE;
  return site - site % EDDY_PAGE_SIZE - (1 << 30) - (attempt << 26);
}

void eddy_redirect_code(int32_t thread, uint64_t site, const void *code, size_t size) {
  for (uint64_t attempt = 0; attempt < 8; attempt++) {
    const uint64_t page = page_near(site, attempt);
    const uint64_t arguments[6] = {
        page, EDDY_PAGE_SIZE, PROT_READ | PROT_EXEC, MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED_NOREPLACE, (uint64_t)-1, 0};
    if (eddy_call_unseen(thread, SYS_mmap, arguments) != (int64_t)page) continue;
    if (eddy_write_code(thread, page, code, size) < 0 || !write_jump(thread, site, page)) {
      eddy_call_unseen(thread, SYS_munmap, arguments);
    }
    return;
  }
}

#endif
