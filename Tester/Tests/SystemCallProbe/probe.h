/// A program that makes the system calls of time, waiting, threads, signals and children in every way, and prints what
/// they return. It prints the same with the real kernel and in virtual time: a test compares the two.
///
/// Times are printed as whether they are long enough, since the real kernel may take longer.
#ifndef PROBE_H
#define PROBE_H

#include <errno.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

/// Prints a result by the name of what was asked; an error as its name.
#define SHOW(name, call)                                                              \
  do {                                                                                \
    await_packets();                                                                  \
    errno = 0;                                                                        \
    long long shown_ = (long long)(call);                                             \
    if (shown_ == -1 && errno != 0) printf("%s: %s\n", name, strerrorname_np(errno)); \
    else printf("%s: %lld\n", name, shown_);                                          \
    fflush(stdout);                                                                   \
    await_packets();                                                                  \
  } while (0)

static inline int64_t now_of(clockid_t clock) {
  struct timespec time;
  clock_gettime(clock, &time);
  return time.tv_sec * 1000000000LL + time.tv_nsec;
}

/// Whether the first argument is `real`. A sleep then says nothing about how far other threads have come.
extern bool is_real_time;

/// In real time, waits for a condition. In virtual time, it must hold already.
#define AWAIT(condition) \
  while (is_real_time && !(condition)) usleep(1000)

/// In real time, waits until all threads of another process are blocked.
void await_process(pid_t process);

/// From now on, `await_packets` waits for loopback. Keeps this process on one CPU, whose queue orders the packets.
void watch_packets(void);

/// After `watch_packets`, waits until Linux has delivered all packets and their answers. A busy kernel can defer that.
void await_packets(void);

/// Sleeps for so many milliseconds while all other threads of this process are blocked.
void let_others_wait(int count);

/// Sends SIGALRM once this thread has been blocked for 20 ms.
void interrupt_next_wait(void);

/// The milliseconds of a timeout that must not expire. In real time, it only catches a hang.
static inline int unreached(int count) { return is_real_time ? count + 300000 : count; }

/// Whether at least so many milliseconds have passed since `start`, and in virtual time not ten seconds more.
static inline bool has_passed(int64_t start, int milliseconds) {
  int64_t passed = now_of(CLOCK_MONOTONIC) - start;
  return passed >= milliseconds * 1000000LL && passed < unreached(milliseconds + 10000) * 1000000LL;
}

static inline struct timespec milliseconds(int count) {
  return (struct timespec){count / 1000, count % 1000 * 1000000L};
}

void probe_clocks(void);
void probe_waiting(void);
void probe_threads(void);
void probe_timers(void);
void probe_signals(void);
void probe_children(void);
void probe_jobs(void);
void probe_machine(void);
void probe_files(void);
void probe_local(void);
void probe_batches(void);
void probe_servers(void);
void probe_clients(void);
void probe_streams(void);
void probe_readiness(void);
void probe_closing(void);
void probe_options(void);
void probe_datagrams(void);
void probe_hosts(void);

/// Leaves the machine's network for one that has loopback only, if that is permitted: nobody else reaches what listens
/// there. For the real kernel; in virtual time a node has such a network.
void enter_own_network(void);

/// Prints random numbers as C++'s std::random_device draws them: from the processor, if that says that it has some. They
/// are others in each real run.
void draw_numbers(void);

/// Writes more than a pipe holds to standard output, in one call, and ends.
void flood_output(void);

/// Prints the order in which threads run and get signals in a scene, and ends. See turns.c.
void show_turns(const char *scene);

/// Prints what two threads have counted in a scene, and ends. See locks.c.
void show_locks(const char *scene);

/// Prints the nanoseconds that a scene has taken, and ends. See spins.c.
void show_spins(const char *scene);

/// Runs a program of several threads that a seed has made. See campaign.c.
void run_campaign(uint64_t seed);

#endif
