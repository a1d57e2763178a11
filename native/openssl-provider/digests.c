#include "digests.h"

#include "errors.h"

static const struct digest known[] = {
    {NID_sha1, CKM_SHA_1, CKG_MGF1_SHA1, 20},      {NID_sha224, CKM_SHA224, CKG_MGF1_SHA224, 28},
    {NID_sha256, CKM_SHA256, CKG_MGF1_SHA256, 32}, {NID_sha384, CKM_SHA384, CKG_MGF1_SHA384, 48},
    {NID_sha512, CKM_SHA512, CKG_MGF1_SHA512, 64},
};

bool digest_find(const char *name, struct digest *out) {
  EVP_MD *digest = host.EVP_MD_fetch(host_library(), name, host_properties());
  int nid = digest != NULL ? host.EVP_MD_get_type(digest) : NID_undef;
  host.EVP_MD_free(digest);
  for (size_t i = 0; i < sizeof known / sizeof *known; i++) {
    if (known[i].nid != nid) continue;
    *out = known[i];
    return true;
  }
  key_error(CLOUDHSM_R_OPERATION_NOT_SUPPORTED, "the HSM has no padding with the digest %s", name);
  return false;
}
