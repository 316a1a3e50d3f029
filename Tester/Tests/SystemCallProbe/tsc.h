/// The time stamp counter. It is not in probe.h, because x86intrin.h takes longer to compile than most files here.
#ifndef TSC_H
#define TSC_H

#if defined(__x86_64__)
#include <x86intrin.h>
#else
#include "probe.h"
// Other CPUs have no time stamp counter.
#define __rdtsc() ((uint64_t)now_of(CLOCK_MONOTONIC))
#define __rdtscp(processor) ((void)(processor), __rdtsc())
#endif

#endif
