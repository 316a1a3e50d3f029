/// The stack of a stopped thread, and the names of its frames. They need neither a debugger nor frame pointers.
#ifndef EDDY_STACKS_H
#define EDDY_STACKS_H

#include "CVirtualProcess.h"

typedef struct {
  /// The address at which the function continues, and its stack pointer.
  uint64_t address, stack;
  /// Whether it is the innermost frame, or one that a signal has interrupted. Otherwise the address follows a call.
  bool is_interrupted;
} eddy_frame;

/// Stores the frames of a thread from the inside out, also beyond signal handlers, and returns their number.
int32_t eddy_stack_unwind(int32_t process, const eddy_registers *registers, eddy_frame *frames, int32_t capacity);

/// Its texts are empty if they are not known.
typedef struct {
  /// The name of the executable or library, and the address in that file.
  char file[128];
  uint64_t address;
  char function[256];
  /// As `FILE:LINE`.
  char line[128];
  /// Whether the function belongs to a standard library that is linked statically, or is Go code.
  bool is_runtime;
} eddy_frame_name;

/// Returns false if the address is in no file. Finding the line takes as long as reading the file's whole line table.
bool eddy_frame_describe(int32_t process, uint64_t address, bool needs_line, eddy_frame_name *name);

typedef struct {
  /// As `FUNCTION (FILE:LINE)`.
  char text[256];
  bool is_dependency;
} eddy_go_frame;

/// Stores the frames of a goroutine that are outside the standard library, from the inside out, and returns their number. It
/// follows Go's frame pointers. Returns -1 for other programs.
int32_t eddy_go_describe_stack(int32_t process, const eddy_registers *registers, eddy_go_frame *frames, int32_t capacity);

typedef struct {
  /// Whether a program has sent it. Otherwise an instruction has raised it.
  bool is_sent;
  /// The ID of that program in the thread's namespace.
  int32_t sender;
  /// The address that the instruction could not access.
  uint64_t address;
} eddy_signal_origin;

/// The origin of the signal at which a thread has stopped.
eddy_signal_origin eddy_origin_of_signal(int32_t thread);

#endif
