/// The scripts and style sheets of HTML pages, embedded when this module is compiled. They have no dependencies.
///
/// The scripts of one page share a scope, in the order in which ReportScripts.c names them. Each text has static lifetime.
#ifndef EDDY_ASSETS_H
#define EDDY_ASSETS_H

#include <stddef.h>

#pragma clang assume_nonnull begin

typedef struct {
  const unsigned char *start;
  size_t count;
} EddyAsset;

/// The script of a run's page, from `run/`.
EddyAsset eddy_run_script(void);

/// The script of the list of runs, from `store/`.
EddyAsset eddy_store_script(void);

/// The style sheets, from `styles/`. ReportStyles.c lists the files of each.
EddyAsset eddy_report_css(void);
EddyAsset eddy_plot_css(void);
EddyAsset eddy_raft_figures_css(void);
EddyAsset eddy_raft_panel_css(void);
EddyAsset eddy_comparison_css(void);
EddyAsset eddy_grade_css(void);
EddyAsset eddy_sweep_css(void);
EddyAsset eddy_store_css(void);

#pragma clang assume_nonnull end

#endif
