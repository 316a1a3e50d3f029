/// The users of a service's programs.
///
/// Without root there is one real user. The tracer then answers the calls that read or change a thread's ids. At the next exec the
/// process enters a user namespace in which the real user has those ids, so that it owns its files as that user too.
#define _GNU_SOURCE
#include "sandbox.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/capability.h>
#include <sched.h>
#include <stdio.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

// MARK: Real users

/// The capabilities of root in a service. The others reach beyond it, to the machine.
static const uint64_t CAPABILITIES =
    1 << CAP_CHOWN | 1 << CAP_DAC_OVERRIDE | 1 << CAP_FOWNER | 1 << CAP_FSETID | 1 << CAP_KILL | 1 << CAP_SETGID |
    1 << CAP_SETUID | 1 << CAP_SETPCAP | 1 << CAP_NET_BIND_SERVICE | 1 << CAP_NET_RAW | 1 << CAP_IPC_LOCK |
    1 << CAP_SYS_CHROOT | 1 << CAP_SYS_RESOURCE | 1 << CAP_AUDIT_WRITE | 1ULL << CAP_SETFCAP;

int eddy_become_user(const eddy_service_user *user) {
  umask(022);
  // Opening /dev/stdout opens the pipe again, which belongs to the tracer's user.
  struct stat stream;
  for (int i = 0; i <= STDERR_FILENO; i++) {
    if (fstat(i, &stream) == 0 && S_ISFIFO(stream.st_mode)) fchmod(i, 0666);
  }
  // Docker lets any user bind a low port.
  const uint64_t dropped = user->dropped_capabilities & ~(1 << CAP_NET_BIND_SERVICE);
  const uint64_t kept = (user->is_pretended ? UINT64_MAX : CAPABILITIES) & ~dropped;
  for (int i = 0; i < 64; i++) {
    if ((kept >> i & 1) == 0) prctl(PR_CAPBSET_DROP, i, 0, 0, 0);
  }
  if (user->is_pretended) return 0;
  // By system call: the C library would tell the threads that this child does not have.
  bool is_done = syscall(SYS_setgroups, user->group_count, user->groups) == 0 && syscall(SYS_setgid, user->group) == 0 &&
                 syscall(SYS_setuid, user->user) == 0;
  return is_done ? 0 : -1;
}

void eddy_note_user(eddy_tracee *tracee, const eddy_service_user *user) {
  tracee->family->is_service = true;
  tracee->family->pretends_users = user->is_pretended;
  tracee->family->dropped_capabilities = user->dropped_capabilities;
  tracee->family->answer_call = user->is_pretended ? eddy_pretend_user : NULL;
  tracee->users = (eddy_ids){user->user, user->user, user->user, .mapped = geteuid()};
  tracee->groups = (eddy_ids){user->group, user->group, user->group, .mapped = getegid()};
}

#if EDDY_VIRTUAL_TIME

// MARK: Pretended users

static const eddy_rule rules[] = {
    EDDY_STOP_AT(SYS_getuid), EDDY_STOP_AT(SYS_geteuid), EDDY_STOP_AT(SYS_getresuid),
    EDDY_STOP_AT(SYS_getgid), EDDY_STOP_AT(SYS_getegid), EDDY_STOP_AT(SYS_getresgid),
    EDDY_STOP_AT(SYS_setuid), EDDY_STOP_AT(SYS_setreuid), EDDY_STOP_AT(SYS_setresuid),
    EDDY_STOP_AT(SYS_setgid), EDDY_STOP_AT(SYS_setregid), EDDY_STOP_AT(SYS_setresgid),
    // These return 0 and do nothing. Root keeps its capabilities, as it needs one to enter the next namespace.
    EDDY_STOP_AT(SYS_getgroups), EDDY_STOP_AT(SYS_setgroups), EDDY_STOP_AT(SYS_capset),
    EDDY_STOP_AT(SYS_chown), EDDY_STOP_AT(SYS_fchown), EDDY_STOP_AT(SYS_lchown), EDDY_STOP_AT(SYS_fchownat),
    EDDY_STOP_IF(SYS_prctl, 0, PR_CAPBSET_DROP),
    EDDY_STOP_IF(SYS_prctl, 0, PR_SET_SECUREBITS),
    EDDY_STOP_IF(SYS_prctl, 0, PR_CAP_AMBIENT),
};

enum { RULES = sizeof rules / sizeof *rules };

/// The id that leaves one as it is.
static const uint32_t SAME = UINT32_MAX;

int eddy_install_user_filter(void) {
  return eddy_filter_install(&(eddy_filter){.rules = rules, .rule_count = RULES});
}

static bool may_take(const eddy_ids *ids, uint32_t id) {
  return id == SAME || id == ids->real || id == ids->effective || id == ids->saved;
}

static int64_t set_ids(eddy_ids *ids, bool is_free, uint32_t real, uint32_t effective, uint32_t saved) {
  if (!is_free && !(may_take(ids, real) && may_take(ids, effective) && may_take(ids, saved))) return -EPERM;
  if (real != SAME) ids->real = real;
  if (effective != SAME) ids->effective = effective;
  if (saved != SAME) ids->saved = saved;
  return 0;
}

/// setreuid(2) and setregid(2).
static int64_t set_two(eddy_ids *ids, bool is_free, uint32_t real, uint32_t effective) {
  bool saves = real != SAME || (effective != SAME && effective != ids->real);
  return set_ids(ids, is_free, real, effective, !saves ? SAME : effective != SAME ? effective : ids->effective);
}

static int64_t store_ids(const eddy_tracee *tracee, const eddy_ids *ids) {
  const uint32_t values[] = {ids->real, ids->effective, ids->saved};
  for (int i = 0; i < 3; i++) {
    if (eddy_memory_write(tracee->id, tracee->call.arguments[i], &values[i], 4) != 4) return -EFAULT;
  }
  return 0;
}

static int64_t change_owner(const eddy_tracee *tracee, int first) {
  const uint32_t user = (uint32_t)tracee->call.arguments[first], group = (uint32_t)tracee->call.arguments[first + 1];
  const bool is_free = (tracee->family->dropped_capabilities & 1 << CAP_CHOWN) == 0;
  return is_free || (may_take(&tracee->users, user) && may_take(&tracee->groups, group)) ? 0 : -EPERM;
}

/// Any user may change groups: programs that keep their capabilities change them after the user.
static int64_t answer(eddy_tracee *tracee) {
  eddy_ids *users = &tracee->users, *groups = &tracee->groups;
  const uint64_t *arguments = tracee->call.arguments;
  const uint32_t a = (uint32_t)arguments[0], b = (uint32_t)arguments[1], c = (uint32_t)arguments[2];
  const bool is_root = users->effective == 0 && (tracee->family->dropped_capabilities & 1 << CAP_SETUID) == 0;
  const bool may_set_group = (tracee->family->dropped_capabilities & 1 << CAP_SETGID) == 0;
  switch (tracee->call.number) {
    case SYS_getuid: return users->real;
    case SYS_geteuid: return users->effective;
    case SYS_getresuid: return store_ids(tracee, users);
    case SYS_getgid: return groups->real;
    case SYS_getegid: return groups->effective;
    case SYS_getresgid: return store_ids(tracee, groups);
    case SYS_setuid: return set_ids(users, is_root, is_root ? a : SAME, a, is_root ? a : SAME);
    case SYS_setreuid: return set_two(users, is_root, a, b);
    case SYS_setresuid: return set_ids(users, is_root, a, b, c);
    case SYS_setgid: return set_ids(groups, may_set_group, a, a, a);
    case SYS_setregid: return set_two(groups, may_set_group, a, b);
    case SYS_setresgid: return set_ids(groups, may_set_group, a, b, c);
    case SYS_chown: case SYS_fchown: case SYS_lchown: return change_owner(tracee, 1);
    case SYS_fchownat: return change_owner(tracee, 2);
    default: return 0;
  }
}

bool eddy_pretend_user(eddy_tracee *tracee) {
  if (!eddy_rules_have(rules, RULES, &tracee->call)) return false;
  eddy_trace_skip_call(tracee->id, answer(tracee));
  return true;
}

/// Where the arguments of calls are put: in the page that has the code of the clock.
static const uint64_t place = EDDY_SCRATCH_ADDRESS(user_arguments);

/// Makes a thread write a file of its own in /proc.
static void write_own_file(int32_t thread, const char *name, const char *text) {
  struct { char path[32], text[32]; } texts = {0};
  _Static_assert(sizeof texts <= EDDY_SCRATCH_SIZE(user_arguments), "The texts must fit into the scratch page.");
  snprintf(texts.path, sizeof texts.path, "/proc/self/%s", name);
  int length = snprintf(texts.text, sizeof texts.text, "%s", text);
  eddy_memory_write(thread, place, &texts, sizeof texts);
  int64_t file = eddy_call_unseen(thread, SYS_openat, (uint64_t[6]){(uint64_t)AT_FDCWD, place, O_WRONLY});
  if (file < 0) return;
  const uint64_t arguments[6] = {(uint64_t)file, place + sizeof texts.path, (uint64_t)length, [5] = eddy_marked(0)};
  eddy_call_unseen(thread, SYS_write, arguments);
  eddy_call_unseen(thread, SYS_close, (uint64_t[6]){(uint64_t)file});
}

static void map(int32_t thread, const char *name, eddy_ids *ids) {
  char text[32];
  snprintf(text, sizeof text, "%u %u 1", ids->effective, ids->mapped);
  write_own_file(thread, name, text);
  ids->mapped = ids->effective;
}

void eddy_show_user(eddy_tracee *tracee) {
  eddy_ids *users = &tracee->users, *groups = &tracee->groups;
  users->saved = users->effective, groups->saved = groups->effective;
  if (users->mapped == users->effective && groups->mapped == groups->effective) return;
  if (eddy_call_unseen(tracee->id, SYS_unshare, (uint64_t[6]){CLONE_NEWUSER}) < 0) return;
  write_own_file(tracee->id, "setgroups", "deny");
  map(tracee->id, "uid_map", users);
  map(tracee->id, "gid_map", groups);
  if (users->effective == 0) return;
  // The namespace has given it all capabilities.
  struct { struct __user_cap_header_struct header; struct __user_cap_data_struct sets[2]; } none = {
      .header.version = _LINUX_CAPABILITY_VERSION_3};
  _Static_assert(sizeof none <= EDDY_SCRATCH_SIZE(user_arguments), "The capabilities must fit into the scratch page.");
  eddy_memory_write(tracee->id, place, &none, sizeof none);
  eddy_call_unseen(tracee->id, SYS_capset, (uint64_t[6]){place, place + sizeof none.header});
}

#endif
