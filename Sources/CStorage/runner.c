#define _GNU_SOURCE
#include "CStorage.h"

#include <dirent.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

const char *eddy_storage_variable(const char *name) { return getenv(name); }

int32_t eddy_storage_parent(int32_t process) {
  if (process == 0) return getppid();
  char path[32], line[256];
  snprintf(path, sizeof path, "/proc/%d/status", process);
  FILE *status = fopen(path, "re");
  if (status == NULL) return 0;
  int parent = 0;
  while (fgets(line, sizeof line, status) != NULL && sscanf(line, "PPid: %d", &parent) != 1) continue;
  fclose(status);
  return parent;
}

void eddy_storage_written_files(int32_t process, void *context, void (*visit)(void *, const char *)) {
  char path[PATH_MAX];
  snprintf(path, sizeof path, "/proc/%d/fd", process);
  DIR *links = opendir(path);
  if (links == NULL) return;
  for (struct dirent *link; (link = readdir(links)) != NULL;) {
    // The permissions of such a link are the mode in which its file was opened.
    struct stat status;
    if (fstatat(dirfd(links), link->d_name, &status, AT_SYMLINK_NOFOLLOW) < 0 || !(status.st_mode & S_IWUSR)) continue;
    ssize_t length = readlinkat(dirfd(links), link->d_name, path, sizeof path - 1);
    if (length < 0) continue;
    path[length] = '\0';
    visit(context, path);
  }
  closedir(links);
}
