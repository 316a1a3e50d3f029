/// Programs under control of one tracer: ptrace and seccomp, their memory, descriptors and clocks.
///
/// The conventions are those of CEventLoop.h: a value of at least 0 or an error number negated, no EINTR, no policy,
/// every descriptor closed on exec. Which calls are traced and what becomes of them is the caller's to decide.
///
/// ptrace belongs to the thread that traces: all functions are called by the same thread.
///
/// On other processors than x86-64 this compiles, and no program can be started.
#ifndef CVIRTUALPROCESS_H
#define CVIRTUALPROCESS_H

#include <poll.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/user.h>

// Defining EDDY_OTHER_PROCESSOR compiles on x86-64 what other processors get.
#if defined(__x86_64__) && !defined(EDDY_OTHER_PROCESSOR)
#define EDDY_VIRTUAL_TIME 1
#else
#define EDDY_VIRTUAL_TIME 0
#endif

#pragma clang assume_nonnull begin

// MARK: The machine

/// The processor that this thread runs on.
int32_t eddy_current_processor(void);

/// Restricts this thread, and the programs that it starts, to one processor; -1 for all that the process had when
/// this was first called. A stop costs half as much when tracer and traced share a processor.
int32_t eddy_use_processor(int32_t processor);

/// Forbids this thread to read the processor's time stamp counter, as its programs are. In many virtual
/// machines, changing that at each switch between tracer and program costs as much as the rest of the switch.
/// The next read allows it again, at the price of a signal.
void eddy_give_up_counter(void);

/// Undoes `eddy_give_up_counter`.
void eddy_take_counter(void);

/// Interrupts a waiting `eddy_trace_wait` of this thread every `milliseconds`; 0 ends that.
int32_t eddy_tick(int32_t milliseconds);

/// Keeps the tick from interrupting this thread, or lets it do so again.
void eddy_hold_tick(bool is_held);

/// The size of a page of memory.
enum { EDDY_PAGE_SIZE = 4096 };

// MARK: Filter rules

/// A test of a system call's arguments. It passes if `low <= (W & mask) <= high`, unsigned.
typedef struct {
  /// Selects W among the 32-bit words of the six arguments: 2 * i is the lower half of argument i, 2 * i + 1 its upper half.
  uint32_t word;
  uint32_t mask, low, high;
} eddy_test;

/// The `error` of a rule whose call returns 0 and has no effect.
enum { EDDY_RULE_IGNORES = INT32_MIN };

/// A rule of a seccomp filter. It matches a call that has this number and passes all tests.
///
/// Several rules may have the same number: the first match wins. A call that matches no rule runs.
typedef struct {
  uint32_t number;
  /// 0 if the call stops. Otherwise the call fails with this errno, unless it is `EDDY_RULE_IGNORES`.
  int32_t error;
  int32_t test_count;
  eddy_test tests[2];
} eddy_rule;

// MARK: Starting a program

/// The user of a service's program.
typedef struct {
  uint32_t user, group;
  const uint32_t *groups;
  int32_t group_count;
  /// Whether there is one real user, who appears as this one.
  bool is_pretended;
  /// A bit for each capability that root lacks beyond those that no service has.
  uint64_t dropped_capabilities;
} eddy_service_user;

/// A traced program. The environment is given whole.
typedef struct {
  const char *path;
  char *_Nullable const *_Nonnull arguments;
  char *_Nullable const *_Nonnull environment;
  /// The program's descriptors 0, 1 and 2. The caller still owns them.
  int32_t standard_input, standard_output, standard_error;
  /// The rules of the program's filter, at most 256. 32-bit calls always fail with ENOSYS.
  const eddy_rule *rules;
  int32_t rule_count;
  /// Null unless the program is a service's.
  const eddy_service_user *_Nullable user;
  const char *working_directory;
} eddy_traced_command;

/// Starts a program, stopped at the end of its exec. Its addresses are not randomized, and its reads of the time
/// stamp counter raise SIGSEGV. Returns its process id. The kernel kills it when this process ends. EPERM if ptrace
/// is forbidden here, EACCES or EINVAL if a seccomp filter is.
int32_t eddy_trace_spawn(const eddy_traced_command *command);

/// Starts a program as `eddy_trace_spawn` does, and kills it. Returns 0 if that was possible.
int32_t eddy_trace_try(void);

/// Whether addresses can be kept from being randomized. Programs start all the same if not.
bool eddy_trace_fixes_addresses(void);

/// Whether this processor is one that programs can be traced on: x86-64.
bool eddy_trace_is_supported(void);

/// The step that failed when `eddy_trace_spawn` returned an error: "exec", "directory", "user", or what is forbidden,
/// such as "ptrace".
const char *eddy_trace_failed_step(void);

// MARK: Stops

typedef enum : int32_t {
  /// A traced system call is about to be made.
  EDDY_STOP_CALL,
  /// A system call has been made, after `eddy_trace_step_call`.
  EDDY_STOP_CALL_DONE,
  /// `detail` is the id of the new thread or process, in this process's namespace.
  EDDY_STOP_CLONE,
  EDDY_STOP_FORK,
  EDDY_STOP_VFORK,
  /// `detail` is the id that the thread had before.
  EDDY_STOP_EXEC,
  /// `detail` is the number of a signal that is about to be delivered.
  EDDY_STOP_SIGNAL,
  /// A new thread before its first instruction, or one after `eddy_trace_interrupt` or a stop signal.
  EDDY_STOP_PAUSED,
  /// The thread has ended, and with it maybe its process. `detail` is the exit code.
  EDDY_STOP_EXITED,
  /// A signal has ended the thread. `detail` is the signal's number.
  EDDY_STOP_KILLED,
} eddy_stop_kind;

typedef struct {
  int32_t thread;
  eddy_stop_kind kind;
  int32_t detail;
} eddy_stop;

/// Waits until a thread stops. Returns 1, or 0 if the tick came first. ECHILD if there is no such thread.
///
/// - thread: The thread's id.
/// - waits: Whether to wait at all.
int32_t eddy_trace_wait(int32_t thread, bool waits, eddy_stop *stop);

/// Continues a stopped thread, with a signal unless that is 0.
int32_t eddy_trace_continue(int32_t thread, int32_t signal);

/// Continues a thread until the end of its next system call.
int32_t eddy_trace_step_call(int32_t thread);

/// Stops a running thread soon.
int32_t eddy_trace_interrupt(int32_t thread);

/// Kills a process. Its threads end soon.
int32_t eddy_trace_kill(int32_t process);

/// Sends a signal to a process, or to one thread of it unless that is 0. `value` is the signal's value, and the
/// sender looks like a POSIX timer if `is_timer`.
int32_t eddy_trace_signal(int32_t process, int32_t thread, int32_t signal, uint64_t value, bool is_timer);

/// Returns and clears the first errno other than ESRCH with which a ptrace request of this thread has failed since the last
/// call; 0 if there is none. The errno is positive. A failure to attach is left out, because `eddy_trace_spawn` reports it.
int32_t eddy_trace_take_error(void);

// MARK: Calls

/// A system call with its arguments.
typedef struct {
  uint64_t number;
  uint64_t arguments[6];
} eddy_call;

/// The call that a thread has stopped at. EINVAL if it has stopped at something else.
int32_t eddy_trace_get_call(int32_t thread, eddy_call *call);

/// Replaces the call that a thread has stopped at. `eddy_trace_finish_call` restores the thread's arguments.
int32_t eddy_trace_replace_call(int32_t thread, const eddy_call *call);

/// Restores the arguments of a thread's own call after a replaced one: programs rely on a call not to change them.
int32_t eddy_trace_finish_call(int32_t thread, const eddy_call *call);

/// Skips the call that a thread has stopped at: it returns `result` without being made.
int32_t eddy_trace_skip_call(int32_t thread, int64_t result);

/// Restarts the call that a thread has stopped at, after the handlers of the thread's pending signals.
int32_t eddy_trace_restart_call(int32_t thread);

// MARK: Registers and memory

#if EDDY_VIRTUAL_TIME
typedef struct user_regs_struct eddy_registers;
#else
/// The registers that are used by name.
typedef struct {
  unsigned long long rax, rcx, rdx, rsi, rdi, r8, r9, r10, rip, rsp, orig_rax;
} eddy_registers;
#endif

int32_t eddy_trace_get_registers(int32_t thread, eddy_registers *registers);
int32_t eddy_trace_set_registers(int32_t thread, const eddy_registers *registers);

/// Reads or writes at most `count` bytes of a process's memory. Returns how many; less where a page is missing.
int64_t eddy_memory_read(int32_t process, uint64_t address, void *buffer, size_t count);
int64_t eddy_memory_write(int32_t process, uint64_t address, const void *buffer, size_t count);

/// A place in a mapped file or shared memory: the device, the inode and the offset in bytes.
typedef struct {
  uint64_t device, file, offset;
  /// Whether the file was opened for writing.
  bool may_write;
} eddy_shared_place;

/// Finds what is mapped at the address. Returns 1 if other processes may share it, 0 if the memory is the process's own.
int32_t eddy_memory_shared_place(int32_t process, uint64_t address, eddy_shared_place *place);

/// Instructions that show the machine. In a traced program they raise SIGSEGV.
typedef enum : int32_t {
  EDDY_INSTRUCTION_OTHER,
  /// Reads the time stamp counter. Two bytes long.
  EDDY_INSTRUCTION_RDTSC,
  /// The six bytes of `rdtsc; shl $32, %rdx`, as compilers emit them.
  EDDY_INSTRUCTION_RDTSC_SHIFT,
  /// The same, with the processor's number. Three bytes long.
  EDDY_INSTRUCTION_RDTSCP,
  /// Asks for the processor's features. Two bytes long.
  EDDY_INSTRUCTION_CPUID,
} eddy_instruction;

eddy_instruction eddy_instruction_at(int32_t process, uint64_t address);

/// Answers a program's cpuid: the processor's features without those whose results differ from run to run.
void eddy_answer_cpuid(eddy_registers *registers);

/// Makes cpuid raise a signal in a process until its next exec. The thread is stopped after a call. ENODEV if this
/// machine's processor cannot do that.
int32_t eddy_trace_refuse_cpuid(int32_t thread);

/// Makes the `EDDY_INSTRUCTION_RDTSC_SHIFT` at an address read the clock page from now on, if that is possible.
void eddy_trace_redirect_counter(int32_t thread, uint64_t site);

/// Whether the program of a process draws random numbers from the processor: it names std::random_device.
bool eddy_program_asks_processor(int32_t process);

/// Makes the std::random_device of libstdc++ call getrandom(2) in a process. Returns false if its symbol is missing.
bool eddy_replace_random_device(int32_t process);

/// Whether an ELF file defines or imports a symbol with this prefix.
bool eddy_file_has_symbol(const char *path, const char *prefix);

/// Keeps HotSpot from using the time stamp counter, which it calibrates for 3 ms on some CPUs, whatever its flags say. Takes a
/// process that creates its first thread: a launcher has then loaded the JVM, but not started it.
void eddy_hide_counter_from_java(int32_t process);

/// Gives a process its action at a signal back, a struct sigaction of the kernel, and blocks a handled signal for the thread.
/// The kernel takes both away when an instruction raises the signal while the thread blocks it.
int32_t eddy_trace_restore_fault_action(int32_t thread, int32_t signal, const void *action);

// MARK: The clock page

/// `EDDY_CLOCK_PAGE` as a literal, for assembly and constant expressions.
#define EDDY_CLOCK_PAGE_ADDRESS 0x550000000000
/// The clock page, the scratch page, the pages of locks.c, and from `EDDY_PYTHON_PAGE` on those of python.c.
#define EDDY_INJECTED_PAGES 17
#define EDDY_PYTHON_PAGE 8

/// Address of the clock page in every traced process. The code of the clock functions is in the next page.
__attribute__((unused)) static const uint64_t EDDY_CLOCK_PAGE = EDDY_CLOCK_PAGE_ADDRESS;

/// The file among a service's that has the clocks of its processes.
#define EDDY_SERVICE_CLOCKS "/dev/.eddy-clocks"

/// The directory that a service sees as /proc/1/fd. It has links to the standard streams of the service's program.
#define EDDY_SERVICE_STREAMS "/dev/.eddy-streams"

/// The clock of a process, at the start of its page. A clock read within the process returns `now`, advances it by
/// `step`, and needs no stop while `now` is below `limit`.
typedef struct {
  /// Nanoseconds of the monotonic clock.
  int64_t now;
  /// Wall minus monotonic time, in nanoseconds.
  int64_t wall;
  int64_t limit;
  int64_t step;
  /// The number of reads until one takes a microsecond.
  int64_t countdown;
  /// The number of calls of lock functions until one stops.
  int64_t lock_countdown;
} eddy_clock_page;

typedef enum : int32_t {
  /// The page could not be mapped: the program has no clock functions and makes system calls instead.
  EDDY_CLOCK_MISSING,
  /// The page is the program's own.
  EDDY_CLOCK_OWN,
  /// The page is the one in the memory of an `eddy_world`.
  EDDY_CLOCK_SHARED,
} eddy_clock_kind;

/// Prepares a program that is stopped at its exec: maps its clock page, leads its clock functions there, and
/// replaces the random bytes that the kernel gave it. The thread is stopped as before. Returns an `eddy_clock_kind`.
///
/// - place: The number of the page in the memory of an `eddy_world`, which shows what `page` does; -1 for none.
int32_t eddy_trace_prepare(
    int32_t process, const eddy_clock_page *page, int32_t place, const uint8_t random[_Nonnull 16]);

// MARK: Activity of a thread

typedef struct {
  /// The thread's state as in proc(5): R, S, D, T, t, Z.
  char state;
  /// The system call that it is in; -1 if none.
  int32_t call;
} eddy_thread_activity;

int32_t eddy_thread_activity_of(int32_t process, int32_t thread, eddy_thread_activity *activity);

/// Nanoseconds of processor time that a process has taken.
int64_t eddy_processor_time(int32_t process);

/// The id of a thread in its innermost namespace.
int32_t eddy_inner_id(int32_t thread);

/// Sets of signals, bit n − 1 for signal n.
typedef struct {
  uint64_t pending, blocked, ignored, caught;
} eddy_signal_sets;

/// The signals of a thread. `pending` has those of the process too.
int32_t eddy_signal_sets_of(int32_t process, int32_t thread, eddy_signal_sets *sets);

// MARK: Descriptors of a process

/// A descriptor of the process, to be used with the next functions.
int32_t eddy_process_descriptor(int32_t process);

/// Opens a descriptor of the process here, with the same open file.
int32_t eddy_descriptor_take(int32_t process_descriptor, int32_t descriptor);

typedef enum : int32_t {
  /// A file or a directory: never waits.
  EDDY_KIND_FILE,
  /// A pipe, a socket, an eventfd, a terminal.
  EDDY_KIND_STREAM,
  EDDY_KIND_TIMER,
  /// /dev/random or /dev/urandom.
  EDDY_KIND_RANDOM,
  /// A file in /proc.
  EDDY_KIND_PROCFS,
} eddy_descriptor_kind;

/// A pipe, a terminal (for a read, only a master), or the type of a socket that waits.
typedef enum : int32_t {
  EDDY_CHANNEL_OTHER,
  EDDY_CHANNEL_PIPE,
  EDDY_CHANNEL_BYTES,
  EDDY_CHANNEL_PACKETS,
  EDDY_CHANNEL_TERMINAL,
} eddy_channel;

/// The open file behind a descriptor.
typedef struct {
  eddy_descriptor_kind kind;
  eddy_channel channel;
  bool is_nonblocking;
  /// Whether it is one of the files in /sys from which the C library takes the number of CPUs.
  bool lists_cpus;
  /// The inode of a socket, as `eddy_socket_id` returns it.
  int64_t socket;
  /// Timeout of a read or write of a socket, in nanoseconds; 0 if it waits without end or not at all.
  int64_t timeout;
} eddy_open_file;

/// Looks at a descriptor by which a call is to read, or to write.
int32_t eddy_descriptor_inspect(int32_t descriptor, bool is_write, eddy_open_file *file);

/// Moves the position of an open file by `count` bytes. Returns the new position.
int64_t eddy_descriptor_advance(int32_t descriptor, int64_t count);

/// The id of the process that a descriptor of pidfd_open is open on; an error for another descriptor.
int32_t eddy_descriptor_process(int32_t descriptor);

/// The signals that make a descriptor readable: those of signalfd, or of one that is in an epoll descriptor. 0 for
/// others. `process_descriptor` is the one of the process that `descriptor` was taken from.
uint64_t eddy_descriptor_signals(int32_t process_descriptor, int32_t descriptor);

/// 1 if reads and writes of the open file do not wait, else 0.
int32_t eddy_descriptor_is_nonblocking(int32_t descriptor);

/// Polls without waiting.
int32_t eddy_poll_now(struct pollfd *descriptors, uint32_t count);

/// Whether the descriptor is one of epoll. It must have no event, which this would take.
bool eddy_descriptor_is_event_queue(int32_t descriptor);

/// Makes a timer descriptor readable now, or not readable.
int32_t eddy_timer_descriptor_set(int32_t descriptor, bool is_due);

/// The largest capacity that a pipe may have, set if possible. Returns the capacity in bytes.
int32_t eddy_pipe_enlarge(int32_t descriptor);

#pragma clang assume_nonnull end
#endif
