// The engine's key methods. Private-key operations with a reference key go to the HSM. Everything else is done by
// OpenSSL's software, as without the engine.
#ifndef STRONGROOM_ENGINE_METHODS_H
#define STRONGROOM_ENGINE_METHODS_H

#include <openssl/ec.h>
#include <openssl/rsa.h>

RSA_METHOD *rsa_method_new(void);
EC_KEY_METHOD *ec_method_new(void);

// After this call, new RSA keys are generated in the HSM. By default they are software keys: programs that use the
// engine only as OpenSSL's default may also generate keys for other purposes, as easy-rsa does.
void rsa_generate_in_hsm(RSA_METHOD *method);

#endif
