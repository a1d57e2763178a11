// The parameters of message-based encryption (PKCS#11 3.2, sections 6.13.10 and 6.13.11). Each message has its own IV,
// and its tag is separate from the ciphertext.
#ifndef STRONGROOM_MESSAGE_PARAMS_H
#define STRONGROOM_MESSAGE_PARAMS_H

#include "pkcs11.h"
#include "base/protocol.g.h"

// The caller's buffers for one message.
struct sr_message {
  uint8_t *tag;
  size_t tag_size;
  uint8_t *iv;  // receives the IV that the HSM generates; NULL: the caller provides the IV
  size_t iv_size;
};

// Reads the mechanism of C_Message…Init. A cipher's parameter may be missing there. The HSM then checks the key with a
// placeholder parameter that is always valid.
CK_RV sr_message_mechanism_read(uint64_t use, const CK_MECHANISM *mechanism, const sr_mechanism_info *info,
                                sr_arena *arena, sr_mechanism *out);

// Reads one message's CK_GCM_MESSAGE_PARAMS or CK_CCM_MESSAGE_PARAMS, depending on the mechanism's shape, and its
// associated data. Copies both to the arena.
CK_RV sr_message_read(uint64_t use, uint64_t shape, const void *parameter, CK_ULONG size, const CK_BYTE *aad,
                      CK_ULONG aad_size, sr_arena *arena, sr_mechanism *out, struct sr_message *message);

#endif
