/// What is known of each traced thread between two calls of this module, and what notifications need of its sources.
#ifndef EDDY_TRACEE_H
#define EDDY_TRACEE_H

#include "CVirtualProcess.h"

#include <sys/ptrace.h>

/// A program and all that it has started.
typedef struct {
  int32_t references;
  /// See `eddy_notifications_allow`.
  int32_t threshold;
  /// Whether a signal may come that no stop announces. Then no thread waits in a notification.
  bool is_exposed;
  /// Whether it runs in the root of a service, and whether the tracer keeps the ids of its users.
  bool is_service, pretends_users;
} eddy_family;

/// The users or the groups that a thread is told it has, and the one that its user namespace has.
typedef struct {
  uint32_t real, effective, saved, mapped;
} eddy_ids;

/// The descriptor from which the notifications of a filter are received.
typedef struct {
  int32_t references;
  int32_t descriptor;
} eddy_listener;

typedef enum : int32_t {
  /// It runs, or has stopped outside of a call or after one.
  EDDY_PLACE_OTHER,
  /// Ptrace has stopped it before its call.
  EDDY_PLACE_TRACED,
  /// It waits for the answer to the notification of its call.
  EDDY_PLACE_NOTIFIED,
} eddy_place;

typedef struct eddy_tracee {
  struct eddy_tracee *next;
  int32_t id;
  eddy_family *family;
  /// Null if all of its stops are those of ptrace.
  eddy_listener *listener;
  eddy_place place;
  /// The call that it has stopped before, or that it makes with a mark.
  eddy_call call;
  /// The id of its notification, and the answer if the call is skipped.
  uint64_t notification;
  bool is_skipped;
  int64_t result;
  /// Whether it makes its call with a mark, and whether the stop after that call is asked for.
  bool is_marked, is_stepping;
  /// Whether `eddy_trace_interrupt` waits for a stop.
  bool is_interrupted;
  /// Whether cpuid raises a signal in it.
  bool refuses_cpuid;
  /// Its calls that notifications would have made cheaper, less those that they would have made dearer.
  int32_t gain;
  /// Only where its family pretends users.
  eddy_ids users, groups;
} eddy_tracee;

// MARK: tracees.c

/// Null if there is none.
eddy_tracee *eddy_tracee_find(int32_t thread);

/// The member of a family after `last`, or the first one if that is null; null at the end. The order means nothing.
eddy_tracee *eddy_tracee_next(const eddy_family *family, const eddy_tracee *last);

/// Adds a thread that `parent` has started, or the first of a family if that is null.
void eddy_tracee_add(int32_t thread, const eddy_tracee *parent);

void eddy_tracee_remove(int32_t thread);

// MARK: listener.c

/// Whether a thread's filter, if it has a listener, notifies this call unless it has the mark.
bool eddy_is_notified(const eddy_call *call);

/// The sixth argument with the mark, by which ptrace stops a call that would be notified. Such a call ignores the mark.
uint64_t eddy_marked(uint64_t argument);

/// Gives the process of a thread that ptrace has just stopped before a call a filter that notifies. Returns whether that
/// was possible. The thread is stopped as before.
bool eddy_listener_install(eddy_tracee *tracee);

void eddy_listener_release(eddy_listener *listener);

/// To be called before a thread goes on. Until the next SIGCHLD, it is known not to have stopped by ptrace.
void eddy_listener_expect(int32_t thread);

/// Waits as `eddy_plain_wait` does, or for a notification, which is a stop before a call.
int32_t eddy_listener_wait(eddy_tracee *tracee, eddy_stop *stop);

/// Answers a thread's notification: with its result if it is skipped. Otherwise the call is made.
int32_t eddy_listener_answer(eddy_tracee *tracee);

/// Whether a thread that runs has sent a notification which is not received yet.
bool eddy_listener_has_call(int32_t thread);

// MARK: exposure.c

/// Installs a filter that stops at the calls which expose a family. Returns -1 with errno set if that is not possible.
int eddy_install_exposure_filter(void);

/// Whether signals may come unannounced after this call, or the program has a filter of its own then.
bool eddy_exposes(const eddy_call *call);

/// A call, and the value of one of its arguments; -1 for any.
typedef struct {
  uint32_t number;
  int32_t argument;
  uint32_t value;
} eddy_rule;

/// Installs a filter that stops at these calls. Returns -1 with errno set if that is not possible.
int eddy_install_rules(const eddy_rule *rules, int count);

bool eddy_rules_have(const eddy_rule *rules, int count, const eddy_call *call);

// MARK: users.c

/// Gives this process, a child before its exec, the user and the rights of a service's program. Returns -1 with errno set if
/// that is not possible.
int eddy_become_user(const eddy_service_user *user);

/// Installs a filter that stops at the calls which `eddy_pretend_user` answers.
int eddy_install_user_filter(void);

/// Notes the user of a service's program that has just started.
void eddy_note_user(eddy_tracee *tracee, const eddy_service_user *user);

/// Answers the call that ptrace has stopped a thread at, if it concerns users. Returns whether it does.
bool eddy_pretend_user(eddy_tracee *tracee);

/// Moves a process to a user namespace that has its pretended ids. It is stopped after its exec, and has its clock page.
void eddy_show_user(eddy_tracee *tracee);

// MARK: stops.c

/// Continues a thread by PTRACE_CONT or PTRACE_SYSCALL, whichever way it has stopped.
int32_t eddy_resume(int32_t thread, enum __ptrace_request request, int32_t signal);

/// Takes a thread that waits in a notification to the stop of ptrace at the same call. Returns its record, if there is one.
eddy_tracee *eddy_stop_by_ptrace(int32_t thread);

// MARK: trace.c and waits.c

/// `eddy_trace_wait` and `eddy_trace_get_call` for stops of ptrace alone.
int32_t eddy_plain_wait(int32_t thread, bool waits, eddy_stop *stop);
int32_t eddy_plain_call(int32_t thread, eddy_call *call);

/// Sets the register of a call's sixth argument.
int32_t eddy_set_last_argument(int32_t thread, uint64_t value);

/// Waits for a thread's next stop of ptrace. Returns false if it has ended, which stays there for the next wait.
bool eddy_await_trap(int32_t thread, eddy_stop *stop);

#endif
