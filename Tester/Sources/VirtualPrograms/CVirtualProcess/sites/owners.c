/// Tells the user's functions from those that the linker has added. A wrong answer only changes how often a site is chosen.
#define _GNU_SOURCE
#include "sites.h"

#include <stdlib.h>
#include <string.h>

/// The mangled names of C++ and Rust.
static const char *const mangled_names[] = {"_Z", "_R", NULL};

/// Functions of the C library and the compiler that the linker may put among those of the program.
static const char *const reserved_names[] = {"__", "_dl_", "_nl_", "_IO_", "_Unwind_", "_GLOBAL_", NULL};

/// Sanitizers and allocators. They run inside every memory access or allocation, and would use up the delays.
static const char *const runtime_names[] = {
    "__asan", "__interceptor_", "___interceptor_", "__sanitizer", "__tsan", "__msan", "__lsan", "__ubsan", "je_", "_rjem_", "_mi_",
    "mi_heap_", "mi_page_", "mi_segment_", "mi_malloc", "mi_free", "_Znw", "_Zna", "_Zdl", "_Zda", NULL};
static const char *const runtime_namespaces[] = {
    "11__sanitizer", "6__asan", "6__tsan", "6__msan", "6__lsan", "7__ubsan", "14__interception", "10__cxxabiv1", "8tcmalloc", NULL};
static const char *const runtime_files[] = {"sanitizer_", "asan_", "tsan_", "msan", "lsan_", "ubsan_", "jemalloc", NULL};

/// The standard libraries of C++, Rust and Swift, OpenMP, and libraries that have their code in headers.
static const char *const library_names[] = {
    "_ZSt", "_ZNS", "_ZNKS", "_ZN9__gnu_cxx", "_ZN3std", "_ZN4core", "_ZN5alloc", "$ss", "$sS", "swift_", "GOMP_", "gomp_", "_ZN7testing",
    "_ZNK7testing", "_ZN5Catch", "_ZNK5Catch", "_ZN7doctest", "_ZN5boost", "_ZNK5boost", "_ZN4absl", NULL};

/// Rust's standard library, as the crate of a v0 name and as the type of a trait's method in a legacy name.
static const char *const rust_crates[] = {"_3std", "_4core", "_5alloc", "_7___rustc", NULL};
static const char *const rust_types[] = {"$LT$std..", "$LT$core..", "$LT$alloc..", NULL};

/// Reading a larger line table in each seed would take longer than the run.
enum { LINE_TABLE_LIMIT = 32 << 20 };

// MARK: Names

/// An optimizer inlines the closure of a thread into these functions of the library.
static bool runs_closure(const char *name) { return strstr(name, "6_M_run") != NULL || strstr(name, "begin_short_backtrace") != NULL; }

static bool is_library_name(const char *name) {
  const char *crate = strncmp(name, "_R", 2) == 0 ? strstr(name, "Cs") : NULL;
  if (crate != NULL) return eddy_has_any_prefix(strchrnul(crate, '_'), rust_crates);
  return eddy_has_any_prefix(name, library_names) || eddy_has_any_prefix(strchrnul(name, '$'), rust_types);
}

static bool is_runtime_name(const char *name) {
  const char *scope = strncmp(name, "_Z", 2) == 0 ? name + strcspn(name, "0123456789") : "";
  return eddy_has_any_prefix(name, runtime_names) || eddy_has_any_prefix(scope, runtime_namespaces);
}

// MARK: Ranges

static void add_range(uint64_t start, uint64_t end, void *context) {
  eddy_ranges *ranges = context;
  if (ranges->count % 1024 == 0) ranges->all = realloc(ranges->all, (ranges->count + 1024) * sizeof *ranges->all);
  if (ranges->all == NULL) abort();
  ranges->all[ranges->count++] = (eddy_range){start, end};
}

static int compare_ranges(const void *first, const void *second) {
  const eddy_range *a = first, *b = second;
  return (a->start > b->start) - (a->start < b->start);
}

static int compare_with_range(const void *key, const void *element) {
  const uint64_t address = *(const uint64_t *)key;
  const eddy_range *range = element;
  return (address >= range->end) - (address < range->start);
}

static void sort_ranges(eddy_ranges ranges) {
  if (ranges.count > 0) qsort(ranges.all, ranges.count, sizeof *ranges.all, compare_ranges);
}

static bool contains(eddy_ranges ranges, uint64_t address) {
  return ranges.count > 0 && bsearch(&address, ranges.all, ranges.count, sizeof *ranges.all, compare_with_range) != NULL;
}

// MARK: Owners

/// The `main` that rustc generates has no lines, unlike that of the crate.
static bool is_rust_main(const char *name) {
  const size_t length = strlen(name);
  return strstr(name, "4main17h") != NULL || (strncmp(name, "_R", 2) == 0 && length > 5 && strcmp(name + length - 5, "4main") == 0);
}

eddy_owners eddy_read_owners(eddy_bytes file, bool uses_lines) {
  eddy_owners owners = {.libc_start = UINT64_MAX};
  uint64_t main = 0, rust_main = 0;
  const Elf64_Shdr *table = eddy_section_named(file, ".symtab");
  const eddy_bytes names = eddy_section_bytes(file, table == NULL ? NULL : eddy_section_at(file, table->sh_link));
  bool is_in_runtime_file = false;
  for (eddy_bytes symbols = eddy_section_bytes(file, table); symbols.size >= sizeof(Elf64_Sym);) {
    const Elf64_Sym *symbol = (const void *)eddy_take_bytes(&symbols, sizeof *symbol).start;
    const char *name = eddy_string_at(names, symbol->st_name);
    // The symbol of a file precedes those of its static functions.
    if (ELF64_ST_TYPE(symbol->st_info) == STT_FILE) is_in_runtime_file = eddy_has_any_prefix(name, runtime_files);
    if (ELF64_ST_TYPE(symbol->st_info) != STT_FUNC || symbol->st_shndx == SHN_UNDEF) continue;
    if (strcmp(name, "__libc_start_main") == 0) owners.libc_start = symbol->st_value;
    if (strcmp(name, "main") == 0) main = symbol->st_value;
    if (is_rust_main(name)) rust_main = symbol->st_value;
    // By its address, so that aliases such as `malloc` count too.
    if (is_runtime_name(name) || (is_in_runtime_file && ELF64_ST_BIND(symbol->st_info) == STB_LOCAL)) {
      add_range(symbol->st_value, symbol->st_value + 1, &owners.runtime);
    }
  }
  sort_ranges(owners.runtime);
  if (uses_lines && eddy_section_bytes(file, eddy_section_named(file, ".debug_line")).size <= LINE_TABLE_LIMIT) {
    eddy_dwarf_visit_own_code(file, add_range, &owners.described);
  }
  sort_ranges(owners.described);
  if (!contains(owners.described, main) && !contains(owners.described, rust_main)) owners.described.count = 0;
  return owners;
}

void eddy_free_owners(eddy_owners owners) {
  free(owners.runtime.all);
  free(owners.described.all);
}

eddy_owner eddy_owner_of(const eddy_owners *owners, const char *name, uint64_t entry) {
  if (contains(owners->runtime, entry) || eddy_has_any_prefix(name, reserved_names) || strcmp(name, "_start") == 0) return EDDY_OWNER_RUNTIME;
  const bool follows_libc = entry >= owners->libc_start;
  if (follows_libc && !eddy_has_any_prefix(name, mangled_names)) return name[0] == '_' ? EDDY_OWNER_RUNTIME : EDDY_OWNER_STANDARD;
  if (runs_closure(name)) return EDDY_OWNER_USER;
  if (is_library_name(name)) return EDDY_OWNER_STANDARD;
  if (follows_libc) return EDDY_OWNER_DEPENDENCY;
  return owners->described.count == 0 || contains(owners->described, entry) ? EDDY_OWNER_USER : EDDY_OWNER_DEPENDENCY;
}
