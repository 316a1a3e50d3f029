/// The calls after which the kernel sends signals by itself, and those that install a filter. They stop only to be noted.
#define _GNU_SOURCE
#include "tracee.h"

#include <fcntl.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <linux/sockios.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>

static const eddy_rule exposing[] = {
    // Signals of descriptors.
    {SYS_fcntl, 1, F_SETOWN},
    {SYS_fcntl, 1, F_SETOWN_EX},
    {SYS_fcntl, 1, F_SETLEASE},
    {SYS_fcntl, 1, F_NOTIFY},
    {SYS_ioctl, 1, FIOSETOWN},
    {SYS_ioctl, 1, SIOCSPGRP},
    // A new terminal.
    {SYS_ioctl, 1, TIOCSPTLCK},
    {SYS_mq_notify, -1, 0},
    {SYS_prctl, 0, PR_SET_PDEATHSIG},
    {SYS_prctl, 0, PR_SET_SECCOMP},
    {SYS_seccomp, -1, 0},
};

enum { EXPOSING = sizeof exposing / sizeof *exposing };

int eddy_install_exposure_filter(void) { return eddy_install_rules(exposing, EXPOSING); }

bool eddy_exposes(const eddy_call *call) { return eddy_rules_have(exposing, EXPOSING, call); }

int eddy_install_rules(const eddy_rule *rules, int count) {
  struct sock_filter filter[5 * count + 1], *next = filter;
  for (int i = 0; i < count; i++) {
    bool is_any = rules[i].argument < 0;
    *next++ = (struct sock_filter)BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr));
    *next++ = (struct sock_filter)BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, rules[i].number, 0, is_any ? 1 : 3);
    if (!is_any) {
      uint32_t place = offsetof(struct seccomp_data, args) + sizeof(uint64_t) * (uint32_t)rules[i].argument;
      *next++ = (struct sock_filter)BPF_STMT(BPF_LD | BPF_W | BPF_ABS, place);
      *next++ = (struct sock_filter)BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, rules[i].value, 0, 1);
    }
    *next++ = (struct sock_filter)BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_TRACE);
  }
  *next++ = (struct sock_filter)BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW);
  struct sock_fprog program = {.len = (unsigned short)(next - filter), .filter = filter};
  return prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program);
}

bool eddy_rules_have(const eddy_rule *rules, int count, const eddy_call *call) {
  for (int i = 0; i < count; i++) {
    if (call->number != rules[i].number) continue;
    if (rules[i].argument < 0 || (uint32_t)call->arguments[rules[i].argument] == rules[i].value) return true;
  }
  return false;
}
