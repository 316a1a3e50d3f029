/// Runs python_hooks.py inside a traced CPython. Unlike `sitecustomize`, that needs no file in the image and no environment
/// variable, and it works under `-I` and in programs that embed the interpreter.
#ifndef EDDY_PYTHON_H
#define EDDY_PYTHON_H

#include <stdbool.h>
#include <stdint.h>

/// The addresses of functions of the C API. They are 0 if a process has no CPython.
typedef struct {
  uint64_t is_initialized, run_string, add_pending_call, take_gil, release_gil;
  /// Whether it is 3.11 or later. In older versions, a profile function restores stale values of closure variables.
  bool has_sites;
  bool is_free_threaded;
} eddy_python;

eddy_python eddy_python_find(int32_t process);

/// Makes a thread that has stopped at its creation of another thread add a pending call, in which the main thread installs the
/// hooks. Returns false if the process's memory cannot be written.
bool eddy_python_start_sites(int32_t thread, const eddy_python *python);

/// Makes a stopped thread take the GIL and describe its stack before it continues. That changes the run.
bool eddy_python_describe_stack(int32_t thread, const eddy_python *python);

#endif
