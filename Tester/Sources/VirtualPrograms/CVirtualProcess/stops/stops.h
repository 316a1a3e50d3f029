/// The stops layer: waits for threads, continues them, and reads and changes their calls, whether ptrace or a
/// seccomp notification has stopped them. Each file uses only those before it: notify.c, waits.c,
/// registers.c, proceed.c, convert.c, calls.c, the rest, stops.c and spins.c.
#ifndef EDDY_STOPS_H
#define EDDY_STOPS_H

#include "../ptrace/tracee.h"

// MARK: notify.c

/// Whether a thread's filter, if it has a listener, notifies the thread's call unless it has the mark.
bool eddy_is_notified(const eddy_tracee *tracee);

/// The upper half of the sixth argument of a call that is not notified.
#define EDDY_MARK UINT32_C(0xEDD75709)

/// The sixth argument with the mark, by which ptrace stops a call that would be notified. Such a call ignores the mark.
uint64_t eddy_marked(uint64_t argument);

/// A listener without references, which owns the descriptor.
eddy_listener *eddy_listener_make(int32_t descriptor);

/// To be called before a thread goes on. Until the next SIGCHLD, it is known not to have stopped by ptrace.
void eddy_listener_expect(int32_t thread);

/// Waits as `eddy_plain_wait` does, or for a notification, which is a stop before a call.
int32_t eddy_listener_wait(eddy_tracee *tracee, eddy_stop *stop);

/// Answers a thread's notification: with its result if it is skipped. Otherwise the call is made.
int32_t eddy_listener_answer(eddy_tracee *tracee);

/// Whether a thread that runs has sent a notification which is not received yet.
bool eddy_listener_has_call(int32_t thread);

// MARK: waits.c

/// Waits for a thread's next stop of ptrace. Returns false if it has ended, which stays there for the next wait.
bool eddy_await_trap(int32_t thread, eddy_stop *stop);

// MARK: registers.c

/// `eddy_trace_set_registers` and `eddy_trace_restart_call` for a thread that ptrace has stopped.
int32_t eddy_traced_set_registers(int32_t thread, const eddy_registers *registers);
int32_t eddy_traced_restart_call(int32_t thread);

/// Sets the registers of a call's arguments in such a thread, and before the call also its number.
int32_t eddy_traced_set_arguments(int32_t thread, const eddy_call *call, bool is_before);

// MARK: proceed.c

/// Notes the thread that has just stopped at the call of its record, or 0 if no record can be trusted.
void eddy_set_last_stopped(int32_t thread);

/// Answers a thread's notification, or continues it by this request. Changes no other thread.
int32_t eddy_proceed(eddy_tracee *tracee, enum __ptrace_request request, int32_t signal);

// MARK: convert.c

/// `eddy_trace_repeat_call` for a thread that ptrace has stopped.
int32_t eddy_traced_repeat_call(int32_t thread, const eddy_call *call);

/// Takes a thread that waits in a notification to the stop of ptrace at the same call. Returns its record, if there is one.
eddy_tracee *eddy_stop_by_ptrace(int32_t thread);

/// Notes that a thread needs a stop of ptrace at its call.
void eddy_charge(eddy_tracee *tracee);

/// Notes that signals may come at any time from now on.
void eddy_expose(eddy_tracee *tracee);

/// `eddy_proceed`, which also converts the notifications of the family if the thread turns out to be killed.
int32_t eddy_proceed_in_family(eddy_tracee *tracee, enum __ptrace_request request, int32_t signal);

// MARK: descriptors.c

/// Whether pidfd_getfd is allowed. Otherwise `eddy_descriptor_take` needs a prepared process whose threads ptrace has stopped.
bool eddy_has_pidfd_getfd(void);

// MARK: exposure.c

/// Installs a filter with these rules, which also stops at the calls that expose a family. 32-bit calls, which have other
/// numbers, fail. Returns -1 with errno set if that is not possible.
int eddy_install_first_filter(const eddy_rule *rules, int32_t count);

/// Whether signals may come unannounced after this call, or the program has a filter of its own then.
bool eddy_exposes(const eddy_call *call);

// MARK: limits.c

/// Gives the calling process the same resource limits on every host that allows them.
void eddy_fix_limits(void);

/// Lets a request beyond the fixed limit succeed with that limit, because entrypoints expect Docker's higher ones.
void eddy_cap_new_limit(const eddy_tracee *tracee);

// MARK: install.c

/// Gives the process of a thread that ptrace has just stopped before a call a filter that notifies. Returns whether that
/// was possible. The thread is stopped as before.
bool eddy_listener_install(eddy_tracee *tracee);

#endif
