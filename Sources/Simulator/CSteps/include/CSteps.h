/// Watches the steps that simulated nodes take in this process: for one that does not end, for tasks that it starts on
/// other threads, and for what it prints.
#ifndef CSTEPS_H
#define CSTEPS_H

#include <pthread.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#pragma clang assume_nonnull begin

/// Where a simulation is.
typedef struct {
  /// The node whose code runs; -1 if none's does.
  int32_t node;
  /// The phase of the run, which is going on; -1 if there is no run.
  int32_t phase;
  /// The virtual time, in nanoseconds.
  int64_t time;
} eddy_place;

/// What the watch tells its owner.
typedef struct {
  void *owner;
  /// Called on the watching thread for each whole second in which the simulation has not left its place. Seconds in which
  /// the process is stopped or waits for a CPU do not count. If it returns true, the simulation's thread gets SIGABRT.
  bool (*stuck)(void *owner, eddy_place place, int32_t seconds);
  /// Called with a job that a node's code hands to Swift's global executor, which does not get it.
  void (*enqueued)(void *owner, void *job);
  /// Called with what a node's code prints, after `eddy_steps_capture_output`.
  void (*printed)(void *owner, const char *bytes, size_t count);
} eddy_step_events;

/// The watch of one simulation. Its members belong to this module.
typedef struct eddy_steps {
  eddy_step_events events;
  eddy_place place;
  /// The number of changes of the place; that at the last look, and the looks since it has changed.
  uint64_t count, seen;
  int32_t looks;
  /// The thread that opened the watch, and its CPU time that those looks have counted, in clock ticks.
  int32_t thread_id;
  int64_t ticks;
  pthread_t thread;
  /// The watch in whose step this one's step is taken.
  struct eddy_steps *_Nullable outer;
  struct eddy_steps *_Nullable next;
} eddy_steps;

/// Begins a watch. The first one starts a thread, which sleeps but for a look twice a second.
eddy_steps *eddy_steps_open(eddy_step_events events);
void eddy_steps_close(eddy_steps *steps);

/// A node's code begins to run on this thread, and has returned.
void eddy_steps_enter(eddy_steps *steps, int32_t node, int64_t time);
void eddy_steps_leave(eddy_steps *steps);

/// A run goes on to its next event, on this thread; with phase -1 it is over.
void eddy_steps_advance(eddy_steps *steps, int32_t phase, int64_t time);

/// From now on the C library's standard output is `printed` during a node's step. Only while one thread prints.
void eddy_steps_capture_output(void);

/// Names the thread that calls; never 0.
uint64_t eddy_steps_thread(void);

/// Writes to standard error at once.
void eddy_steps_say(const char *text);

#pragma clang assume_nonnull end

#endif
