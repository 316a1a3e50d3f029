/// Stops by seccomp's user notification, which cost less than those of ptrace.
///
/// The functions of CVirtualProcess.h work on both kinds, with the same results. A notified thread is taken to the stop of
/// ptrace at the same call whenever the difference could show: when its registers are needed, and before a signal can be sent.
/// The kernel chooses the thread for a signal among those that ptrace has not stopped.
///
/// A program and all that it starts are a family. Signals must not pass between families.
#ifndef EDDY_NOTIFICATIONS_H
#define EDDY_NOTIFICATIONS_H

#include "CVirtualProcess.h"

#pragma clang assume_nonnull begin

/// Lets each process of a thread's family change to notifications. Where the kernel refuses them, it stays with ptrace.
///
/// - threshold: The number of calls that a thread makes before, more if signals are sent meanwhile; 0 for never.
/// - rules: The calls to notify. Each must stop by the program's filter too, must send no signal to another thread, and must
///   ignore the upper half of its sixth argument. At least 32 rules fit. They are copied, unless a process of the family
///   uses notifications already: a filter cannot be changed, so the earlier rules then stay.
void eddy_notifications_allow(int32_t thread, int32_t threshold, const eddy_rule *rules, int32_t rule_count);

/// Keeps those processes of a thread's family with ptrace that have not changed yet.
void eddy_notifications_forgo(int32_t thread);

/// To be called before a thread goes on with a call that ends its process, of which others learn by a signal.
void eddy_notifications_expect_signal(int32_t thread);

#pragma clang assume_nonnull end
#endif
