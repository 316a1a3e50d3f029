/// Seccomp's user notification: the calls that it serves, the listener, and the wait for either kind of stop.
#define _GNU_SOURCE
#include "eddy_notifications.h"
#include "eddy_result.h"
#include "eddy_waits.h"
#include "stops.h"

#include <linux/seccomp.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

// Older headers lack these: Linux has them since 6.6.
#ifndef SECCOMP_IOCTL_NOTIF_SET_FLAGS
#define SECCOMP_IOCTL_NOTIF_SET_FLAGS SECCOMP_IOW(4, __u64)
#define SECCOMP_USER_NOTIF_FD_SYNC_WAKE_UP 1UL
#endif

// MARK: The filter

uint64_t eddy_marked(uint64_t argument) { return (uint64_t)EDDY_MARK << 32 | (uint32_t)argument; }

static void copy_rules(eddy_notified_calls *notified, const eddy_rule *rules, int32_t count) {
  free(notified->rules);
  // One spare rule keeps the pointer from being null.
  notified->rules = calloc((size_t)count + 1, sizeof *rules);
  if (notified->rules == NULL) abort();
  notified->count = count;
  memset(notified->skipped, count < UINT8_MAX ? count : UINT8_MAX, sizeof notified->skipped);
  for (int32_t i = 0; i < count; i++) {
    notified->rules[i] = rules[i];
    uint8_t *skipped = &notified->skipped[rules[i].number % EDDY_RULE_INDEX_SIZE];
    if (i < *skipped) *skipped = (uint8_t)i;
  }
}

void eddy_notifications_allow(int32_t thread, int32_t threshold, const eddy_rule *rules, int32_t rule_count) {
  eddy_tracee *tracee = eddy_tracee_find(thread);
  if (tracee == NULL) return;
  tracee->family->threshold = threshold;
  if (!tracee->family->notified.is_installed) copy_rules(&tracee->family->notified, rules, rule_count);
}

void eddy_notifications_forgo(int32_t thread) {
  eddy_tracee *tracee = eddy_tracee_find(thread);
  if (tracee != NULL) tracee->family->threshold = 0;
}

bool eddy_is_notified(const eddy_tracee *tracee) {
  const eddy_notified_calls *notified = &tracee->family->notified;
  int skipped = notified->skipped[tracee->call.number % EDDY_RULE_INDEX_SIZE];
  return skipped < notified->count && eddy_rules_have(notified->rules + skipped, notified->count - skipped, &tracee->call);
}

// MARK: Waiting

/// The place for the next notification. The kernel waits for one only if it is all zeros.
static _Thread_local struct seccomp_notif received;
/// The thread that has gone on since the last SIGCHLD; 0 if there is none.
static _Thread_local volatile sig_atomic_t running;

/// Ends the wait for a notification, also one that is about to begin or to be restarted: ptrace has stopped a thread.
static void end_wait(int signal) {
  (void)signal;
  running = 0;
  received.flags = 1;
}

/// Blocks SIGCHLD while a thread without a listener runs. Each of its stops would call the handler for nothing.
static void block_child_signal(bool blocks) {
  static _Thread_local bool is_blocked;
  if (blocks == is_blocked) return;
  is_blocked = blocks;
  sigset_t child;
  sigemptyset(&child);
  sigaddset(&child, SIGCHLD);
  pthread_sigmask(blocks ? SIG_BLOCK : SIG_UNBLOCK, &child, NULL);
}

/// The number of listeners, and the action at SIGCHLD before the first.
static atomic_int listener_count;
static struct sigaction usual_action;
static _Thread_local int own_listener_count;

static void eddy_listener_release(eddy_listener *listener) {
  if (--listener->references > 0) return;
  close(listener->descriptor);
  free(listener);
  if (--own_listener_count == 0) block_child_signal(false);
  if (--listener_count == 0) sigaction(SIGCHLD, &usual_action, NULL);
}

eddy_listener *eddy_listener_make(int32_t descriptor) {
  eddy_listener *listener = malloc(sizeof *listener);
  if (listener == NULL) abort();
  *listener = (eddy_listener){.descriptor = descriptor, .release = eddy_listener_release};
  (void)ioctl(descriptor, SECCOMP_IOCTL_NOTIF_SET_FLAGS, SECCOMP_USER_NOTIF_FD_SYNC_WAKE_UP);
  struct sigaction action = {.sa_handler = end_wait, .sa_flags = SA_RESTART};
  sigaction(SIGCHLD, &action, listener_count++ == 0 ? &usual_action : NULL);
  own_listener_count++;
  // This thread may have had the signal blocked from its start.
  block_child_signal(true);
  return listener;
}

void eddy_listener_expect(int32_t thread) {
  const eddy_tracee *tracee = own_listener_count > 0 ? eddy_tracee_find(thread) : NULL;
  if (tracee != NULL) block_child_signal(tracee->listener == NULL);
  running = thread;
}

/// Notes the notification that was received. Returns its thread's id.
static int32_t take_notification(void) {
  eddy_tracee *tracee = eddy_tracee_find((int32_t)received.pid);
  if (tracee == NULL) return 0;
  tracee->place = EDDY_PLACE_NOTIFIED;
  tracee->notification = received.id;
  tracee->is_skipped = false;
  tracee->call.number = (uint64_t)received.data.nr;
  memcpy(tracee->call.arguments, received.data.args, sizeof tracee->call.arguments);
  return tracee->id;
}

int32_t eddy_listener_wait(eddy_tracee *tracee, eddy_stop *stop) {
  block_child_signal(false);
  while (true) {
    received = (struct seccomp_notif){0};
    atomic_signal_fence(memory_order_seq_cst);
    if (running != tracee->id) {
      running = tracee->id;
      int32_t result = eddy_plain_wait(tracee->id, false, stop);
      if (result != 0) return running = 0, result;
    }
    if (ioctl(tracee->listener->descriptor, SECCOMP_IOCTL_NOTIF_RECV, &received) == 0) {
      if (take_notification() != tracee->id) continue;
      *stop = (eddy_stop){.thread = tracee->id, .kind = EDDY_STOP_CALL};
      return 1;
    }
    if (running != tracee->id) continue;
    // The next wait asks ptrace first, so the tick makes up for a SIGCHLD that another thread of this process took.
    running = 0;
    // Otherwise the notification is withdrawn: its thread is about to stop or to end.
    return errno == EINTR ? 0 : eddy_plain_wait(tracee->id, true, stop);
  }
}

int32_t eddy_listener_answer(eddy_tracee *tracee) {
  struct seccomp_notif_resp answer = {.id = tracee->notification};
  if (tracee->is_skipped) {
    answer.val = tracee->result;
  } else {
    answer.flags = SECCOMP_USER_NOTIF_FLAG_CONTINUE;
  }
  tracee->place = EDDY_PLACE_OTHER;
  int64_t result;
  EDDY_UNINTERRUPTED(result, ioctl(tracee->listener->descriptor, SECCOMP_IOCTL_NOTIF_SEND, &answer));
  return (int32_t)result;
}

bool eddy_listener_has_call(int32_t thread) {
  const eddy_tracee *tracee = eddy_tracee_find(thread);
  if (tracee == NULL || tracee->listener == NULL) return false;
  struct pollfd listener = {.fd = tracee->listener->descriptor, .events = POLLIN};
  return eddy_poll_now(&listener, 1) == 1 && (listener.revents & POLLIN) != 0;
}
