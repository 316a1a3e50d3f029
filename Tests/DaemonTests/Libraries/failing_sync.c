// Preloaded into a node, it makes syncs fail.
//
//     FAILING_DATA_SYNC="N ERRNO"   the Nth fdatasync fails with that number
//     FAILING_DIRECTORY_SYNC=ERRNO  every fsync fails with that number
#define _GNU_SOURCE
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <unistd.h>

int fdatasync(int file) {
  static int count;
  const char *rule = getenv("FAILING_DATA_SYNC");
  int number, code;
  if (!rule || sscanf(rule, "%d %d", &number, &code) != 2 || ++count != number) return syscall(SYS_fdatasync, file);
  errno = code;
  return -1;
}

int fsync(int file) {
  const char *rule = getenv("FAILING_DIRECTORY_SYNC");
  if (!rule) return syscall(SYS_fsync, file);
  errno = atoi(rule);
  return -1;
}
