/// The keeper of a program: a fork of this process that is the program's parent, and adopts every process whose parent
/// ends below it (PR_SET_CHILD_SUBREAPER). So all that the program starts stays below the keeper, where it can be found.
/// That needs no privilege, no namespace and no control group.
///
/// Only calls that are safe after forking a process that may have threads. All signals are blocked.
#define _GNU_SOURCE
#include "CEventLoop.h"
#include "CProcess.h"
#include "descendants.h"
#include "eddy_child.h"
#include "eddy_result.h"
#include "spawning.h"

#include <poll.h>
#include <signal.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

/// The keeper's end of the socket to its parent.
enum { CHANNEL = STDERR_FILENO + 1 };

/// Fields of /proc/self/stat, numbered as in proc(5).
enum { STAT_ID = 1, STAT_ARGUMENTS_START = 48, STAT_ARGUMENTS_END = 49 };

typedef struct {
  /// The keeper's id in /proc.
  int32_t id;
  /// The program's id, and that of its group; 0 once it is reaped, when the number may be another's.
  pid_t program;
  /// Readable when a child has ended.
  int child_ends;
} keeper;

static void report(int channel, eddy_keeper_report report) { (void)send(channel, &report, sizeof report, MSG_NOSIGNAL); }

// MARK: The start

/// Gives this process the keeper's name, so that whoever kills its parent by name does not kill it too.
static void take_name(void) {
  prctl(PR_SET_NAME, EDDY_KEEPER_NAME);
  char *start = (char *)eddy_own_stat_field(STAT_ARGUMENTS_START), *end = (char *)eddy_own_stat_field(STAT_ARGUMENTS_END);
  // Under an emulator these addresses are not the program's.
  if (start == program_invocation_name && end > start) strncpy(start, EDDY_KEEPER_NAME, (size_t)(end - start) - 1);
}

/// Starts the program with this process's streams. Returns its id, or an error number negated.
static pid_t start_program(const eddy_command *command) {
  // The child writes it: after vfork both have the same memory.
  volatile int error = 0;
  pid_t parent = getpid();
  pid_t pid = vfork();
  if (pid == 0) {
    eddy_become_program(command, parent);
    error = errno;
    _exit(EDDY_COULD_NOT_EXECUTE);
  }
  return pid < 0 ? -errno : error != 0 ? -error : pid;
}

/// Takes over the program's surroundings, for it to inherit. Returns -1 with errno set when that fails.
static int prepare(const eddy_command *command, int *channel) {
  // Out of reach of signals to the parent's group. In its session, as the kernel hangs up a stopped group that has no
  // parent in the same one.
  if (setpgid(0, 0) < 0 || prctl(PR_SET_CHILD_SUBREAPER, 1) < 0) return -1;
  if (eddy_enter_surroundings(command) < 0) return -1;
  if (dup3(*channel, CHANNEL, O_CLOEXEC) < 0) return -1;
  *channel = CHANNEL;
  return eddy_close_from(CHANNEL + 1, false);
}

static int watch_children(void) {
  // While the signal is ignored, the kernel discards how children ended.
  struct sigaction action = {.sa_handler = SIG_DFL, .sa_flags = SA_NOCLDSTOP};
  sigaction(SIGCHLD, &action, NULL);
  sigset_t signals;
  sigemptyset(&signals);
  sigaddset(&signals, SIGCHLD);
  return signalfd(-1, &signals, SFD_CLOEXEC | SFD_NONBLOCK);
}

// MARK: Keeping

/// The time between two walks in milliseconds. The first ones follow at once: they chase processes that fork. Later ones
/// wait for a process that takes no signal now, as one that waits for a disk.
static int pause_after(int walks) {
  enum { AT_ONCE = 8, DOUBLINGS = 7 };
  return walks < AT_ONCE ? 0 : 1 << (walks / AT_ONCE <= DOUBLINGS ? walks / AT_ONCE - 1 : DOUBLINGS);
}

/// Reaps the children that have ended, and reports the program's end. Returns whether any are left.
static bool reap(keeper *self) {
  struct signalfd_siginfo signal;
  eddy_read(self->child_ends, &signal, sizeof signal);
  // Children may end faster than they are reaped.
  enum { BUDGET = 1024 };
  for (int i = 0; i < BUDGET; i++) {
    int status;
    pid_t pid = waitpid(-1, &status, WNOHANG | __WALL);
    if (pid <= 0) return pid == 0;
    if (pid != self->program) continue;
    self->program = 0;
    report(CHANNEL, (eddy_keeper_report){.kind = EDDY_KEEPER_ENDED, .exit = eddy_exit_of(status)});
  }
  raise(SIGCHLD);
  return true;
}

/// Pauses and resumes as ordered, until the program or the parent ends, or the parent orders the end.
///
/// A walk may miss a process that forks or ends meanwhile. So walks are repeated until one finds the same processes as
/// the one before, all of them stopped, or, to resume, until one finds none stopped.
static void obey(keeper *self) {
  eddy_walk walk = EDDY_WALK_CONTINUE;
  eddy_census last = {0};
  // Of the last order; -1 if it is carried out.
  int walks = -1;
  while (self->program > 0) {
    struct pollfd events[] = {{.fd = CHANNEL, .events = POLLIN}, {.fd = self->child_ends, .events = POLLIN}};
    (void)poll(events, 2, walks < 0 ? -1 : pause_after(walks));
    if (events[0].revents != 0) {
      eddy_keeper_order order;
      if (eddy_read(CHANNEL, &order, sizeof order) != sizeof order || order == EDDY_KEEPER_KILL) return;
      if (order == EDDY_KEEPER_TERMINATE) {
        kill(self->program, SIGTERM);
        continue;
      }
      walk = order == EDDY_KEEPER_PAUSE ? EDDY_WALK_STOP : EDDY_WALK_CONTINUE;
      walks = 0;
      // A signal to a group reaches also the children of forks that are under way.
      if (walk == EDDY_WALK_STOP) kill(-self->program, SIGSTOP);
    }
    if (events[1].revents != 0) reap(self);
    if (walks < 0) continue;
    eddy_census census = eddy_walk_below(self->id, walk);
    bool is_done = walk == EDDY_WALK_STOP ? !census.has_running && census.fingerprint == last.fingerprint
                                          : !census.has_stopped;
    walks = is_done && walks > 0 ? -1 : walks + 1;
    last = census;
    if (walk != EDDY_WALK_CONTINUE) continue;
    // The group may have members that /proc hides.
    if (self->program > 0) kill(-self->program, SIGCONT);
    walk = EDDY_WALK_CONTINUE_REST;
  }
}

/// Kills until no child is left. Then no process is left at all: an orphan would be a child.
static void kill_all(keeper *self) {
  for (int walks = 0; reap(self); walks++) {
    eddy_walk_below(self->id, EDDY_WALK_KILL);
    if (self->program > 0) kill(-self->program, SIGKILL);
    struct pollfd end = {.fd = self->child_ends, .events = POLLIN};
    (void)poll(&end, 1, pause_after(walks) + 1);
  }
}

/// The keeper's whole life. Returns 0, or the number of the error that keeps the program from starting.
static int keep(const eddy_command *command, int *channel) {
  // A number that the standard streams do not take, and that is not CHANNEL.
  int copy = fcntl(*channel, F_DUPFD_CLOEXEC, CHANNEL + 1);
  if (copy < 0) return errno;
  *channel = copy;
  if (prepare(command, channel) < 0) return errno;
  keeper self = {.id = (int32_t)eddy_own_stat_field(STAT_ID)};
  self.child_ends = watch_children();
  if (self.child_ends < 0) return errno;
  self.program = start_program(command);
  if (self.program < 0) return -self.program;
  report(CHANNEL, (eddy_keeper_report){.kind = EDDY_KEEPER_STARTED, .program = self.program, .keeper = self.id});
  // The parent learns from the end of a stream that the program has closed it.
  for (int stream = STDIN_FILENO; stream <= STDERR_FILENO; stream++) close(stream);
  take_name();
  obey(&self);
  kill_all(&self);
  return 0;
}

// MARK: The parent's side

int32_t eddy_keeper_start(const eddy_command *command, eddy_keeper *keeper) {
  int ends[2];
  if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) < 0) return -errno;
  // While it is ignored, the kernel reaps the keeper, whose id may then be another's.
  signal(SIGCHLD, SIG_DFL);
  pid_t pid = eddy_fork_undisturbed();
  if (pid == 0) {
    close(ends[0]);
    int error = keep(command, &ends[1]);
    if (error != 0) report(ends[1], (eddy_keeper_report){.kind = EDDY_KEEPER_NOT_STARTED, .error = error});
    _exit(0);
  }
  int32_t result = (int32_t)eddy_result_of(pid);
  close(ends[1]);
  if (result < 0) return close(ends[0]), result;
  *keeper = (eddy_keeper){.pid = pid, .channel = ends[0]};
  return 0;
}

void eddy_keeper_send(const eddy_keeper *keeper, eddy_keeper_order order) {
  // Fails if the keeper has ended.
  (void)send(keeper->channel, &order, sizeof order, MSG_NOSIGNAL | MSG_DONTWAIT);
}

int32_t eddy_keeper_receive(const eddy_keeper *keeper, int32_t timeout, eddy_keeper_report *report) {
  struct pollfd event = {.fd = keeper->channel, .events = POLLIN};
  if (poll(&event, 1, timeout) <= 0) return 0;
  int64_t count = eddy_read(keeper->channel, report, sizeof *report);
  // The keeper has ended with an order unread. Its reports are still there.
  if (count == -ECONNRESET) count = eddy_read(keeper->channel, report, sizeof *report);
  if (count == sizeof *report) return 1;
  int status = 0;
  EDDY_UNINTERRUPTED(count, waitpid(keeper->pid, &status, 0));
  *report = (eddy_keeper_report){.kind = EDDY_KEEPER_GONE, .exit = eddy_exit_of(status)};
  return 1;
}

void eddy_stop_below(int32_t keeper) { eddy_walk_below(keeper, EDDY_WALK_STOP); }
