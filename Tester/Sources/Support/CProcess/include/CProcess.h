/// The system calls beyond the event loop: child processes, files, the terminal, this process's limits.
///
/// The conventions are those of CEventLoop.h: a value of at least 0 or an error number negated, no EINTR,
/// no policy, every descriptor closed on exec.
#ifndef CPROCESS_H
#define CPROCESS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#pragma clang assume_nonnull begin

// MARK: This process

/// This process's id.
int32_t eddy_process_id(void);

/// The first eight bytes of the executable's GNU build ID, or 0 if it has none.
uint64_t eddy_build_id(void);

/// This process's environment: strings NAME=VALUE, ended by a null pointer.
char *_Nullable const *_Nonnull eddy_environment(void);

/// Sets a variable of this process's environment, which its children inherit. Only while it has one thread.
int32_t eddy_set_variable(const char *name, const char *value);

/// Removes a variable, and overwrites its value, which /proc/self/environ would still show. Only while it has one thread.
void eddy_remove_variable(const char *name);

int32_t eddy_change_directory(const char *path);

/// Writes a Unix time in UTC, in a format of strftime. Returns the length of the text, or 0 if it does not fit.
size_t eddy_format_time(int64_t seconds, const char *format, char *text, size_t capacity);

/// The number of processors that this process may run on.
int32_t eddy_processor_count(void);

/// Writes the numbers of those processors, beginning with the one that this process runs on. Returns how many it wrote.
int32_t eddy_allowed_processors(int32_t *numbers, int32_t capacity);

/// Raises the limit of open descriptors to the maximum that the system lets this process have. Children
/// inherit it.
int32_t eddy_raise_descriptor_limit(void);

/// Makes a write beyond the limit of a file's length fail with EFBIG instead of ending this process.
void eddy_ignore_sigxfsz(void);

/// From now on, says on standard error which signal (SIGINT, SIGTERM or SIGHUP) ends this process.
void eddy_announce_interruptions(void);

/// From now on, these signals end this process only after some seconds. Returns false if that is impossible.
bool eddy_defer_interruptions(int32_t seconds);

/// The first signal that was deferred, or 0.
int32_t eddy_deferred_interruption(void);

/// Restores the earlier handlers. If a signal has arrived, gives this process more time to exit instead.
void eddy_end_deferral(void);

/// The terminal's width in columns; ENOTTY when `fd` is no terminal.
int32_t eddy_terminal_width(int32_t fd);

// MARK: Child processes

/// The bytes of a process's memory that are in RAM.
int64_t eddy_resident_memory(int32_t process);

/// A host of a program's own: its namespaces, and the device by which this process reads the packets that the host
/// sends, and writes those for it. All are descriptors, and the caller's to close.
typedef struct {
  int32_t device, network, mounts, names, memory;
  /// -1 if this process needs none to enter the others.
  int32_t users;
} eddy_host_space;

/// Makes a host with this name and address of IPv4, in a network whose first byte is the address's. Its /etc/hosts is
/// the file at `hosts_path`. Needs no privilege where users may make namespaces.
int32_t eddy_host_make(const char *name, uint32_t address, const char *hosts_path, eddy_host_space *space);

/// Gives the calling process, which has mounts of its own, objects of System V and a /dev/shm of its own, as far as that is
/// permitted. The directories and programs in the machine's /dev/shm stay visible: they may be a node's program or a store,
/// and are no shared memory. Changes the working directory.
void eddy_make_own_shared_memory(void);

/// Moves the calling process, which has one thread, to a host. Safe between fork and exec.
int32_t eddy_host_enter(const eddy_host_space *space);

/// A program to run, with its arguments and streams.
typedef struct {
  /// The program's file, taken as it is: PATH is not searched.
  const char *path;
  /// argv, ended by a null pointer.
  char *_Nullable const *_Nonnull arguments;
  /// Null: the parent's own.
  const char *_Nullable working_directory;
  /// The child's descriptors 0, 1 and 2. The caller still owns them.
  int32_t standard_input, standard_output, standard_error;
  /// The host on which the child runs; null for the parent's own.
  const eddy_host_space *_Nullable host;
  /// Entries NAME=VALUE, ended by a null pointer; null for the parent's own.
  char *_Nullable const *_Nullable environment;
} eddy_command;

/// A child: its process id, which is its process group's too, and a descriptor of it.
typedef struct {
  int32_t pid;
  int32_t pidfd;
} eddy_process;

/// Runs a child in a process group of its own, with default signal dispositions, no signal blocked, and
/// no descriptor but the standard three. Fails with the child's error when the child cannot enter the
/// directory or execute the file.
///
/// The kernel kills the child when the thread that spawned it ends, even by SIGKILL, so a child never
/// outlives a single-threaded parent. SIGCHLD gets its default disposition: while it is ignored, which
/// this process may have inherited, the kernel reaps children and discards how they ended.
int32_t eddy_spawn(const eddy_command *command, eddy_process *process);

/// The end of a child.
typedef struct {
  bool signalled;
  /// The exit code, or the number of the signal.
  int32_t status;
} eddy_exit;

/// Waits at most `timeout` milliseconds for the child's end, without limit if that is negative, and reaps
/// it. Returns 1 and fills `outcome` if it has ended; 0 if it is still running or a signal interrupted the
/// wait. Kills what is left of its process group before it reaps the child: afterwards the group's number
/// may name another group.
int32_t eddy_process_wait(const eddy_process *process, int32_t timeout, eddy_exit *outcome);

/// Sends a signal to the child itself; ESRCH once it has been reaped.
int32_t eddy_process_signal(const eddy_process *process, int32_t signal);

/// Sends a signal to the child's whole group. Only before it has been reaped.
int32_t eddy_process_group_signal(const eddy_process *process, int32_t signal);

/// Starts a watchdog: a process that ends after this one, however that ends, and then kills the process
/// groups it has been told of. Returns the descriptor to tell it through. Each request is an int32_t,
/// written whole: a group to kill, or a group negated, to be forgotten. The watchdog is out of reach of
/// signals to this process's group and keeps no other descriptor open.
int32_t eddy_watchdog_start(void);

/// Replaces this process by a program, with these arguments, the first of which is its name, and NULL behind them. The
/// program has this process's standard streams, and default handling of signals. Returns only if that fails.
int32_t eddy_execute(const char *path, char *_Nullable const arguments[_Nonnull]);

// MARK: Programs with a keeper

/// A process between this one and a program, which reaches all that the program starts, in whatever group or session. It
/// kills all of that when the program ends, when it is ordered to, and when `channel` is closed, as by the end of this
/// process. Then it ends too.
typedef struct {
  int32_t pid;
  /// Readable when there is a report. The caller's to close.
  int32_t channel;
} eddy_keeper;

/// The name of a keeper in lists of processes.
#define EDDY_KEEPER_NAME "node-keeper"

typedef enum : int32_t {
  EDDY_KEEPER_PAUSE,
  EDDY_KEEPER_RESUME,
  EDDY_KEEPER_KILL,
  EDDY_KEEPER_TERMINATE,
} eddy_keeper_order;

typedef enum : int32_t {
  /// The program runs: `program` is its id, and `keeper` the keeper's id in /proc.
  EDDY_KEEPER_STARTED,
  /// The program cannot be executed, because of `error`.
  EDDY_KEEPER_NOT_STARTED,
  /// The program has ended with `exit`.
  EDDY_KEEPER_ENDED,
  /// The keeper has ended with `exit`, and is reaped. The last report.
  EDDY_KEEPER_GONE,
} eddy_keeper_report_kind;

typedef struct {
  eddy_keeper_report_kind kind;
  int32_t program, keeper, error;
  eddy_exit exit;
} eddy_keeper_report;

/// Starts a keeper, which starts the program as `eddy_spawn` does. Waits for neither.
int32_t eddy_keeper_start(const eddy_command *command, eddy_keeper *keeper);

/// Gives an order, without waiting for its effect.
void eddy_keeper_send(const eddy_keeper *keeper, eddy_keeper_order order);

/// Waits at most `timeout` milliseconds for a report. Returns 1 and fills `report` if there is one, else 0.
int32_t eddy_keeper_receive(const eddy_keeper *keeper, int32_t timeout, eddy_keeper_report *report);

/// Sends SIGSTOP to the processes below a keeper that is not gone, by its id in /proc. May miss one that begins meanwhile.
void eddy_stop_below(int32_t keeper);

// MARK: Copies of this process

/// Forks this process, which must have one thread. Returns the child's id, and 0 in the child. The kernel kills the
/// child when this process ends. If `errors` is not negative, it becomes the child's standard error, and a signal such
/// as SIGSEGV has its default effect there: no backtrace is written.
int32_t eddy_fork(int32_t errors);

/// As `eddy_fork`, but the child leads its own process group, has these standard streams, and blocks no signal.
/// Ignored signals stay ignored. Fills in `process` in the parent.
int32_t eddy_fork_job(int32_t input, int32_t output, int32_t errors, eddy_process *process);

/// Waits for the end of a forked child, which meanwhile gets the signals that ask this process to end. Those that this
/// thread blocks go on waiting.
int32_t eddy_fork_wait(int32_t child, eddy_exit *outcome);

/// Like `eddy_fork`, with a supervisor between this process and the worker. Returns its id, and 0 in the worker.
int32_t eddy_worker_fork(int32_t errors);

/// Kills a worker, and waits for the end of all that it has started. Returns whether it had exited with code 0.
bool eddy_worker_end(int32_t supervisor);

/// The index of a pipe that has no writer left; -1 after `timeout` milliseconds or a signal.
int32_t eddy_first_hang_up(const int32_t *pipes, int32_t count, int32_t timeout);

/// A number, 0 at first, that this process and its later forks share; null if there is no memory. Never released.
int64_t *_Nullable eddy_shared_number(void);

/// An empty file without a name.
int32_t eddy_memory_file(void);

// MARK: Files

typedef enum : int32_t {
  EDDY_OPEN_READ,
  EDDY_OPEN_WRITE,
  /// Created if missing, emptied if not.
  EDDY_OPEN_REPLACE,
  /// Created if missing; every write goes to the end.
  EDDY_OPEN_APPEND,
} eddy_open_mode;

int32_t eddy_open(const char *path, eddy_open_mode mode);

/// Waits until the device has what was written to the file.
int32_t eddy_sync(int32_t fd);

/// Moves the file's offset to `count` bytes before its end, or to its beginning if it is shorter. Returns
/// that offset.
int64_t eddy_seek_back(int32_t fd, int64_t count);

/// Opens a file, created if missing, that no other process has locked so; EAGAIN if one has. The lock ends with the
/// descriptor, or with the process. Who has it may remove the file.
int32_t eddy_lock(const char *path);

/// Reads a file until it finds `text`. Returns 1 if it does, and otherwise 0.
int32_t eddy_file_contains(int32_t file, const char *text);

/// Removes a directory with everything in it, and then the file of a lock, once this process has ended, however that
/// happens: starts a process for it, which keeps the lock until then. Returns its id. Killing it cancels the removal.
int32_t eddy_remove_at_end(const char *directory, const char *lock_path, int32_t lock);

/// Kills a child process and waits for its end.
int32_t eddy_end_child(int32_t process);

int32_t eddy_make_directory(const char *path);
int32_t eddy_remove_file(const char *path);
/// Removes a directory with everything in it.
int32_t eddy_remove_tree(const char *path);
/// Calls `take` with the name of each file of a directory, in no order, except "." and "..".
int32_t eddy_list_directory(const char *path, void *context, void (*take)(void *context, const char *name));
int32_t eddy_rename(const char *from, const char *to);
/// Gives the blocks of a part of a file back to the disk. The file stays as long as it is, and has zeros there.
int32_t eddy_release_range(int32_t file, int64_t start, int64_t end);
int32_t eddy_link(const char *target, const char *path);

/// Lets everybody who may read the file execute it.
int32_t eddy_make_executable(const char *path);

/// chmod(2).
int32_t eddy_set_permissions(const char *path, uint32_t mode);

/// 0 if this process may execute the file, else the reason why not; EISDIR for a directory.
int32_t eddy_may_execute(const char *path);

/// Maximum length of a path in bytes, its terminator included.
enum { EDDY_PATH_CAPACITY = 4096 };

/// These three fill `buffer`, which has room for EDDY_PATH_CAPACITY, with a terminated string and return
/// its length: a symbolic link's target, an absolute path without symbolic links, the working directory.
int32_t eddy_read_link(const char *path, char *buffer);
int32_t eddy_real_path(const char *path, char *buffer);
int32_t eddy_working_directory(char *buffer);

/// The bytes that an ordinary user may still write to the file system of a path; 0 if it has no free inode.
int64_t eddy_free_space(const char *path);

#pragma clang assume_nonnull end
#endif
