#include "ReportScripts.h"

#pragma clang diagnostic ignored "-Wc23-extensions"

// The order of the files matters: of two equally specific rules, the later one wins.

EddyAsset eddy_report_css(void) {
  static const unsigned char css[] = {
#embed "styles/base.css" suffix(, )
#embed "styles/report.css" suffix(, )
#embed "styles/walk.css" suffix(, )
#embed "styles/merged-log.css" suffix(, )
#embed "styles/timeline.css" suffix(, )
#embed "styles/screen.css"
  };
  return (EddyAsset){css, sizeof css};
}

EddyAsset eddy_plot_css(void) {
  static const unsigned char css[] = {
#embed "styles/plot.css" suffix(, )
#embed "styles/cycle.css" suffix(, )
#embed "styles/register.css" suffix(, )
#embed "styles/matrix.css" suffix(, )
#embed "styles/counter.css"
  };
  return (EddyAsset){css, sizeof css};
}

EddyAsset eddy_raft_figures_css(void) {
  static const unsigned char css[] = {
#embed "styles/raft-figures.css"
  };
  return (EddyAsset){css, sizeof css};
}

EddyAsset eddy_raft_panel_css(void) {
  static const unsigned char css[] = {
#embed "styles/raft-panel.css"
  };
  return (EddyAsset){css, sizeof css};
}

EddyAsset eddy_comparison_css(void) {
  static const unsigned char css[] = {
#embed "styles/comparison.css"
  };
  return (EddyAsset){css, sizeof css};
}

EddyAsset eddy_grade_css(void) {
  static const unsigned char css[] = {
#embed "styles/base.css" suffix(, )
#embed "styles/grade.css"
  };
  return (EddyAsset){css, sizeof css};
}

EddyAsset eddy_sweep_css(void) {
  static const unsigned char css[] = {
#embed "styles/sweep.css"
  };
  return (EddyAsset){css, sizeof css};
}

EddyAsset eddy_store_css(void) {
  static const unsigned char css[] = {
#embed "styles/base.css" suffix(, )
#embed "styles/store.css"
  };
  return (EddyAsset){css, sizeof css};
}
