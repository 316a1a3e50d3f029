/// The scripts and style sheets of HTML pages, embedded when this module is compiled. They have no dependencies.
///
/// The scripts of one page share a scope, in the order in which PageScripts.c names them. Each text has static lifetime.
#ifndef CPAGE_H
#define CPAGE_H

#include <stddef.h>

#pragma clang assume_nonnull begin

typedef struct {
  const unsigned char *start;
  size_t count;
} EddyPageText;

/// The script of a run's page, from `run/`.
EddyPageText eddy_run_script(void);

/// The script of the list of runs, from `store/`.
EddyPageText eddy_store_script(void);

/// The style sheets, from `styles/`. PageStyles.c lists the files of each.
EddyPageText eddy_report_css(void);
EddyPageText eddy_plot_css(void);
EddyPageText eddy_raft_figures_css(void);
EddyPageText eddy_raft_panel_css(void);
EddyPageText eddy_comparison_css(void);
EddyPageText eddy_grade_css(void);
EddyPageText eddy_sweep_css(void);
EddyPageText eddy_store_css(void);

#pragma clang assume_nonnull end

#endif
