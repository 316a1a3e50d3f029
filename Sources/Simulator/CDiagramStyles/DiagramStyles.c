#include "DiagramStyles.h"

// #embed is of C23. clang has it in every mode, and warns that other compilers may not.
#pragma clang diagnostic ignored "-Wc23-extensions"

EddyDiagramStyle eddy_theme_css(void) {
  static const unsigned char css[] = {
#embed "theme.css"
  };
  return (EddyDiagramStyle){css, sizeof css};
}

EddyDiagramStyle eddy_lamport_css(void) {
  static const unsigned char css[] = {
#embed "lamport.css"
  };
  return (EddyDiagramStyle){css, sizeof css};
}
