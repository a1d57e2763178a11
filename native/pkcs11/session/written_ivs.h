// The IVs that the library has written into the program's buffers. If such an IV comes back for an encryption, the
// program has not chosen it (docs/reference/pkcs11.md). There is one set for the process. C_Finalize keeps it, and a forked
// child inherits it.
//
// The set needs at most 16 MiB, so it forgets IVs. It always has:
// - the SR_RECENT_IVS different IVs that were added or found last
// - the last IV of each of the SR_IV_BUFFERS buffers that were written last
#ifndef STRONGROOM_WRITTEN_IVS_H
#define STRONGROOM_WRITTEN_IVS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum { SR_RECENT_IVS = 300000, SR_IV_BUFFERS = 30000 };

// Must be called before the IV is written to `buffer`, because another thread can then use it at once. Returns false if
// there is not enough memory.
bool sr_written_ivs_add(const void *buffer, const uint8_t *iv, size_t size);
// An IV that is found counts as recent again, because a program may copy it from a template for every message.
bool sr_written_ivs_find(const uint8_t *iv, size_t size);

// For the fork handlers. No other lock is taken while this one is held.
void sr_written_ivs_lock(void);
void sr_written_ivs_unlock(void);
void sr_written_ivs_reset_lock(void);

#endif
