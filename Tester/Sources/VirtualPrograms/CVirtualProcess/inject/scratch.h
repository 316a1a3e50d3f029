/// The layout of the page that follows the clock page in every traced process. It holds the injected code, and the data that
/// injected system calls point to. This header declares no function, so any layer may include it.
#ifndef EDDY_SCRATCH_H
#define EDDY_SCRATCH_H

#include "CVirtualProcess.h"

#include <linux/filter.h>

/// A macro, because the assembly of vdso.c checks its size against it.
#define EDDY_SCRATCH_CODE_SIZE 1024

typedef struct {
  /// The functions that replace those of the vDSO.
  uint8_t code[EDDY_SCRATCH_CODE_SIZE];
  /// The arguments of the calls that enter a user namespace.
  uint8_t user_arguments[64];
  /// The kernel's `struct sigaction` for SIGSEGV.
  uint8_t fault_action[32];
  union {
    /// A seccomp filter. The kernel copies a filter when it installs it, so all filters use the same space.
    struct {
      struct sock_fprog program;
      struct sock_filter instructions[368];
    } filter;
    /// The code and data that send a descriptor to the tracer.
    uint8_t sender[512];
  };
} eddy_scratch_page;

/// The address of a field in a traced process, and the field's size.
#define EDDY_SCRATCH_ADDRESS(field) (EDDY_CLOCK_PAGE_ADDRESS + EDDY_PAGE_SIZE + offsetof(eddy_scratch_page, field))
#define EDDY_SCRATCH_SIZE(field) sizeof(((eddy_scratch_page *)0)->field)

_Static_assert(EDDY_CLOCK_PAGE_ADDRESS % EDDY_PAGE_SIZE == 0, "The clock page must start at a page boundary.");
_Static_assert(sizeof(eddy_scratch_page) <= EDDY_PAGE_SIZE, "The fields must fit into one page.");
_Static_assert(EDDY_SCRATCH_SIZE(filter.instructions) >= 2048, "An injected filter needs at least 2048 bytes.");

#endif
