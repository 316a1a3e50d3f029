/// Replacements for functions of glibc that the static runtimes of Swift and C++ refer to. The linker's `--wrap=NAME`
/// redirects each reference to `__wrap_NAME`.
#ifndef CSTATICRUNTIME_H
#define CSTATICRUNTIME_H

#include <stdint.h>

/// For libstdc++. The original would require glibc 2.36, and Ubuntu 22.04 has 2.35.
uint32_t __wrap_arc4random(void);

/// For FoundationEssentials. The original makes the linker print a warning that cannot be turned off.
char *__wrap_mktemp(char *path);

#endif
