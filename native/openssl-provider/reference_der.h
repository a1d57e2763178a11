// A DER form that names a private key of the HSM and contains its public half. Key files contain it (label CLOUDHSM KEY
// REFERENCE), and the provider's decoders pass it to each other. src/programs/Strongroom.CloudHsmCli/Keys/KeyReferencePem.cs writes it.
//   SEQUENCE { UTF8String "strongroom-key-1", OCTET STRING (8 bytes: the handle, big-endian), SubjectPublicKeyInfo }
#ifndef STRONGROOM_PROVIDER_REFERENCE_DER_H
#define STRONGROOM_PROVIDER_REFERENCE_DER_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "hsm.h"

#define REFERENCE_LABEL "CLOUDHSM KEY REFERENCE"

enum { REFERENCE_ROOM = HSM_MAX_PUBLIC_KEY + 64 };

// Returns the size; 0 if the public key is too long.
size_t reference_write(CK_OBJECT_HANDLE handle, const uint8_t *info, size_t info_size, uint8_t out[REFERENCE_ROOM]);

// False: it is something else. `info` points into `der`.
bool reference_parse(const uint8_t *der, size_t size, CK_OBJECT_HANDLE *handle, const uint8_t **info,
                     size_t *info_size);

// Reads the handle from a key whose private number is a reference (openssl-engine/reference.h). Replaces the oversized
// number of an EC key with 1, so that every provider can load the public half. False: it is an ordinary key.
bool reference_extract(uint8_t *der, size_t size, CK_OBJECT_HANDLE *handle);

#endif
