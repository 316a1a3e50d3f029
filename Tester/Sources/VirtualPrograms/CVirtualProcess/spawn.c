#define _GNU_SOURCE
#include "CEventLoop.h"
#include "CVirtualProcess.h"
#include "eddy_child.h"
#include "eddy_result.h"
#include "sandbox/sandbox.h"

#include <errno.h>
#include <fcntl.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/personality.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

/// The steps of a start that can fail.
typedef enum : int32_t {
  STEP_EXEC, STEP_DIRECTORY, STEP_USER, STEP_PTRACE, STEP_SECCOMP, STEP_PRCTL, STEP_DESCRIPTORS, STEP_MEMORY
} step;

/// The report of a child that could not execute the program.
typedef struct {
  step step;
  int32_t error;
} failure;

static step failed_step;

const char *eddy_trace_failed_step(void) {
  static const char *const names[] = {
      "exec", "directory", "user", "ptrace", "seccomp", "prctl", "pidfd_open", "process_vm_readv"};
  return names[failed_step];
}

// MARK: The child

/// Prepares the child and executes the program. Returns the step that failed, with errno set.
static step execute(const eddy_traced_command *command) {
  if (prctl(PR_SET_PDEATHSIG, SIGKILL) < 0) return STEP_PRCTL;
  const eddy_service_user *user = command->user;
  // A service has no terminal.
  if ((user != NULL ? setsid() : setpgid(0, 0)) < 0) return STEP_EXEC;
  eddy_reset_signals();
  eddy_world_join();
  if (eddy_assign_standard_streams(command->standard_input, command->standard_output, command->standard_error) < 0) {
    return STEP_EXEC;
  }
  if (eddy_close_others_on_exec() < 0) return STEP_EXEC;
  if (chdir(command->working_directory) < 0) return STEP_DIRECTORY;
  if (user != NULL && eddy_become_user(user) < 0) return STEP_USER;
  eddy_fix_limits();
  // Containers forbid it: see `eddy_trace_fixes_addresses`.
  (void)personality(ADDR_NO_RANDOMIZE);
  if (prctl(PR_SET_TSC, PR_TSC_SIGSEGV) < 0) return STEP_PRCTL;
  if (prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) < 0) return STEP_SECCOMP;
  if (eddy_install_first_filter(command->rules, command->rule_count) < 0) return STEP_SECCOMP;
  if (user != NULL && user->is_pretended && eddy_install_user_filter() < 0) return STEP_SECCOMP;
  execve(command->path, (char *const *)command->arguments, (char *const *)command->environment);
  return STEP_EXEC;
}

typedef struct {
  const eddy_traced_command *command;
  /// The pipe on which it waits until it is traced, and the descriptor for its failure.
  int32_t go[2], report;
} child;

static int run_child(void *argument) {
  const child *own = argument;
  // Among the standard three they would be overwritten.
  int begin = fcntl(own->go[0], F_DUPFD_CLOEXEC, STDERR_FILENO + 1);
  int out = fcntl(own->report, F_DUPFD_CLOEXEC, STDERR_FILENO + 1);
  syscall(SYS_close, own->go[1]);
  char byte;
  // Without a byte the tracer has ended, or could not attach.
  if (begin < 0 || out < 0 || syscall(SYS_read, begin, &byte, 1) != 1) _exit(127);
  failure report = {.step = execute(own->command), .error = errno};
  syscall(SYS_write, out, &report, sizeof report);
  _exit(127);
}

// MARK: The tracer

/// Runs the child to its exec. Returns 0 there, or an error number negated if the child has ended.
static int32_t run_to_exec(pid_t pid, int32_t reports) {
  eddy_stop stop;
  while (true) {
    int32_t result = eddy_trace_wait(pid, true, &stop);
    if (result < 0) return result;
    if (result == 0) continue;
    if (stop.kind == EDDY_STOP_EXEC) return 0;
    if (stop.kind == EDDY_STOP_EXITED || stop.kind == EDDY_STOP_KILLED) break;
    eddy_trace_continue(pid, stop.kind == EDDY_STOP_SIGNAL ? stop.detail : 0);
  }
  failure report = {.step = STEP_EXEC, .error = ESRCH};
  eddy_read(reports, &report, sizeof report);
  failed_step = report.step;
  return -report.error;
}

/// Kills a program that is stopped at its exec.
static void discard(pid_t pid) {
  kill(pid, SIGKILL);
  int64_t ended;
  EDDY_UNINTERRUPTED(ended, waitpid(pid, NULL, __WALL));
  eddy_tracee_remove(pid);
}

/// Checks access to the memory and descriptors of the program, which is stopped at its exec. Kills it if there
/// is none.
static int32_t check_access(pid_t pid) {
  int32_t process = eddy_process_descriptor(pid);
  if (process >= 0) eddy_close(process);
  eddy_registers registers;
  int64_t word, result = eddy_trace_get_registers(pid, &registers);
  if (result >= 0) result = eddy_memory_read(pid, registers.rsp, &word, sizeof word);
  if (result >= 0) result = eddy_memory_write(pid, registers.rsp, &word, sizeof word);
  if (process >= 0 && result >= 0) return 0;
  failed_step = process < 0 ? STEP_DESCRIPTORS : STEP_MEMORY;
  discard(pid);
  return process < 0 ? process : (int32_t)result;
}

bool eddy_trace_is_supported(void) { return EDDY_VIRTUAL_TIME; }

bool eddy_trace_fixes_addresses(void) {
  int before = personality(ADDR_NO_RANDOMIZE);
  if (before >= 0) personality((unsigned long)before);
  return before >= 0;
}

int32_t eddy_trace_try(void) {
  char *const arguments[] = {"eddy", NULL};
  const eddy_rule no_rule = {0};
  int null = open("/dev/null", O_RDWR | O_CLOEXEC);
  // It is killed before its first instruction.
  eddy_traced_command command = {
      .path = "/proc/self/exe", .arguments = arguments, .environment = arguments + 1, .standard_input = null,
      .standard_output = null, .standard_error = null, .rules = &no_rule, .rule_count = 0,
      .working_directory = "/"};
  int32_t pid = eddy_trace_spawn(&command);
  if (null >= 0) eddy_close(null);
  if (pid > 0) discard(pid);
  return pid < 0 ? pid : 0;
}

/// Returns when the child has executed the program or has ended.
static int32_t spawn(const eddy_traced_command *command, void *stack_end) {
  int32_t go[2], reports[2];
  int32_t result = eddy_pipe(&go[0], &go[1]);
  if (result < 0) return result;
  result = eddy_pipe(&reports[0], &reports[1]);
  if (result < 0) return eddy_close(go[0]), eddy_close(go[1]), result;
  failed_step = STEP_EXEC;
  child own = {command, {go[0], go[1]}, reports[1]};
  pid_t pid = clone(run_child, stack_end, CLONE_VM | SIGCHLD, &own);
  result = (int32_t)eddy_result_of(pid);
  eddy_close(go[0]);
  eddy_close(reports[1]);
  if (pid > 0) {
    result = eddy_ptrace(PTRACE_SEIZE, pid, 0, (void *)TRACE_OPTIONS);
    if (result < 0) {
      failed_step = STEP_PTRACE;
      eddy_close(go[1]), go[1] = -1;
      int64_t ended;
      EDDY_UNINTERRUPTED(ended, waitpid(pid, NULL, 0));
    } else {
      eddy_write(go[1], "g", 1);
      result = run_to_exec(pid, reports[0]);
      if (result == 0) result = check_access(pid);
    }
  }
  if (result >= 0) eddy_tracee_add(pid, NULL);
  if (result >= 0 && command->user != NULL) eddy_note_user(eddy_tracee_find(pid), command->user);
  if (go[1] >= 0) eddy_close(go[1]);
  eddy_close(reports[0]);
  return result < 0 ? result : pid;
}

/// As in posix_spawn(3), the child uses this process's memory until its exec, because a fork would cost more than a health check.
/// It shares errno too, so no signal may interrupt the tracer's calls meanwhile.
int32_t eddy_trace_spawn(const eddy_traced_command *command) {
  if (!eddy_trace_is_supported()) return -ENOSYS;
  _Alignas(16) char stack[128 << 10];
  sigset_t all, before;
  sigfillset(&all);
  pthread_sigmask(SIG_BLOCK, &all, &before);
  // Linux clears this flag of the shared memory if the child changes its user.
  const int is_dumpable = prctl(PR_GET_DUMPABLE);
  const int32_t result = spawn(command, stack + sizeof stack);
  prctl(PR_SET_DUMPABLE, is_dumpable);
  pthread_sigmask(SIG_SETMASK, &before, NULL);
  return result;
}

#if EDDY_VIRTUAL_TIME

int32_t eddy_trace_prepare(int32_t process, const eddy_clock_page *page, int32_t place, const uint8_t random[16]) {
  uint64_t vdso = 0;
  int32_t kind = eddy_prepare_clock(process, page, place, random, &vdso);
  if (kind < 0) return kind;
  eddy_tracee *tracee = eddy_tracee_find(process);
  if (kind != EDDY_CLOCK_MISSING && tracee != NULL && tracee->family->pretends_users) eddy_show_user(tracee);
  eddy_add_java_options(process);
  return eddy_prepare_vdso(process, vdso, kind);
}

#endif
