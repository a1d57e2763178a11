// The next block of a PEM file (RFC 7468), as OpenSSL gives it to a decoder.
#ifndef STRONGROOM_PROVIDER_PEM_H
#define STRONGROOM_PROVIDER_PEM_H

#include "host.h"

struct pem_block {
  char *label, *header;
  unsigned char *der;
  long size;
};

// False: there is none, or its label is not one of these. A successful call needs pem_free.
bool pem_read(OSSL_CORE_BIO *in, const char *const labels[], struct pem_block *out);
void pem_free(struct pem_block *block);

#endif
