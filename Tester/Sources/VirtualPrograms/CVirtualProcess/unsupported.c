/// Stubs for CPUs other than x86-64, on which no program can be traced. They stand in for functions of every layer.
#include "eddy_locks.h"
#include "eddy_python.h"
#include "eddy_sites.h"
#include "eddy_spins.h"
#include "eddy_stacks.h"
#include "eddy_status.h"
#include "eddy_waits.h"
#include "sandbox/sandbox.h"

#include <errno.h>

#if !EDDY_VIRTUAL_TIME

void eddy_give_up_counter(void) {}
void eddy_match_cpuid(bool is_refused) { (void)is_refused; }
void eddy_take_counter(void) {}

int32_t eddy_trace_get_registers(int32_t thread, eddy_registers *registers) {
  (void)thread;
  *registers = (eddy_registers){0};
  return -ENOSYS;
}

int32_t eddy_traced_set_registers(int32_t thread, const eddy_registers *registers) {
  (void)thread, (void)registers;
  return -ENOSYS;
}

int32_t eddy_spin_probe(int32_t thread, int32_t limit, uint32_t turn) {
  (void)thread, (void)limit, (void)turn;
  return 0;
}

void eddy_trace_redirect_counter(int32_t thread, uint64_t site) { (void)thread, (void)site; }

void eddy_status_redirect(int32_t thread, int64_t distance) { (void)thread, (void)distance; }

bool eddy_replace_random_device(int32_t process) {
  (void)process;
  return false;
}

int32_t eddy_plain_call(int32_t thread, eddy_call *call) {
  (void)thread, (void)call;
  return -ENOSYS;
}

int32_t eddy_set_last_argument(int32_t thread, uint64_t value) {
  (void)thread, (void)value;
  return -ENOSYS;
}

int32_t eddy_trace_skip_call(int32_t thread, int64_t result) {
  (void)thread, (void)result;
  return -ENOSYS;
}

int32_t eddy_traced_set_arguments(int32_t thread, const eddy_call *call, bool is_before) {
  (void)thread, (void)call, (void)is_before;
  return -ENOSYS;
}

int32_t eddy_traced_restart_call(int32_t thread) {
  (void)thread;
  return -ENOSYS;
}

int32_t eddy_trace_add_rules(int32_t thread, const eddy_rule *rules, int32_t rule_count) {
  (void)thread, (void)rules, (void)rule_count;
  return -ENOSYS;
}

bool eddy_thread_opens_pipe(int32_t process, int32_t thread) {
  (void)process, (void)thread;
  return false;
}

int32_t eddy_trace_prepare(int32_t process, const eddy_clock_page *page, int32_t place, const uint8_t random[16]) {
  (void)process, (void)page, (void)place, (void)random;
  return -ENOSYS;
}

void eddy_answer_cpuid(eddy_registers *registers) { (void)registers; }
void eddy_hide_counter_from_java(int32_t process) { (void)process; }

int32_t eddy_locks_hook(int32_t process, uint64_t seed, bool stops_at_random) {
  (void)process, (void)seed, (void)stops_at_random;
  return -ENOSYS;
}

int32_t eddy_trace_refuse_cpuid(int32_t thread) {
  (void)thread;
  return -ENOSYS;
}

int32_t eddy_trace_restore_fault_action(int32_t thread, int32_t signal, const void *action) {
  (void)thread, (void)signal, (void)action;
  return -ENOSYS;
}

bool eddy_sites_expect_threads(int32_t process) { return (void)process, false; }
uint64_t eddy_sites_load_bias(int32_t process) { return (void)process, 0; }

int32_t eddy_sites_sample(int32_t process, uint64_t seed, const int32_t quotas[EDDY_SITE_CLASS_COUNT], eddy_site *sites) {
  (void)process, (void)seed, (void)quotas, (void)sites;
  return 0;
}

void eddy_sites_describe(int32_t process, uint64_t address, char *text, size_t capacity) {
  (void)process, (void)address, (void)text, (void)capacity;
}

int32_t eddy_stack_unwind(int32_t process, const eddy_registers *registers, eddy_frame *frames, int32_t capacity) {
  (void)process, (void)registers, (void)frames, (void)capacity;
  return 0;
}

bool eddy_frame_describe(int32_t process, uint64_t address, bool needs_line, eddy_frame_name *name) {
  (void)process, (void)address, (void)needs_line, (void)name;
  return false;
}

int32_t eddy_go_describe_stack(int32_t process, const eddy_registers *registers, eddy_go_frame *frames, int32_t capacity) {
  (void)process, (void)registers, (void)frames, (void)capacity;
  return -1;
}

eddy_python eddy_python_find(int32_t process) { return (void)process, (eddy_python){0}; }
bool eddy_python_start_sites(int32_t thread, const eddy_python *python) { return (void)thread, (void)python, false; }
bool eddy_python_describe_stack(int32_t thread, const eddy_python *python) { return (void)thread, (void)python, false; }

eddy_signal_origin eddy_origin_of_signal(int32_t thread) { return (void)thread, (eddy_signal_origin){0}; }

bool eddy_breakpoint_set(int32_t process, uint64_t address, uint8_t original, bool is_armed) {
  (void)process, (void)address, (void)original, (void)is_armed;
  return false;
}

bool eddy_breakpoint_is_hit(int32_t thread) { return (void)thread, false; }
bool eddy_instruction_is_shared(int32_t process, uint64_t address) { return (void)process, (void)address, false; }
eddy_step eddy_instruction_step(int32_t thread) { return (void)thread, (eddy_step){0}; }

int eddy_install_user_filter(void) { return errno = ENOSYS, -1; }
bool eddy_pretend_user(eddy_tracee *tracee) { return (void)tracee, false; }
void eddy_show_user(eddy_tracee *tracee) { (void)tracee; }

#endif
