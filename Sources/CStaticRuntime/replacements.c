#define _GNU_SOURCE
#include "CStaticRuntime.h"

#include <stdlib.h>
#include <unistd.h>

uint32_t __wrap_arc4random(void) {
  uint32_t number;
  if (getentropy(&number, sizeof number) != 0) abort();
  return number;
}

char *__wrap_mktemp(char *path) {
  int file = mkstemp(path);
  if (file < 0) {
    path[0] = '\0';
  } else {
    close(file);
    unlink(path);
  }
  return path;
}
