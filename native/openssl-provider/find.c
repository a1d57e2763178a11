#include "find.h"

#include <string.h>

#include "errors.h"
#include "hsm.h"
#include "uri.h"

// After a mistyped separator, the label contains the following attributes, and so perhaps user:password.
static void report_no_key(const char *label) {
  if (label != NULL && strpbrk(label, "=:") == NULL)
    key_error(CLOUDHSM_R_URI, "this user has no such key in the cluster (object=%s)", label);
  else key_error(CLOUDHSM_R_URI, "this user has no such key in the cluster");
}

bool find_handles(const char *text, CK_OBJECT_HANDLE handles[MAX_FOUND], size_t *count, bool *are_private) {
  struct uri uri;
  if (!uri_parse(text, &uri)) return false;
  bool has_login = uri.pin_source != NULL ? hsm_require_pin_from(uri.pin_source) : hsm_require_pin(uri.pin);
  bool good = has_login && hsm_find(&uri.search, handles, MAX_FOUND, count);
  if (good && *count == 0) report_no_key(uri.search.label);
  *are_private = uri.search.class == CKO_PRIVATE_KEY;
  uri_free(&uri);
  return good && *count > 0;
}
