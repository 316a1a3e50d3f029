/// The records of traced threads, by their ids.
#include "tracee.h"

#include <stdlib.h>
#include <unistd.h>

enum { CHAINS = 64 };

/// Ptrace belongs to the thread that traces, and so do these.
static _Thread_local eddy_tracee *chains[CHAINS];

static eddy_tracee **link_to(int32_t thread) {
  eddy_tracee **link = &chains[(uint32_t)thread % CHAINS];
  while (*link != NULL && (*link)->id != thread) link = &(*link)->next;
  return link;
}

eddy_tracee *eddy_tracee_find(int32_t thread) { return *link_to(thread); }

eddy_tracee *eddy_tracee_next(const eddy_family *family, const eddy_tracee *last) {
  uint32_t chain = last == NULL ? 0 : (uint32_t)last->id % CHAINS;
  for (eddy_tracee *next = last == NULL ? chains[0] : last->next;; next = chains[chain]) {
    while (next != NULL && next->family != family) next = next->next;
    if (next != NULL || ++chain == CHAINS) return next;
  }
}

void eddy_tracee_add(int32_t thread, const eddy_tracee *parent) {
  eddy_tracee_remove(thread);
  eddy_tracee *tracee = malloc(sizeof *tracee);
  eddy_family *family = parent != NULL ? parent->family : calloc(1, sizeof *family);
  // As Swift does without memory.
  if (tracee == NULL || family == NULL) abort();
  *tracee = (eddy_tracee){.id = thread, .family = family};
  if (parent != NULL) tracee->listener = parent->listener, tracee->refuses_cpuid = parent->refuses_cpuid;
  if (parent != NULL) tracee->users = parent->users, tracee->groups = parent->groups;
  if (parent == NULL) family->receiver = -1;
  family->references++;
  if (tracee->listener != NULL) tracee->listener->references++;
  *link_to(thread) = tracee;
}

void eddy_tracee_remove(int32_t thread) {
  eddy_tracee **link = link_to(thread), *tracee = *link;
  if (tracee == NULL) return;
  *link = tracee->next;
  if (tracee->listener != NULL) tracee->listener->release(tracee->listener);
  if (--tracee->family->references == 0) {
    if (tracee->family->receiver >= 0) close(tracee->family->receiver);
    free(tracee->family->notified.rules);
    free(tracee->family);
  }
  free(tracee);
}
