/// Calls the C API of a traced CPython. See eddy_python.h.
#define _GNU_SOURCE
#include "eddy_python.h"
#include "sites.h"

#include <stdio.h>
#include <string.h>

#if EDDY_VIRTUAL_TIME

// MARK: Finding the interpreter

typedef struct {
  const eddy_code *code;
  eddy_python *python;
} search;

static void match_function(const char *name, const Elf64_Sym *symbol, const Elf64_Shdr *section, void *context) {
  const search *in = context;
  const uint64_t offset = symbol->st_value - section->sh_addr + section->sh_offset - in->code->offset;
  if (name[0] == '_' && strcmp(name, "_Py_MergeZeroLocalRefcount") == 0) in->python->is_free_threaded = true;
  if (name[0] != 'P' || offset >= in->code->end - in->code->start) return;
  const uint64_t address = in->code->start + offset;
  if (strcmp(name, "Py_IsInitialized") == 0) in->python->is_initialized = address;
  if (strcmp(name, "PyRun_SimpleStringFlags") == 0) in->python->run_string = address;
  if (strcmp(name, "Py_AddPendingCall") == 0) in->python->add_pending_call = address;
  if (strcmp(name, "PyGILState_Ensure") == 0) in->python->take_gil = address;
  if (strcmp(name, "PyGILState_Release") == 0) in->python->release_gil = address;
  if (strcmp(name, "PyFrame_GetLasti") == 0) in->python->has_sites = true;
}

eddy_python eddy_python_find(int32_t process) {
  eddy_python python = {0};
  const eddy_code_map map = eddy_read_code_map(process);
  // An optimizer such as BOLT spreads the functions over several mappings.
  for (size_t i = 0; i < map.count; i++) {
    const eddy_bytes file = eddy_map_code(process, &map.all[i]);
    eddy_visit_symbols(file, SHT_DYNSYM, match_function, &(search){&map.all[i], &python});
    eddy_unmap_file(file);
  }
  eddy_free_code_map(map);
  const bool is_whole = python.is_initialized && python.run_string && python.add_pending_call && python.take_gil && python.release_gil;
  return is_whole ? python : (eddy_python){0};
}

// MARK: The injected code

// #embed is of C23. clang has it in every mode, and warns that other compilers may not.
#pragma clang diagnostic ignored "-Wc23-extensions"

static const char hooks[] = {
#embed "python_hooks.py" suffix(, 0)
};

enum { SCRIPT_CAPACITY = 4 * EDDY_PAGE_SIZE, RED_ZONE = 128 };

/// The memory after the pages of locks.c.
typedef struct {
  uint8_t code[128];
  uint64_t run_string;
  char scripts[2][SCRIPT_CAPACITY];
} python_pages;

#define ADDRESS(field) (EDDY_CLOCK_PAGE_ADDRESS + EDDY_PYTHON_PAGE * EDDY_PAGE_SIZE + offsetof(python_pages, field))

_Static_assert(sizeof(python_pages) <= (EDDY_INJECTED_PAGES - EDDY_PYTHON_PAGE) * EDDY_PAGE_SIZE, "The scripts must fit.");
_Static_assert(sizeof hooks + 256 <= SCRIPT_CAPACITY, "The hooks must fit into a script.");

/// What the code finds on the stack. It calls `enter(run, script)`. With a `leave`, it then runs the script itself.
typedef struct {
  uint64_t return_address, is_initialized, script, enter, leave;
} stack_frame;

// The first 16 bytes are the function `run`. The rest preserves the registers that a system call preserves, except for those of
// vectors, which are dead around clone(2).
__asm__(
    ".pushsection .rodata\n"
    ".balign 16\n"
    "python_code:\n"
    "  xorl %esi, %esi\n"
    "  jmp *python_code+128(%rip)\n"
    ".org python_code + 16\n"
    "  pushfq\n"
    ".irp register, rax, rcx, rdx, rsi, rdi, r8, r9, r10, r11, rbx\n"
    "  pushq %\\register\n"
    ".endr\n"
    "  movq %rsp, %rbx\n"
    "  andq $-16, %rsp\n"
    "  call *96(%rbx)\n"
    "  testl %eax, %eax\n"
    "  jz 1f\n"
    "  leaq python_code(%rip), %rdi\n"
    "  movq 104(%rbx), %rsi\n"
    "  call *112(%rbx)\n"
    "  cmpq $0, 120(%rbx)\n"
    "  je 1f\n"
    "  pushq %rax\n"
    "  pushq %rax\n"
    "  movq 104(%rbx), %rdi\n"
    "  call python_code\n"
    "  movq (%rsp), %rdi\n"
    "  call *120(%rbx)\n"
    "1: movq %rbx, %rsp\n"
    ".irp register, rbx, r11, r10, r9, r8, rdi, rsi, rdx, rcx, rax\n"
    "  popq %\\register\n"
    ".endr\n"
    "  popfq\n"
    "  ret $160\n"
    ".org python_code + 128\n"
    ".popsection\n");

extern const uint8_t python_code[128];

_Static_assert(sizeof(stack_frame) - 8 + RED_ZONE == 160, "The code removes this much from the stack.");

static bool store(int32_t thread, uint64_t address, const void *bytes, size_t size) {
  return eddy_memory_write(thread, address, bytes, size) == (int64_t)size;
}

/// Diverts a thread to the code, with a script that calls a function of the hooks. No exception may reach the program.
static bool divert(int32_t thread, const eddy_python *python, const char *function, stack_frame frame) {
  char script[SCRIPT_CAPACITY];
  // It runs in `__main__`, which may have its own `compile` or `exec`.
  const char *const format =
      "try: __import__('builtins').exec(__import__('builtins').compile(r'''%s%s()''', '<eddy>', 'exec'), {})\nexcept Exception: pass\n";
  const size_t length = (size_t)snprintf(script, sizeof script, format, hooks, function);
  eddy_registers registers;
  if (eddy_trace_get_registers(thread, &registers) < 0) return false;
  frame.return_address = registers.rip;
  frame.is_initialized = python->is_initialized;
  registers.rsp -= RED_ZONE + sizeof frame;
  registers.rip = ADDRESS(code[16]);
  return store(thread, ADDRESS(code), python_code, sizeof python_code) && store(thread, ADDRESS(run_string), &python->run_string, 8) &&
         store(thread, frame.script, script, length + 1) && store(thread, registers.rsp, &frame, sizeof frame) &&
         eddy_trace_set_registers(thread, &registers) >= 0;
}

bool eddy_python_start_sites(int32_t thread, const eddy_python *python) {
  return divert(thread, python, "start_sites", (stack_frame){.script = ADDRESS(scripts[0]), .enter = python->add_pending_call});
}

bool eddy_python_describe_stack(int32_t thread, const eddy_python *python) {
  const stack_frame frame = {.script = ADDRESS(scripts[1]), .enter = python->take_gil, .leave = python->release_gil};
  return divert(thread, python, "describe_stack", frame);
}

#endif
