/// The steps from a fork to a program, for children with and without a keeper.
///
/// Only calls that are safe after forking a process that may have threads.
#ifndef EDDY_SPAWNING_H
#define EDDY_SPAWNING_H

#include "CProcess.h"

#include <sys/types.h>
#include <sys/wait.h>

/// The exit code of a child that could not execute the program.
enum { EDDY_COULD_NOT_EXECUTE = 127 };

/// Takes the command's streams, host and directory. Returns -1 with errno set when that fails.
int eddy_enter_surroundings(const eddy_command *command);

/// Executes the program in a group of its own; it ends with `parent`. Returns only when it fails, with errno set.
void eddy_become_program(const eddy_command *command, pid_t parent);

/// The end that a status of waitpid describes.
static inline eddy_exit eddy_exit_of(int status) {
  bool signalled = WIFSIGNALED(status);
  return (eddy_exit){.signalled = signalled, .status = signalled ? WTERMSIG(status) : WEXITSTATUS(status)};
}

#endif
