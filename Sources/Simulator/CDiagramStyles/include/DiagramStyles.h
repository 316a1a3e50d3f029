/// The style sheets of Lamport diagrams, embedded when this module is compiled. Each text has static lifetime.
#ifndef EDDY_DIAGRAM_STYLES_H
#define EDDY_DIAGRAM_STYLES_H

#include <stddef.h>

#pragma clang assume_nonnull begin

typedef struct {
  const unsigned char *start;
  size_t count;
} EddyDiagramStyle;

EddyDiagramStyle eddy_theme_css(void);
EddyDiagramStyle eddy_lamport_css(void);

#pragma clang assume_nonnull end

#endif
