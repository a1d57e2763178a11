// Message-based operations (PKCS#11 3.2, sections 5.9, 5.11, 5.14, 5.16): one Init, then any number of messages, each
// in one or several parts, then Final. A refusal ends only the current message, and the next one can follow. For
// ciphers, the tag is in the message's parameter and not in the ciphertext. A multi-part decryption returns no output
// before the last part, because only then has the HSM verified the tag.
#ifndef STRONGROOM_MESSAGE_H
#define STRONGROOM_MESSAGE_H

#include "session/operation.h"

struct sr_message_call {
  CK_VOID_PTR parameter;
  CK_ULONG parameter_size;
  CK_BYTE_PTR aad;
  CK_ULONG aad_size;
};

// C_EncryptMessage, C_DecryptMessage.
CK_RV sr_message_crypt(struct sr_session *s, uint64_t use, const struct sr_message_call *m, CK_BYTE_PTR in,
                       CK_ULONG in_size, CK_BYTE_PTR out, CK_ULONG_PTR out_size);
// C_EncryptMessageBegin, C_DecryptMessageBegin.
CK_RV sr_message_crypt_begin(struct sr_session *s, uint64_t use, const struct sr_message_call *m);
// C_EncryptMessageNext, C_DecryptMessageNext.
CK_RV sr_message_crypt_next(struct sr_session *s, uint64_t use, const struct sr_message_call *m, CK_BYTE_PTR in,
                            CK_ULONG in_size, CK_BYTE_PTR out, CK_ULONG_PTR out_size, bool last);
// C_SignMessage.
CK_RV sr_message_sign(struct sr_session *s, const struct sr_message_call *m, CK_BYTE_PTR in, CK_ULONG in_size,
                      CK_BYTE_PTR out, CK_ULONG_PTR out_size);
// C_VerifyMessage.
CK_RV sr_message_verify(struct sr_session *s, const struct sr_message_call *m, CK_BYTE_PTR in, CK_ULONG in_size,
                        CK_BYTE_PTR signature, CK_ULONG signature_size);
// C_SignMessageBegin, C_VerifyMessageBegin.
CK_RV sr_message_begin(struct sr_session *s, uint64_t use, const struct sr_message_call *m);
// C_SignMessageNext. If out_size is NULL, more parts follow.
CK_RV sr_message_sign_next(struct sr_session *s, const struct sr_message_call *m, CK_BYTE_PTR in, CK_ULONG in_size,
                           CK_BYTE_PTR out, CK_ULONG_PTR out_size);
// C_VerifyMessageNext. If signature is NULL, more parts follow.
CK_RV sr_message_verify_next(struct sr_session *s, const struct sr_message_call *m, CK_BYTE_PTR in, CK_ULONG in_size,
                             CK_BYTE_PTR signature, CK_ULONG signature_size);
// C_Message…Final.
CK_RV sr_message_final(struct sr_session *s, uint64_t use);

#endif
