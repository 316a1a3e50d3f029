/// Job control. See "Group-stop" in ptrace(2).
#ifndef EDDY_JOBS_H
#define EDDY_JOBS_H

#include <stdbool.h>
#include <stdint.h>

/// Lets a thread take part in stopping or continuing its process, without running the program's code. Linux tells the parent of
/// a stop once all threads have done so. A thread that was stopped before a call is there again afterward.
///
/// `signal` is 0, or the stop signal that begins the stop. It must have its default action. Either the thread has stopped at
/// its delivery, or the thread has stopped before a call and the signal is pending.
///
/// Returns whether the process is stopping. In an orphaned process group, only SIGSTOP has that effect.
bool eddy_trace_join_job_change(int32_t process, int32_t thread, int32_t signal);

#endif
