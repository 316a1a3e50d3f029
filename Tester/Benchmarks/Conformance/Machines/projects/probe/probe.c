// Prints what a program can learn about the host, one fact per line. Eddy does not control the facts that begin with
// "host". All others must be the same on each machine. The digest covers neither, so run.py compares the logs.
#define _GNU_SOURCE
#include <cpuid.h>
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/auxv.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <time.h>
#include <unistd.h>

// Debian 12's headers lack these.
enum { RSEQ_FEATURE_SIZE = 27, CACHESTAT = 451, FCHMODAT2 = 452 };

static unsigned long hash(unsigned long sum, const void *bytes, size_t count) {
  for (size_t i = 0; i < count; i++) sum = (sum ^ ((const unsigned char *)bytes)[i]) * 0x100000001b3;
  return sum;
}

static void require(int succeeded, const char *subject) {
  if (succeeded) return;
  perror(subject);
  exit(1);
}

static void print_listing(const char *label, const char *path) {
  DIR *directory = opendir(path);
  require(directory != NULL, path);
  unsigned long sum = 1, count = 0;
  for (struct dirent *entry; (entry = readdir(directory)); count++) sum = hash(sum, entry->d_name, strlen(entry->d_name));
  printf("%s: %s %lu %lx\n", label, path, count, sum);
  closedir(directory);
}

static void print_status(const char *label, const char *path) {
  struct stat file;
  struct statfs system;
  require(stat(path, &file) == 0 && statfs(path, &system) == 0, path);
  printf("%s: %s mode %o owner %d:%d links %ld blocks %ld mtime %ld device %lx inode %ld type %lx\n", label, path,
         file.st_mode, file.st_uid, file.st_gid, file.st_nlink, file.st_blocks, file.st_mtime, file.st_dev, file.st_ino,
         system.f_type);
}

// Reads once, so that the length of the file does not change the number of system calls.
static void print_content(const char *label, const char *path) {
  static char bytes[1 << 16];
  int file = open(path, O_RDONLY);
  ssize_t count = read(file, bytes, sizeof bytes);
  require(count >= 0, path);
  printf("%s: %s %zd %lx\n", label, path, count, hash(1, bytes, count));
  close(file);
}

static void *map(size_t size) { return mmap(NULL, size, PROT_READ, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0); }

static void print_addresses(void) {
  int local;
  printf("host addresses: stack %p heap %p libc %p\n", (void *)&local, malloc(1), (void *)printf);
  printf("host addresses: vdso %lx 1 MiB %p 4 MiB %p\n", getauxval(AT_SYSINFO_EHDR), map(1 << 20), map(4 << 20));
}

static void print_cpu(void) {
  unsigned a, b, c, d;
  __cpuid(1, a, b, c, d);
  printf("host cpuid: model %x features %x\n", a, c);
  __cpuid_count(13, 0, a, b, c, d);
  printf("host cpuid: xsave %u\n", b);
  unsigned long sum = 1;
  for (int i = 1; i < 20000; i++) {
    double results[] = {exp(i / 997.), log(i / 997.), pow(1.1, i / 997.), sin(i)};
    sum = hash(sum, results, sizeof results);
  }
  printf("host libm: %lx\n", sum);
}

static void print_kernel(void) {
  printf("host auxv: %lx %lu %lu\n", getauxval(AT_HWCAP2), getauxval(AT_MINSIGSTKSZ), getauxval(RSEQ_FEATURE_SIZE));
  for (int call = CACHESTAT; call <= FCHMODAT2; call++) {
    printf("host system calls: %d exists %d\n", call, syscall(call, -1, 0, 0, 0) == 0 || errno != ENOSYS);
  }
  static char block[3000];
  int pair[2];
  long sent = 0;
  require(socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, pair) == 0, "socketpair");
  for (ssize_t count; (count = write(pair[0], block, sizeof block)) > 0;) sent += count;
  printf("socket buffer: %ld\n", sent);
}

static void print_process(void) {
  for (int resource = 0; resource < RLIM_NLIMITS; resource++) {
    struct rlimit limit;
    require(getrlimit(resource, &limit) == 0, "getrlimit");
    // Eddy cannot exceed the host's hard limit, which is often low for open files.
    const char *label = resource == RLIMIT_NOFILE ? "host limit of open files" : "soft limits";
    printf("%s: %d %ld\nhost hard limits: %d %ld\n", label, resource, limit.rlim_cur, resource, limit.rlim_max);
  }
  printf("host groups: %d\nnice: %d\npid: %d\n", getgroups(0, NULL), getpriority(PRIO_PROCESS, 0), getpid());
  print_listing("host /proc", "/proc");
  print_listing("host /proc", "/proc/self");
  const char *paths[] = {"/proc/self/status", "/proc/self/stat", "/proc/self/limits", "/proc/self/maps", NULL};
  for (const char **path = paths; *path; path++) print_content("host /proc", *path);
  print_content("host cpuid", "/proc/cpuinfo");
}

static void print_files(void) {
  const char *paths[] = {"/", "/etc", "/etc/hosts", "/etc/passwd", "/tmp", "/data", NULL};
  for (const char **path = paths; *path; path++) print_status("status", *path);
  print_status("host checkout", "/project");
  print_status("host checkout", "/project/compose.yaml");
  // More than one call of getdents returns.
  for (int i = 0; i < 1500; i++) {
    char path[64];
    snprintf(path, sizeof path, "/data/segment-%05d", i);
    require(close(creat(path, 0644)) == 0, path);
  }
  print_listing("listing", "/");
  print_listing("listing", "/dev");
  print_listing("listing", "/data");
}

int main(void) {
  setlinebuf(stdout);
  print_addresses();
  print_cpu();
  print_kernel();
  print_files();
  // Last, because Eddy numbers inodes in the order in which it sees them, including those of /proc.
  print_process();
  for (int i = 0; i < 21; i++) {
    struct timespec now;
    sleep(1);
    clock_gettime(CLOCK_MONOTONIC, &now);
    printf("clock: %ld.%09ld\n", now.tv_sec, now.tv_nsec);
  }
}
