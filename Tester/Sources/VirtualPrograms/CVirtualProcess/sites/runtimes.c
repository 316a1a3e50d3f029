/// Recognizes interpreters and virtual machines by a function that each of them exports.
#define _GNU_SOURCE
#include "eddy_sites.h"
#include "sites.h"

#include <string.h>

#if EDDY_VIRTUAL_TIME

static const struct {
  const char *function, *name;
} runtimes[] = {
    {"JNI_CreateJavaVM", "Java"},
    {"napi_create_function", "JavaScript"},
    {"ruby_init", "Ruby"},
    {"perl_run", "Perl"},
    {"zend_execute", "PHP"},
    {"enif_alloc", "Erlang"},
    {"coreclr_initialize", ".NET"},
    {"mono_jit_init", "Mono"},
    {"lua_getfield", "Lua"},
    {"Tcl_EvalEx", "Tcl"},
    {"Py_IsInitialized", "Python before 3.11"},
};

static void match_runtime(const char *name, const Elf64_Sym *symbol, const Elf64_Shdr *section, void *context) {
  (void)symbol, (void)section;
  for (size_t i = 0; i < sizeof runtimes / sizeof *runtimes; i++) {
    if (strcmp(name, runtimes[i].function) == 0) *(const char **)context = runtimes[i].name;
  }
}

const char *eddy_sites_runtime(int32_t process) {
  const char *name = NULL;
  const eddy_code_map map = eddy_read_code_map(process);
  for (size_t i = 0; i < map.count && !name; i++) {
    const eddy_bytes file = eddy_map_code(process, &map.all[i]);
    eddy_visit_symbols(file, SHT_DYNSYM, match_runtime, &name);
    eddy_unmap_file(file);
  }
  eddy_free_code_map(map);
  return name;
}

#endif
