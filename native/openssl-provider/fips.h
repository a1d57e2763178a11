// Programs whose default properties are `fips=yes` get only algorithms with this property.
#ifndef STRONGROOM_PROVIDER_FIPS_H
#define STRONGROOM_PROVIDER_FIPS_H

#include "host.h"

enum { MAX_ALGORITHMS = 10 };  // of one operation

// Returns the algorithms of an operation, with `fips=yes` if the program requires it. The property only makes the keys
// visible. The cluster's mode decides what the HSM allows, and host_library() gives all other work to OpenSSL's FIPS
// provider.
const OSSL_ALGORITHM *fips_mark(int operation, const OSSL_ALGORITHM *algorithms);

#endif
