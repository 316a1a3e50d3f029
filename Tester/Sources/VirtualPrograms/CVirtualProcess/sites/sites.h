/// The sites layer: finds and names the sites of executables, and sets breakpoints at them. It also walks stacks. See
/// eddy_sites.h and eddy_stacks.h.
#ifndef EDDY_SITES_LAYER_H
#define EDDY_SITES_LAYER_H

#include "../base/code_map.h"
#include "../inject/inject.h"
#include "eddy_sites.h"
#include "eddy_stacks.h"

typedef struct {
  /// Empty if it is not known.
  const char *file;
  uint64_t line;
  /// Whether it is the line of earlier code, which may belong to another branch.
  bool is_near;
} eddy_source_line;

// MARK: dwarf_lines.c

/// For code that is inlined from a standard library, it gives the last line before it that is not, within the function that
/// begins at `entry`.
eddy_source_line eddy_dwarf_line(eddy_bytes file, uint64_t entry, uint64_t address);

/// Visits the ranges of addresses that have lines, except for those of dependencies that a package manager has fetched.
void eddy_dwarf_visit_own_code(eddy_bytes file, void (*visit)(uint64_t start, uint64_t end, void *context), void *context);

// MARK: owners.c

typedef struct {
  uint64_t start, end;
} eddy_range;

typedef struct {
  eddy_range *all;
  size_t count;
} eddy_ranges;

typedef struct {
  /// Where a statically linked C library begins, because the linker puts it after the program.
  uint64_t libc_start;
  /// The entries of the functions of sanitizers and allocators.
  eddy_ranges runtime;
  /// The code with debug information, if `main` has it. Other code then comes from libraries.
  eddy_ranges described;
} eddy_owners;

typedef enum { EDDY_OWNER_USER, EDDY_OWNER_DEPENDENCY, EDDY_OWNER_STANDARD, EDDY_OWNER_RUNTIME } eddy_owner;

eddy_owners eddy_read_owners(eddy_bytes file, bool uses_lines);
void eddy_free_owners(eddy_owners owners);
eddy_owner eddy_owner_of(const eddy_owners *owners, const char *name, uint64_t entry);

// MARK: call_frames.c

/// DWARF's numbers of the registers.
enum { EDDY_RSP = 7, EDDY_RIP = 16, EDDY_REGISTER_COUNT };

typedef enum { EDDY_CALLER_FOUND, EDDY_CALLER_NONE, EDDY_CALLER_UNKNOWN } eddy_unwinding;

bool eddy_has_call_frame(eddy_bytes file, uint64_t address);

/// Replaces the registers of a function, which is at an address of the file, with those of its caller if that is found.
eddy_unwinding eddy_unwind_call(int32_t process, eddy_bytes file, uint64_t address, uint64_t registers[EDDY_REGISTER_COUNT]);

// MARK: go_table.c

/// The `pclntab` of Go 1.18 or later, which stripped programs have too.
typedef struct {
  uint64_t function_count;
  /// The address from which the entries of functions count.
  uint64_t text;
  eddy_bytes names, units, files, values, functions;
} eddy_go_table;

/// A value, such as a line number, that holds up to an address.
typedef struct {
  eddy_bytes rest;
  uint64_t end;
  uint32_t value;
} eddy_go_value;

/// A function, and a cursor on its rows. A row is a range of instructions from one line of source.
typedef struct {
  const char *name;
  uint64_t entry, end, unit;
  uint64_t row_start, row_end;
  eddy_source_line source;
  eddy_go_value file, line;
} eddy_go_function;

bool eddy_is_go(eddy_bytes file);

/// It has no functions if its version is not supported.
eddy_go_table eddy_go_find_table(eddy_bytes file, int32_t process, uint64_t bias);

/// The cursor is before the first row.
eddy_go_function eddy_go_function_at(const eddy_go_table *table, uint64_t index);

/// Returns false after the last row.
bool eddy_go_next_row(const eddy_go_table *table, eddy_go_function *function);

// MARK: sample.c

/// The sites of one class with the lowest keys so far.
typedef struct {
  /// Has room for twice the quota.
  eddy_site *sites;
  size_t count, quota;
  uint64_t highest_key;
} eddy_sample;

uint64_t eddy_site_key(uint64_t seed, const char *name);
void eddy_sample_offer(eddy_sample *sample, eddy_site site);

/// Sorts the sites, and drops those beyond the quota.
void eddy_sample_trim(eddy_sample *sample);

/// Whether a text begins with any of the prefixes, which end with a null pointer.
bool eddy_has_any_prefix(const char *text, const char *const *prefixes);

// MARK: go_sites.c

void eddy_go_offer_sites(eddy_bytes file, const eddy_go_table *table, uint64_t seed, eddy_sample *samples);

/// Whether a file of Go belongs to a module that the project requires.
bool eddy_go_is_dependency(const char *file);

/// Returns the name of the function. Code that is inlined from the standard library counts for the line before it.
const char *eddy_go_locate(const eddy_go_table *table, uint64_t address, eddy_source_line *source);

#endif
