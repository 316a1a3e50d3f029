/// The memory of another process.
#define _GNU_SOURCE
#include "base.h"
#include "eddy_result.h"

#include <string.h>
#include <sys/uio.h>

int64_t eddy_memory_read(int32_t process, uint64_t address, void *buffer, size_t count) {
  struct iovec local = {buffer, count}, remote = {(void *)address, count};
  return eddy_result_of(process_vm_readv(process, &local, 1, &remote, 1, 0));
}

int64_t eddy_memory_write(int32_t process, uint64_t address, const void *buffer, size_t count) {
  struct iovec local = {(void *)buffer, count}, remote = {(void *)address, count};
  return eddy_result_of(process_vm_writev(process, &local, 1, &remote, 1, 0));
}

eddy_instruction eddy_instruction_at(int32_t process, uint64_t address) {
  uint8_t bytes[6] = {0};
  // The third byte may be on a page that is missing.
  if (eddy_memory_read(process, address, bytes, 6) < 2 && eddy_memory_read(process, address, bytes, 2) < 2) {
    return EDDY_INSTRUCTION_OTHER;
  }
  if (bytes[0] != 0x0F) return EDDY_INSTRUCTION_OTHER;
  if (memcmp(bytes, "\x0F\x31\x48\xC1\xE2\x20", 6) == 0) return EDDY_INSTRUCTION_RDTSC_SHIFT;
  if (bytes[1] == 0x31) return EDDY_INSTRUCTION_RDTSC;
  if (bytes[1] == 0xA2) return EDDY_INSTRUCTION_CPUID;
  return bytes[1] == 0x01 && bytes[2] == 0xF9 ? EDDY_INSTRUCTION_RDTSCP : EDDY_INSTRUCTION_OTHER;
}
