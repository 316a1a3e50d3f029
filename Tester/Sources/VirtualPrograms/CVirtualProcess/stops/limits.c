/// The resource limits of traced programs. Servers size their tables by them, so they must not depend on the host.
#define _GNU_SOURCE
#include "eddy_probes.h"
#include "stops.h"

#include <sys/param.h>
#include <sys/resource.h>
#include <sys/syscall.h>

/// Values that systemd, Docker and GitHub's runners allow.
static struct rlimit fixed_limit(int resource) {
  switch (resource) {
    case RLIMIT_STACK: return (struct rlimit){8 << 20, RLIM_INFINITY};
    case RLIMIT_CORE: return (struct rlimit){0, RLIM_INFINITY};
    case RLIMIT_NOFILE: return (struct rlimit){65536, 65536};
    // Linux allows about this many with 4 GiB of memory. It counts them per user, so parallel runs may share them.
    case RLIMIT_NPROC: case RLIMIT_SIGPENDING: return (struct rlimit){15000, 15000};
    case RLIMIT_MEMLOCK: return (struct rlimit){8 << 20, 8 << 20};
    case RLIMIT_MSGQUEUE: return (struct rlimit){819200, 819200};
    case RLIMIT_NICE: case RLIMIT_RTPRIO: return (struct rlimit){0, 0};
    default: return (struct rlimit){RLIM_INFINITY, RLIM_INFINITY};
  }
}

uint64_t eddy_fixed_hard_limit(int32_t resource) { return fixed_limit(resource).rlim_max; }

/// Sets a limit, as far as the current hard limit allows.
static void set_capped(int32_t thread, int resource, struct rlimit wanted) {
  struct rlimit current;
  if (prlimit(thread, resource, NULL, &current) < 0) return;
  const rlim_t hard = MIN(wanted.rlim_max, current.rlim_max);
  prlimit(thread, resource, &(struct rlimit){MIN(wanted.rlim_cur, hard), hard}, NULL);
}

void eddy_fix_limits(void) {
  for (int resource = 0; resource < RLIM_NLIMITS; resource++) set_capped(0, resource, fixed_limit(resource));
}

void eddy_cap_new_limit(const eddy_tracee *tracee) {
  const uint64_t *given = tracee->call.arguments, as_prlimit[] = {0, given[0], given[1], 0};
  const uint64_t *arguments = tracee->call.number == SYS_setrlimit ? as_prlimit : given;
  const int resource = (int)arguments[1];
  struct rlimit wanted, old;
  // The call names a process.
  if (arguments[0] != 0) return;
  if (eddy_memory_read(tracee->id, arguments[2], &wanted, sizeof wanted) != sizeof wanted) return;
  const rlim_t highest = MAX(wanted.rlim_cur, wanted.rlim_max), nr_open = 1 << 20;
  if (highest <= fixed_limit(resource).rlim_max || (resource == RLIMIT_NOFILE && highest > nr_open)) return;
  if (arguments[3] != 0 && prlimit(tracee->id, resource, NULL, &old) == 0) {
    eddy_memory_write(tracee->id, arguments[3], &old, sizeof old);
  }
  set_capped(tracee->id, resource, wanted);
  eddy_trace_skip_call(tracee->id, 0);
}
