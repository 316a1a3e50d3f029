/// Timestamps, inode numbers and the files in /proc, whose values the model replaces. Only their relations are printed.
#define _GNU_SOURCE
#include "probe.h"

#include <dirent.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <sys/un.h>
#include <sys/utsname.h>
#include <unistd.h>

static int64_t nanoseconds(struct timespec time) { return time.tv_sec * 1000000000LL + time.tv_nsec; }

static struct stat status_of(const char *path) {
  struct stat status = {0};
  if (lstat(path, &status) < 0) printf("lstat %s: %s\n", path, strerrorname_np(errno));
  return status;
}

/// The status of the watched file and of its directory before a change.
static struct stat file_before, directory_before;

/// Waits for longer than a tick of the clock with which Linux stamps files.
static void watch(const char *path) {
  file_before = status_of(path);
  directory_before = status_of(".");
  usleep(30000);
}

static void show_changes(const char *action, const char *path) {
  struct stat file = status_of(path), directory = status_of(".");
  printf("%s: mtime %d, ctime %d, directory %d, same inode %d\n", action,
         nanoseconds(file.st_mtim) != nanoseconds(file_before.st_mtim),
         nanoseconds(file.st_ctim) > nanoseconds(file_before.st_ctim),
         nanoseconds(directory.st_mtim) > nanoseconds(directory_before.st_mtim), file.st_ino == file_before.st_ino);
  watch(path);
}

static void probe_timestamps(void) {
  int file = open("a", O_CREAT | O_RDWR, 0600);
  printf("a new file is stamped now: %d\n", llabs(now_of(CLOCK_REALTIME) - nanoseconds(status_of("a").st_mtim)) < 5000000000LL);
  watch("a");
  SHOW("write", write(file, "abc", 3));
  show_changes("write", "a");
  SHOW("write of nothing", write(file, "", 0));
  show_changes("write of nothing", "a");
  int reader = open("a", O_RDONLY);
  SHOW("write to a file that is open for reading", write(reader, "x", 1));
  show_changes("failed write", "a");
  SHOW("pwrite", pwrite(file, "x", 1, 1));
  show_changes("pwrite", "a");
  SHOW("ftruncate", ftruncate(file, 1));
  show_changes("ftruncate", "a");
  SHOW("chmod", chmod("a", 0640));
  show_changes("chmod", "a");
  close(open("a", O_CREAT | O_WRONLY, 0600));
  show_changes("O_CREAT of an existing file", "a");
  close(open("a", O_TRUNC | O_WRONLY));
  show_changes("O_TRUNC", "a");
  SHOW("link", link("a", "b"));
  show_changes("link", "a");
  SHOW("rename", rename("a", "c"));
  show_changes("rename", "c");
  SHOW("failed unlink", unlink("a"));
  show_changes("failed unlink", "c");
  SHOW("futimens", futimens(file, (struct timespec[]){{1000, 5}, {2000, 7}}));
  SHOW("atime", nanoseconds(status_of("c").st_atim));
  SHOW("UTIME_OMIT", utimensat(AT_FDCWD, "c", (struct timespec[]){{0, UTIME_NOW}, {0, UTIME_OMIT}}, 0));
  SHOW("mtime", nanoseconds(status_of("c").st_mtim));
  close(reader);
  close(file);
}

static void probe_numbers(void) {
  SHOW("mkdir", mkdir("d", 0700));
  SHOW("symlink", symlink("c", "e"));
  struct stat file = status_of("c"), followed;
  SHOW("stat of a symbolic link", stat("e", &followed));
  printf("inodes: hard link %d, symbolic link %d, its target %d\n", status_of("b").st_ino == file.st_ino,
         status_of("e").st_ino == file.st_ino, followed.st_ino == file.st_ino);
  printf("devices: same directory %d, /proc %d\n", status_of("b").st_dev == file.st_dev, status_of("/proc").st_dev == file.st_dev);
  struct statx extended;
  SHOW("statx", statx(AT_FDCWD, "c", 0, STATX_BASIC_STATS, &extended));
  printf("statx agrees: inode %d, device %d, mtime %d\n", extended.stx_ino == file.st_ino,
         makedev(extended.stx_dev_major, extended.stx_dev_minor) == file.st_dev, extended.stx_mtime.tv_sec == file.st_mtime);
  SHOW("stat into unmapped memory", stat("c", (struct stat *)8));
  DIR *directory = opendir(".");
  int agreeing = 0;
  for (const struct dirent *entry; (entry = readdir(directory)) != NULL;) {
    agreeing += entry->d_name[0] != '.' && entry->d_ino == status_of(entry->d_name).st_ino;
  }
  closedir(directory);
  SHOW("entries whose d_ino is st_ino", agreeing);
}

/// Reads a small file. Returns its text, which is valid until the next call.
static const char *text_of(const char *path) {
  static char text[1 << 16];
  int file = open(path, O_RDONLY);
  ssize_t length = read(file, text, sizeof text - 1);
  text[length < 0 ? 0 : length] = '\0';
  close(file);
  return text;
}

static void probe_procfs(void) {
  char first[64], start[8] = {0}, again[8] = {0};
  snprintf(first, sizeof first, "%s", text_of("/proc/sys/kernel/random/uuid"));
  printf("uuid: length %zu, version %c, repeats %d\n", strlen(first), first[14],
         strcmp(first, text_of("/proc/sys/kernel/random/uuid")) == 0);
  snprintf(first, sizeof first, "%s", text_of("/proc/sys/kernel/random/boot_id"));
  SHOW("boot_id repeats", strcmp(first, text_of("/proc/sys/kernel/random/boot_id")) == 0);
  double uptime = strtod(text_of("/proc/uptime"), NULL);
  SHOW("uptime is CLOCK_BOOTTIME", llabs((int64_t)(uptime * 1e9) - now_of(CLOCK_BOOTTIME)) < 1000000000LL);
  usleep(50000);
  SHOW("uptime advances", strtod(text_of("/proc/uptime"), NULL) > uptime + 0.03);
  SHOW("/proc/stat has the boot time", strstr(text_of("/proc/stat"), "\nbtime ") != NULL);
  SHOW("/proc/self/stat has the process ID", strtol(text_of("/proc/self/stat"), NULL, 10) == getpid());
  SHOW("the reader is running", strstr(text_of("/proc/self/status"), "State:\tR") != NULL);
  struct utsname names;
  SHOW("uname", uname(&names));
  SHOW("osrelease agrees", strncmp(text_of("/proc/sys/kernel/osrelease"), names.release, strlen(names.release)) == 0);
  int file = open("/proc/meminfo", O_RDONLY);
  SHOW("read in parts", read(file, start, 3) + read(file, start + 3, 4));
  SHOW("pread", pread(file, again, 5, 3));
  printf("%s %s\n", start, again);
  SHOW("position", lseek(file, 0, SEEK_CUR));
  SHOW("read after a rewind", (lseek(file, 0, SEEK_SET), read(file, again, 7)));
  printf("%s\n", again);
  SHOW("pread beyond the end", pread(file, again, 7, 1 << 20));
  close(file);
}

static void probe_socket_paths(void) {
  struct sockaddr_un address = {.sun_family = AF_UNIX, .sun_path = "s"};
  int listener = socket(AF_UNIX, SOCK_STREAM, 0), client = socket(AF_UNIX, SOCK_STREAM, 0);
  SHOW("connect to a missing path", connect(client, (struct sockaddr *)&address, sizeof address));
  watch("c");
  SHOW("bind", bind(listener, (struct sockaddr *)&address, sizeof address));
  show_changes("bind", "c");
  SHOW("connect before listen", connect(client, (struct sockaddr *)&address, sizeof address));
  SHOW("listen", listen(listener, 1));
  SHOW("rename the socket", rename("s", "t"));
  address.sun_path[0] = 'c';
  SHOW("connect to a regular file", connect(client, (struct sockaddr *)&address, sizeof address));
  address.sun_path[0] = 't';
  SHOW("connect", connect(client, (struct sockaddr *)&address, sizeof address));
  close(client);
  close(listener);
}

/// Reads the next name with a buffer that holds one entry. Empty at the end.
static const char *next_name(int directory) {
  static struct dirent64 entry;
  return syscall(SYS_getdents64, directory, &entry, 24) > 0 ? entry.d_name : "";
}

/// A listing that takes many calls.
static void probe_listings(void) {
  char name[256];
  mkdir("list", 0700);
  int directory = open("list", O_RDONLY), copy = dup(directory);
  for (int i = 0; i < 50; i++) {
    snprintf(name, sizeof name, "%d", i * 7 % 50);
    close(openat(directory, name, O_CREAT | O_WRONLY, 0600));
  }
  SHOW("getdents64 without room", syscall(SYS_getdents64, directory, name, 8));
  SHOW("getdents64 without a buffer", syscall(SYS_getdents64, directory, NULL, 100));
  for (int i = 0; i < 10; i++) next_name(directory);
  off_t position = lseek(directory, 0, SEEK_CUR);
  strcpy(name, next_name(copy));
  int count = 0;
  while (*next_name(count % 2 ? copy : directory) != '\0') count++;
  lseek(directory, position, SEEK_SET);
  printf("%d more entries, the same after a seek: %d\n", count, strcmp(name, next_name(directory)) == 0);
  lseek(directory, 0, SEEK_SET);
  for (const char *next; *(next = next_name(directory)) != '\0';) unlinkat(directory, next, 0);
  SHOW("rmdir after deleting while listing", rmdir("list"));
  close(copy);
  close(directory);
}

void probe_files(void) {
  char directory[] = "/tmp/eddy-probe-XXXXXX";
  if (mkdtemp(directory) == NULL || chdir(directory) < 0) exit(EXIT_FAILURE);
  probe_timestamps();
  probe_numbers();
  probe_listings();
  probe_procfs();
  probe_socket_paths();
  for (const char *name = "bcdet"; *name != '\0'; name++) remove((char[]){*name, '\0'});
  SHOW("rmdir", chdir("/") + rmdir(directory));
}
