#include "sign.h"

#include <string.h>
#include <strings.h>

#include "digests.h"
#include "errors.h"
#include "hsm.h"

enum { MAX_ORDER = 66, MAX_MODULUS = 2048, MAX_DIGEST_INFO = 128, NAME = 64 };  // bytes

bool signs_message(const struct key *key) {
  return key->type->family == FAMILY_ED25519 || key->type->family == FAMILY_ML_DSA;
}

static bool fits(size_t needed, size_t room) {
  if (needed <= room) return true;
  key_error(CLOUDHSM_R_OPERATION_NOT_SUPPORTED, "a signature of %zu bytes does not fit into %zu", needed, room);
  return false;
}

static bool has_size(size_t size, size_t needed, const char *algorithm) {
  if (size == needed) return true;
  key_error(CLOUDHSM_R_INPUT_LENGTH, "the input has %zu bytes, but a signature with %s needs %zu", size, algorithm,
            needed);
  return false;
}

int check_hash_size(EVP_PKEY_CTX *settings, size_t size) {
  char name[NAME] = "";
  OSSL_PARAM params[] = {host.OSSL_PARAM_construct_utf8_string(OSSL_SIGNATURE_PARAM_DIGEST, name, NAME),
                         host.OSSL_PARAM_construct_end()};
  if (host.EVP_PKEY_CTX_get_params(settings, params) != 1) return 0;
  if (name[0] == '\0') return 1;
  EVP_MD *digest = host.EVP_MD_fetch(host_library(), name, host_properties());
  bool good = digest != NULL && has_size(size, (size_t)host.EVP_MD_get_size(digest), name);
  host.EVP_MD_free(digest);
  return good;
}

// The HSM's signature is r and s side by side, each as long as the order. ECDSA uses only the leftmost bytes of a
// longer hash.
static int sign_ecdsa(struct key *key, const uint8_t *hash, size_t size, uint8_t *out, size_t *out_size, size_t room) {
  uint8_t raw[2 * MAX_ORDER];
  size_t raw_size = sizeof raw, order = (size_t)(host.EVP_PKEY_get_bits(key->pkey) + 7) / 8;
  const CK_MECHANISM ecdsa = {CKM_ECDSA, NULL, 0};
  if (!hsm_use(false, &ecdsa, key->handle, hash, size < order ? size : order, raw, &raw_size)) return 0;
  ECDSA_SIG *signature = host.ECDSA_SIG_new();
  BIGNUM *r = host.BN_bin2bn(raw, (int)raw_size / 2, NULL),
         *s = host.BN_bin2bn(raw + raw_size / 2, (int)raw_size / 2, NULL);
  int written = 0;
  if (signature != NULL && r != NULL && s != NULL && host.ECDSA_SIG_set0(signature, r, s) == 1) {
    r = s = NULL;
    written = host.i2d_ECDSA_SIG(signature, NULL);
    written = written > 0 && fits((size_t)written, room) ? host.i2d_ECDSA_SIG(signature, &out) : 0;
  }
  host.ECDSA_SIG_free(signature);
  host.BN_free(r);
  host.BN_free(s);
  *out_size = written > 0 ? (size_t)written : 0;
  return written > 0;
}

// DigestInfo (RFC 8017, 9.2). MD5 with SHA-1, of TLS before 1.2, goes without.
static size_t write_digest_info(int nid, const uint8_t *hash, size_t size, uint8_t out[MAX_DIGEST_INFO]) {
  if (size > MAX_DIGEST_INFO / 2) return 0;
  if (nid == NID_md5_sha1) return memcpy(out, hash, size), size;
  X509_SIG *info = host.X509_SIG_new();
  X509_ALGOR *algorithm = NULL;
  ASN1_OCTET_STRING *value = NULL;
  if (info != NULL) host.X509_SIG_getm(info, &algorithm, &value);
  unsigned char *at = out;
  int written = info != NULL && host.X509_ALGOR_set0(algorithm, host.OBJ_nid2obj(nid), V_ASN1_NULL, NULL) == 1 &&
                        host.ASN1_OCTET_STRING_set(value, hash, (int)size) == 1 &&
                        host.i2d_X509_SIG(info, NULL) <= MAX_DIGEST_INFO
                    ? host.i2d_X509_SIG(info, &at)
                    : 0;
  host.X509_SIG_free(info);
  return written > 0 ? (size_t)written : 0;
}

struct padding {
  int mode, salt;
  char digest[NAME], mgf_digest[NAME];  // "": none
};

static bool read_padding(EVP_PKEY_CTX *settings, struct padding *p) {
  *p = (struct padding){0};
  OSSL_PARAM mode[] = {host.OSSL_PARAM_construct_int(OSSL_SIGNATURE_PARAM_PAD_MODE, &p->mode),
                       host.OSSL_PARAM_construct_utf8_string(OSSL_SIGNATURE_PARAM_DIGEST, p->digest, NAME),
                       host.OSSL_PARAM_construct_end()};
  OSSL_PARAM pss[] = {host.OSSL_PARAM_construct_int(OSSL_SIGNATURE_PARAM_PSS_SALTLEN, &p->salt),
                      host.OSSL_PARAM_construct_utf8_string(OSSL_SIGNATURE_PARAM_MGF1_DIGEST, p->mgf_digest, NAME),
                      host.OSSL_PARAM_construct_end()};
  return host.EVP_PKEY_CTX_get_params(settings, mode) == 1 &&
         (p->mode != RSA_PKCS1_PSS_PADDING || host.EVP_PKEY_CTX_get_params(settings, pss) == 1);
}

// RFC 8017, 9.1.1: what fits beside the hash and two bytes.
static CK_ULONG salt_length(const struct padding *p, size_t hash, int bits) {
  enum { AUTO_DIGEST_MAX = -4 };  // OpenSSL 3.1 and later: the digest's length, or what fits if that is less
  size_t longest = (size_t)(bits + 6) / 8 - hash - 2;
  if (p->salt >= 0) return (CK_ULONG)p->salt;
  return p->salt == RSA_PSS_SALTLEN_DIGEST || (p->salt == AUTO_DIGEST_MAX && hash < longest) ? hash : longest;
}

static int sign_pss(struct key *key, const struct padding *p, const uint8_t *hash, size_t size, uint8_t *out,
                    size_t *out_size) {
  struct digest digest, mgf;
  if (!digest_find(p->digest[0] != '\0' ? p->digest : "SHA1", &digest) ||
      !digest_find(p->mgf_digest[0] != '\0' ? p->mgf_digest : p->digest, &mgf))
    return 0;
  CK_RSA_PKCS_PSS_PARAMS parameters = {digest.hash, mgf.mgf,
                                       salt_length(p, digest.size, host.EVP_PKEY_get_bits(key->pkey))};
  const CK_MECHANISM pss = {CKM_RSA_PKCS_PSS, &parameters, sizeof parameters};
  return hsm_use(false, &pss, key->handle, hash, size, out, out_size);
}

static int sign_rsa(struct key *key, EVP_PKEY_CTX *settings, const uint8_t *hash, size_t size, uint8_t *out,
                    size_t *out_size) {
  struct padding p;
  uint8_t info[MAX_DIGEST_INFO];
  if (!read_padding(settings, &p)) return 0;
  if (p.mode == RSA_PKCS1_PSS_PADDING) return sign_pss(key, &p, hash, size, out, out_size);
  if (p.mode != RSA_PKCS1_PADDING && p.mode != RSA_NO_PADDING) {
    key_error(CLOUDHSM_R_PADDING_NOT_SUPPORTED, "RSA padding %d with key 0x%016lx", p.mode, key->handle);
    return 0;
  }
  if (p.mode == RSA_NO_PADDING && !has_size(size, *out_size, "raw RSA")) return 0;
  const CK_MECHANISM mechanism = {p.mode == RSA_PKCS1_PADDING ? CKM_RSA_PKCS : CKM_RSA_X_509, NULL, 0};
  if (p.digest[0] != '\0') {
    EVP_MD *digest = host.EVP_MD_fetch(host_library(), p.digest, host_properties());
    size = digest != NULL ? write_digest_info(host.EVP_MD_get_type(digest), hash, size, info) : 0;
    host.EVP_MD_free(digest);
    if (size == 0) return 0;
    hash = info;
  }
  return hsm_use(false, &mechanism, key->handle, hash, size, out, out_size);
}

int sign_hash(struct key *key, EVP_PKEY_CTX *settings, const uint8_t *hash, size_t hash_size, uint8_t *out,
              size_t *out_size, size_t room) {
  size_t longest = (size_t)host.EVP_PKEY_get_size(key->pkey);
  *out_size = longest;
  if (out == NULL) return 1;
  if (!key_check(key)) return 0;
  if (key->type->family == FAMILY_EC) return sign_ecdsa(key, hash, hash_size, out, out_size, room);
  return fits(longest, room) && sign_rsa(key, settings, hash, hash_size, out, out_size);
}

int sign_message(struct key *key, const struct sign_options *options, const uint8_t *message, size_t size, uint8_t *out,
                 size_t *out_size, size_t room) {
  *out_size = (size_t)host.EVP_PKEY_get_size(key->pkey);
  if (out == NULL) return 1;
  CK_SIGN_ADDITIONAL_CONTEXT ml_dsa = {options->is_deterministic ? CKH_DETERMINISTIC_REQUIRED : CKH_HEDGE_PREFERRED,
                                       (CK_BYTE_PTR)options->context, options->context_size};
  const CK_MECHANISM mechanism = key->type->family == FAMILY_ED25519
                                     ? (CK_MECHANISM){CKM_EDDSA, NULL, 0}
                                     : (CK_MECHANISM){CKM_ML_DSA, &ml_dsa, sizeof ml_dsa};
  return fits(*out_size, room) && key_check(key) &&
         hsm_use(false, &mechanism, key->handle, message, size, out, out_size);
}

static int refuse_option(const char *name) {
  key_error(CLOUDHSM_R_OPERATION_NOT_SUPPORTED, "the option %s with a key of the HSM", name);
  return 0;
}

// The names are those of OpenSSL 3.5; older ones have neither ML-DSA nor variants of Ed25519.
int read_sign_options(const struct key *key, const OSSL_PARAM params[], struct sign_options *options) {
  const void *context;
  const char *instance;
  size_t size, max_context = key->type->family == FAMILY_ML_DSA ? MAX_CONTEXT : 0;
  int number;
  for (const OSSL_PARAM *p = params; p != NULL && p->key != NULL; p++) {
    if (strcmp(p->key, "context-string") == 0) {
      if (host.OSSL_PARAM_get_octet_string_ptr(p, &context, &size) != 1 || size > max_context)
        return refuse_option(p->key);
      if (size > 0) memcpy(options->context, context, size);
      options->context_size = size;
    } else if (strcmp(p->key, "nonce-type") == 0) {
      if (host.OSSL_PARAM_get_int(p, &number) != 1 || number != 0) return refuse_option(p->key);  // 0: random
    } else if (strcmp(p->key, "deterministic") == 0) {
      if (host.OSSL_PARAM_get_int(p, &number) != 1) return refuse_option(p->key);
      options->is_deterministic = number != 0;
    } else if (strcmp(p->key, "message-encoding") == 0 || strcmp(p->key, "mu") == 0) {
      int usual = p->key[1] == 'e';  // the encoding of pure ML-DSA; no message representative
      if (host.OSSL_PARAM_get_int(p, &number) != 1 || number != usual) return refuse_option(p->key);
    } else if (strcmp(p->key, "instance") == 0) {
      if (host.OSSL_PARAM_get_utf8_string_ptr(p, &instance) != 1 || strcasecmp(instance, "Ed25519") != 0)
        return refuse_option(p->key);
    } else if (strcmp(p->key, "test-entropy") == 0) {
      return refuse_option(p->key);
    }
  }
  return 1;
}
