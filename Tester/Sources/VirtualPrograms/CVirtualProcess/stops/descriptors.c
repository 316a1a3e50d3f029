/// Duplicates a descriptor of a traced process. Where pidfd_getfd is forbidden, as by Docker's default seccomp profile, a stopped
/// thread sends the descriptor over a Unix socket. It then returns to its stop, so neither the program nor the model notices.
#define _GNU_SOURCE
#include "../inject/scratch.h"
#include "eddy_result.h"
#include "stops.h"

#include <dirent.h>
#include <fcntl.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

bool eddy_has_pidfd_getfd(void) {
  static _Thread_local int error;
  if (error == 0 && syscall(SYS_pidfd_getfd, -1, 0, 0) < 0) error = errno;
  return error == EBADF;
}

#if EDDY_VIRTUAL_TIME

// Sends the message at r14 through a new socket. Leaves the socket's number in r12, and the result in r13. The final call
// stops in every traced program (see exposure.c), and is never made.
__asm__(
    ".pushsection .rodata\n"
    ".balign 16\n"
    "sender_code:\n"
    "  mov $41, %eax; mov $1, %edi; mov $2, %esi; xor %edx, %edx; syscall\n"  // socket(AF_UNIX, SOCK_DGRAM, 0)
    "  mov %rax, %r12; mov %rax, %rdi\n"
    "  mov $46, %eax; mov %r14, %rsi; mov $0x40, %edx; syscall\n"  // sendmsg(r12, r14, MSG_DONTWAIT)
    "  mov %rax, %r13\n"
    "  mov $3, %eax; syscall\n"  // close(r12)
    "  mov $317, %eax; syscall\n"  // seccomp
    "  .org sender_code + 64, 0xCC\n"
    ".popsection\n");
extern const uint8_t sender_code[64] __attribute__((visibility("hidden")));

typedef struct {
  _Alignas(struct cmsghdr) char bytes[CMSG_SPACE(sizeof(int))];
} control;

/// What the tracer writes into the process.
typedef struct {
  uint8_t code[sizeof sender_code];
  struct msghdr message;
  struct sockaddr_un address;
  struct iovec data;
  /// Identifies the message, because any process can send to an abstract socket.
  uint64_t token;
  control rights;
} sender;

_Static_assert(sizeof(sender) <= EDDY_SCRATCH_SIZE(sender), "The sender must fit into its field.");
#define REMOTE(field) (EDDY_SCRATCH_ADDRESS(sender) + offsetof(sender, field))

// MARK: The tracer's side

/// Opens a socket with an abstract name in the network namespace of a process.
static int32_t open_receiver(int32_t process) {
  char path[64];
  snprintf(path, sizeof path, "/proc/%d/ns/net", process);
  int own = open("/proc/thread-self/ns/net", O_RDONLY | O_CLOEXEC), other = open(path, O_RDONLY | O_CLOEXEC);
  // As in `eddy_socket_make`, a tracer in a user namespace cannot come back, and need not.
  bool has_entered = setns(other, CLONE_NEWNET) == 0;
  int32_t receiver = (int32_t)eddy_result_of(socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
  if (has_entered) (void)setns(own, CLONE_NEWNET);
  if (own >= 0) close(own);
  if (other >= 0) close(other);
  if (receiver < 0) return receiver;
  const struct sockaddr any_name = {.sa_family = AF_UNIX};
  int32_t result = (int32_t)eddy_result_of(bind(receiver, &any_name, sizeof any_name.sa_family));
  if (result < 0) close(receiver);
  return result < 0 ? result : receiver;
}

static int32_t write_sender(int32_t thread, int32_t descriptor, int32_t receiver, uint64_t token) {
  sender own = {.data = {(void *)REMOTE(token), sizeof token}, .token = token};
  memcpy(own.code, sender_code, sizeof own.code);
  own.message = (struct msghdr){
      .msg_name = (void *)REMOTE(address), .msg_namelen = sizeof own.address, .msg_iov = (void *)REMOTE(data),
      .msg_iovlen = 1, .msg_control = (void *)REMOTE(rights), .msg_controllen = sizeof own.rights};
  if (getsockname(receiver, (struct sockaddr *)&own.address, &own.message.msg_namelen) < 0) return -errno;
  const struct cmsghdr header = {.cmsg_len = CMSG_LEN(sizeof descriptor), .cmsg_level = SOL_SOCKET, .cmsg_type = SCM_RIGHTS};
  memcpy(own.rights.bytes, &header, sizeof header);
  memcpy(own.rights.bytes + CMSG_LEN(0), &descriptor, sizeof descriptor);
  int64_t result = eddy_memory_write(thread, REMOTE(code), &own, sizeof own);
  return result < 0 ? (int32_t)result : 0;
}

static int32_t receive(int32_t receiver, uint64_t token) {
  while (true) {
    uint64_t found = ~token;
    control rights;
    struct iovec data = {&found, sizeof found};
    struct msghdr message = {.msg_iov = &data, .msg_iovlen = 1, .msg_control = &rights, .msg_controllen = CMSG_LEN(sizeof(int))};
    if (recvmsg(receiver, &message, MSG_CMSG_CLOEXEC) < 0) return -errno;
    int32_t descriptor = -EMFILE;
    if (message.msg_controllen > 0) memcpy(&descriptor, rights.bytes + CMSG_LEN(0), sizeof descriptor);
    if (found == token) return descriptor;
    if (descriptor >= 0) close(descriptor);
  }
}

// MARK: Borrowing a thread

/// Finds the stop that a thread must return to. Returns -EBUSY if it could not, as in the middle of a fork.
static int32_t find_stop(int32_t thread, eddy_stop *stop) {
  siginfo_t info, unreported = {0};
  int32_t result = eddy_ptrace(PTRACE_GETSIGINFO, thread, 0, &info);
  if (result < 0) return result;
  if (waitid(P_PID, (id_t)thread, &unreported, WSTOPPED | WNOHANG | WNOWAIT | __WALL) < 0) return -ESRCH;
  if (unreported.si_pid != 0) return -EBUSY;
  int event = info.si_code > 0 ? info.si_code >> 8 : 0;
  *stop = (eddy_stop){.thread = thread, .kind = EDDY_STOP_PAUSED};
  if (event == PTRACE_EVENT_SECCOMP) return stop->kind = EDDY_STOP_CALL, 0;
  if (event == PTRACE_EVENT_STOP || info.si_code == (SIGTRAP | 0x80)) return 0;
  if (event != 0 || info.si_signo == SIGSTOP) return -EBUSY;
  stop->kind = EDDY_STOP_SIGNAL, stop->detail = info.si_signo;
  return 0;
}

/// Finds a thread to send from. One that has stopped before a call is the cheapest, and has no temporary signal mask.
static int32_t choose_thread(int32_t process, eddy_stop *stop) {
  int32_t result = find_stop(process, stop);
  if (result == 0 && stop->kind == EDDY_STOP_CALL) return 0;
  char path[64];
  snprintf(path, sizeof path, "/proc/%d/task", process);
  DIR *threads = opendir(path);
  if (threads == NULL) return result;
  for (const struct dirent *entry; (entry = readdir(threads)) != NULL;) {
    eddy_stop other;
    if (entry->d_name[0] == '.' || find_stop(atoi(entry->d_name), &other) < 0) continue;
    *stop = other, result = 0;
    if (other.kind == EDDY_STOP_CALL) break;
  }
  closedir(threads);
  return result;
}

static bool set_mask(int32_t thread, uint64_t mask) { return eddy_ptrace(PTRACE_SETSIGMASK, thread, sizeof mask, &mask) == 0; }

static bool run_to_stop(int32_t thread, int32_t signal, eddy_stop *stop) {
  return eddy_ptrace(PTRACE_CONT, thread, 0, (void *)(intptr_t)signal) == 0 && eddy_await_trap(thread, stop);
}

/// Takes a thread from the sender's last call to its original kind of stop.
static bool return_to(const eddy_stop *origin) {
  if (origin->kind == EDDY_STOP_CALL) return true;
  const int32_t thread = origin->thread;
  eddy_stop stop;
  bool will_stop = origin->kind == EDDY_STOP_SIGNAL ? set_mask(thread, ~(UINT64_C(1) << (origin->detail - 1)))
                                                    : eddy_ptrace(PTRACE_INTERRUPT, thread, 0, NULL) == 0;
  return will_stop && set_register(thread, offsetof(eddy_registers, orig_rax), UINT64_MAX) == 0 && run_to_stop(thread, 0, &stop);
}

/// Runs the sender with all signals blocked, and stores its final registers. Returns false if the thread was killed.
static bool run_sender(int32_t process, const eddy_stop *origin, eddy_registers *registers) {
  const int32_t thread = origin->thread;
  eddy_registers saved;
  uint64_t mask;
  if (eddy_ptrace(PTRACE_GETREGS, thread, 0, &saved) < 0) return false;
  if (eddy_ptrace(PTRACE_GETSIGMASK, thread, sizeof mask, &mask) < 0 || !set_mask(thread, UINT64_MAX)) return false;
  *registers = saved;
  registers->orig_rax = UINT64_MAX, registers->rip = REMOTE(code), registers->r14 = REMOTE(message);
  if (eddy_ptrace(PTRACE_SETREGS, thread, 0, registers) < 0) return false;
  bool was_interrupted = false, was_stopped = false;
  // Linux queues the signal of the original stop again, because it is blocked now.
  for (int32_t signal = origin->detail; registers->orig_rax != SYS_seccomp;) {
    eddy_stop stop;
    if (!run_to_stop(thread, signal, &stop) || eddy_ptrace(PTRACE_GETREGS, thread, 0, registers) < 0) return false;
    was_interrupted |= stop.kind == EDDY_STOP_PAUSED;
    // Any signal but SIGSTOP is a fault, which ends the process.
    signal = stop.kind == EDDY_STOP_SIGNAL ? stop.detail : 0;
    if (signal == SIGSTOP) was_stopped = true, signal = 0;
  }
  if (!return_to(origin) || eddy_ptrace(PTRACE_SETREGS, thread, 0, &saved) < 0) return false;
  if (was_interrupted) eddy_ptrace(PTRACE_INTERRUPT, thread, 0, NULL);
  if (was_stopped) syscall(SYS_tgkill, process, thread, SIGSTOP);
  return set_mask(thread, mask);
}

static int32_t take_by_socket(int32_t process, int32_t descriptor) {
  const eddy_tracee *tracee = process > 0 ? eddy_tracee_find(process) : NULL;
  if (tracee == NULL) return -ESRCH;
  eddy_family *family = tracee->family;
  if (family->receiver < 0) family->receiver = open_receiver(process);
  if (family->receiver < 0) return family->receiver;
  uint64_t token;
  if (syscall(SYS_getrandom, &token, sizeof token, 0) < 0) return -errno;
  eddy_stop origin;
  int32_t result = choose_thread(process, &origin);
  if (result == 0) result = write_sender(origin.thread, descriptor, family->receiver, token);
  if (result < 0) return result;
  eddy_registers registers;
  bool has_run = run_sender(process, &origin, &registers);
  int32_t duplicate = receive(family->receiver, token);
  if (!has_run) return duplicate < 0 ? -ESRCH : duplicate;
  int32_t socket_number = (int32_t)registers.r12, sent = (int32_t)registers.r13;
  if (socket_number < 0 || sent < 0) return socket_number < 0 ? socket_number : sent;
  if (socket_number != descriptor) return duplicate;
  // The descriptor was not open, so the socket got its number.
  if (duplicate >= 0) close(duplicate);
  return -EBADF;
}

#endif

int32_t eddy_descriptor_take(int32_t process_descriptor, int32_t descriptor) {
#if EDDY_VIRTUAL_TIME
  if (!eddy_has_pidfd_getfd()) {
    int32_t result = take_by_socket(eddy_descriptor_process(process_descriptor), descriptor);
    // Callers take any failure for a closed descriptor.
    if (result < 0 && result != -EBADF) eddy_note_error(-result);
    return result;
  }
#endif
  return (int32_t)eddy_result_of(syscall(SYS_pidfd_getfd, process_descriptor, descriptor, 0));
}
