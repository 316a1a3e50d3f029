/// Adds a seccomp filter to a program that is already running.
#define _GNU_SOURCE
#include "eddy_waits.h"
#include "inject.h"

#include <linux/seccomp.h>
#include <sys/prctl.h>
#include <sys/syscall.h>

#if EDDY_VIRTUAL_TIME

int32_t eddy_trace_add_rules(int32_t thread, const eddy_rule *rules, int32_t rule_count) {
  const uint64_t place = EDDY_SCRATCH_ADDRESS(filter);
  const eddy_filter filter = {.rules = rules, .rule_count = rule_count};
  int32_t result = eddy_filter_write(&filter, thread, place, EDDY_SCRATCH_SIZE(filter));
  if (result < 0) return result;
  // All threads get the filter, unless the program has given them different filters of its own.
  const uint64_t for_all_threads[6] = {SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_TSYNC, place};
  if (eddy_call_unseen(thread, SYS_seccomp, for_all_threads) == 0) return 0;
  const uint64_t arguments[6] = {PR_SET_SECCOMP, SECCOMP_MODE_FILTER, place};
  return (int32_t)eddy_call_unseen(thread, SYS_prctl, arguments);
}

#endif
