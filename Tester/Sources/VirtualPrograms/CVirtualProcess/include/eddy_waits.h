/// Calls of traced threads that would wait in the real kernel.
#ifndef EDDY_WAITS_H
#define EDDY_WAITS_H

#include "CVirtualProcess.h"

#pragma clang assume_nonnull begin

/// Takes a thread that has stopped after a call back to the stop before `call`, which it has made before. No signal's handler
/// runs in between. ESRCH if the thread has ended; `eddy_trace_wait` then says how.
int32_t eddy_trace_repeat_call(int32_t thread, const eddy_call *call);

/// Adds a filter with these rules to a thread and to those that it starts. The thread is stopped outside of a call, and has a
/// clock page. At least 32 rules fit; E2BIG if there are too many.
int32_t eddy_trace_add_rules(int32_t thread, const eddy_rule *rules, int32_t rule_count);

/// The inode of a pipe or a socket; EINVAL for other descriptors.
int64_t eddy_channel_id(int32_t descriptor);

/// Whether a thread that sleeps does so in a call that opens a named pipe.
bool eddy_thread_opens_pipe(int32_t process, int32_t thread);

/// Waits until a thread sleeps, stops or ends. Returns whether it sleeps.
bool eddy_thread_is_asleep(int32_t process, int32_t thread);

#pragma clang assume_nonnull end
#endif
