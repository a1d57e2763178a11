// Signs through OpenSSL and its provider `cloudhsm`, which is in the folder providers beside the PKCS#11 module.
#ifndef STRONGROOM_LOAD_PROVIDER_H
#define STRONGROOM_LOAD_PROVIDER_H

#include "work.h"

// Loads the private key of the material, a token object, by its URI. Ends the program if that fails.
void provider_load_key(const struct module *m, const struct options *o, struct material *material);
// Signs a hash of 32 bytes with a new context, as a TLS server does for each handshake.
CK_RV provider_sign(struct worker *w);

#endif
