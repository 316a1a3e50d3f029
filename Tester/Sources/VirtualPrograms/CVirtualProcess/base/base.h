/// The lowest layer: thin wrappers around /proc, process memory, descriptors, the CPU and seccomp filters. It makes no ptrace
/// request and keeps no record of traced threads.
///
/// The layers are, from the lowest: base, ptrace, stops, inject, sites, sandbox, and the files at the top. A function may call only
/// its own layer and lower ones.
#ifndef EDDY_BASE_H
#define EDDY_BASE_H

#include "CVirtualProcess.h"

#include <linux/filter.h>

// MARK: procfs.c

/// Reads a file of /proc as a string.
int32_t eddy_read_text(const char *path, char *text, size_t capacity);

/// Writes a whole file that exists. Returns whether that was possible.
bool eddy_write_file(const char *path, const char *text);

/// The id of a thread's process.
int32_t eddy_process_of(int32_t thread);

// MARK: operands.c

/// How far an instruction can write beyond an address of `eddy_operands`.
enum { EDDY_OPERAND_REACH = 112 };

typedef struct {
  /// Includes every address at which the instruction writes.
  uint64_t addresses[9];
  int count;
  /// Whether the instruction is atomic, or `pause`.
  bool synchronizes;
} eddy_operands;

/// Returns false for an instruction that enters the kernel, would notice a single step, or writes at unknown addresses.
bool eddy_decode_operands(const uint8_t code[32], const eddy_registers *registers, eddy_operands *operands);

/// How a thread can go on from an instruction, as far as a single step does not show that.
typedef struct {
  /// The length of a conditional jump or of a repeated string instruction; otherwise 0.
  int length;
  bool is_jump, is_call, is_indirect_jump;
  /// From the end of the jump to its target.
  int32_t distance;
} eddy_flow;

eddy_flow eddy_decode_flow(const uint8_t code[32]);

/// Whether an instruction seems to access memory that is neither on the stack nor thread-local.
bool eddy_decode_shared_access(const uint8_t code[32]);

// MARK: symbols.c

typedef struct {
  const char *name, *path;
  /// Its place in the process, and its offset in the file.
  uint64_t address, size, offset;
} eddy_function;

typedef void (*eddy_function_visitor)(const eddy_function *function, void *context);

/// Visits each executable mapping of a file, as a function with an empty name, and then the functions in it.
void eddy_visit_functions(int32_t process, eddy_function_visitor visit, void *context);

// MARK: cpu.c

/// ARCH_SET_CPUID of arch_prctl.
enum { SET_CPUID = 0x1012 };

/// Makes cpuid raise a signal in this thread, or not, as it does in the thread that runs next. The reason is that of
/// `eddy_give_up_counter`, without which this does nothing. The next cpuid here allows it again.
void eddy_match_cpuid(bool is_refused);

// MARK: bpf.c

/// The description of a seccomp filter.
typedef struct {
  const eddy_rule *rules;
  int32_t rule_count;
  /// Whether calls of other architectures than x86-64 fail with ENOSYS. A process's first filter needs this check, because
  /// those calls have other numbers.
  bool checks_architecture;
  /// If not 0, a matching call is notified instead of stopped, unless the upper half of its sixth argument has this value.
  uint32_t notifies_unless;
} eddy_filter;

/// Assembles a filter. Returns the number of instructions; E2BIG if they do not fit, EINVAL for a malformed rule. It allocates
/// no memory, so a forked child may call it.
int32_t eddy_filter_assemble(const eddy_filter *filter, struct sock_filter *code, size_t capacity);

/// Installs a filter in this thread. Returns -1 with errno set if that is not possible.
int eddy_filter_install(const eddy_filter *filter);

/// Writes a filter into at most `size` bytes of another process, as a `struct sock_fprog` followed by the instructions.
int32_t eddy_filter_write(const eddy_filter *filter, int32_t process, uint64_t address, size_t size);

/// Initializers of rules that stop a call: always, or if the lower half of an argument has a value.
#define EDDY_STOP_AT(call) {.number = (call)}
#define EDDY_STOP_IF(call, argument, value) \
  {.number = (call), .test_count = 1, .tests = {{2 * (argument), UINT32_MAX, (value), (value)}}}

static inline bool eddy_test_passes(const eddy_test *test, const eddy_call *call) {
  uint32_t value = (uint32_t)(call->arguments[test->word / 2] >> (test->word % 2 * 32)) & test->mask;
  return test->low <= value && value <= test->high;
}

/// Whether a filter with these rules stops a call. It is inline because it runs at every stop.
__attribute__((unused)) static inline bool eddy_rules_have(const eddy_rule *rules, int count, const eddy_call *call) {
  for (int i = 0; i < count; i++) {
    if (call->number != rules[i].number) continue;
    int passed = 0;
    while (passed < rules[i].test_count && eddy_test_passes(&rules[i].tests[passed], call)) passed++;
    if (passed == rules[i].test_count) return rules[i].error == 0;
  }
  return false;
}

#endif
