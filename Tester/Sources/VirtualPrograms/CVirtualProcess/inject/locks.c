/// The hooks of the lock functions. See eddy_locks.h.
///
/// The tracer changes only data of the dynamic linker: the C library's symbols, for references that are resolved later, and the
/// entries of global offset tables that are resolved already. Unlike LD_PRELOAD, that needs no file in the image and no
/// environment variable, and it keeps the order of libraries, on which sanitizers insist.
#define _GNU_SOURCE
#include "eddy_locks.h"
#include "inject.h"

#include <errno.h>
#include <fcntl.h>
#include <link.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

/// None has more than three arguments. CPython holds the GIL while it takes a lock, so other threads can get between two of its
/// critical sections only if it is delayed at the release, in sem_post.
static const char *const names[] = {
    "pthread_mutex_lock", "pthread_mutex_trylock", "pthread_mutex_timedlock", "pthread_mutex_clocklock",
    "pthread_rwlock_rdlock", "pthread_rwlock_wrlock", "pthread_rwlock_tryrdlock", "pthread_rwlock_trywrlock",
    "mtx_lock", "sem_wait", "sem_trywait", "sem_post",
};

enum { NAME_COUNT = sizeof names / sizeof *names };

const char *eddy_locks_function_name(uint64_t index) { return index < NAME_COUNT ? names[index] : NULL; }

#if EDDY_VIRTUAL_TIME

// MARK: The injected code

/// Before version 2.34, glibc defines some functions in two libraries.
enum { HOOK_CAPACITY = 4 * NAME_COUNT };

/// The memory that follows the scratch page. What the hooks write has separate pages, because writing near code is slow.
typedef struct {
  uint8_t code[256];
  uint8_t hooks[HOOK_CAPACITY][32];
  int32_t hook_count;
  bool stops_at_random;
  _Alignas(4096) uint64_t random;
  /// The visits of each call site, by the lowest 12 bits of its address.
  uint32_t visits[4096];
} lock_pages;

#define ADDRESS(field) (EDDY_CLOCK_PAGE_ADDRESS + 2 * EDDY_PAGE_SIZE + offsetof(lock_pages, field))

_Static_assert(offsetof(lock_pages, random) == 4096 && offsetof(lock_pages, visits) == 4104, "The code has these offsets.");
_Static_assert(offsetof(lock_pages, stops_at_random) == 1796 && offsetof(eddy_clock_page, lock_countdown) == 40, "And these.");
_Static_assert(sizeof(lock_pages) <= (EDDY_PYTHON_PAGE - 2) * EDDY_PAGE_SIZE, "The hooks must fit into their pages.");

// Each hook jumps here with the real function in r10 and its index in r8. The nth visit of a call site stops with a chance of
// 256/n, so a million visits cost about 2,400 stops, and a billion about 4,100.
__asm__(
    ".pushsection .rodata\n"
    ".balign 16\n"
    "lock_code:\n"
    "  decq lock_code-8192+40(%rip)\n"
    "  jle 2f\n"
    "  cmpb $0, lock_code+1796(%rip)\n"
    "  je 1f\n"
    "  leaq lock_code+4096(%rip), %r11\n"
    "  movl (%rsp), %eax\n"
    "  andl $4095, %eax\n"
    "  incl 8(%r11,%rax,4)\n"
    "  movl 8(%r11,%rax,4), %ecx\n"
    // A linear congruential generator. Its upper 32 bits are scaled to 0..<n, and then divided by 256.
    "  movabsq $6364136223846793005, %rax\n"
    "  imulq (%r11), %rax\n"
    "  incq %rax\n"
    "  movq %rax, (%r11)\n"
    "  shrq $32, %rax\n"
    "  imulq %rcx, %rax\n"
    "  shrq $40, %rax\n"
    "  jnz 1f\n"
    "2: pushq %rdi\n"
    "  pushq %rsi\n"
    "  pushq %rdx\n"
    "  movabsq $" TEXT_OF(EDDY_LOCK_MARK) ", %rdi\n"
    "  movq 24(%rsp), %rsi\n"
    "  movl %r8d, %edx\n"
    "  movl $" TEXT_OF(SYS_sched_yield) ", %eax\n"
    "  syscall\n"
    "  popq %rdx\n"
    "  popq %rsi\n"
    "  popq %rdi\n"
    "1: jmp *%r10\n"
    ".org lock_code + 256\n"
    ".popsection\n");

extern const uint8_t lock_code[256];

// MARK: Reading the dynamic linker's data

enum { CACHED_PAGES = 37 };

/// A program has thousands of symbols and relocations, and reading each one would be slow.
typedef struct {
  uint64_t address;
  uint8_t bytes[EDDY_PAGE_SIZE];
} cached_page;

/// A process that is being hooked.
typedef struct {
  int32_t id;
  /// Its /proc/PID/mem, through which read-only pages can be written.
  int memory;
  cached_page *cache;
  int32_t hook_count;
  /// The real function of each hook.
  uint64_t functions[HOOK_CAPACITY];
} target;

static bool load(const target *target, uint64_t address, void *value, size_t size) {
  const uint64_t offset = address % EDDY_PAGE_SIZE, start = address - offset;
  if (offset + size > EDDY_PAGE_SIZE) return pread(target->memory, value, size, (off_t)address) == (ssize_t)size;
  cached_page *page = &target->cache[start / EDDY_PAGE_SIZE % CACHED_PAGES];
  if (start == 0 || (page->address != start && eddy_memory_read(target->id, start, page->bytes, EDDY_PAGE_SIZE) <= 0)) return false;
  page->address = start;
  memcpy(value, page->bytes + offset, size);
  return true;
}

static bool store(const target *target, uint64_t address, const void *value, size_t size) {
  for (uint64_t place = address; place < address + size; place++) {
    cached_page *page = &target->cache[place / EDDY_PAGE_SIZE % CACHED_PAGES];
    if (place - page->address < EDDY_PAGE_SIZE) page->bytes[place - page->address] = ((const uint8_t *)value)[place - address];
  }
  return pwrite(target->memory, value, size, (off_t)address) == (ssize_t)size;
}

#define LOAD(target, address, value) load(target, address, &(value), sizeof(value))
#define STORE(target, address, value) store(target, address, &(value), sizeof(value))

/// Ends the walk of a list that the program has damaged.
enum { LIST_LIMIT = 4096 };

/// An executable or a library, with the values of its dynamic section.
typedef struct {
  uint64_t base, values[DT_JMPREL + 1], gnu_hash, relative_count;
} object;

static object read_object(const target *target, uint64_t base, uint64_t dynamic) {
  object object = {.base = base};
  for (Elf64_Dyn entry; LOAD(target, dynamic, entry) && entry.d_tag != DT_NULL; dynamic += sizeof entry) {
    if ((uint64_t)entry.d_tag <= DT_JMPREL) object.values[entry.d_tag] = entry.d_un.d_val;
    if (entry.d_tag == DT_GNU_HASH) object.gnu_hash = entry.d_un.d_val;
    if (entry.d_tag == DT_RELACOUNT) object.relative_count = entry.d_un.d_val;
  }
  return object;
}

/// glibc relocates the pointers of a dynamic section, and musl does not.
static uint64_t relocated(const object *object, uint64_t pointer) {
  return pointer < object->base ? object->base + pointer : pointer;
}

/// The address of the first `struct link_map`, found as a debugger finds it; 0 if there is none.
static uint64_t first_link(const target *target, int32_t process) {
  const uint64_t headers = eddy_auxiliary_value(process, AT_PHDR), count = eddy_auxiliary_value(process, AT_PHNUM);
  uint64_t base = 0, dynamic = 0;
  Elf64_Phdr header;
  for (uint64_t i = 0; i < count && LOAD(target, headers + i * sizeof header, header); i++) {
    if (header.p_type == PT_PHDR) base = headers - header.p_vaddr;
    if (header.p_type == PT_DYNAMIC) dynamic = header.p_vaddr;
  }
  if (dynamic == 0) return 0;
  const object program = read_object(target, base, base + dynamic);
  struct r_debug debug;
  return LOAD(target, program.values[DT_DEBUG], debug) ? (uint64_t)debug.r_map : 0;
}

// MARK: Redirecting

/// The address of a function's hook; 0 if it has none.
static uint64_t find_hook(const target *target, uint64_t function) {
  for (int32_t i = 0; i < target->hook_count; i++) {
    if (target->functions[i] == function) return ADDRESS(hooks[i]);
  }
  return 0;
}

/// Returns the address of the new hook, or 0.
static uint64_t add_hook(target *target, uint64_t function, uint32_t name) {
  if (target->hook_count == HOOK_CAPACITY) return 0;
  const uint64_t hook = ADDRESS(hooks[target->hook_count]);
  // movabs $function, %r10; mov $name, %r8d; jmp lock_code
  uint8_t code[21] = {0x49, 0xBA, [10] = 0x41, 0xB8, [16] = 0xE9};
  const uint32_t distance = (uint32_t)(ADDRESS(code) - (hook + sizeof code));
  memcpy(code + 2, &function, 8);
  memcpy(code + 12, &name, 4);
  memcpy(code + 17, &distance, 4);
  if (!STORE(target, hook, code)) return 0;
  target->functions[target->hook_count++] = function;
  return hook;
}

/// Points a symbol at a hook, if it defines the function with this name.
static void redirect_symbol(target *target, const object *object, uint32_t index, uint32_t name) {
  Elf64_Sym symbol;
  const uint64_t address = relocated(object, object->values[DT_SYMTAB]) + index * sizeof symbol;
  if (!LOAD(target, address, symbol) || symbol.st_shndx == SHN_UNDEF || ELF64_ST_TYPE(symbol.st_info) != STT_FUNC) return;
  char text[32];
  if (!LOAD(target, relocated(object, object->values[DT_STRTAB]) + symbol.st_name, text)) return;
  if (strncmp(text, names[name], sizeof text) != 0) return;
  const uint64_t function = object->base + symbol.st_value;
  uint64_t hook = find_hook(target, function);
  if (hook == 0) hook = add_hook(target, function, name);
  if (hook == 0) return;
  symbol.st_value = hook - object->base;
  (void)STORE(target, address, symbol);
}

/// Redirects all versions of a function, which share a chain of the GNU hash table.
static void redirect_by_gnu_hash(target *target, const object *object, uint32_t name) {
  struct {
    uint32_t bucket_count, first_symbol, filter_words, shift;
  } header;
  const uint64_t table = relocated(object, object->gnu_hash);
  if (!LOAD(target, table, header) || header.bucket_count == 0) return;
  uint32_t hash = 5381, index, entry = 0;
  for (const char *letter = names[name]; *letter != 0; letter++) hash = hash * 33 + (uint8_t)*letter;
  const uint64_t buckets = table + sizeof header + 8ULL * header.filter_words, chains = buckets + 4ULL * header.bucket_count;
  if (!LOAD(target, buckets + 4ULL * (hash % header.bucket_count), index) || index == 0) return;
  for (; (entry & 1) == 0 && LOAD(target, chains + 4ULL * (index - header.first_symbol), entry); index++) {
    if ((entry | 1) == (hash | 1)) redirect_symbol(target, object, index, name);
  }
}

/// The same for a library that has only the System V hash table.
static void redirect_by_system_v_hash(target *target, const object *object, uint32_t name) {
  const uint64_t table = relocated(object, object->values[DT_HASH]);
  uint32_t bucket_count, hash = 0, index;
  if (!LOAD(target, table, bucket_count) || bucket_count == 0) return;
  for (const char *letter = names[name]; *letter != 0; letter++) {
    hash = hash * 16 + (uint8_t)*letter;
    hash = (hash ^ (hash >> 24 & 0xF0)) & 0x0FFFFFFF;
  }
  uint64_t slot = hash % bucket_count;
  for (int i = 0; i < LIST_LIMIT && LOAD(target, table + 8 + 4 * slot, index) && index != 0; i++) {
    redirect_symbol(target, object, index, name);
    slot = (uint64_t)bucket_count + index;
  }
}

static void redirect_definitions(target *target, const object *object) {
  for (uint32_t name = 0; name < NAME_COUNT; name++) {
    if (object->gnu_hash != 0) redirect_by_gnu_hash(target, object, name);
    else if (object->values[DT_HASH] != 0) redirect_by_system_v_hash(target, object, name);
  }
}

/// Redirects the resolved entries of the global offset table, given the tags of a relocation table and of its size.
static void redirect_entries(const target *target, const object *object, int table_tag, int size_tag, uint64_t first) {
  const uint64_t table = relocated(object, object->values[table_tag]), count = object->values[size_tag] / sizeof(Elf64_Rela);
  Elf64_Rela relocation;
  for (uint64_t i = first; i < count && LOAD(target, table + i * sizeof relocation, relocation); i++) {
    const uint64_t type = ELF64_R_TYPE(relocation.r_info), entry = object->base + relocation.r_offset;
    uint64_t function;
    if ((type != R_X86_64_JUMP_SLOT && type != R_X86_64_GLOB_DAT) || !LOAD(target, entry, function)) continue;
    const uint64_t hook = find_hook(target, function);
    if (hook != 0) (void)STORE(target, entry, hook);
  }
}

static void redirect_references(target *target, const object *object) {
  redirect_entries(target, object, DT_JMPREL, DT_PLTRELSZ, 0);
  redirect_entries(target, object, DT_RELA, DT_RELASZ, object->relative_count);
}

static void visit_objects(target *process, uint64_t link, void (*visit)(target *, const object *)) {
  struct link_map map;
  for (int i = 0; i < LIST_LIMIT && link != 0 && LOAD(process, link, map); i++, link = (uint64_t)map.l_next) {
    const object object = read_object(process, map.l_addr, (uint64_t)map.l_ld);
    visit(process, &object);
  }
}

static int32_t install_hooks(target *target, int32_t process, uint64_t seed, bool stops_at_random) {
  if (!STORE(target, ADDRESS(code), lock_code) || !STORE(target, ADDRESS(random), seed)) return -EFAULT;
  if (!STORE(target, ADDRESS(stops_at_random), stops_at_random)) return -EFAULT;
  const uint64_t link = first_link(target, process);
  visit_objects(target, link, redirect_definitions);
  visit_objects(target, link, redirect_references);
  return STORE(target, ADDRESS(hook_count), target->hook_count) ? target->hook_count : -EFAULT;
}

int32_t eddy_locks_hook(int32_t process, uint64_t seed, bool stops_at_random) {
  // A forked child has its parent's hooks, and a server may get a second thread for each request.
  int32_t count;
  if (eddy_memory_read(process, ADDRESS(hook_count), &count, sizeof count) != sizeof count) return -EFAULT;
  if (count != 0) return count;
  char path[64];
  snprintf(path, sizeof path, "/proc/%d/mem", process);
  cached_page cache[CACHED_PAGES];
  for (int i = 0; i < CACHED_PAGES; i++) cache[i].address = 0;
  target target = {.id = process, .memory = open(path, O_RDWR | O_CLOEXEC), .cache = cache};
  if (target.memory < 0) return -errno;
  int32_t result = install_hooks(&target, process, seed, stops_at_random);
  close(target.memory);
  return result;
}

#endif
