#define _GNU_SOURCE
#include "probe.h"

#include <fcntl.h>
#include <sched.h>
#include <stdlib.h>
#include <sys/random.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/sysinfo.h>
#include <sys/times.h>
#include <unistd.h>

#if defined(__x86_64__)
#include <cpuid.h>
#include <x86intrin.h>

__attribute__((target("rdrnd,rdseed"))) void draw_numbers(void) {
  unsigned a, b, c, d, number = 0;
  __cpuid_count(7, 0, a, b, c, d);
  bool has_seeds = b >> 18 & 1;
  __cpuid(1, a, b, c, d);
  bool has_numbers = c >> 30 & 1;
  for (int i = 0; i < 3; i++) {
    if (has_seeds) while (!_rdseed32_step(&number)) {}
    else if (has_numbers) while (!_rdrand32_step(&number)) {}
    else if (getentropy(&number, sizeof number) < 0) return;
    printf("%u\n", number);
  }
  printf("processor %u\n", b >> 24);
}
#endif

void probe_machine(void) {
  uint8_t bytes[64] = {0};
  SHOW("getrandom", getrandom(bytes, sizeof bytes, 0));
  SHOW("getrandom of nothing", getrandom(bytes, 0, 0));
  SHOW("getentropy", getentropy(bytes, 16));
  static const char *const devices[] = {"/dev/urandom", "/dev/random"};
  for (int i = 0; i < 2; i++) {
    int file = open(devices[i], O_RDONLY);
    SHOW(devices[i], read(file, bytes, 16));
    close(file);
  }
  int ends[2], directory = open("/tmp", O_RDONLY), file = open("/tmp", O_TMPFILE | O_RDWR, 0600);
  SHOW("pipe", pipe(ends));
  SHOW("fsync", fsync(file));
  SHOW("fdatasync", fdatasync(file));
  SHOW("fsync of a directory", fsync(directory));
  SHOW("fsync of a pipe", fsync(ends[1]));
  SHOW("fdatasync of nothing", fdatasync(-1));
  SHOW("fsync of a closed one", (close(file), fsync(file)));
  close(ends[0]), close(ends[1]), close(directory);
  struct sysinfo information;
  SHOW("sysinfo", sysinfo(&information));
  printf("memory: %d, processes: %d\n", information.totalram > 0 && information.freeram > 0, information.procs > 0);
  struct rusage usage;
  SHOW("getrusage", getrusage(RUSAGE_SELF, &usage));
  struct tms times_used;
  SHOW("times", times(&times_used) >= 0);
  cpu_set_t processors;
  SHOW("sched_getaffinity", sched_getaffinity(0, sizeof processors, &processors));
  printf("processors: %d\n", CPU_COUNT(&processors) > 0);
  SHOW("sched_setaffinity", sched_setaffinity(0, sizeof processors, &processors));
  unsigned processor;
  SHOW("getcpu", getcpu(&processor, NULL));
  printf("allowed: %d\n", CPU_ISSET(processor, &processors) != 0);
  SHOW("sched_getcpu", sched_getcpu() >= 0);
}
