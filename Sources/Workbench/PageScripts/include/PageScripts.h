/// The scripts of HTML pages, embedded when this module is compiled. They are plain JavaScript without dependencies.
///
/// The files of one page share a scope, in the order in which PageScripts.c names them. Each text has static lifetime.
#ifndef CPAGE_H
#define CPAGE_H

#include <stddef.h>

#pragma clang assume_nonnull begin

typedef struct {
  const unsigned char *start;
  size_t count;
} EddyScript;

/// The script of a run's page, from `run/`.
EddyScript eddy_run_script(void);

/// The script of the list of runs, from `store/`.
EddyScript eddy_store_script(void);

#pragma clang assume_nonnull end

#endif
