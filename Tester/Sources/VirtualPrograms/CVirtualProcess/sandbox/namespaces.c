#define _GNU_SOURCE
#include "CEventLoop.h"
#include "CVirtualProcess.h"
#include "eddy_child.h"
#include "eddy_result.h"
#include "eddy_status.h"
#include "sandbox.h"

#include <fcntl.h>
#include <linux/capability.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

/// This process's own process id namespace, for programs that are started in no other.
static int own_namespace = -1;
/// The network, host names, files and shared memory of the namespace that programs are started in; -1 for this process's.
static int32_t entered_network = -1, entered_host = -1, entered_files = -1, entered_memory = -1;

void eddy_world_join(void) {
  if (entered_network >= 0) (void)setns(entered_network, CLONE_NEWNET);
  if (entered_host >= 0) (void)setns(entered_host, CLONE_NEWUTS);
  if (entered_memory >= 0) (void)setns(entered_memory, CLONE_NEWIPC);
  if (entered_files >= 0) (void)setns(entered_files, CLONE_NEWNS);
}

void eddy_world_forget_own(void) {
  if (own_namespace >= 0) close(own_namespace);
  own_namespace = -1;
}

/// Makes a namespace for the next child. `eddy_world_enter(NULL)` undoes it.
static int32_t unshare_next_child(void) {
  if (own_namespace < 0) {
    own_namespace = (int32_t)eddy_result_of(open("/proc/self/ns/pid", O_RDONLY | O_CLOEXEC));
    if (own_namespace < 0) return own_namespace;
  }
  return (int32_t)eddy_result_of(unshare(CLONE_NEWPID));
}

bool eddy_world_is_permitted(void) { return unshare_next_child() == 0 && eddy_world_enter(NULL) == 0; }

static size_t shared_size(const eddy_world *world) { return (size_t)world->clock_count * EDDY_PAGE_SIZE + EDDY_STATUS_CACHE_SIZE; }

/// Makes the memory of clocks. Returns its descriptor, or -1.
static int make_clocks(eddy_world *world, const eddy_root *root) {
  size_t size = shared_size(world);
  int memory = root != NULL ? fcntl(root->clocks, F_DUPFD_CLOEXEC, 0) : memfd_create("eddy-clocks", MFD_CLOEXEC);
  if (memory < 0) return -1;
  void *address = ftruncate(memory, (off_t)size) < 0
                      ? MAP_FAILED : mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_SHARED, memory, 0);
  if (address == MAP_FAILED) return close(memory), -1;
  // Otherwise the file's block count would show which entries the host's inode numbers have selected.
  if (root != NULL) (void)fallocate(memory, 0, (off_t)(size - EDDY_STATUS_CACHE_SIZE), EDDY_STATUS_CACHE_SIZE);
  world->clocks = address;
  return memory;
}

/// Makes the process ids of this namespace go on after `last`. Where that is not permitted, uses up a few ids.
static void skip_ids(int32_t last) {
  char text[16];
  snprintf(text, sizeof text, "%d", last);
  if (eddy_write_file("/proc/sys/kernel/ns_last_pid", text)) return;
  for (int32_t i = 0; i < last / EDDY_IDS_PER_WORLD; i++) {
    pid_t pid = vfork();
    if (pid == 0) _exit(0);
    waitpid(pid, NULL, 0);
  }
}

/// Lets programs open this process's descriptors in /proc. Linux requires them to have all of its capabilities, and without
/// root they have none.
static void drop_capabilities(void) {
  struct __user_cap_header_struct header = {.version = _LINUX_CAPABILITY_VERSION_3};
  struct __user_cap_data_struct none[_LINUX_CAPABILITY_U32S_3] = {{0}};
  (void)syscall(SYS_capset, &header, none);
}

/// Main loop of a namespace's first process: it keeps the namespace alive, and the kernel reaps its orphans.
/// The programs open its descriptor 0 for their clocks.
static void live(int clocks, int ready, int32_t last_id, const eddy_host *host) {
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  setsid();
  eddy_reset_signals();
  if (host->root == NULL || !host->root->keeps_network) eddy_make_network(host);
  if (host->root == NULL) eddy_make_own_files(host);
  if (last_id > 0) skip_ids(last_id);
  int32_t result = host->root == NULL ? 0 : eddy_enter_root(host->root);
  if (host->root == NULL) drop_capabilities();
  signal(SIGCHLD, SIG_IGN);
  // Closes inherited pipes and sockets before the tracer continues, so that readers see their end without delay.
  bool has_clocks = clocks >= 0 && dup2(clocks, STDIN_FILENO) == STDIN_FILENO;
  if (dup2(ready, STDOUT_FILENO) < 0) _exit(1);
  if (!has_clocks) close(STDIN_FILENO);
  eddy_close_from(STDERR_FILENO, false);
  // The tracer may have been killed before PR_SET_PDEATHSIG.
  if (eddy_write(STDOUT_FILENO, &result, sizeof result) < 0) _exit(1);
  close(STDOUT_FILENO);
  while (true) pause();
}

/// Opens a namespace of the first process; -1 if that is not possible.
static int32_t open_namespace(const eddy_world *world, const char *kind) {
  char path[64];
  snprintf(path, sizeof path, "/proc/%d/ns/%s", world->first_process, kind);
  return open(path, O_RDONLY | O_CLOEXEC);
}

static const eddy_world NO_WORLD = {
    .first_process = -1, .name_space = -1, .network = -1, .host = -1, .files = -1, .memory = -1};

int32_t eddy_world_begin(int32_t clock_count, int32_t last_id, const eddy_host *host, eddy_world *world) {
  *world = NO_WORLD;
  world->clock_count = clock_count;
  int32_t wait_end, ready;
  int32_t result = eddy_pipe(&wait_end, &ready);
  if (result < 0) return result;
  result = unshare_next_child();
  if (result == 0) {
    int memory = make_clocks(world, host->root);
    eddy_find_own_files();
    pid_t first = eddy_fork_undisturbed();
    result = (int32_t)eddy_result_of(first);
    if (first == 0) live(memory, ready, last_id, host);
    if (memory >= 0) close(memory);
    world->first_process = result;
  }
  eddy_close(ready);
  if (result > 0) eddy_read(wait_end, &result, sizeof result);
  if (result >= 0) {
    world->name_space = open("/proc/thread-self/ns/pid_for_children", O_RDONLY | O_CLOEXEC);
    world->network = open_namespace(world, "net");
    world->host = open_namespace(world, "uts");
    world->memory = open_namespace(world, "ipc");
    if (eddy_may_own_files()) world->files = open_namespace(world, "mnt");
  }
  eddy_close(wait_end);
  eddy_world_enter(NULL);
  if (world->name_space >= 0) return 0;
  eddy_world_end(world);
  *world = NO_WORLD;
  return result < 0 ? result : -ENOENT;
}

int32_t eddy_world_enter(const eddy_world *world) {
  entered_network = world != NULL ? world->network : -1;
  entered_host = world != NULL ? world->host : -1;
  entered_files = world != NULL ? world->files : -1;
  entered_memory = world != NULL ? world->memory : -1;
  return (int32_t)eddy_result_of(setns(world == NULL ? own_namespace : world->name_space, CLONE_NEWPID));
}

bool eddy_world_has_network(const eddy_world *world) {
  struct stat own, other;
  return fstat(world->network, &other) == 0 && stat("/proc/thread-self/ns/net", &own) == 0 && own.st_ino != other.st_ino;
}

void eddy_world_retire(eddy_world *world) {
  eddy_world ended = *world;
  *world = NO_WORLD;
  world->files = ended.files;
  world->clocks = ended.clocks;
  world->clock_count = ended.clock_count;
  ended.files = -1;
  ended.clocks = NULL;
  eddy_world_end(&ended);
}

void eddy_world_end(eddy_world *world) {
  if (world->clocks != NULL) munmap(world->clocks, shared_size(world));
  if (world->name_space >= 0) close(world->name_space);
  if (world->network >= 0) close(world->network);
  if (world->host >= 0) close(world->host);
  if (world->files >= 0) close(world->files);
  if (world->memory >= 0) close(world->memory);
  if (world->first_process <= 0) return;
  kill(world->first_process, SIGKILL);
  int64_t result;
  EDDY_UNINTERRUPTED(result, waitpid(world->first_process, NULL, 0));
}
