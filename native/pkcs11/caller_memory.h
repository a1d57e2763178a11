// Safe access to addresses from the caller that may be invalid.
#ifndef STRONGROOM_CALLER_MEMORY_H
#define STRONGROOM_CALLER_MEMORY_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

// Copies at most 4096 bytes from an address that may be invalid. Returns false if it can't be read.
bool sr_caller_memory_read(const void *from, void *to, size_t size);
// Overwrites at most 4096 bytes if they are still equal to `expected`. Returns false if they differ or can't be
// written.
bool sr_caller_memory_replace(void *at, const void *expected, const void *with, size_t size);

#endif
