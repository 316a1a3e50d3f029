/// The rounds of SHA-256. They are in C, which reaches the processor's instructions for them.
#ifndef CDIGEST_H
#define CDIGEST_H

#include <stddef.h>
#include <stdint.h>

/// Adds `count` blocks of 64 bytes to a state of 8 words.
void eddy_sha256_add(uint32_t *_Nonnull state, const uint8_t *_Nullable blocks, size_t count);

/// The same without special instructions.
void eddy_sha256_add_portably(uint32_t *_Nonnull state, const uint8_t *_Nullable blocks, size_t count);

#endif
