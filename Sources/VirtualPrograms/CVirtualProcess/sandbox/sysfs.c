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
static const struct {
  const char *path, *text;
} entries[] = {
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
