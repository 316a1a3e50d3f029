/// Redirects a frequently executed rdtsc to the clock page, so that it needs no signal.
#define _GNU_SOURCE
#include "inject.h"

#include <string.h>

#if EDDY_VIRTUAL_TIME

// Does what `rdtsc; shl $32, %rdx` does. A loop without system calls uses up the countdown of the locks, and then gets the signal.
__asm__(
    ".pushsection .rodata\n"
    ".balign 16\n"
    "counter_code:\n"
    "  movabsq $" TEXT_OF(EDDY_CLOCK_PAGE_ADDRESS) ", %rdx\n"
    "  decq 40(%rdx)\n"
    "  jg 1f\n"
    "  rdtsc\n"
    "  jmp 2f\n"
    "1: addq $101, (%rdx)\n"
    "  movl (%rdx), %eax\n"
    "  movl 4(%rdx), %edx\n"
    "2: shlq $32, %rdx\n"
    "  jmp *counter_code+48(%rip)\n"
    ".org counter_code + 48\n"
    ".popsection\n");

extern const uint8_t counter_code[48] __attribute__((visibility("hidden")));

void eddy_trace_redirect_counter(int32_t thread, uint64_t site) {
  struct {
    uint8_t code[sizeof counter_code];
    uint64_t continuation;
  } page = {.continuation = site + 6};
  memcpy(page.code, counter_code, sizeof page.code);
  eddy_redirect_code(thread, site, &page, sizeof page);
}

#endif
