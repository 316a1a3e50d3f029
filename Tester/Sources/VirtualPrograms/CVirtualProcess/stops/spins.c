/// The probe for spin waits. See eddy_spins.h.
#define _GNU_SOURCE
#include "eddy_spins.h"
#include "eddy_waits.h"
#include "stops.h"

#include <elf.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/uio.h>
#include <time.h>

int64_t eddy_user_time(int32_t process) {
  // The kernel's encoding of a process's CPUCLOCK_VIRT.
  const clockid_t clock = (clockid_t)(~(uint32_t)process << 3 | 1);
  struct timespec time = {0};
  clock_gettime(clock, &time);
  return time.tv_sec * 1000000000 + time.tv_nsec;
}

bool eddy_spin_interrupt(int32_t thread, eddy_stop *stop) {
  eddy_trace_interrupt(thread);
  int32_t result;
  eddy_thread_activity activity;
  do {
    result = eddy_trace_wait(thread, true, stop);
  } while (result == 0 && eddy_thread_activity_of(thread, thread, &activity) == 0 && strchr("DZ", activity.state) == NULL);
  eddy_tracee *tracee = eddy_tracee_find(thread);
  if (tracee == NULL) return result > 0;
  if (result == 0) {
    // An exec waits until the caller has reaped the other threads.
    tracee->is_interrupted = false;
    tracee->may_have_stale_interrupt = true;
    return false;
  }
  if (stop->kind == EDDY_STOP_PAUSED) return true;
  // If the thread had already stopped, the request is still pending, and would cut its call short.
  const eddy_call call = tracee->call;
  if (stop->kind == EDDY_STOP_CALL) eddy_trace_repeat_call(thread, &call);
  else tracee->may_have_stale_interrupt = true;
  return true;
}

#if EDDY_VIRTUAL_TIME

// MARK: The state at the start of a probe

enum { BLOCK_SIZE = 256, BLOCK_CAPACITY = 1024, VECTOR_STATE_SIZE = 4096 };

typedef struct {
  eddy_registers registers;
  bool synchronizes;
} point;

typedef struct {
  int32_t thread;
  /// The signal at which the thread has stopped, or 0.
  int32_t signal;
  uint8_t vector_state[VECTOR_STATE_SIZE];
  /// The memory that the thread may have written, with its content from before the first write.
  int block_count;
  uint64_t addresses[BLOCK_CAPACITY];
  uint8_t blocks[BLOCK_CAPACITY][BLOCK_SIZE];
  /// The state before each instruction.
  point points[EDDY_LONGEST_SPIN + 1];
} probe;

static void read_block(int32_t thread, uint64_t address, uint8_t block[BLOCK_SIZE]) {
  if (eddy_memory_read(thread, address, block, BLOCK_SIZE) != BLOCK_SIZE) memset(block, 0, BLOCK_SIZE);
}

static void read_vector_state(int32_t thread, uint8_t state[VECTOR_STATE_SIZE]) {
  memset(state, 0, VECTOR_STATE_SIZE);
  struct iovec space = {state, VECTOR_STATE_SIZE};
  if (ptrace(PTRACE_GETREGSET, thread, NT_X86_XSTATE, &space) < 0) eddy_ptrace(PTRACE_GETREGSET, thread, NT_PRFPREG, &space);
}

/// Returns false if there is no room.
static bool watch(probe *probe, uint64_t address) {
  address -= address % BLOCK_SIZE;
  for (int i = 0; i < probe->block_count; i++) {
    if (probe->addresses[i] == address) return true;
  }
  if (probe->block_count == BLOCK_CAPACITY) return false;
  probe->addresses[probe->block_count] = address;
  read_block(probe->thread, address, probe->blocks[probe->block_count++]);
  return true;
}

static bool is_back_at_start(const probe *probe, const point *point) {
  if (memcmp(&point->registers, &probe->points[0].registers, sizeof point->registers) != 0) return false;
  uint8_t bytes[VECTOR_STATE_SIZE];
  for (int i = 0; i < probe->block_count; i++) {
    read_block(probe->thread, probe->addresses[i], bytes);
    if (memcmp(bytes, probe->blocks[i], BLOCK_SIZE) != 0) return false;
  }
  read_vector_state(probe->thread, bytes);
  return memcmp(bytes, probe->vector_state, VECTOR_STATE_SIZE) == 0;
}

// MARK: Finding the cycle

static bool step(probe *probe) {
  eddy_stop stop;
  if (eddy_ptrace(PTRACE_SINGLESTEP, probe->thread, 0, NULL) < 0 || !eddy_await_trap(probe->thread, &stop)) return false;
  if (stop.kind != EDDY_STOP_SIGNAL) return false;
  if (stop.detail != SIGTRAP) probe->signal = stop.detail;
  return stop.detail == SIGTRAP;
}

/// Returns the length of the cycle, or 0.
static int32_t find_cycle(probe *probe, int32_t limit) {
  const uint64_t resume_flag = 1 << 16;
  read_vector_state(probe->thread, probe->vector_state);
  for (int32_t count = 0;; count++) {
    point *point = &probe->points[count];
    eddy_registers *registers = &point->registers;
    // A thread that was interrupted in a system call may be about to restart it.
    if (eddy_trace_get_registers(probe->thread, registers) < 0 || (int64_t)registers->orig_rax >= 0) return 0;
    registers->orig_rax = 0;
    registers->eflags &= ~resume_flag;
    if (count > 0 && is_back_at_start(probe, point)) return count;
    uint8_t code[32] = {0};
    eddy_operands operands;
    if (count == limit || eddy_memory_read(probe->thread, registers->rip, code, 15) <= 0) return 0;
    if (!eddy_decode_operands(code, registers, &operands)) return 0;
    point->synchronizes = operands.synchronizes;
    for (int i = 0; i < operands.count; i++) {
      if (!watch(probe, operands.addresses[i]) || !watch(probe, operands.addresses[i] + EDDY_OPERAND_REACH)) return 0;
    }
    if (!step(probe)) return 0;
  }
}

// MARK: Choosing a point

/// Compares two rotations of a cycle. Addresses of code come first, because unused registers may hold leftovers of the host.
static int compare_rotations(const point *points, int32_t length, int32_t first, int32_t second) {
  int by_registers = 0;
  for (int32_t i = 0; i < length; i++) {
    const eddy_registers *a = &points[(first + i) % length].registers, *b = &points[(second + i) % length].registers;
    if (a->rip != b->rip) return a->rip < b->rip ? -1 : 1;
    if (by_registers == 0) by_registers = memcmp(a, b, sizeof *a);
  }
  return by_registers;
}

/// The index of the point at which to leave the thread; -1 if the registers do not identify a point.
static int32_t choose_point(const point *points, int32_t length, uint32_t turn) {
  int32_t origin = 0;
  uint32_t synchronizing = points[0].synchronizes;
  for (int32_t i = 1; i < length; i++) {
    const int order = compare_rotations(points, length, i, origin);
    if (order == 0) return -1;
    if (order < 0) origin = i;
    synchronizing += points[i].synchronizes;
  }
  // Every other turn goes through all points, because a runtime may suspend a thread only at some of them.
  const uint64_t stride = 4099;
  if (synchronizing == 0 || turn % 2 == 1) return (int32_t)(((uint64_t)origin + turn / 2 * stride) % (uint64_t)length);
  // A lock is free just before the atomic instruction that takes it.
  uint32_t skipped = turn / 2 % synchronizing;
  while (!points[origin].synchronizes || skipped-- > 0) origin = (origin + 1) % length;
  return origin;
}

// MARK: The probe

/// Returns whether SIGTRAP was blocked. Linux resets the handler of a blocked SIGTRAP at a single step.
static bool block_trap(int32_t thread, bool blocks) {
  const uint64_t trap = 1 << (SIGTRAP - 1);
  uint64_t mask = 0;
  eddy_ptrace(PTRACE_GETSIGMASK, thread, sizeof mask, &mask);
  uint64_t changed = blocks ? mask | trap : mask & ~trap;
  if (changed != mask) eddy_ptrace(PTRACE_SETSIGMASK, thread, sizeof changed, &changed);
  return (mask & trap) != 0;
}

int32_t eddy_spin_probe(int32_t thread, int32_t limit, uint32_t turn) {
  eddy_signal_sets signals;
  // A single step would swallow a pending SIGTRAP, and reset an ignored one.
  if (eddy_signal_sets_of(thread, thread, &signals) < 0 || (signals.pending | signals.ignored) & 1 << (SIGTRAP - 1)) return 0;
  probe *probe = malloc(sizeof *probe);
  if (probe == NULL) abort();
  probe->thread = thread;
  probe->signal = probe->block_count = 0;
  const bool was_blocked = block_trap(thread, false);
  const int32_t length = find_cycle(probe, limit < EDDY_LONGEST_SPIN ? limit : EDDY_LONGEST_SPIN);
  int32_t distance = length == 0 ? -1 : choose_point(probe->points, length, turn);
  while (distance > 0 && step(probe)) distance--;
  if (was_blocked) block_trap(thread, true);
  const int32_t result = distance == 0 ? length : -probe->signal;
  free(probe);
  return result;
}

#endif
