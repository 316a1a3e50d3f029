/// Programs that are not traced: a shell in a stopped node's namespaces, a debugger of the host, or a confined program.
#ifndef EDDY_DEBUG_H
#define EDDY_DEBUG_H

#include "CVirtualProcess.h"

#pragma clang assume_nonnull begin

typedef struct {
  const char *path;
  /// Both end with a null pointer.
  char *_Nullable const *_Nonnull arguments;
  char *_Nullable const *_Nonnull environment;
  /// Whether the program joins the world that the caller has entered. Otherwise it is a debugger, which may read the memory
  /// of traced processes.
  bool joins_world;
  /// Null unless the world is a service.
  const eddy_service_user *_Nullable user;
  /// Directories of the host that only this program sees, read-only: pairs of a source and a target, and a null pointer.
  char *_Nullable const *_Nonnull mounts;
  /// Whether the program becomes the terminal's foreground job. Call `eddy_debug_reclaim_terminal` afterwards.
  bool takes_terminal;
  /// Whether the caller ends as the program does, instead of returning.
  bool replaces_caller;
  /// Only for a program that joins a world.
  const char *working_directory;
} eddy_debug_command;

/// Runs a program on this process's standard streams, and waits for it. Returns its exit code as a shell reports it.
int32_t eddy_debug_run(const eddy_debug_command *command);

/// Whether this process is in the foreground of the terminal on its standard input.
bool eddy_debug_has_terminal(void);

/// Makes this process's group the foreground job again.
void eddy_debug_reclaim_terminal(void);

enum { EDDY_FLOAT_REGISTERS_SIZE = 512 };

/// Reads the x87 and SSE registers of a thread that ptrace has stopped.
int32_t eddy_debug_get_float_registers(int32_t thread, void *registers);

#pragma clang assume_nonnull end
#endif
