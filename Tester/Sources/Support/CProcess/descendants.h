/// Signals for all processes below one, whatever their groups and sessions are.
///
/// Ids are those of /proc, which may belong to another namespace than this process. Only calls that are safe after forking
/// a process that may have threads.
#ifndef EDDY_DESCENDANTS_H
#define EDDY_DESCENDANTS_H

#include <stdbool.h>
#include <stdint.h>

typedef enum {
  /// Stops parents before their children, so that none sees a child stop.
  EDDY_WALK_STOP,
  /// Continues children before their parents.
  EDDY_WALK_CONTINUE,
  /// The same for those only that are stopped.
  EDDY_WALK_CONTINUE_REST,
  /// Stops parents, and kills them after their children, so that none sees a child end. Only for a walk below this process.
  EDDY_WALK_KILL,
} eddy_walk;

/// What a walk has found, before its signals took effect.
typedef struct {
  bool has_running, has_stopped;
  /// A hash of the ids. If two walks agree in it, no process has begun or ended between them.
  uint64_t fingerprint;
} eddy_census;

/// Signals each process below `root` once. A process that begins meanwhile, or whose parent ends, may be missed; no other
/// process is ever signalled. `root` is this process or a child that is not reaped.
eddy_census eddy_walk_below(int32_t root, eddy_walk walk);

/// A numeric field of /proc/self/stat, numbered as in proc(5); 0 if it cannot be read.
uint64_t eddy_own_stat_field(int number);

#endif
