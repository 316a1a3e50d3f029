/// The CPU of the tracer: affinity, the time stamp counter, cpuid and the tick.
#define _GNU_SOURCE
#include "base.h"
#include "eddy_result.h"

#include <sched.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <time.h>
#include <ucontext.h>
#include <unistd.h>

// MARK: The processor

int32_t eddy_current_processor(void) { return (int32_t)eddy_result_of(sched_getcpu()); }

/// The processors that this process had first.
static const cpu_set_t *allowed_processors(void) {
  static cpu_set_t allowed;
  static bool is_known;
  if (!is_known && sched_getaffinity(0, sizeof allowed, &allowed) < 0) return NULL;
  is_known = true;
  return &allowed;
}

int32_t eddy_use_processor(int32_t processor) {
  const cpu_set_t *allowed = allowed_processors();
  if (allowed == NULL) return -errno;
  cpu_set_t one;
  CPU_ZERO(&one);
  if (processor >= 0) CPU_SET(processor, &one);
  return (int32_t)eddy_result_of(sched_setaffinity(0, sizeof one, processor < 0 ? allowed : &one));
}

// MARK: The time stamp counter and cpuid

#if EDDY_VIRTUAL_TIME

/// Whether this thread may read the counter.
static volatile sig_atomic_t has_counter = true;
/// Whether cpuid raises a signal in this thread.
static _Thread_local volatile sig_atomic_t refuses_cpuid;
/// The action at SIGSEGV before the counter was given up.
static struct sigaction usual_action;
static bool is_action_changed;

static void allow_cpuid(void) {
  syscall(SYS_arch_prctl, SET_CPUID, 1);
  refuses_cpuid = false;
}

/// Takes the counter or cpuid back if its instruction was the fault.
static void take_counter(int signal, siginfo_t *information, void *context) {
  const uint8_t *code = (const uint8_t *)((ucontext_t *)context)->uc_mcontext.gregs[REG_RIP];
  bool is_refused = information->si_code == SI_KERNEL && code[0] == 0x0F;
  int error = errno;
  if (is_refused && (code[1] == 0x31 || (code[1] == 0x01 && code[2] == 0xF9))) {
    prctl(PR_SET_TSC, PR_TSC_ENABLE);
    has_counter = true;
  } else if (is_refused && code[1] == 0xA2) {
    allow_cpuid();
  } else {
    // The instruction faults again.
    sigaction(signal, &usual_action, NULL);
  }
  errno = error;
}

void eddy_give_up_counter(void) {
  if (!has_counter) return;
  if (!is_action_changed) {
    struct sigaction action = {.sa_sigaction = take_counter, .sa_flags = SA_SIGINFO | SA_ONSTACK};
    if (sigaction(SIGSEGV, &action, &usual_action) < 0) return;
    is_action_changed = true;
  }
  has_counter = prctl(PR_SET_TSC, PR_TSC_SIGSEGV) < 0;
}

void eddy_match_cpuid(bool is_refused) {
  if (is_refused == refuses_cpuid || !is_action_changed) return;
  if (syscall(SYS_arch_prctl, SET_CPUID, !is_refused) == 0) refuses_cpuid = is_refused;
}

void eddy_take_counter(void) {
  if (!is_action_changed) return;
  if (refuses_cpuid) allow_cpuid();
  prctl(PR_SET_TSC, PR_TSC_ENABLE);
  has_counter = true;
  sigaction(SIGSEGV, &usual_action, NULL);
  is_action_changed = false;
}

#endif

// MARK: The tick

static void ignore(int signal) { (void)signal; }

void eddy_hold_tick(bool is_held) {
  sigset_t tick;
  sigemptyset(&tick);
  sigaddset(&tick, SIGALRM);
  pthread_sigmask(is_held ? SIG_BLOCK : SIG_UNBLOCK, &tick, NULL);
}

int32_t eddy_tick(int32_t milliseconds) {
  static timer_t timer;
  static bool is_made;
  if (is_made) timer_delete(timer);
  is_made = false;
  // Without SA_RESTART: a wait ends with EINTR. A signal that is under way when the tick ends must not end this process.
  struct sigaction action = {.sa_handler = milliseconds > 0 ? ignore : SIG_IGN};
  if (sigaction(SIGALRM, &action, NULL) < 0) return -errno;
  if (milliseconds == 0) return 0;
  // For the thread that traces, which may be one that blocks signals: a signal to another one would not end its wait.
  eddy_hold_tick(false);
  struct sigevent event = {.sigev_notify = SIGEV_THREAD_ID, .sigev_signo = SIGALRM};
  event._sigev_un._tid = gettid();
  if (timer_create(CLOCK_MONOTONIC, &event, &timer) < 0) return -errno;
  is_made = true;
  struct timespec interval = {.tv_sec = milliseconds / 1000, .tv_nsec = milliseconds % 1000 * 1000000L};
  struct itimerspec time = {.it_interval = interval, .it_value = interval};
  return (int32_t)eddy_result_of(timer_settime(timer, 0, &time, NULL));
}
