#ifndef STRONGROOM_PROVIDER_DIGESTS_H
#define STRONGROOM_PROVIDER_DIGESTS_H

#include "host.h"
#include "pkcs11.h"

struct digest {
  int nid;                 // OpenSSL's number
  CK_MECHANISM_TYPE hash;  // PKCS#11's
  CK_RSA_PKCS_MGF_TYPE mgf;
  size_t size;  // bytes
};

// By any of its names; false, with the error set, for one that the HSM does not have.
bool digest_find(const char *name, struct digest *out);

#endif
