/// Draws a bounded number of sites from a program of any size.
#define _GNU_SOURCE
#include "sites.h"

#include <stdlib.h>
#include <string.h>

uint64_t eddy_site_key(uint64_t seed, const char *name) {
  // FNV-1a, followed by the finalizer of SplitMix64.
  uint64_t key = seed;
  for (; *name != 0; name++) key = (key ^ (uint8_t)*name) * 0x100000001B3;
  key = (key ^ key >> 30) * 0xBF58476D1CE4E5B9;
  key = (key ^ key >> 27) * 0x94D049BB133111EB;
  return key ^ key >> 31;
}

static int compare_sites(const void *first, const void *second) {
  const eddy_site *a = first, *b = second;
  if (a->key != b->key) return a->key < b->key ? -1 : 1;
  return (a->address > b->address) - (a->address < b->address);
}

void eddy_sample_trim(eddy_sample *sample) {
  qsort(sample->sites, sample->count, sizeof *sample->sites, compare_sites);
  if (sample->count <= sample->quota) return;
  sample->count = sample->quota;
  sample->highest_key = sample->sites[sample->quota - 1].key;
}

void eddy_sample_offer(eddy_sample *sample, eddy_site site) {
  if (sample->quota == 0 || site.key > sample->highest_key) return;
  sample->sites[sample->count++] = site;
  if (sample->count == 2 * sample->quota) eddy_sample_trim(sample);
}

bool eddy_has_any_prefix(const char *text, const char *const *prefixes) {
  for (; *prefixes != NULL; prefixes++) {
    if (text[0] == **prefixes && strncmp(text, *prefixes, strlen(*prefixes)) == 0) return true;
  }
  return false;
}
