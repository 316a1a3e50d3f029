/// Takes threads through the stops of job control. See eddy_jobs.h.
#define _GNU_SOURCE
#include "eddy_jobs.h"
#include "eddy_waits.h"
#include "stops.h"

#include <signal.h>

/// Continues a thread, which stops again before its next instruction. Returns whether that is a group-stop.
static bool run_to_trap(int32_t thread, int32_t signal) {
  eddy_stop stop;
  siginfo_t info;
  if (eddy_ptrace(PTRACE_INTERRUPT, thread, 0, NULL) < 0 || eddy_trace_continue(thread, signal) < 0) return false;
  if (!eddy_await_trap(thread, &stop) || eddy_ptrace(PTRACE_GETSIGINFO, thread, 0, &info) < 0) return false;
  return stop.kind == EDDY_STOP_PAUSED && info.si_signo != SIGTRAP;
}

/// Continues a thread to the delivery of a pending signal. Other signals stay pending.
static bool run_to_delivery(int32_t thread, int32_t signal) {
  uint64_t mask, others = ~(UINT64_C(1) << (signal - 1));
  if (eddy_ptrace(PTRACE_GETSIGMASK, thread, sizeof mask, &mask) < 0) return false;
  if (eddy_ptrace(PTRACE_SETSIGMASK, thread, sizeof others, &others) < 0) return false;
  eddy_stop stop;
  do {
    if (eddy_trace_continue(thread, 0) < 0 || !eddy_await_trap(thread, &stop)) return false;
  } while (stop.kind == EDDY_STOP_PAUSED);
  return eddy_ptrace(PTRACE_SETSIGMASK, thread, sizeof mask, &mask) == 0;
}

bool eddy_trace_join_job_change(int32_t process, int32_t thread, int32_t signal) {
  eddy_stop_by_ptrace(thread);
  // A thread that was opening a FIFO has just been woken, and needs a moment to stop.
  if (eddy_thread_is_asleep(process, thread)) return false;
  eddy_call call;
  if (eddy_plain_call(thread, &call) < 0) return run_to_trap(thread, signal);
  if (eddy_trace_skip_call(thread, 0) < 0 || (signal != 0 && !run_to_delivery(thread, signal))) return false;
  const bool is_stopping = run_to_trap(thread, signal);
  return eddy_trace_repeat_call(thread, &call) == 0 && is_stopping;
}
