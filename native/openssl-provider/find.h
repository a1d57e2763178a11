#ifndef STRONGROOM_PROVIDER_FIND_H
#define STRONGROOM_PROVIDER_FIND_H

#include "key.h"

enum { MAX_FOUND = 64 };

// The keys that a PKCS#11 URI names, at least one. False: the error is set.
bool find_handles(const char *uri, CK_OBJECT_HANDLE handles[MAX_FOUND], size_t *count, bool *are_private);

#endif
