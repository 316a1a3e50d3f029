#include "ReportScripts.h"

// #embed is of C23. clang has it in every mode, and warns that other compilers may not.
#pragma clang diagnostic ignored "-Wc23-extensions"

// The files of a page are one strict scope: their functions and classes are not visible outside of it.

static const unsigned char run_script[] = {
#embed "wrapper/open.js" suffix(, )
#embed "run/format.js" suffix(, )
#embed "run/columns.js" suffix(, )
#embed "run/run.js" suffix(, )
#embed "run/causality.js" suffix(, )
#embed "run/layout.js" suffix(, )
#embed "run/filter.js" suffix(, )
#embed "run/counter.js" suffix(, )
#embed "run/stories.js" suffix(, )
#embed "run/palette.js" suffix(, )
#embed "run/surface.js" suffix(, )
#embed "run/view.js" suffix(, )
#embed "run/labels.js" suffix(, )
#embed "run/margins.js" suffix(, )
#embed "run/disks.js" suffix(, )
#embed "run/record.js" suffix(, )
#embed "run/diagram.js" suffix(, )
#embed "run/overview.js" suffix(, )
#embed "run/states.js" suffix(, )
#embed "run/mermaid.js" suffix(, )
#embed "run/dom.js" suffix(, )
#embed "run/http.js" suffix(, )
#embed "run/details.js" suffix(, )
#embed "run/counterchart.js" suffix(, )
#embed "run/explanation.js" suffix(, )
#embed "run/operationlist.js" suffix(, )
#embed "run/statepanel.js" suffix(, )
#embed "run/raftstates.js" suffix(, )
#embed "run/raftcolumns.js" suffix(, )
#embed "run/raftlogs.js" suffix(, )
#embed "run/raftlanes.js" suffix(, )
#embed "run/raftpanel.js" suffix(, )
#embed "run/toolbar.js" suffix(, )
#embed "run/input.js" suffix(, )
#embed "run/explorer.js" suffix(, )
#embed "run/log.js" suffix(, )
#embed "run/figures.js" suffix(, )
#embed "run/tabs.js" suffix(, )
#embed "run/main.js" suffix(, )
#embed "wrapper/close.js"
};

static const unsigned char store_script[] = {
#embed "wrapper/open.js" suffix(, )
#embed "store/sort.js" suffix(, )
#embed "wrapper/close.js"
};

EddyAsset eddy_run_script(void) { return (EddyAsset){run_script, sizeof run_script}; }

EddyAsset eddy_store_script(void) { return (EddyAsset){store_script, sizeof store_script}; }
