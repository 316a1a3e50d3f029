/// The injected code for stat(2). See eddy_status.h.
#define _GNU_SOURCE
#include "eddy_status.h"
#include "inject.h"

#include <string.h>
#include <sys/mman.h>
#include <sys/syscall.h>

#if EDDY_VIRTUAL_TIME

/// Leaves room below it for all clock pages.
#define CACHE_ADDRESS (EDDY_CLOCK_PAGE_ADDRESS + 0x1000000)

// Replaces `mov $NUMBER, %eax` before a syscall instruction. Hits depend on real inode numbers, so a hit and a miss leave the same
// registers and stack. After 63 calls in a row the original instruction runs, so that the tracer can charge a loop for its time.
__asm__(
    ".pushsection .rodata\n"
    ".balign 16\n"
    "status_code:\n"
    "  movl status_number(%rip), %eax\n"
    "  movabsq $" TEXT_OF(CACHE_ADDRESS) ", %r11\n"
    "  cmpq $63, (%r11)\n"
    "  jb 1f\n"
    "  jmp *status_instruction(%rip)\n"
    "1: incq (%r11)\n"
    // Skips the red zone.
    "  leaq -128(%rsp), %rsp\n"
    "  pushq %rdi; pushq %rsi; pushq %r9\n"
    "  movabsq $" TEXT_OF(EDDY_STATUS_PASSES) ", %r9\n"
    "  syscall\n"
    "  xorl %r9d, %r9d\n"
    "  testq %rax, %rax\n"
    "  jnz 5f\n"
    // rsi is the result, and rdi the entry.
    "  cmpl $" TEXT_OF(SYS_newfstatat) ", status_number(%rip)\n"
    "  cmoveq %rdx, %rsi\n"
    "  imull $" TEXT_OF(EDDY_STATUS_DEVICE_FACTOR) ", (%rsi), %ecx\n"
    "  addl 8(%rsi), %ecx\n"
    "  andl $" TEXT_OF(EDDY_STATUS_ENTRY_COUNT) " - 1, %ecx\n"
    "  imull $" TEXT_OF(EDDY_STATUS_ENTRY_SIZE) ", %ecx\n"
    "  movabsq $" TEXT_OF(CACHE_ADDRESS) " + 4096, %rdi\n"
    "  addq %rcx, %rdi\n"
    // Compares and copies 120 bytes. The rest of the struct is padding.
    "  xorl %ecx, %ecx\n"
    "2: movq (%rsi,%rcx), %r11\n"
    "  cmpq (%rdi,%rcx), %r11\n"
    "  jne 4f\n"
    "  addl $8, %ecx\n"
    "  cmpl $120, %ecx\n"
    "  jb 2b\n"
    "3: movq " TEXT_OF(EDDY_STATUS_ENTRY_SIZE) " / 2 - 8(%rdi,%rcx), %r11\n"
    "  movq %r11, -8(%rsi,%rcx)\n"
    "  subl $8, %ecx\n"
    "  jnz 3b\n"
    "  jmp 5f\n"
    "4: movq 16(%rsp), %rdi; movq 8(%rsp), %rsi\n"
    "  movl status_number(%rip), %eax\n"
    "  movabsq $" TEXT_OF(EDDY_STATUS_MISSED) ", %r9\n"
    "  syscall\n"
    "5: popq %r9; popq %rsi; popq %rdi\n"
    "  leaq 128(%rsp), %rsp\n"
    "  xorl %ecx, %ecx; xorl %r11d, %r11d\n"
    "  jmp *status_continuation(%rip)\n"
    ".org status_code + 256\n"
    "status_number: .quad 0\n"
    "status_instruction: .quad 0\n"
    "status_continuation: .quad 0\n"
    ".popsection\n");

typedef struct {
  uint8_t code[256];
  uint64_t number, instruction, continuation;
} status_page;

extern const uint8_t status_code[256] __attribute__((visibility("hidden")));

/// With an old size of 0, mremap(2) maps the file of a shared page once more. That needs neither a path nor a descriptor.
static bool map_cache(int32_t thread, uint64_t distance) {
  const uint64_t start = CACHE_ADDRESS - distance;
  const uint64_t arguments[6] = {EDDY_CLOCK_PAGE, 0, distance + EDDY_STATUS_CACHE_SIZE, MREMAP_MAYMOVE | MREMAP_FIXED, start};
  if (eddy_call_unseen(thread, SYS_mremap, arguments) != (int64_t)start) return false;
  // The clock pages would count against the limit of mlockall(2).
  return eddy_call_unseen(thread, SYS_munmap, (uint64_t[6]){start, distance}) == 0;
}

void eddy_status_redirect(int32_t thread, int64_t distance) {
  const eddy_tracee *tracee = eddy_tracee_find(thread);
  eddy_registers registers;
  // A seccomp filter of the program could forbid the injected calls.
  if (tracee == NULL || tracee->family->is_exposed || eddy_trace_get_registers(thread, &registers) < 0) return;
  // mov $NUMBER, %eax; syscall
  uint8_t usual[7] = {0xB8, [5] = 0x0F, 0x05}, found[7];
  memcpy(usual + 1, &registers.orig_rax, 4);
  const uint64_t site = registers.rip - sizeof usual;
  if (eddy_memory_read(thread, site, found, sizeof found) != sizeof found || memcmp(found, usual, sizeof usual) != 0) return;
  status_page page = {.number = registers.orig_rax, .instruction = registers.rip - 2, .continuation = registers.rip};
  memcpy(page.code, status_code, sizeof page.code);
  if (map_cache(thread, (uint64_t)distance)) eddy_redirect_code(thread, site, &page, sizeof page);
}

#endif
