// Each function begins and ends its operation, so that no session has an open one between calls.
#include "call.h"

// The most by which an output is longer than its input. The longest is a signature of ML-DSA-87, with 4,627 bytes.
enum { LONGER_BY = 5 << 10 };

#define WHOLE(name, init, function)                                                                        \
  BRIDGE(jbyteArray, name, jlong library, jlong session, jobject mechanism, jlong key, jbyteArray input) { \
    struct call call = call_begin(env, library);                                                           \
    CK_MECHANISM how = call_mechanism(&call, mechanism);                                                   \
    struct bytes in = call_bytes(&call, input);                                                            \
    struct bytes out = {call_memory(&call, in.size + LONGER_BY), in.size + LONGER_BY};                     \
    CK_RV rv = RUN(call, init, session, &how, key);                                                        \
    if (rv == CKR_OK) rv = RUN(call, function, session, in.data, in.size, out.data, &out.size);            \
    return call_end_with(&call, rv, out);                                                                  \
  }

WHOLE(encrypt, C_EncryptInit, C_Encrypt)
WHOLE(decrypt, C_DecryptInit, C_Decrypt)
WHOLE(sign, C_SignInit, C_Sign)

BRIDGE(jboolean, verify, jlong library, jlong session, jobject mechanism, jlong key, jbyteArray input,
       jbyteArray signature) {
  struct call call = call_begin(env, library);
  CK_MECHANISM how = call_mechanism(&call, mechanism);
  struct bytes in = call_bytes(&call, input), given = call_bytes(&call, signature);
  CK_RV rv = RUN(call, C_VerifyInit, session, &how, key);
  if (rv == CKR_OK) rv = RUN(call, C_Verify, session, in.data, in.size, given.data, given.size);
  call_end(&call, rv == CKR_SIGNATURE_INVALID || rv == CKR_SIGNATURE_LEN_RANGE ? CKR_OK : rv);
  return rv == CKR_OK;
}

BRIDGE(jbyteArray, random, jlong library, jlong session, jint size) {
  struct call call = call_begin(env, library);
  struct bytes out = {call_memory(&call, (size_t)size), (CK_ULONG)size};
  return call_end_with(&call, RUN(call, C_GenerateRandom, session, out.data, out.size), out);
}
