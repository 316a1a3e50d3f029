/// The stops layer: waits for threads, continues them, and reads and changes their calls, whether ptrace or a seccomp
/// notification has stopped them. Its files call each other, because reading registers may turn a notification into a ptrace
/// stop, which resumes the thread. That cycle must stay inside this folder.
#ifndef EDDY_STOPS_H
#define EDDY_STOPS_H

#include "../ptrace/tracee.h"

// MARK: notify.c

/// Whether a thread's filter, if it has a listener, notifies the thread's call unless it has the mark.
bool eddy_is_notified(const eddy_tracee *tracee);

/// The sixth argument with the mark, by which ptrace stops a call that would be notified. Such a call ignores the mark.
uint64_t eddy_marked(uint64_t argument);

/// Gives the process of a thread that ptrace has just stopped before a call a filter that notifies. Returns whether that
/// was possible. The thread is stopped as before.
bool eddy_listener_install(eddy_tracee *tracee);

/// To be called before a thread goes on. Until the next SIGCHLD, it is known not to have stopped by ptrace.
void eddy_listener_expect(int32_t thread);

/// Waits as `eddy_plain_wait` does, or for a notification, which is a stop before a call.
int32_t eddy_listener_wait(eddy_tracee *tracee, eddy_stop *stop);

/// Answers a thread's notification: with its result if it is skipped. Otherwise the call is made.
int32_t eddy_listener_answer(eddy_tracee *tracee);

/// Whether a thread that runs has sent a notification which is not received yet.
bool eddy_listener_has_call(int32_t thread);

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

// MARK: stops.c

/// Continues a thread by PTRACE_CONT or PTRACE_SYSCALL, whichever way it has stopped.
int32_t eddy_resume(int32_t thread, enum __ptrace_request request, int32_t signal);

/// Takes a thread that waits in a notification to the stop of ptrace at the same call. Returns its record, if there is one.
eddy_tracee *eddy_stop_by_ptrace(int32_t thread);

// MARK: waits.c

/// Waits for a thread's next stop of ptrace. Returns false if it has ended, which stays there for the next wait.
bool eddy_await_trap(int32_t thread, eddy_stop *stop);

#endif
