/// Makes the JVM behave in the same way on all CPUs.
#define _GNU_SOURCE
#include "inject.h"

#include <elf.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#if EDDY_VIRTUAL_TIME

/// Whether a process runs a launcher of the JDK, such as java or javac. These are small, which saves most searches.
static bool is_launcher(int32_t process) {
  char path[64];
  snprintf(path, sizeof path, "/proc/%d/exe", process);
  struct stat status;
  return stat(path, &status) == 0 && status.st_size < 256 << 10 && eddy_file_has_symbol(path, "JLI_Launch");
}

static void replace_if_calibration(const eddy_function *function, void *process) {
  // xor %eax, %eax; ret
  static const uint8_t code[] = {0x31, 0xC0, 0xC3};
  if (strcmp(function->name, "_ZN5Rdtsc10initializeEv") != 0) return;
  eddy_write_code(*(int32_t *)process, function->address, code, sizeof code);
}

void eddy_hide_counter_from_java(int32_t process) {
  if (is_launcher(process)) eddy_visit_functions(process, replace_if_calibration, &process);
}

/// A user who mentions `setting` keeps their own choice. With its pointer, a text keeps the stack aligned to 16 bytes.
static const struct {
  char text[40];
  const char *setting;
} options[] = {
    // ThreadLocalRandom would take its seed from the clock.
    {"-Djava.util.secureRandomSeed=true", "java.util.secureRandomSeed"},
    // A compiler thread gets no turn during a loop, which would stay interpreted and be preempted.
    // The flag can cost a third more CPU time.
    {"-Xbatch", "BackgroundCompilation"},
};

enum { OPTION_COUNT = sizeof options / sizeof *options };

void eddy_add_java_options(int32_t process) {
  char path[64], name[32];
  snprintf(path, sizeof path, "/proc/%d/comm", process);
  if (eddy_read_text(path, name, sizeof name) < 0 || strcmp(name, "java\n") != 0 || !is_launcher(process)) return;
  // The stack has argc and the vectors, then the random bytes, the arguments, the environment and the executable's path.
  const uint64_t random = eddy_auxiliary_value(process, AT_RANDOM), end = eddy_auxiliary_value(process, AT_EXECFN);
  eddy_registers registers;
  if (random == 0 || end == 0 || eddy_trace_get_registers(process, &registers) < 0) return;
  const size_t size = end - registers.rsp;
  uint64_t *buffer = malloc(OPTION_COUNT * sizeof *buffer + size);
  if (buffer == NULL) abort();
  uint64_t *words = buffer + OPTION_COUNT, place = random;
  const bool has_stack = eddy_memory_read(process, registers.rsp, words, size) == (int64_t)size;
  for (int i = 0; has_stack && i < OPTION_COUNT; i++) {
    if (memmem(buffer + OPTION_COUNT, size, options[i].setting, strlen(options[i].setting)) != NULL) continue;
    // The vectors move down, and the option becomes argv[1].
    place -= sizeof options[i].text;
    words--;
    words[0] = words[1] + 1, words[1] = words[2], words[2] = place;
    registers.rsp -= sizeof *words + sizeof options[i].text;
    eddy_memory_write(process, registers.rsp, words, place - registers.rsp);
    eddy_memory_write(process, place, options[i].text, sizeof options[i].text);
    eddy_trace_set_registers(process, &registers);
  }
  free(buffer);
}

#endif
