#ifndef STRONGROOM_PROVIDER_URI_H
#define STRONGROOM_PROVIDER_URI_H

#include "hsm.h"

// The conditions of a PKCS#11 URI (RFC 7512).
struct uri {
  struct hsm_search search;  // its texts are in `text`
  bool names_class;
  char *pin, *pin_source;  // pin-value and pin-source; at most one is not NULL
  char *text;
  size_t text_size;
};

// False, with the error set, if it is not such a URI, or names what the provider can't look for.
bool uri_parse(const char *text, struct uri *out);
void uri_free(struct uri *uri);

#endif
