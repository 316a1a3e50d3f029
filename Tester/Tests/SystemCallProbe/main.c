#define _GNU_SOURCE
#include "probe.h"

#include <stdlib.h>

int main(int count, char **arguments) {
  static const struct {
    const char *name;
    void (*probe)(void);
  } probes[] = {
      {"clocks", probe_clocks},       {"waiting", probe_waiting},   {"threads", probe_threads},
      {"timers", probe_timers},       {"signals", probe_signals},   {"children", probe_children},
      {"machine", probe_machine},     {"servers", probe_servers},   {"clients", probe_clients},
      {"streams", probe_streams},     {"closing", probe_closing},   {"options", probe_options},
      {"datagrams", probe_datagrams}, {"hosts", probe_hosts},       {"readiness", probe_readiness},
      {"batches", probe_batches},     {"local", probe_local},       {"files", probe_files},
      {"jobs", probe_jobs},
  };
  is_real_time = count > 1 && strcmp(arguments[1], "real") == 0;
  if (is_real_time) count--, arguments++;
#if defined(__x86_64__)
  if (count == 2 && strcmp(arguments[1], "numbers") == 0) draw_numbers();
#endif
  if (count == 2 && strcmp(arguments[1], "flood") == 0) flood_output();
  if (count == 3 && strcmp(arguments[1], "campaign") == 0) run_campaign(strtoull(arguments[2], NULL, 10));
  if (count == 3 && strcmp(arguments[1], "turns") == 0) show_turns(arguments[2]);
  if (count == 3 && strcmp(arguments[1], "locks") == 0) show_locks(arguments[2]);
  if (count == 3 && strcmp(arguments[1], "spins") == 0) show_spins(arguments[2]);
  if (count == 3 && strcmp(arguments[1], "alone") == 0) {
    enter_own_network();
    watch_packets();
    arguments++;
  }
  for (size_t i = 0; i < sizeof probes / sizeof *probes; i++) {
    if (count < 2 || strcmp(arguments[1], probes[i].name) == 0) probes[i].probe();
  }
  return EXIT_SUCCESS;
}
