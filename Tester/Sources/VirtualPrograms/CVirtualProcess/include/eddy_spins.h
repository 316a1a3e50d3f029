/// Finds out whether a thread that makes no system call is in a spin wait.
///
/// Only one thread runs at a time. If it returns to the same registers and the same memory, it will repeat that cycle forever.
/// The probe then leaves it at a point that depends only on the cycle, so the real time of the probe does not matter.
#ifndef EDDY_SPINS_H
#define EDDY_SPINS_H

#include "CVirtualProcess.h"

/// The most instructions that a cycle can have.
#define EDDY_LONGEST_SPIN 2048

/// Stops a running thread that has left its last intercepted call, and stores the stop. If another stop than
/// `EDDY_STOP_PAUSED` comes first, the request has no effect on the thread. Returns false, and stores nothing,
/// if the thread is gone or cannot stop yet.
bool eddy_spin_interrupt(int32_t thread, eddy_stop *stop);

/// Single-steps a thread that is stopped between two instructions. Returns the length of its cycle, or 0 if it has none of at
/// most `limit` instructions. If the thread stops for a signal, returns the negated signal.
///
/// `turn` selects the point of the cycle at which the thread is left. Successive values reach a point outside of each lock.
int32_t eddy_spin_probe(int32_t thread, int32_t limit, uint32_t turn);

/// The nanoseconds that a process has run in user mode, as sampled at the kernel's ticks.
int64_t eddy_user_time(int32_t process);

/// Describes an address of a process's code as `FUNCTION (FILE)` or `FILE+OFFSET`. Returns false if it is in no file.
bool eddy_describe_code(int32_t process, uint64_t address, char *text, size_t capacity);

#endif
