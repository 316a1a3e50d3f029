/// The program eddy-ctl, with which a test controls its services. `Kernel+Control.swift` describes its system call.
#ifndef EDDY_CONTROL_H
#define EDDY_CONTROL_H

#include "eddy_voidstar.h"

/// The directory that has the program in every service, whatever the image and the mounts are.
#define EDDY_CONTROL_DIRECTORY "/dev/.eddy-bin"

/// The bytes of the program's file. There are none on other processors than x86-64.
extern const struct eddy_file_image eddy_control_program;

#endif
