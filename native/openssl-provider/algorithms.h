// The provider's functions for OpenSSL, by operation (provider.c lists them).
#ifndef STRONGROOM_PROVIDER_ALGORITHMS_H
#define STRONGROOM_PROVIDER_ALGORITHMS_H

#include <openssl/core_dispatch.h>

#include "key.h"

#define FUNCTION(name) ((void (*)(void))(name))

enum { KEYMGMT_FUNCTIONS = 23 };
extern const OSSL_DISPATCH keymgmt_functions[KEY_TYPES][KEYMGMT_FUNCTIONS];

// RSA and EC keys sign a hash, the other ones the message.
extern const OSSL_DISPATCH signature_functions_of_hash[], signature_functions_of_message[];
extern const OSSL_DISPATCH exchange_functions[];
extern const OSSL_DISPATCH cipher_functions[];

// Three steps from a key file to a key (decoder.c), and the name of what the first one passes to the second.
#define REFERENCE "cloudhsm-reference"
enum { DECODER_FUNCTIONS = 5 };
extern const OSSL_DISPATCH decoder_from_pem[], decoder_from_der[], decoder_to_der[];
extern const OSSL_DISPATCH decoder_to_key[KEY_TYPES][DECODER_FUNCTIONS];
extern const OSSL_DISPATCH store_functions[];
extern const OSSL_DISPATCH encoder_to_text[], encoder_to_der[], encoder_to_pem[];

#endif
