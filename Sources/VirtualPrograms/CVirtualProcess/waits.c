/// Tracing for calls that wait for another thread: repeats a call, stops at output, and finds threads that open a named pipe.
#define _GNU_SOURCE
#include "eddy_waits.h"
#include "eddy_result.h"
#include "tracee.h"
#include "tracing.h"

#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>

int64_t eddy_channel_id(int32_t descriptor) {
  struct stat file;
  if (fstat(descriptor, &file) < 0) return -errno;
  return S_ISFIFO(file.st_mode) || S_ISSOCK(file.st_mode) ? (int64_t)file.st_ino : -EINVAL;
}

bool eddy_thread_is_asleep(int32_t process, int32_t thread) {
  eddy_thread_activity activity;
  while (eddy_thread_activity_of(process, thread, &activity) == 0) {
    if (activity.state != 'R' && activity.state != 'D') return activity.state == 'S';
    sched_yield();
  }
  return false;
}

bool eddy_await_trap(int32_t thread, eddy_stop *stop) {
  siginfo_t change;
  while (waitid(P_PID, (id_t)thread, &change, WEXITED | WSTOPPED | WNOWAIT | __WALL) < 0) {
    // The end of a first thread is reported only after those of the others.
    eddy_thread_activity activity;
    if (errno != EINTR || (eddy_thread_activity_of(thread, thread, &activity) == 0 && activity.state == 'Z')) return false;
  }
  return change.si_code == CLD_TRAPPED && eddy_plain_wait(thread, false, stop) == 1;
}

#if EDDY_VIRTUAL_TIME

// MARK: Repeating a call

/// Continues a thread until it stops before a call. Stop signals, which cannot be blocked, have no effect.
static int32_t run_to_call(int32_t thread) {
  eddy_stop stop;
  while (eddy_trace_continue(thread, 0) == 0 && eddy_await_trap(thread, &stop)) {
    if (stop.kind == EDDY_STOP_CALL) return 0;
  }
  return -ESRCH;
}

int32_t eddy_trace_repeat_call(int32_t thread, const eddy_call *call) {
  eddy_tracee *tracee = eddy_stop_by_ptrace(thread);
  uint64_t mask, all = UINT64_MAX;
  if (ptrace(PTRACE_GETSIGMASK, thread, sizeof mask, &mask) < 0) return -errno;
  // It is ptrace that stops the call, whichever filters the thread has by now.
  eddy_call marked = *call;
  marked.arguments[5] = eddy_marked(call->arguments[5]);
  int32_t result = eddy_trace_replace_call(thread, &marked);
  if (result == 0) result = eddy_trace_restart_call(thread);
  if (result == 0) result = (int32_t)eddy_result_of(ptrace(PTRACE_SETSIGMASK, thread, sizeof all, &all));
  if (result == 0) result = run_to_call(thread);
  if (result == 0) result = eddy_set_last_argument(thread, call->arguments[5]);
  if (result == 0 && tracee != NULL) tracee->place = EDDY_PLACE_TRACED, tracee->call = *call;
  return result < 0 ? result : (int32_t)eddy_result_of(ptrace(PTRACE_SETSIGMASK, thread, sizeof mask, &mask));
}

// MARK: Output

int32_t eddy_trace_stop_at_output(int32_t thread) {
  // In the page that has the code of the clock.
  const uint64_t place = EDDY_CLOCK_PAGE + 2 * EDDY_PAGE_SIZE - 256;
  const struct {
    struct sock_fprog program;
    struct sock_filter filter[5];
  } image = {
      {.len = 5, .filter = (struct sock_filter *)(place + sizeof(struct sock_fprog))},
      {
          BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr)),
          BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_write, 1, 0),
          BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_writev, 0, 1),
          BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_TRACE),
          BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
      }};
  if (eddy_memory_write(thread, place, &image, sizeof image) != sizeof image) return -EFAULT;
  const uint64_t arguments[6] = {PR_SET_SECCOMP, SECCOMP_MODE_FILTER, place};
  return (int32_t)eddy_call_unseen(thread, SYS_prctl, arguments);
}

// MARK: Named pipes

bool eddy_thread_opens_pipe(int32_t process, int32_t thread) {
  char path[PATH_MAX + 64], text[256], name[PATH_MAX] = {0};
  snprintf(path, sizeof path, "/proc/%d/task/%d/syscall", process, thread);
  int call;
  uint64_t first, second;
  if (eddy_read_text(path, text, sizeof text) < 0 || sscanf(text, "%d %" SCNx64 " %" SCNx64, &call, &first, &second) != 3) {
    return false;
  }
  bool has_directory = call == SYS_openat || call == SYS_openat2;
  if (!has_directory && call != SYS_open && call != SYS_creat) return false;
  if (eddy_memory_read(process, has_directory ? second : first, name, sizeof name - 1) <= 0) return false;
  // The process has its own view of the files.
  if (name[0] != '/' && has_directory && (int)first != AT_FDCWD) {
    snprintf(path, sizeof path, "/proc/%d/fd/%d/%s", thread, (int)first, name);
  } else {
    snprintf(path, sizeof path, "/proc/%d/%s/%s", thread, name[0] == '/' ? "root" : "cwd", name);
  }
  struct stat file;
  return stat(path, &file) == 0 && S_ISFIFO(file.st_mode);
}

#else

int32_t eddy_trace_repeat_call(int32_t thread, const eddy_call *call) {
  (void)thread, (void)call;
  return -ENOSYS;
}

int32_t eddy_trace_stop_at_output(int32_t thread) {
  (void)thread;
  return -ENOSYS;
}

bool eddy_thread_opens_pipe(int32_t process, int32_t thread) {
  (void)process, (void)thread;
  return false;
}

#endif
