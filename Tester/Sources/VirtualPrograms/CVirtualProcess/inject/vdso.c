/// The clock page, and the injected code that replaces the functions of the vDSO.
#define _GNU_SOURCE
#include "CEventLoop.h"
#include "CVirtualProcess.h"
#include "eddy_result.h"
#include "inject.h"

#include <elf.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/auxv.h>
#include <sys/mman.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <unistd.h>

#if EDDY_VIRTUAL_TIME

#ifndef MAP_FIXED_NOREPLACE
#define MAP_FIXED_NOREPLACE 0x100000
#endif

// MARK: The code of the page

/// Address of the code: the page after the clock's.
static const uint64_t CODE = EDDY_SCRATCH_ADDRESS(code);

// The functions that replace those of the vDSO. Registers as in the C calling convention: rdi and rsi have the
// arguments, rax, rcx, rdx, rsi, rdi and r8 to r11 may be changed. Threads of a process run one at a time, so the clock needs
// no atomic instruction.
// r9 is the number of the function's system call, which page_call makes when the clock must not advance any more.

/// Leaves the monotonic clock's reading in rax and the page's address in r8, and advances the clock. `ClockPage` explains
/// the countdown. It starts over unless the stack pointer is that of the read before last, as in a loop that measures
/// something. The two words after `eddy_clock_page` hold those pointers.
#define READ_CLOCK \
  "  movabsq $" TEXT_OF(EDDY_CLOCK_PAGE_ADDRESS) ", %r8\n" \
  "  movq (%r8), %rax\n" \
  "  cmpq 16(%r8), %rax\n" \
  "  jge page_call\n" \
  "  addq 24(%r8), %rax\n" \
  "  movq 48(%r8), %rcx\n" \
  "  cmpq 56(%r8), %rsp\n" \
  "  movq %rsp, 48(%r8)\n" \
  "  movq %rcx, 56(%r8)\n" \
  "  je 8f\n" \
  "  movq $11, 32(%r8)\n" \
  "8: decq 32(%r8)\n" \
  "  jg 9f\n" \
  "  movq $5, 32(%r8)\n" \
  "  addq $1009, %rax\n" \
  "9: movq %rax, (%r8)\n"

/// Makes the monotonic clock's reading in rax the wall clock's, and advances the clock by `ClockPage.wallStep`.
#define ADD_WALL_CLOCK \
  "  addq $1000, (%r8)\n" \
  "  addq 8(%r8), %rax\n"

/// Divides nanoseconds in rax: leaves seconds there and the rest in rdx.
#define DIVIDE_BY_BILLION \
  "  xorl %edx, %edx\n" \
  "  movl $1000000000, %ecx\n" \
  "  divq %rcx\n"

__asm__(
    ".pushsection .rodata\n"
    ".balign 16\n"
    ".globl eddy_page_code\n"
    "eddy_page_code:\n"

    // int clock_gettime(clockid_t, struct timespec *)
    "page_clock_gettime:\n"
    "  movl $228, %r9d\n"
    "  xorl %r10d, %r10d\n"
    "  testl %edi, %edi\n"
    "  je 2f\n"
    "  cmpl $5, %edi\n"
    "  je 2f\n"
    "  cmpl $1, %edi\n"
    "  je 1f\n"
    "  cmpl $4, %edi\n"
    "  je 1f\n"
    "  cmpl $6, %edi\n"
    "  je 1f\n"
    "  cmpl $7, %edi\n"
    "  jne page_call\n"
    "1: movl $1, %r10d\n"
    "2:\n"
    READ_CLOCK
    "  testl %r10d, %r10d\n"
    "  jne 3f\n"
    ADD_WALL_CLOCK
    "3:\n"
    DIVIDE_BY_BILLION
    "  movq %rax, (%rsi)\n"
    "  movq %rdx, 8(%rsi)\n"
    "  xorl %eax, %eax\n"
    "  ret\n"

    // Makes the system call r9 with the arguments as they are.
    "page_call:\n"
    "  movl %r9d, %eax\n"
    "page_instruction:\n"
    "  syscall\n"
    "  ret\n"

    // int gettimeofday(struct timeval *, struct timezone *)
    "page_gettimeofday:\n"
    "  movl $96, %r9d\n"
    "  testq %rsi, %rsi\n"
    "  jne page_call\n"
    "  testq %rdi, %rdi\n"
    "  je page_call\n"
    READ_CLOCK ADD_WALL_CLOCK DIVIDE_BY_BILLION
    "  movq %rax, (%rdi)\n"
    "  movl %edx, %eax\n"
    "  xorl %edx, %edx\n"
    "  movl $1000, %ecx\n"
    "  divl %ecx\n"
    "  movq %rax, 8(%rdi)\n"
    "  xorl %eax, %eax\n"
    "  ret\n"

    // time_t time(time_t *)
    "page_time:\n"
    "  movl $201, %r9d\n"
    READ_CLOCK
    "  addq 8(%r8), %rax\n"
    DIVIDE_BY_BILLION
    "  testq %rdi, %rdi\n"
    "  je 1f\n"
    "  movq %rax, (%rdi)\n"
    "1: ret\n"

    // int clock_getres(clockid_t, struct timespec *), int getcpu(unsigned *, unsigned *, void *)
    "page_clock_getres:\n"
    "  movl $229, %r9d\n"
    "  jmp page_call\n"
    "page_getcpu:\n"
    "  xorl %eax, %eax\n"
    "  testq %rdi, %rdi\n"
    "  je 1f\n"
    "  movl %eax, (%rdi)\n"
    "1: testq %rsi, %rsi\n"
    "  je 2f\n"
    "  movl %eax, (%rsi)\n"
    "2: ret\n"

    // Any other function: the C library then makes the system call.
    "page_other:\n"
    "  movq $-38, %rax\n"
    "  ret\n"

    // Path of the clocks' memory: the first process of the namespace has it open as descriptor 0.
    "page_memory: .asciz \"/proc/1/fd/0\"\n"
    // The same for a service, whose users may not look into that process.
    "page_service_memory: .asciz \"" EDDY_SERVICE_CLOCKS "\"\n"
    ".globl eddy_page_code_end\n"
    "eddy_page_code_end:\n"
    // Fails to assemble if the code has outgrown its part of the page.
    ".org eddy_page_code + " TEXT_OF(EDDY_SCRATCH_CODE_SIZE) "\n"
    ".popsection\n");

extern const uint8_t eddy_page_code[], eddy_page_code_end[];
extern const uint8_t page_clock_gettime[], page_gettimeofday[], page_time[], page_clock_getres[], page_getcpu[],
    page_other[], page_memory[], page_service_memory[], page_instruction[];

/// Address in a traced program of a place in the code.
static uint64_t address_of(const uint8_t *code) { return CODE + (uint64_t)(code - eddy_page_code); }

// MARK: The functions of the vDSO

/// A function of the vDSO, by its offset, and the address of its replacement.
typedef struct {
  uint64_t offset;
  uint64_t replacement;
} replacement;

enum { MAXIMUM_FUNCTIONS = 32 };

static replacement functions[MAXIMUM_FUNCTIONS];
static int function_count = -1;

/// The code in the page for a function of the vDSO.
static uint64_t code_for(const char *name) {
  static const struct {
    const char *name;
    const uint8_t *code;
  } known[] = {
      {"clock_gettime", page_clock_gettime}, {"gettimeofday", page_gettimeofday}, {"time", page_time},
      {"clock_getres", page_clock_getres},   {"getcpu", page_getcpu},
  };
  const uint8_t *code = page_other;
  for (size_t i = 0; i < sizeof known / sizeof *known; i++) {
    if (strncmp(name, "__vdso_", 7) == 0 && strcmp(name + 7, known[i].name) == 0) code = known[i].code;
  }
  return address_of(code);
}

/// Finds the functions of the vDSO, which is the same in every process.
static void find_functions(void) {
  function_count = 0;
  const uint8_t *base = (const uint8_t *)getauxval(AT_SYSINFO_EHDR);
  if (base == NULL) return;
  const Elf64_Ehdr *header = (const Elf64_Ehdr *)base;
  const Elf64_Shdr *sections = (const Elf64_Shdr *)(base + header->e_shoff);
  for (int i = 0; i < header->e_shnum; i++) {
    if (sections[i].sh_type != SHT_DYNSYM) continue;
    const Elf64_Sym *symbols = (const Elf64_Sym *)(base + sections[i].sh_offset);
    const char *names = (const char *)base + sections[sections[i].sh_link].sh_offset;
    size_t count = sections[i].sh_size / sizeof *symbols;
    for (size_t j = 0; j < count && function_count < MAXIMUM_FUNCTIONS; j++) {
      const char *name = names + symbols[j].st_name;
      // The other names, without the prefix, are aliases of these.
      if (ELF64_ST_TYPE(symbols[j].st_info) != STT_FUNC || strncmp(name, "__vdso_", 7) != 0) continue;
      functions[function_count++] = (replacement){symbols[j].st_value, code_for(name)};
    }
  }
}

// MARK: Preparing a program

/// The auxiliary vector that the kernel gives a new program: pairs of a kind and a value.
typedef struct {
  uint64_t pairs[128];
  int count;
} auxiliary_vector;

static int32_t read_auxiliary_vector(int32_t process, auxiliary_vector *vector) {
  char path[64];
  snprintf(path, sizeof path, "/proc/%d/auxv", process);
  int file = open(path, O_RDONLY | O_CLOEXEC);
  if (file < 0) return -errno;
  int64_t count = eddy_read(file, vector->pairs, sizeof vector->pairs);
  close(file);
  vector->count = count < 0 ? 0 : (int)(count / 16);
  return count < 0 ? (int32_t)count : 0;
}

static uint64_t value_of(const auxiliary_vector *vector, uint64_t kind) {
  for (int i = 0; i < vector->count; i++) {
    if (vector->pairs[2 * i] == kind) return vector->pairs[2 * i + 1];
  }
  return 0;
}

uint64_t eddy_auxiliary_value(int32_t process, uint64_t kind) {
  auxiliary_vector vector;
  return read_auxiliary_vector(process, &vector) < 0 ? 0 : value_of(&vector, kind);
}

int32_t eddy_write_code(int32_t process, uint64_t address, const void *bytes, size_t count) {
  char path[64];
  snprintf(path, sizeof path, "/proc/%d/mem", process);
  int file = open(path, O_RDWR | O_CLOEXEC);
  if (file < 0) return -errno;
  int32_t result = (int32_t)eddy_result_of(pwrite(file, bytes, count, (off_t)address));
  close(file);
  return result < 0 ? result : result == (int32_t)count ? 0 : -EIO;
}

/// Maps memory of the program's own for the clock and the code, by an instruction in place of the program's next one.
static bool map_pages(int32_t process) {
  eddy_registers registers;
  uint8_t saved[2];
  static const uint8_t instruction[2] = {0x0F, 0x05};
  const uint64_t arguments[6] = {
      EDDY_CLOCK_PAGE, EDDY_INJECTED_PAGES * EDDY_PAGE_SIZE, PROT_READ | PROT_WRITE | PROT_EXEC,
      MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED_NOREPLACE, (uint64_t)-1, 0};
  if (eddy_trace_get_registers(process, &registers) < 0) return false;
  if (eddy_memory_read(process, registers.rip, saved, sizeof saved) != sizeof saved) return false;
  if (eddy_write_code(process, registers.rip, instruction, sizeof instruction) < 0) return false;
  int64_t result = eddy_make_call(process, registers.rip, SYS_mmap, arguments);
  return eddy_write_code(process, registers.rip, saved, sizeof saved) == 0 && result == (int64_t)EDDY_CLOCK_PAGE;
}

static bool write_clock(int32_t process, const eddy_clock_page *page) {
  return eddy_memory_write(process, EDDY_CLOCK_PAGE, page, sizeof *page) == sizeof *page;
}

/// Maps the page of the tracer's memory in place of the program's own. Returns whether that succeeded; if not, the
/// program has its own as before.
static bool share_clock(int32_t process, const eddy_clock_page *page, int32_t place) {
  const uint64_t instruction = address_of(page_instruction);
  const eddy_tracee *tracee = eddy_tracee_find(process);
  const uint8_t *path = tracee != NULL && tracee->family->is_service ? page_service_memory : page_memory;
  const uint64_t name[6] = {(uint64_t)AT_FDCWD, address_of(path), O_RDWR | O_CLOEXEC | O_NOCTTY};
  int64_t memory = eddy_make_call(process, instruction, SYS_openat, name);
  if (memory < 0) return false;
  uint64_t mapping[6] = {
      EDDY_CLOCK_PAGE, EDDY_PAGE_SIZE, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_FIXED, (uint64_t)memory,
      (uint64_t)place * EDDY_PAGE_SIZE};
  int64_t address = eddy_make_call(process, instruction, SYS_mmap, mapping);
  const uint64_t closing[6] = {(uint64_t)memory};
  eddy_make_call(process, instruction, SYS_close, closing);
  // If /proc is not that of the namespace, something else is open there.
  eddy_clock_page shown;
  if (address == (int64_t)EDDY_CLOCK_PAGE &&
      eddy_memory_read(process, EDDY_CLOCK_PAGE, &shown, sizeof shown) == sizeof shown &&
      memcmp(&shown, page, sizeof shown) == 0) {
    return true;
  }
  mapping[3] = MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED;
  mapping[4] = (uint64_t)-1, mapping[5] = 0;
  eddy_make_call(process, instruction, SYS_mmap, mapping);
  write_clock(process, page);
  return false;
}

/// Maps and fills the pages of the clock and its code.
static eddy_clock_kind map_clock(int32_t process, const eddy_clock_page *page, int32_t place) {
  int64_t size = eddy_page_code_end - eddy_page_code;
  if (!map_pages(process) || eddy_memory_write(process, CODE, eddy_page_code, (size_t)size) != size) {
    return EDDY_CLOCK_MISSING;
  }
  if (place >= 0 && share_clock(process, page, place)) return EDDY_CLOCK_SHARED;
  return write_clock(process, page) ? EDDY_CLOCK_OWN : EDDY_CLOCK_MISSING;
}

/// Makes each function of the vDSO jump to its replacement.
static bool replace_functions(int32_t process, uint64_t base) {
  // One write for all functions, because each write opens a file in /proc.
  uint8_t code[4 * EDDY_PAGE_SIZE];
  size_t size = 0;
  for (int i = 0; i < function_count; i++) size = functions[i].offset + 12 > size ? functions[i].offset + 12 : size;
  if (size > sizeof code) return false;
  memcpy(code, (const void *)getauxval(AT_SYSINFO_EHDR), size);
  for (int i = 0; i < function_count; i++) {
    // movabs $replacement, %rax; jmp *%rax
    uint8_t jump[12] = {0x48, 0xB8, 0, 0, 0, 0, 0, 0, 0, 0, 0xFF, 0xE0};
    memcpy(jump + 2, &functions[i].replacement, 8);
    memcpy(code + functions[i].offset, jump, sizeof jump);
  }
  return eddy_write_code(process, base, code, size) == 0;
}

/// Hides the vDSO: the program makes system calls instead.
static int32_t hide_functions(int32_t process) {
  eddy_registers registers;
  int32_t result = eddy_trace_get_registers(process, &registers);
  if (result < 0) return result;
  // On the stack: the count of arguments, the arguments, null, the environment, null, the auxiliary vector.
  uint64_t address = registers.rsp + 8, word = 0;
  for (int nulls = 0; nulls < 2; address += 8) {
    if (eddy_memory_read(process, address, &word, 8) != 8) return -EFAULT;
    if (word == 0) nulls++;
  }
  for (;; address += 16) {
    if (eddy_memory_read(process, address, &word, 8) != 8) return -EFAULT;
    if (word == AT_NULL) return 0;
    if (word == AT_SYSINFO_EHDR) break;
  }
  word = AT_IGNORE;
  return eddy_memory_write(process, address, &word, 8) == 8 ? 0 : -EFAULT;
}

int64_t eddy_call_unseen(int32_t thread, int64_t number, const uint64_t arguments[6]) {
  return eddy_make_call(thread, address_of(page_instruction), number, arguments);
}

int32_t eddy_prepare_clock(
    int32_t process, const eddy_clock_page *page, int32_t place, const uint8_t random[16], uint64_t *vdso) {
  if (function_count < 0) find_functions();
  // At the event of exec the kernel has yet to set the registers: that is done at the call's end.
  int32_t result = eddy_advance(process, PTRACE_SYSCALL);
  if (result < 0) return result;
  auxiliary_vector vector;
  result = read_auxiliary_vector(process, &vector);
  if (result < 0) return result;
  uint64_t bytes = value_of(&vector, AT_RANDOM);
  *vdso = value_of(&vector, AT_SYSINFO_EHDR);
  if (bytes != 0) eddy_memory_write(process, bytes, random, 16);
  return map_clock(process, page, place);
}

int32_t eddy_prepare_vdso(int32_t process, uint64_t base, eddy_clock_kind kind) {
  if (base == 0) return kind;
  if (kind != EDDY_CLOCK_MISSING && replace_functions(process, base)) return kind;
  int32_t result = hide_functions(process);
  return result < 0 ? result : EDDY_CLOCK_MISSING;
}

#endif
