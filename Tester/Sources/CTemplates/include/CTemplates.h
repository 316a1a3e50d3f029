/// The nodes of `Examples` that `eddy new` writes, embedded when this module is compiled.
#ifndef CTEMPLATES_H
#define CTEMPLATES_H

#pragma clang assume_nonnull begin

/// The text of a file of `Examples`, such as `Raft/node.py`; null if it is not embedded.
const unsigned char *_Nullable eddy_template(const char *path);

#pragma clang assume_nonnull end

#endif
