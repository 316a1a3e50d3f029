/// Eddy's libvoidstar.so: the library through which the Antithesis SDKs send assertions and get random numbers.
#ifndef EDDY_VOIDSTAR_H
#define EDDY_VOIDSTAR_H

/// The path from which the SDKs load the library.
#define EDDY_VOIDSTAR_PATH "/usr/lib/libvoidstar.so"

/// The directory of a service in which its programs write lines for the test. Programs empty /tmp and /run, but not /dev.
#define EDDY_SERVICE_OUTPUT "/dev/.eddy-output"

#ifndef __ASSEMBLER__
#include <stddef.h>

/// The bytes of the library's file. There are none on other processors than x86-64.
extern const struct eddy_file_image {
  const void *bytes;
  size_t length;
} eddy_voidstar;
#endif

#endif
