/// The namespaces that programs run in, and the rights to make them.
#ifndef EDDY_WORLD_H
#define EDDY_WORLD_H

#include "CVirtualProcess.h"

#pragma clang assume_nonnull begin

// MARK: Namespaces

/// Namespaces for the programs of one node: one of process ids, so that their ids follow from the order of their starts, and
/// a network of one host, from which nothing leaves.
typedef struct {
  /// Reaps orphans. When it is killed, so is all that is in the namespaces.
  int32_t first_process;
  int32_t name_space;
  /// The network, the names of the host, the mounted files, and the objects of System V; -1 if these are the machine's.
  int32_t network, host, files, memory;
  int32_t clock_count;
  /// The clock pages and the cache of eddy_status.h, which programs of the namespace share with this process; null if there is none.
  void *_Nullable clocks;
} eddy_world;

/// The number of ids that each of several namespaces has for itself.
enum { EDDY_IDS_PER_WORLD = 1000 };

/// The directory in which the programs of --bin write lines for the test.
#define EDDY_OUTPUT_FOLDER "/tmp/eddy-output"

/// The working directory of the programs of --bin. Some of them look at its path, so it must not change from run to run.
#define EDDY_WORKING_DIRECTORY "/tmp/eddy-node"

/// The root of a service: a mount in the namespace of `eddy_stage_make`. It has the folders proc and sys, and the file
/// EDDY_SERVICE_CLOCKS.
typedef struct {
  int32_t stage;
  const char *path;
  /// That file, open for reading and writing.
  int32_t clocks;
  /// The limit that its cgroup shows, in bytes; 0 for none.
  int64_t memory_limit;
  /// Whether its programs stay in this process's network.
  bool keeps_network;
} eddy_root;

/// A node's host: its name, its IPv4 address as a number, the end of its IPv6 address, and the content of its /etc/hosts.
typedef struct {
  const char *name;
  uint32_t address, number;
  const char *hosts;
  /// Null if it has the machine's files.
  const eddy_root *_Nullable root;
  /// The directories of a node without a root; null if it has none. It sees the second one at EDDY_WORKING_DIRECTORY.
  const char *_Nullable data_directory, *_Nullable working_directory;
} eddy_host;

/// Begins namespaces in which process ids go on after `last_id`, a multiple of EDDY_IDS_PER_WORLD.
int32_t eddy_world_begin(int32_t clock_count, int32_t last_id, const eddy_host *host, eddy_world *world);

/// Puts programs that are started from now on into the namespaces of `world`; null for those of this process.
int32_t eddy_world_enter(const eddy_world *_Nullable world);

/// Whether the world's network is another than this process's.
bool eddy_world_has_network(const eddy_world *world);

/// Kills everything in the namespace. Its mounts and clocks stay until `eddy_world_end`.
void eddy_world_retire(eddy_world *world);

/// Kills everything in the namespace, and unmaps its clocks.
void eddy_world_end(eddy_world *world);

// MARK: Processes with more rights

typedef enum : int32_t {
  /// It has the rights of its parent.
  EDDY_RIGHTS_OF_PARENT,
  /// It enters namespaces of its own, in which it may make others.
  EDDY_RIGHTS_OVER_NAMESPACES,
  /// It enters a user namespace, in which it may make one other and not leave it. Many containers permit no more: a
  /// process in a namespace of process ids needs a /proc that shows them.
  EDDY_RIGHTS_OVER_ONE_NAMESPACE,
} eddy_group_rights;

/// The first of these rights with which process id namespaces can be made here; those of the parent if none is enough.
eddy_group_rights eddy_group_needed_rights(void);

/// Forks this process, which has no other threads. Returns the child's id, 0 in the child, which ends when this process
/// does.
///
/// - rights: The way in which the child gets the right to make process id namespaces.
int32_t eddy_group_fork(eddy_group_rights rights);

/// Gives this process itself the right to make namespaces once. It has no other threads. Returns whether that is permitted.
bool eddy_group_take_rights(void);

/// Waits for the child's end.
int32_t eddy_group_wait(int32_t process);

/// Ends the child at once: buffers that it has in common with its parent are not written.
_Noreturn void eddy_group_exit(void);

#pragma clang assume_nonnull end
#endif
