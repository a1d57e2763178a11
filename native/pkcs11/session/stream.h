// Sends the requests of an operation: a single one, or Begin, Update and Finish. The input can have any length. If it
// does not fit into one frame, it is sent in parts.
#ifndef STRONGROOM_STREAM_H
#define STRONGROOM_STREAM_H

#include <stddef.h>
#include <stdint.h>

#include "base/cbor.h"
#include "pkcs11.h"

struct sr_session;

// The output of an operation. Short output is in `place`, longer output on the heap. It may be plaintext, so it is
// cleared after use.
struct sr_result {
  uint8_t *data;
  size_t size;
  size_t capacity;
  uint8_t *block;  // the memory on the heap that contains `data`, or NULL
  uint8_t place[512];
};
void sr_result_free(struct sr_result *result);

CK_RV sr_stream_whole(struct sr_session *s, uint64_t use, const CK_BYTE *in, CK_ULONG in_size,
                      const sr_bytes *signature, struct sr_result *result);
// Each function appends its output to the result.
CK_RV sr_stream_begin(struct sr_session *s, uint64_t use);
CK_RV sr_stream_part(struct sr_session *s, uint64_t use, const CK_BYTE *in, CK_ULONG in_size, struct sr_result *result);
CK_RV sr_stream_key(struct sr_session *s, uint64_t use, CK_OBJECT_HANDLE key);
// `again`: the input must be sent once more. Only then does the HSM return the output.
CK_RV sr_stream_finish(struct sr_session *s, uint64_t use, const sr_bytes *signature, struct sr_result *result,
                       bool *again);
void sr_stream_cancel(struct sr_session *s, uint64_t use);

#endif
