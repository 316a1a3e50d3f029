/// The sites of a process's executable, and the names of sites and frames. See eddy_sites.h and eddy_stacks.h.
#define _GNU_SOURCE
#include "sites.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#if EDDY_VIRTUAL_TIME

static const char *const thread_starters[] = {
    "pthread_create", "thrd_create", "_M_start_thread", "GOMP_parallel", "__kmpc_fork_call", NULL};

/// The code of an interpreter is not the user's. A FIPS build of BoringSSL checks its code, and would notice a breakpoint.
static const char *const excluding_symbols[] = {
    "Py_BytesMain", "_ZN4node5StartEiPPc", "JLI_Launch", "ruby_run_node", "erl_start", "hostfxr_main", "BORINGSSL_bcm_text_start",
    NULL};

static eddy_bytes map_executable(int32_t process) {
  char path[64];
  snprintf(path, sizeof path, "/proc/%d/exe", process);
  return eddy_map_file(path, 0);
}

static bool mentions_any(eddy_bytes file, const char *const *symbols) {
  while (*symbols != NULL && !eddy_mentions_symbol(file, *symbols)) symbols++;
  return *symbols != NULL;
}

static bool has_functions(eddy_bytes file) {
  return !eddy_is_go(file) && eddy_section_named(file, ".symtab") != NULL && !mentions_any(file, excluding_symbols);
}

bool eddy_sites_expect_threads(int32_t process) {
  const eddy_bytes file = map_executable(process);
  const bool result = has_functions(file) && mentions_any(file, thread_starters);
  eddy_unmap_file(file);
  return result;
}

uint64_t eddy_sites_load_bias(int32_t process) {
  const eddy_bytes file = map_executable(process);
  const uint64_t entry = eddy_number_at(file, offsetof(Elf64_Ehdr, e_entry), 8);
  eddy_unmap_file(file);
  return eddy_auxiliary_value(process, AT_ENTRY) - entry;
}

// MARK: Sampling

typedef struct {
  uint64_t seed;
  eddy_owners owners;
  eddy_sample samples[EDDY_SITE_CLASS_COUNT];
} sampling;

static void offer_function(const char *name, const Elf64_Sym *symbol, const Elf64_Shdr *code, void *context) {
  sampling *all = context;
  const uint64_t offset = symbol->st_value - code->sh_addr;
  if ((code->sh_flags & SHF_EXECINSTR) == 0 || offset >= code->sh_size) return;
  if (symbol->st_size == 0 || symbol->st_size > code->sh_size - offset) return;
  const eddy_owner owner = eddy_owner_of(&all->owners, name, symbol->st_value);
  if (owner == EDDY_OWNER_RUNTIME) return;
  const eddy_site_class class = owner == EDDY_OWNER_USER ? EDDY_SITE_OWN : EDDY_SITE_LIBRARY;
  eddy_sample_offer(&all->samples[class], (eddy_site){symbol->st_value, symbol->st_size, eddy_site_key(all->seed, name)});
}

int32_t eddy_sites_sample(int32_t process, uint64_t seed, const int32_t quotas[EDDY_SITE_CLASS_COUNT], eddy_site *sites) {
  sampling all = {.seed = seed};
  for (int i = 0; i < EDDY_SITE_CLASS_COUNT; i++) {
    const size_t quota = (size_t)quotas[i];
    all.samples[i] = (eddy_sample){.sites = calloc(2 * quota + 1, sizeof *sites), .quota = quota, .highest_key = UINT64_MAX};
    if (all.samples[i].sites == NULL) abort();
  }
  const eddy_bytes file = map_executable(process);
  if (eddy_is_go(file)) {
    const eddy_go_table table = eddy_go_find_table(file, process, eddy_sites_load_bias(process));
    eddy_go_offer_sites(file, &table, seed, all.samples);
  } else if (has_functions(file)) {
    all.owners = eddy_read_owners(file, true);
    eddy_visit_symbols(file, SHT_SYMTAB, offer_function, &all);
    eddy_free_owners(all.owners);
  }
  eddy_unmap_file(file);
  int32_t count = 0;
  for (eddy_sample *sample = all.samples; sample < all.samples + EDDY_SITE_CLASS_COUNT; sample++) {
    eddy_sample_trim(sample);
    for (size_t i = 0; i < sample->count; i++) sites[count++] = sample->sites[i];
    free(sample->sites);
  }
  return count;
}

// MARK: Names

typedef struct {
  uint64_t address, entry;
  const char *function;
  eddy_source_line source;
} place;

static void match_function(const char *name, const Elf64_Sym *symbol, const Elf64_Shdr *code, void *context) {
  (void)code;
  place *wanted = context;
  if (wanted->address - symbol->st_value >= symbol->st_size) return;
  wanted->function = name;
  wanted->entry = symbol->st_value;
}

/// Rust's legacy names end in `::h` and 16 hexadecimal digits.
static void remove_rust_hash(char *name) {
  char *last = strrchr(name, ':');
  if (last != NULL && last > name && last[1] == 'h' && strspn(last + 2, "0123456789abcdef") == 16 && last[18] == 0) last[-1] = 0;
}

static void write_place(const place *place, char *text, size_t capacity) {
  char name[161];
  eddy_demangle(place->function, name, sizeof name);
  remove_rust_hash(name);
  if (place->source.file[0] == 0) {
    snprintf(text, capacity, "%s+0x%" PRIx64, name, place->address - place->entry);
  } else {
    const char *near = place->source.is_near ? "near " : "";
    snprintf(text, capacity, "%s (%s%s:%" PRIu64 ")", name, near, basename(place->source.file), place->source.line);
  }
}

void eddy_sites_describe(int32_t process, uint64_t address, char *text, size_t capacity) {
  const eddy_bytes file = map_executable(process);
  place place = {.address = address, .function = "", .source = {.file = ""}};
  if (eddy_is_go(file)) {
    const eddy_go_table table = eddy_go_find_table(file, process, eddy_sites_load_bias(process));
    place.function = eddy_go_locate(&table, address, &place.source);
  } else {
    eddy_visit_symbols(file, SHT_SYMTAB, match_function, &place);
    place.source = eddy_dwarf_line(file, place.entry, address);
  }
  write_place(&place, text, capacity);
  eddy_unmap_file(file);
}

int32_t eddy_go_describe_stack(int32_t process, const eddy_registers *registers, eddy_go_frame *frames, int32_t capacity) {
  const eddy_bytes file = map_executable(process);
  const bool is_go = eddy_is_go(file);
  const uint64_t bias = eddy_sites_load_bias(process);
  const eddy_go_table table = is_go ? eddy_go_find_table(file, process, bias) : (eddy_go_table){0};
  int32_t count = 0;
  // The caller's frame pointer, and the return address.
  uint64_t link[2] = {registers->rbp, registers->rip + 1};
  for (int depth = 0; is_go && depth < 256 && count < capacity; depth++) {
    place place = {.address = link[1] - 1 - bias, .source = {.file = ""}};
    place.function = eddy_go_locate(&table, place.address, &place.source);
    if (place.source.file[0] != 0) {
      frames[count].is_dependency = eddy_go_is_dependency(place.source.file);
      write_place(&place, frames[count++].text, sizeof frames->text);
    }
    if (eddy_memory_read(process, link[0], link, sizeof link) != sizeof link) break;
  }
  eddy_unmap_file(file);
  return is_go ? count : -1;
}

/// Whether a function of a file is not the program's own. The linker puts the unlikely parts of the C library before the program.
static bool is_runtime_function(eddy_bytes file, const place *place) {
  static const char *const aborts[] = {"abort", "abort.cold", "rust_panic", "rust_begin_unwind"};
  for (size_t i = 0; i < sizeof aborts / sizeof *aborts; i++) {
    if (strcmp(place->function, aborts[i]) == 0) return true;
  }
  const eddy_owners owners = eddy_read_owners(file, false);
  const eddy_owner owner = eddy_owner_of(&owners, place->function, place->function[0] == 0 ? place->address : place->entry);
  eddy_free_owners(owners);
  return owner >= EDDY_OWNER_STANDARD;
}

bool eddy_frame_describe(int32_t process, uint64_t address, bool needs_line, eddy_frame_name *name) {
  *name = (eddy_frame_name){0};
  const eddy_code_map map = eddy_read_code_map(process);
  const eddy_code *code = eddy_code_at(&map, address);
  const bool is_in_file = code != NULL;
  if (is_in_file) {
    const eddy_bytes file = eddy_map_code(process, code);
    place place = {.address = eddy_address_in_file(file, code, address), .function = ""};
    eddy_visit_symbols(file, SHT_DYNSYM, match_function, &place);
    eddy_visit_symbols(file, SHT_SYMTAB, match_function, &place);
    snprintf(name->file, sizeof name->file, "%s", basename(code->path));
    name->address = place.address;
    eddy_demangle(place.function, name->function, sizeof name->function);
    remove_rust_hash(name->function);
    // In a Go program, only the functions of C have call frame information.
    name->is_runtime = is_runtime_function(file, &place) || (eddy_is_go(file) && !eddy_has_call_frame(file, place.address));
    if (needs_line) place.source = eddy_dwarf_line(file, place.entry, place.address);
    if (place.source.line != 0 && place.source.file[0] != 0) {
      snprintf(name->line, sizeof name->line, "%s:%" PRIu64, basename(place.source.file), place.source.line);
    }
    eddy_unmap_file(file);
  }
  eddy_free_code_map(map);
  return is_in_file;
}

#endif
