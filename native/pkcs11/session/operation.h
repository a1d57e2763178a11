// An operation (encrypt, decrypt, sign, verify, digest, …) from its Init to its end. This module keeps the state that
// PKCS#11 defines. The HSM decides whether the operation is allowed.
//
//   idle ──Init──► ready ──Encrypt, Sign, …──────────────────► idle
//                    └───Update──► parts ──Update…, Final────► idle
//
// Some operations return no output before the end (sign, verify, digest). Their parts are collected here up to 512 KiB
// and sent as one operation. Only longer input is sent in parts with Begin, Update and Finish. Parts that return output
// are sent immediately. If the output depends on the whole input (AES-GCM decryption), all parts are kept here, because
// the HSM may request them twice.
//
// An operation that was not yet begun in the HSM would fail after its key is destroyed. So C_DestroyObject first begins
// it there (sr_operation_begin_early): the HSM keeps a destroyed key for operations that are open.
//
// Rules for lengths (PKCS#11, section 5.2): if the output pointer is NULL, the call returns a length, which may be
// larger than the result. If the buffer is too small, the call returns the exact length. In both cases the operation
// stays active, and an existing result is kept for the repeated call. Every other error ends the operation.
#ifndef STRONGROOM_OPERATION_H
#define STRONGROOM_OPERATION_H

#include <stdbool.h>

#include "base/protocol.g.h"
#include "pkcs11.h"

struct sr_session;

// Indexed by SR_USE_…. SR_USE_VERIFY_RECOVER is the last use that has operations in sessions.
enum { SR_OPERATIONS = SR_USE_VERIFY_RECOVER + 1, SR_STREAM_PART = 512 << 10 };

enum sr_phase { SR_IDLE, SR_READY, SR_COLLECTING, SR_STREAMING };

// An operation can be continued only by functions of the family that started it.
enum sr_family {
  SR_PLAIN,
  SR_MESSAGES,         // C_MessageEncryptInit and similar functions: many messages with one key (message.h)
  SR_SIGNATURE_FIRST,  // C_VerifySignatureInit: the signature is given before the data
};

struct sr_operation {
  enum sr_phase phase;
  enum sr_family family;
  enum sr_family caller;  // the family of the current function; the plain functions do not change it
  sr_mechanism mechanism;
  sr_arena arena;     // owns the memory that `mechanism` points to
  uint8_t *drawn_iv;  // the caller's IV buffer, if the HSM generates the IV
  size_t drawn_iv_size;
  uint64_t key;
  uint64_t home;  // the cluster's home count at the Init
  sr_prepare_reply verdict;
  uint8_t *collected;
  size_t collected_size;
  bool begun;                    // begun in the HSM, although `phase` says that nothing was sent
  uint64_t total_in, total_out;  // in bytes, for multi-part operations

  uint8_t *kept;  // a result that did not fit into the caller's buffer
  size_t kept_size;
  uint64_t kept_for;  // fingerprint of the step and input that gave this result

  sr_bytes signature;     // SR_SIGNATURE_FIRST: the signature to verify, in the arena
  sr_arena message;       // SR_MESSAGES: owns the memory that a message's own parameter points to
  bool in_message;        // between …MessageBegin and the last …MessageNext
  uint64_t shape, flags;  // of the mechanism
};

// C_…Init. If mechanism is NULL, ends the active operation (PKCS#11 3.0, section 5.8).
CK_RV sr_operation_init(struct sr_session *s, uint64_t use, CK_MECHANISM_PTR mechanism, CK_OBJECT_HANDLE key);
// Like sr_operation_init, for another family. Ciphers need no parameter here, because each message has its own.
CK_RV sr_operation_start(struct sr_session *s, uint64_t use, enum sr_family family, CK_MECHANISM_PTR mechanism,
                         CK_OBJECT_HANDLE key);
// Returns CKR_OK if there is an active operation of this family, and sets its `caller`.
CK_RV sr_operation_enter(struct sr_session *s, uint64_t use, enum sr_family family);
// C_Encrypt, C_Decrypt, C_Digest, C_Sign, C_SignRecover, C_VerifyRecover.
CK_RV sr_operation_whole(struct sr_session *s, uint64_t use, CK_BYTE_PTR in, CK_ULONG in_size, CK_BYTE_PTR out,
                         CK_ULONG_PTR out_size);
// C_Verify.
CK_RV sr_operation_verify(struct sr_session *s, CK_BYTE_PTR in, CK_ULONG in_size, CK_BYTE_PTR signature,
                          CK_ULONG signature_size);
// C_EncryptUpdate, C_DecryptUpdate.
CK_RV sr_operation_update(struct sr_session *s, uint64_t use, CK_BYTE_PTR in, CK_ULONG in_size, CK_BYTE_PTR out,
                          CK_ULONG_PTR out_size);
// C_SignUpdate, C_VerifyUpdate, C_DigestUpdate.
CK_RV sr_operation_absorb(struct sr_session *s, uint64_t use, CK_BYTE_PTR in, CK_ULONG in_size);
// C_DigestKey.
CK_RV sr_operation_absorb_key(struct sr_session *s, CK_OBJECT_HANDLE key);
// C_EncryptFinal, C_DecryptFinal, C_SignFinal, C_DigestFinal.
CK_RV sr_operation_final(struct sr_session *s, uint64_t use, CK_BYTE_PTR out, CK_ULONG_PTR out_size);
// C_VerifyFinal.
CK_RV sr_operation_verify_final(struct sr_session *s, CK_BYTE_PTR signature, CK_ULONG signature_size);

// Keeps a part until the operation or its message ends. Returns false if there is not enough memory.
bool sr_operation_collect(struct sr_operation *o, const CK_BYTE *in, CK_ULONG in_size);
// Begins the session's operations with this key in the HSM if nothing was sent for them yet.
void sr_operation_begin_early(struct sr_session *s, uint64_t key);
// Ends an operation of any family, also in the HSM (C_SessionCancel).
void sr_operation_cancel(struct sr_session *s, uint64_t use);
// Ends the current message of a message-based operation, or any other operation completely, here and in the HSM.
// Returns rv.
CK_RV sr_operation_give_up(struct sr_session *s, uint64_t use, CK_RV rv);
void sr_operation_forget_kept(struct sr_operation *o);
// Frees the data here without telling the HSM. A message-based operation is then ready for its next message.
void sr_operation_end(struct sr_operation *o);

#endif
