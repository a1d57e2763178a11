// A reference PEM is a private key file whose public part is real and whose private part identifies the key in the HSM.
// `cloudhsm-cli key generate-file --encoding reference-pem` writes it (src/programs/Strongroom.CloudHsmCli/Keys/ReferencePem.cs).
// The private number (RSA: privateExponent, RFC 8017, A.1.2; EC: privateKey, RFC 5915, section 3) has these bytes:
//   0 to 15   "strongroom-key-1"
//   16 to 23  zero
//   24 to 31  the key's handle, big-endian
//   32 to 127 only in EC files, except those of legacy-reference-pem: a filler
// The filler, and the even primes of an RSA file, make software fail if it uses the file as a real key.
#ifndef STRONGROOM_ENGINE_REFERENCE_H
#define STRONGROOM_ENGINE_REFERENCE_H

#include <openssl/bn.h>
#include <stdbool.h>

#include "pkcs11.h"

// Whether the private number is a reference, and to which key. All other keys are software keys.
bool reference_read(const BIGNUM *private_number, CK_OBJECT_HANDLE *key);

// Returns the private number that refers to a key, or NULL if there is not enough memory.
BIGNUM *reference_to(CK_OBJECT_HANDLE key);

#endif
