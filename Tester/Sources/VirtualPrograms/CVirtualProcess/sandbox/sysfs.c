/// Replaces /sys with a fixed tree that describes the simulated machine. Only the node's network interfaces are real.
#define _GNU_SOURCE
#include "sandbox.h"

#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <unistd.h>

#define CPU "devices/system/cpu/"
#define HUGE_PAGES "kernel/mm/transparent_hugepage/"

/// A path that ends with a slash is a directory.
typedef struct {
  const char *path, *text;
} entry;

static const entry entries[] = {
    {CPU "online", "0\n"},
    {CPU "possible", "0\n"},
    {CPU "present", "0\n"},
    {CPU "offline", "\n"},
    {CPU "kernel_max", "0\n"},
    {CPU "cpu0/topology/core_id", "0\n"},
    {CPU "cpu0/topology/physical_package_id", "0\n"},
    {CPU "cpu0/topology/thread_siblings", "1\n"},
    {CPU "cpu0/topology/thread_siblings_list", "0\n"},
    {CPU "cpu0/topology/core_siblings", "1\n"},
    {CPU "cpu0/topology/core_siblings_list", "0\n"},
    {"devices/system/clocksource/clocksource0/current_clocksource", "tsc\n"},
    {"devices/system/clocksource/clocksource0/available_clocksource", "tsc\n"},
    {HUGE_PAGES "enabled", "always [madvise] never\n"},
    {HUGE_PAGES "hpage_pmd_size", "2097152\n"},
    {"fs/cgroup/", NULL},
    {"block/", NULL},
    {"class/net/", NULL},
    {"devices/virtual/net/", NULL},
};

static void create(const char *name, const char *text) {
  char path[128];
  snprintf(path, sizeof path, "/sys/%s", name);
  for (char *slash = path + strlen("/sys/"); (slash = strchr(slash, '/')) != NULL; slash++) {
    *slash = '\0';
    mkdir(path, 0755);
    *slash = '/';
  }
  int file = text == NULL ? -1 : open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0444);
  if (file < 0) return;
  (void)!write(file, text, strlen(text));
  close(file);
}

void eddy_replace_sysfs(void) {
  const unsigned long flags = MS_NOSUID | MS_NODEV | MS_NOEXEC;
  // The working directory keeps the real tree within reach.
  if (chdir("/sys") < 0) return;
  if (mount("sysfs", "/sys", "tmpfs", flags, "mode=755") == 0) {
    mode_t mask = umask(022);
    for (size_t i = 0; i < sizeof entries / sizeof *entries; i++) create(entries[i].path, entries[i].text);
    umask(mask);
    (void)mount("class/net", "/sys/class/net", NULL, MS_BIND, NULL);
    (void)mount("devices/virtual/net", "/sys/devices/virtual/net", NULL, MS_BIND, NULL);
    (void)mount(NULL, "/sys", NULL, MS_REMOUNT | MS_BIND | MS_RDONLY | flags, NULL);
  }
  (void)!chdir("/");
}

// MARK: The cgroup of a service

#define CGROUP "fs/cgroup/"
#define NO_PRESSURE "some avg10=0.00 avg60=0.00 avg300=0.00 total=0\nfull avg10=0.00 avg60=0.00 avg300=0.00 total=0\n"
/// The JVM takes a usage of 0 for an error.
#define USAGE "4194304\n"

static const entry cgroup_entries[] = {
    {CGROUP "cgroup.controllers", "cpuset cpu io memory pids\n"},
    {CGROUP "cgroup.subtree_control", "\n"},
    {CGROUP "cgroup.type", "domain\n"},
    {CGROUP "cpu.max", "max 100000\n"},
    {CGROUP "cpu.weight", "100\n"},
    {CGROUP "cpu.stat", "usage_usec 0\nuser_usec 0\nsystem_usec 0\nnr_periods 0\nnr_throttled 0\nthrottled_usec 0\n"},
    {CGROUP "cpuset.cpus", "\n"},
    {CGROUP "cpuset.cpus.effective", "0\n"},
    {CGROUP "cpuset.mems", "\n"},
    {CGROUP "cpuset.mems.effective", "0\n"},
    {CGROUP "memory.min", "0\n"},
    {CGROUP "memory.low", "0\n"},
    {CGROUP "memory.high", "max\n"},
    {CGROUP "memory.events", "low 0\nhigh 0\nmax 0\noom 0\noom_kill 0\n"},
    {CGROUP "memory.swap.current", "0\n"},
    {CGROUP "memory.swap.max", "0\n"},
    {CGROUP "pids.current", "1\n"},
    {CGROUP "pids.max", "max\n"},
    {CGROUP "io.stat", ""},
    {CGROUP "cpu.pressure", NO_PRESSURE},
    {CGROUP "io.pressure", NO_PRESSURE},
    {CGROUP "memory.pressure", NO_PRESSURE},
    {CGROUP "memory.current", USAGE},
    {CGROUP "memory.peak", USAGE},
    {CGROUP "memory.stat", "anon " USAGE "file 0\nkernel 0\nsock 0\nshmem 0\nfile_mapped 0\nfile_dirty 0\ninactive_anon 0\n"
                           "active_anon " USAGE "inactive_file 0\nactive_file 0\nunevictable 0\nslab_reclaimable 0\n"},
};

void eddy_show_cgroup(int64_t memory_limit) {
  const unsigned long flags = MS_NOSUID | MS_NODEV | MS_NOEXEC;
  // The number of inodes is CGROUP2_SUPER_MAGIC. The kernel model recognizes it in statfs, and reports it as the type.
  if (mount("cgroup2", "/sys/" CGROUP, "tmpfs", flags, "mode=755,nr_inodes=1667723888") < 0) return;
  mode_t mask = umask(022);
  for (size_t i = 0; i < sizeof cgroup_entries / sizeof *cgroup_entries; i++) {
    create(cgroup_entries[i].path, cgroup_entries[i].text);
  }
  char limit[32] = "max\n";
  if (memory_limit > 0) snprintf(limit, sizeof limit, "%lld\n", (long long)(memory_limit / EDDY_PAGE_SIZE * EDDY_PAGE_SIZE));
  create(CGROUP "memory.max", limit);
  umask(mask);
  (void)mount(NULL, "/sys/" CGROUP, NULL, MS_REMOUNT | MS_BIND | MS_RDONLY | flags, NULL);
}
