// Converts CK_MECHANISM to the protocol's mechanism. The HSM reports the shape of each mechanism's parameter
// (protocol.json, Shape). So one small function for each shape is enough, without a table of mechanisms.
#ifndef STRONGROOM_PARAMS_H
#define STRONGROOM_PARAMS_H

#include "pkcs11.h"
#include "base/protocol.g.h"

// Copies the parameter into the arena, because the caller may free its own before it is sent. If the HSM can generate
// the IV and the caller's IV is all zero, `drawn_iv` is set to the caller's IV buffer. Otherwise it is not changed.
CK_RV sr_mechanism_read(const CK_MECHANISM *mechanism, const sr_mechanism_info *info, sr_arena *arena,
                        sr_mechanism *out, uint8_t **drawn_iv, size_t *drawn_iv_size);
// For the option enable_zero_gcm_iv: records that the caller chose an IV of zeros, so that the HSM generates none.
void sr_mechanism_keep_zero_iv(sr_mechanism *mechanism, uint8_t **drawn_iv);
// Must be called for each encryption and wrapping, after `parameter` was read into `mechanism`. If the library itself
// has written this IV of AES-GCM, asks the HSM for a new one, and sets `drawn_iv` to the caller's IV buffer.
void sr_mechanism_renew_iv(const void *parameter, sr_mechanism *mechanism, uint8_t **drawn_iv, size_t *drawn_iv_size);
// Writes an IV that the HSM generated into the caller's buffer. Nobody can decrypt without it. So if the buffer no
// longer exists or is a constant, the call must fail and return no ciphertext.
CK_RV sr_mechanism_give_iv(const sr_mechanism *mechanism, const sr_bytes *generated, uint8_t *drawn_iv,
                           size_t drawn_iv_size);

#endif
