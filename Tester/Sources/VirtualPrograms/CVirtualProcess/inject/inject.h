/// The inject layer: makes a traced thread execute system calls that its program does not contain. With these calls it maps the
/// clock page, replaces the functions of the vDSO, adds seccomp filters, and controls cpuid and the action for SIGSEGV.
#ifndef EDDY_INJECT_H
#define EDDY_INJECT_H

#include "../stops/stops.h"
#include "scratch.h"

/// The value of a macro as a string literal.
#define TEXT_OF(macro) QUOTED(macro)
#define QUOTED(text) #text

// MARK: inject.c

/// Continues by `request` to the thread's next stop that is neither the one before a traced call nor an interrupt.
int32_t eddy_advance(int32_t thread, enum __ptrace_request request);

/// Makes a system call in the stopped thread, by the syscall instruction at an address. Returns the call's
/// result.
int64_t eddy_make_call(int32_t thread, uint64_t instruction, int64_t number, const uint64_t arguments[6]);

// MARK: java.c

/// If a process has just executed `java`, adds the options that a simulation needs. In JAVA_TOOL_OPTIONS, they would reach
/// other programs, and the JVM would print them.
void eddy_add_java_options(int32_t process);

// MARK: redirect.c

/// Copies code into a new page, and overwrites the five bytes at `site` with a jump to it. Does nothing if no page is free.
void eddy_redirect_code(int32_t thread, uint64_t site, const void *code, size_t size);

// MARK: vdso.c

/// Makes a system call in a thread that is stopped outside of a call. The model does not decide it. The
/// thread's clock page must be mapped. Returns the call's result.
int64_t eddy_call_unseen(int32_t thread, int64_t number, const uint64_t arguments[6]);

/// Writes to memory that the process itself may not write.
int32_t eddy_write_code(int32_t process, uint64_t address, const void *bytes, size_t count);

/// An entry of a process's auxiliary vector; 0 if it has none of this kind.
uint64_t eddy_auxiliary_value(int32_t process, uint64_t kind);

/// The first half of `eddy_trace_prepare`: finishes the exec, replaces the random bytes, and maps the clock page and the code.
/// Returns an `eddy_clock_kind`, and stores the address of the process's vDSO, or 0 if it has none.
int32_t eddy_prepare_clock(
    int32_t process, const eddy_clock_page *page, int32_t place, const uint8_t random[16], uint64_t *vdso);

/// The second half: redirects the vDSO to the injected code, or else hides it. Returns the final `eddy_clock_kind`.
int32_t eddy_prepare_vdso(int32_t process, uint64_t base, eddy_clock_kind kind);

#endif
