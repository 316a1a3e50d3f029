/// The ptrace layer: plain ptrace requests, and the record of each traced thread between two calls of this module. It does not
/// decide when a thread stops or continues. Where it needs a higher layer, a record holds a function pointer.
#ifndef EDDY_TRACEE_H
#define EDDY_TRACEE_H

#include "../base/base.h"

#include <sys/ptrace.h>

/// The events that stop a traced thread. All of its threads and children are traced; none outlives the tracer.
enum {
  TRACE_OPTIONS = PTRACE_O_TRACESECCOMP | PTRACE_O_TRACECLONE | PTRACE_O_TRACEFORK | PTRACE_O_TRACEVFORK |
                  PTRACE_O_TRACEEXEC | PTRACE_O_TRACESYSGOOD | PTRACE_O_EXITKILL
};

struct eddy_tracee;

enum { EDDY_RULE_INDEX_SIZE = 512 };

/// The rules for the calls that notifications serve.
typedef struct {
  /// Owned by the family.
  eddy_rule *rules;
  int32_t count;
  /// By call number modulo the size: how many leading rules cannot match, so that a lookup skips them.
  uint8_t skipped[EDDY_RULE_INDEX_SIZE];
  /// Whether a filter with these rules has been installed.
  bool is_installed;
} eddy_notified_calls;

/// A program and all that it has started.
typedef struct {
  int32_t references;
  /// See `eddy_notifications_allow`.
  int32_t threshold;
  /// Whether a signal may come that no stop announces. Then no thread waits in a notification.
  bool is_exposed;
  /// Whether it runs in the root of a service, and whether the tracer keeps the ids of its users.
  bool is_service, pretends_users;
  /// See `eddy_service_user`.
  uint64_t dropped_capabilities;
  /// Answers a call that ptrace has stopped a thread at, and returns true; or returns false to leave it to the caller. May be null.
  bool (*answer_call)(struct eddy_tracee *tracee);
  eddy_notified_calls notified;
  /// The socket to which its threads send descriptors where pidfd_getfd is forbidden; negative if there is none.
  int32_t receiver;
} eddy_family;

/// The users or the groups that a thread is told it has, and the one that its user namespace has.
typedef struct {
  uint32_t real, effective, saved, mapped;
} eddy_ids;

/// The descriptor from which the notifications of a filter are received.
typedef struct eddy_listener {
  int32_t references;
  int32_t descriptor;
  /// Drops one reference, and frees the listener after the last.
  void (*release)(struct eddy_listener *listener);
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
  /// Whether its next stop may be one that `eddy_spin_interrupt` no longer waits for.
  bool may_have_stale_interrupt;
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

// MARK: raw.c

/// Makes a ptrace request. Returns its result or a negated errno, and records a failure for `eddy_trace_take_error`. Not for
/// the PEEK requests, whose results may be negative.
int32_t eddy_ptrace(enum __ptrace_request request, int32_t thread, uintptr_t address, void *data);

/// Records an errno for `eddy_trace_take_error`.
void eddy_note_error(int32_t error);

/// Sets one register.
__attribute__((unused)) static inline int32_t set_register(int32_t thread, size_t offset, uint64_t value) {
  return eddy_ptrace(PTRACE_POKEUSER, thread, offset, (void *)value);
}

/// `eddy_trace_wait` and `eddy_trace_get_call` for stops of ptrace alone.
int32_t eddy_plain_wait(int32_t thread, bool waits, eddy_stop *stop);
int32_t eddy_plain_call(int32_t thread, eddy_call *call);

/// Sets the register of a call's sixth argument.
int32_t eddy_set_last_argument(int32_t thread, uint64_t value);

#endif
