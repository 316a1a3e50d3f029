/// Assembles all seccomp filters. Jumps name labels, and the assembler computes the distances.
#define _GNU_SOURCE
#include "base.h"

#include <errno.h>
#include <linux/audit.h>
#include <linux/seccomp.h>
#include <sys/prctl.h>

enum { MAXIMUM_RULES = 256, MAXIMUM_TESTS = 2, ARGUMENT_WORDS = 12 };

// MARK: The assembler

/// A place in the code. BPF jumps only forward, so a label is placed after its uses.
typedef uint16_t label;

/// The label of the instruction that follows a jump.
enum { NEXT = 0 };

/// A rule needs two labels. The third per rule is more than enough for the blocks and the fixed parts.
enum { MAXIMUM_LABELS = 3 * MAXIMUM_RULES };

typedef struct {
  struct sock_filter *code;
  /// `count` continues beyond `capacity`, so that only `resolve` has to report an overflow.
  size_t capacity, count;
  struct { label if_true, if_false; } targets[BPF_MAXINSNS];
  size_t places[MAXIMUM_LABELS];
  label last_label;
} assembler;

static label new_label(assembler *a) { return ++a->last_label; }

static void place(assembler *a, label name) { a->places[name] = a->count; }

static void append(assembler *a, uint16_t operation, uint32_t operand, label if_true, label if_false) {
  size_t index = a->count++;
  if (index >= a->capacity) return;
  a->code[index] = (struct sock_filter){.code = operation, .k = operand};
  a->targets[index].if_true = if_true;
  a->targets[index].if_false = if_false;
}

static void load(assembler *a, uint32_t offset) { append(a, BPF_LD | BPF_W | BPF_ABS, offset, NEXT, NEXT); }

static void keep_bits(assembler *a, uint32_t mask) { append(a, BPF_ALU | BPF_AND | BPF_K, mask, NEXT, NEXT); }

static void finish(assembler *a, uint32_t action) { append(a, BPF_RET | BPF_K, action, NEXT, NEXT); }

static void jump(assembler *a, label target) { append(a, BPF_JMP | BPF_JA, 0, target, NEXT); }

/// A conditional jump, which can skip at most 255 instructions.
static void branch(assembler *a, uint16_t comparison, uint32_t value, label if_true, label if_false) {
  append(a, BPF_JMP | comparison | BPF_K, value, if_true, if_false);
}

static size_t distance(const assembler *a, size_t from, label to) { return to == NEXT ? 0 : a->places[to] - from - 1; }

/// Fills in the distances of all jumps. Returns the number of instructions.
static int32_t resolve(assembler *a) {
  if (a->count > a->capacity) return -E2BIG;
  for (size_t i = 0; i < a->count; i++) {
    size_t if_true = distance(a, i, a->targets[i].if_true), if_false = distance(a, i, a->targets[i].if_false);
    if (a->code[i].code == (BPF_JMP | BPF_JA)) {
      a->code[i].k = (uint32_t)if_true;
    } else if (if_true > UINT8_MAX || if_false > UINT8_MAX) {
      return -E2BIG;
    } else {
      a->code[i].jt = (uint8_t)if_true;
      a->code[i].jf = (uint8_t)if_false;
    }
  }
  return (int32_t)a->count;
}

// MARK: From rules to code

/// The rules are assembled in blocks: the comparisons of the call numbers, then the bodies. A block is short enough for
/// conditional jumps, and a call with a higher number skips it.
enum { RULES_PER_BLOCK = 16 };

typedef struct {
  label bodies[MAXIMUM_RULES];
  label stop, allow;
} rule_labels;

static bool is_valid(const eddy_rule *rule) {
  if (rule->error != EDDY_RULE_IGNORES && (uint32_t)rule->error > SECCOMP_RET_DATA) return false;
  if (rule->test_count < 0 || rule->test_count > MAXIMUM_TESTS) return false;
  for (int i = 0; i < rule->test_count; i++) {
    if (rule->tests[i].word >= ARGUMENT_WORDS) return false;
  }
  return true;
}

/// The index of the first rule from `start` on that has this call number; the rule count if there is none.
static int find_rule(const eddy_filter *filter, uint32_t number, int start) {
  while (start < filter->rule_count && filter->rules[start].number != number) start++;
  return start;
}

static void load_argument_word(assembler *a, uint32_t word) {
  load(a, offsetof(struct seccomp_data, args) + word * sizeof(uint32_t));
}

static void append_test(assembler *a, const eddy_test *test, label failure) {
  load_argument_word(a, test->word);
  if (test->mask != UINT32_MAX) keep_bits(a, test->mask);
  if (test->low == test->high) {
    branch(a, BPF_JEQ, test->low, NEXT, failure);
  } else {
    if (test->low > 0) branch(a, BPF_JGE, test->low, NEXT, failure);
    if (test->high < UINT32_MAX) branch(a, BPF_JGT, test->high, failure, NEXT);
  }
}

/// Appends a rule's tests and its action. A failed test continues at the next rule for the same call.
static void append_body(assembler *a, const eddy_filter *filter, int index, const rule_labels *labels) {
  const eddy_rule *rule = &filter->rules[index];
  label failure = new_label(a);
  place(a, labels->bodies[index]);
  for (int i = 0; i < rule->test_count; i++) append_test(a, &rule->tests[i], failure);
  if (rule->error == 0) {
    jump(a, labels->stop);
  } else {
    finish(a, SECCOMP_RET_ERRNO | (rule->error == EDDY_RULE_IGNORES ? 0 : (uint32_t)rule->error));
  }
  if (rule->test_count == 0) return;
  place(a, failure);
  int next = find_rule(filter, rule->number, index + 1);
  jump(a, next < filter->rule_count ? labels->bodies[next] : labels->allow);
}

static bool always_stops(const eddy_rule *rule) { return rule->test_count == 0 && rule->error == 0; }

/// A call that has no rule must not load an argument: the kernel then caches the verdict, and skips the filter for that call.
static void append_rules(assembler *a, const eddy_filter *filter, const rule_labels *labels) {
  load(a, offsetof(struct seccomp_data, nr));
  for (int start = 0, end; start < filter->rule_count; start = end) {
    end = start + RULES_PER_BLOCK < filter->rule_count ? start + RULES_PER_BLOCK : filter->rule_count;
    label next_block = new_label(a);
    uint32_t highest = 0;
    for (int i = start; i < end; i++) highest = filter->rules[i].number > highest ? filter->rules[i].number : highest;
    branch(a, BPF_JGT, highest, next_block, NEXT);
    for (int i = start; i < end; i++) {
      uint32_t number = filter->rules[i].number;
      if (find_rule(filter, number, 0) == i) branch(a, BPF_JEQ, number, labels->bodies[i], NEXT);
    }
    jump(a, next_block);
    for (int i = start; i < end; i++) {
      if (!always_stops(&filter->rules[i])) append_body(a, filter, i, labels);
    }
    // These share one instruction, because the kernel compiles the filter for each program that the tracer starts.
    for (int i = start; i < end; i++) {
      if (always_stops(&filter->rules[i])) place(a, labels->bodies[i]);
    }
    jump(a, labels->stop);
    place(a, next_block);
  }
  jump(a, labels->allow);
}

static void append_architecture_check(assembler *a) {
  label native = new_label(a);
  load(a, offsetof(struct seccomp_data, arch));
  branch(a, BPF_JEQ, AUDIT_ARCH_X86_64, native, NEXT);
  finish(a, SECCOMP_RET_ERRNO | ENOSYS);
  place(a, native);
}

int32_t eddy_filter_assemble(const eddy_filter *filter, struct sock_filter *code, size_t capacity) {
  if (filter->rule_count > MAXIMUM_RULES) return -E2BIG;
  assembler a = {.code = code, .capacity = capacity < BPF_MAXINSNS ? capacity : BPF_MAXINSNS};
  rule_labels labels;
  labels.stop = new_label(&a);
  labels.allow = new_label(&a);
  for (int i = 0; i < filter->rule_count; i++) {
    if (!is_valid(&filter->rules[i])) return -EINVAL;
    labels.bodies[i] = new_label(&a);
  }
  if (filter->checks_architecture) append_architecture_check(&a);
  append_rules(&a, filter, &labels);
  place(&a, labels.stop);
  if (filter->notifies_unless != 0) {
    load_argument_word(&a, ARGUMENT_WORDS - 1);
    branch(&a, BPF_JEQ, filter->notifies_unless, labels.allow, NEXT);
  }
  finish(&a, filter->notifies_unless != 0 ? SECCOMP_RET_USER_NOTIF : SECCOMP_RET_TRACE);
  place(&a, labels.allow);
  finish(&a, SECCOMP_RET_ALLOW);
  return resolve(&a);
}

// MARK: Installing

int eddy_filter_install(const eddy_filter *filter) {
  struct sock_filter code[BPF_MAXINSNS];
  int32_t count = eddy_filter_assemble(filter, code, BPF_MAXINSNS);
  if (count < 0) return errno = -count, -1;
  struct sock_fprog program = {.len = (unsigned short)count, .filter = code};
  return prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program);
}

int32_t eddy_filter_write(const eddy_filter *filter, int32_t process, uint64_t address, size_t size) {
  struct {
    struct sock_fprog program;
    struct sock_filter code[BPF_MAXINSNS];
  } image = {0};
  int32_t count = eddy_filter_assemble(filter, image.code, (size - sizeof image.program) / sizeof *image.code);
  if (count < 0) return count;
  image.program.len = (unsigned short)count;
  image.program.filter = (struct sock_filter *)(address + sizeof image.program);
  size_t length = sizeof image.program + (size_t)count * sizeof *image.code;
  return eddy_memory_write(process, address, &image, length) == (int64_t)length ? 0 : -EFAULT;
}
