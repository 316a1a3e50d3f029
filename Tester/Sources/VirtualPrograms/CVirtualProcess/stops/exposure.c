/// The calls after which the kernel sends signals by itself, and those that install a filter. They stop only to be noted.
#define _GNU_SOURCE
#include "stops.h"

#include <fcntl.h>
#include <linux/sockios.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/syscall.h>

static const eddy_rule exposing[] = {
    // Signals of descriptors.
    EDDY_STOP_IF(SYS_fcntl, 1, F_SETOWN),
    EDDY_STOP_IF(SYS_fcntl, 1, F_SETOWN_EX),
    EDDY_STOP_IF(SYS_fcntl, 1, F_SETLEASE),
    EDDY_STOP_IF(SYS_fcntl, 1, F_NOTIFY),
    EDDY_STOP_IF(SYS_ioctl, 1, FIOSETOWN),
    EDDY_STOP_IF(SYS_ioctl, 1, SIOCSPGRP),
    // A new terminal.
    EDDY_STOP_IF(SYS_ioctl, 1, TIOCSPTLCK),
    EDDY_STOP_AT(SYS_mq_notify),
    EDDY_STOP_IF(SYS_prctl, 0, PR_SET_PDEATHSIG),
    EDDY_STOP_IF(SYS_prctl, 0, PR_SET_SECCOMP),
    EDDY_STOP_AT(SYS_seccomp),
};

enum { EXPOSING = sizeof exposing / sizeof *exposing };

int eddy_install_first_filter(const eddy_rule *rules, int32_t count) {
  eddy_rule all[count + EXPOSING + 3];
  for (int32_t i = 0; i < count + EXPOSING; i++) all[i] = i < count ? rules[i] : exposing[i - count];
  // For `eddy_cap_new_limit`: the call names one of these two resources, and has a new limit.
  all[count + EXPOSING] = (eddy_rule){
      .number = SYS_prlimit64, .test_count = 2, .tests = {{2, ~0U, RLIMIT_NPROC, RLIMIT_NOFILE}, {4, ~0U, 1, ~0U}}};
  all[count + EXPOSING + 1] =
      (eddy_rule){.number = SYS_setrlimit, .test_count = 1, .tests = {{0, ~0U, RLIMIT_NPROC, RLIMIT_NOFILE}}};
  // Without CAP_SYS_PTRACE, the tracer would lose its access to the program's memory.
  all[count + EXPOSING + 2] = (eddy_rule){
      .number = SYS_prctl, .error = EDDY_RULE_IGNORES, .test_count = 2, .tests = {{0, ~0U, PR_SET_DUMPABLE, PR_SET_DUMPABLE}, {2, ~0U, 0, 0}}};
  return eddy_filter_install(&(eddy_filter){.rules = all, .rule_count = count + EXPOSING + 3, .checks_architecture = true});
}

bool eddy_exposes(const eddy_call *call) { return eddy_rules_have(exposing, EXPOSING, call); }
