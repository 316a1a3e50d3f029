/// What callers ask of a thread at either kind of stop. A notification is converted first where necessary.
#define _GNU_SOURCE
#include "eddy_notifications.h"
#include "eddy_result.h"
#include "eddy_waits.h"
#include "stops.h"

#include <signal.h>
#include <sys/syscall.h>
#include <unistd.h>

// MARK: Continuing

static bool sends_signal(uint64_t call) {
  return call == SYS_kill || call == SYS_tkill || call == SYS_tgkill || call == SYS_rt_sigqueueinfo ||
         call == SYS_rt_tgsigqueueinfo || call == SYS_pidfd_send_signal;
}

/// Continues a thread by PTRACE_CONT or PTRACE_SYSCALL, whichever way it has stopped.
static int32_t resume(int32_t thread, enum __ptrace_request request, int32_t signal) {
  bool needs_ptrace = request != PTRACE_CONT;
  eddy_tracee *tracee = needs_ptrace ? eddy_stop_by_ptrace(thread) : eddy_tracee_find(thread);
  if (tracee == NULL) return eddy_ptrace(request, thread, 0, (void *)(intptr_t)signal);
  if (needs_ptrace) eddy_charge(tracee);
  // A parent learns of a stop, and of its end, in later turns of the child's threads.
  if (signal == SIGSTOP || signal == SIGTSTP || signal == SIGTTIN || signal == SIGTTOU) eddy_expose(tracee);
  // A signal may end the process.
  if (signal != 0 || (tracee->place == EDDY_PLACE_TRACED && sends_signal(tracee->call.number))) {
    eddy_notifications_expect_signal(thread);
  }
  return eddy_proceed_in_family(tracee, request, signal);
}

int32_t eddy_trace_continue(int32_t thread, int32_t signal) { return resume(thread, PTRACE_CONT, signal); }

int32_t eddy_trace_step_call(int32_t thread) { return resume(thread, PTRACE_SYSCALL, 0); }

// MARK: Interrupts and signals

int32_t eddy_trace_interrupt(int32_t thread) {
  eddy_tracee *tracee = eddy_stop_by_ptrace(thread);
  if (tracee != NULL) tracee->is_interrupted = true;
  return eddy_ptrace(PTRACE_INTERRUPT, thread, 0, NULL);
}

int32_t eddy_trace_kill(int32_t process) {
  eddy_notifications_expect_signal(process);
  return (int32_t)eddy_result_of(kill(process, SIGKILL));
}

int32_t eddy_trace_signal(int32_t process, int32_t thread, int32_t signal, uint64_t value, bool is_timer) {
  eddy_notifications_expect_signal(process);
  siginfo_t info = {.si_signo = signal, .si_code = is_timer ? SI_TIMER : SI_QUEUE};
  info.si_value.sival_ptr = (void *)value;
  long result = thread == 0 ? syscall(SYS_rt_sigqueueinfo, process, signal, &info)
                            : syscall(SYS_rt_tgsigqueueinfo, process, thread, signal, &info);
  return (int32_t)eddy_result_of(result);
}

// MARK: Calls and registers

#if EDDY_VIRTUAL_TIME

int32_t eddy_trace_get_registers(int32_t thread, eddy_registers *registers) {
  eddy_stop_by_ptrace(thread);
  return eddy_ptrace(PTRACE_GETREGS, thread, 0, registers);
}

#endif

int32_t eddy_trace_set_registers(int32_t thread, const eddy_registers *registers) {
  eddy_stop_by_ptrace(thread);
  return eddy_traced_set_registers(thread, registers);
}

int32_t eddy_trace_replace_call(int32_t thread, const eddy_call *call) {
  eddy_stop_by_ptrace(thread);
  return eddy_traced_set_arguments(thread, call, true);
}

int32_t eddy_trace_finish_call(int32_t thread, const eddy_call *call) {
  eddy_stop_by_ptrace(thread);
  return eddy_traced_set_arguments(thread, call, false);
}

int32_t eddy_trace_restart_call(int32_t thread) {
  eddy_stop_by_ptrace(thread);
  return eddy_traced_restart_call(thread);
}

int32_t eddy_trace_repeat_call(int32_t thread, const eddy_call *call) {
  eddy_stop_by_ptrace(thread);
  return eddy_traced_repeat_call(thread, call);
}
