/// Makes threads stop at the lock functions of a dynamically linked C library. A free lock needs no system call.
#ifndef EDDY_LOCKS_H
#define EDDY_LOCKS_H

#include <stdbool.h>
#include <stdint.h>

/// A thread stops at a lock by calling sched_yield(2) with three arguments: this mark, the address of the caller, and the
/// function's index for `eddy_locks_function_name`.
#define EDDY_LOCK_MARK 0x6564647920636B6C

/// Redirects the lock functions of a stopped process to the hooks, unless that has been done. The dynamic linker must have
/// loaded the C library. A thread stops when the clock page's `lock_countdown` runs out, and at random visits if that is asked for.
///
/// Returns the number of hooked functions, which is 0 in a statically linked program, or a negated errno.
int32_t eddy_locks_hook(int32_t process, uint64_t seed, bool stops_at_random);

/// Null for an index that no function has.
const char *eddy_locks_function_name(uint64_t index);

#endif
