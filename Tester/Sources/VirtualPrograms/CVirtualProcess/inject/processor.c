#define _GNU_SOURCE
#include "CVirtualProcess.h"
#include "eddy_result.h"
#include "inject.h"

#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#if EDDY_VIRTUAL_TIME

#include <cpuid.h>

/// Bits of an answer that a program must not see, as what they stand for differs from run to run.
typedef struct {
  uint32_t leaf;
  uint32_t eax, ebx, ecx, edx;
} hidden_bits;

static const hidden_bits hidden[] = {
    // The number of the processor, and rdrand.
    {.leaf = 1, .ebx = 0xFF000000, .ecx = 1U << 30},
    // Transactions in memory (hle, rtm), which end at any time, and rdseed; waiting for the real counter (umwait), and
    // rdpid.
    {.leaf = 7, .ebx = 1U << 4 | 1U << 11 | 1U << 18, .ecx = 1U << 5 | 1U << 22},
    // The number of the processor.
    {.leaf = 0xB, .edx = ~0U},
    {.leaf = 0x1F, .edx = ~0U},
    {.leaf = 0x8000001E, .eax = ~0U},
};

/// An answer of the real instruction. In a virtual machine that takes longer than all else here.
typedef struct {
  uint32_t leaf, part;
  uint32_t answer[4];
} known_answer;

void eddy_answer_cpuid(eddy_registers *registers) {
  static known_answer known[128];
  static size_t count;
  uint32_t leaf = (uint32_t)registers->rax, part = (uint32_t)registers->rcx;
  known_answer *found = known;
  while (found < known + count && (found->leaf != leaf || found->part != part)) found++;
  if (found == known + count) {
    // The last place is for those that have none.
    if (count < sizeof known / sizeof *known - 1) count++;
    *found = (known_answer){.leaf = leaf, .part = part};
    uint32_t *answer = found->answer;
    __cpuid_count(leaf, part, answer[0], answer[1], answer[2], answer[3]);
    for (size_t i = 0; i < sizeof hidden / sizeof *hidden; i++) {
      if (hidden[i].leaf != leaf || (leaf == 7 && part != 0)) continue;
      answer[0] &= ~hidden[i].eax, answer[1] &= ~hidden[i].ebx;
      answer[2] &= ~hidden[i].ecx, answer[3] &= ~hidden[i].edx;
    }
  }
  registers->rax = found->answer[0], registers->rbx = found->answer[1];
  registers->rcx = found->answer[2], registers->rdx = found->answer[3];
}

int32_t eddy_trace_refuse_cpuid(int32_t thread) {
  static _Thread_local bool is_unsupported;
  if (is_unsupported) return -ENODEV;
  const uint64_t arguments[6] = {SET_CPUID, 0};
  int32_t result = (int32_t)eddy_call_unseen(thread, SYS_arch_prctl, arguments);
  is_unsupported = result == -ENODEV;
  eddy_tracee *tracee = eddy_tracee_find(thread);
  if (result == 0 && tracee != NULL) tracee->refuses_cpuid = true;
  return result;
}

int32_t eddy_trace_restore_fault_action(int32_t thread, int32_t signal, const void *action) {
  const uint64_t place = EDDY_SCRATCH_ADDRESS(fault_action);
  const size_t size = EDDY_SCRATCH_SIZE(fault_action);
  if (eddy_memory_write(thread, place, action, size) != (int64_t)size) return -EFAULT;
  const uint64_t arguments[6] = {(uint64_t)signal, place, 0, sizeof(uint64_t)};
  int64_t result = eddy_call_unseen(thread, SYS_rt_sigaction, arguments);
  uint64_t mask = 0;
  if (result == 0) result = eddy_ptrace(PTRACE_GETSIGMASK, thread, sizeof mask, &mask);
  if (*(const sighandler_t *)action != SIG_IGN) mask |= 1ULL << (signal - 1);
  if (result == 0) result = eddy_ptrace(PTRACE_SETSIGMASK, thread, sizeof mask, &mask);
  return (int32_t)result;
}

typedef struct {
  int32_t process;
  bool is_replaced;
} random_device;

static void replace_if_random_device(const eddy_function *function, void *context) {
  // push %rax; mov %rsp, %rdi; push $4; pop %rsi; xor %edx, %edx; mov $SYS_getrandom, %eax; syscall; pop %rax; ret
  static const uint8_t code[] = {0x50, 0x48, 0x89, 0xE7, 0x6A, 4, 0x5E, 0x31, 0xD2, 0xB8, 0x3E, 1, 0, 0, 0x0F, 0x05, 0x58, 0xC3};
  random_device *device = context;
  if (function->size < sizeof code || strcmp(function->name, "_ZNSt13random_device9_M_getvalEv") != 0) return;
  device->is_replaced = eddy_write_code(device->process, function->address, code, sizeof code) == 0;
}

bool eddy_replace_random_device(int32_t process) {
  random_device device = {.process = process};
  eddy_visit_functions(process, replace_if_random_device, &device);
  return device.is_replaced;
}

#endif

bool eddy_program_asks_processor(int32_t process) {
  // The search reads all symbols of the executable, and a run starts the same few executables many times.
  enum { CAPACITY = 16 };
  static _Thread_local struct {
    struct stat status;
    bool asks;
  } known[CAPACITY];
  static _Thread_local unsigned count;
  char path[64];
  snprintf(path, sizeof path, "/proc/%d/exe", process);
  struct stat status;
  if (stat(path, &status) < 0) return false;
  for (unsigned i = 0; i < CAPACITY && i < count; i++) {
    const struct stat *old = &known[i].status;
    if (old->st_dev == status.st_dev && old->st_ino == status.st_ino && old->st_size == status.st_size &&
        old->st_ctim.tv_sec == status.st_ctim.tv_sec && old->st_ctim.tv_nsec == status.st_ctim.tv_nsec) {
      return known[i].asks;
    }
  }
  const unsigned slot = count++ % CAPACITY;
  known[slot].status = status;
  return known[slot].asks = eddy_file_has_symbol(path, "_ZNSt13random_device");
}
