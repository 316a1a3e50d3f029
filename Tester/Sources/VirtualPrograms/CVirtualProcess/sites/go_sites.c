/// Ranks and names the lines of a Go program. A wrong rank only changes how often a line is chosen.
#define _GNU_SOURCE
#include "sites.h"

#include <stdlib.h>
#include <string.h>

/// The top directories of the standard library, whose lines would use up the delays.
static const char *const standard_directories[] = {
    "archive/", "bufio/", "bytes/", "cmd/", "cmp/", "compress/", "container/", "context/", "crypto/", "database/sql/", "debug/",
    "embed/", "encoding/", "errors/", "expvar/", "flag/", "fmt/", "go/", "hash/", "html/", "image/", "index/suffixarray/",
    "internal/", "io/", "iter/", "log/", "maps/", "math/", "mime/", "net/", "os/", "path/", "plugin/", "reflect/", "regexp/",
    "runtime/", "slices/", "sort/", "strconv/", "strings/", "sync/", "syscall/", "testing/", "text/", "time/", "unicode/",
    "unique/", "vendor/", "weak/", NULL};

static const char *const sync_functions[] = {
    "sync.", "sync/atomic.", "internal/sync.", "runtime.chan", "runtime.closechan", "runtime.select", "runtime.newproc", NULL};

/// Go reports "concurrent map writes" only while another thread is inside one of these.
static const char *const map_writers[] = {"runtime.mapassign", NULL};

enum { SYNC_CAPACITY = 1024 };

typedef struct {
  const eddy_go_table *table;
  uint64_t code_address;
  eddy_bytes code;
  /// The directory of the standard library. Its length is 0 after `-trimpath`.
  const char *root;
  size_t root_length;
  /// The entries of the `sync_functions`, ascending.
  uint64_t sync_entries[SYNC_CAPACITY];
  size_t sync_count;
} program;

static bool has_suffix(const char *text, const char *suffix) {
  return strlen(text) >= strlen(suffix) && strcmp(text + strlen(text) - strlen(suffix), suffix) == 0;
}

/// Whether it initializes a package, which happens before the program has goroutines. A method can be named `init` too.
static bool is_initializer(const char *name) {
  const char *slash = strrchr(name, '/');
  return strcmp(strchrnul(slash != NULL ? slash : name, '.'), ".init") == 0;
}

static void find_runtime(program *program) {
  for (uint64_t i = 0; i < program->table->function_count; i++) {
    eddy_go_function function = eddy_go_function_at(program->table, i);
    if (eddy_has_any_prefix(function.name, sync_functions) && program->sync_count < SYNC_CAPACITY) {
      program->sync_entries[program->sync_count++] = function.entry;
    }
    const char *const file = "runtime/proc.go";
    if (strcmp(function.name, "runtime.main") != 0 || !eddy_go_next_row(program->table, &function)) continue;
    if (!has_suffix(function.source.file, file)) continue;
    program->root = function.source.file;
    program->root_length = strlen(program->root) - strlen(file);
  }
}

static bool is_standard(const program *program, const eddy_go_function *row) {
  return strncmp(row->source.file, program->root, program->root_length) == 0 &&
         eddy_has_any_prefix(row->source.file + program->root_length, standard_directories);
}

static int compare_addresses(const void *first, const void *second) {
  const uint64_t *a = first, *b = second;
  return (*a > *b) - (*a < *b);
}

/// Whether a row has the bytes of an atomic instruction, or of a call of one of the `sync_functions`.
static bool synchronizes(const program *program, const eddy_go_function *row) {
  const eddy_bytes code = eddy_slice(program->code, row->row_start - program->code_address, row->row_end - row->row_start);
  for (uint64_t i = 0; i + 1 < code.size; i++) {
    const uint8_t *byte = code.start + i;
    if (byte[0] == 0xE8) {
      const uint64_t target = row->row_start + i + 5 + (uint64_t)(int32_t)eddy_number_at(code, i + 1, 4);
      if (bsearch(&target, program->sync_entries, program->sync_count, sizeof target, compare_addresses) != NULL) return true;
    } else if (byte[0] == 0xF0) {
      // lock cmpxchg and lock xadd, with or without a REX prefix.
      const uint64_t opcode = eddy_number_at(code, i + 1 + (byte[1] >> 4 == 4), 2);
      if (opcode == 0xB10F || opcode == 0xC10F) return true;
    } else if (byte[0] == 0x87 && i > 0 && byte[-1] >> 4 == 4) {
      // xchg, which is an atomic store.
      return true;
    }
  }
  return false;
}

/// The module cache, a vendored module, or a library of Debian.
bool eddy_go_is_dependency(const char *file) {
  return strstr(file, "@v") != NULL || strstr(file, "/vendor/") != NULL || strstr(file, "/share/gocode/") != NULL;
}

// The path that does not block often jumps into the middle of a row. So the row after a synchronizing one ranks as high,
// even if it is inlined from the standard library.
static void offer_lines(const program *program, eddy_go_function *function, uint64_t seed, eddy_sample *samples) {
  const char *file = function->source.file;
  const bool is_library = eddy_go_is_dependency(file);
  bool was_sync = false;
  do {
    const eddy_site site = {function->row_start, 0, eddy_site_key(seed++, "")};
    const bool is_sync = synchronizes(program, function);
    if (is_sync || was_sync) {
      eddy_sample_offer(&samples[is_library ? EDDY_SITE_LIBRARY : EDDY_SITE_OWN], site);
    } else if (!is_library && (function->source.file == file || !is_standard(program, function))) {
      eddy_sample_offer(&samples[EDDY_SITE_PLAIN], site);
    }
    was_sync = is_sync;
  } while (eddy_go_next_row(program->table, function));
}

static void offer_map_lines(const program *program, eddy_go_function *function, uint64_t seed, eddy_sample *samples) {
  while (eddy_go_next_row(program->table, function)) {
    // Most of their lines have the same effect.
    const uint64_t key = eddy_site_key(seed++, "");
    if (key % 16 == 0) eddy_sample_offer(&samples[EDDY_SITE_LIBRARY], (eddy_site){function->row_start, 0, key});
  }
}

void eddy_go_offer_sites(eddy_bytes file, const eddy_go_table *table, uint64_t seed, eddy_sample *samples) {
  const Elf64_Shdr *text = eddy_section_named(file, ".text");
  if (text == NULL) return;
  program program = {.table = table, .code_address = text->sh_addr, .code = eddy_section_bytes(file, text), .root = ""};
  find_runtime(&program);
  for (uint64_t i = 0; i < table->function_count; i++) {
    eddy_go_function function = eddy_go_function_at(table, i);
    // Assembly can spell an instruction as bytes on several lines.
    if (!eddy_go_next_row(table, &function) || !has_suffix(function.source.file, ".go")) continue;
    if (eddy_has_any_prefix(function.name, map_writers)) {
      offer_map_lines(&program, &function, eddy_site_key(seed, function.name), samples);
    } else if (!is_standard(&program, &function) && !is_initializer(function.name)) {
      offer_lines(&program, &function, eddy_site_key(seed, function.name), samples);
    }
  }
}

const char *eddy_go_locate(const eddy_go_table *table, uint64_t address, eddy_source_line *source) {
  program program = {.table = table, .root = ""};
  find_runtime(&program);
  for (uint64_t i = 0; i < table->function_count; i++) {
    eddy_go_function function = eddy_go_function_at(table, i);
    if (function.end <= address) continue;
    const bool is_runtime = eddy_has_any_prefix(function.name, map_writers);
    while (eddy_go_next_row(table, &function) && function.row_start <= address) {
      if (is_runtime || !is_standard(&program, &function)) *source = function.source;
    }
    return function.name;
  }
  return "";
}
