// Derives keys from the result of ECDH, as Microsoft describes for BCryptDeriveKey.
#include "secret.h"

#include <openssl/core_names.h>
#include <openssl/evp.h>
#include <openssl/kdf.h>

#define BIT(type) (1u << (type))
#define AFFIXES (BIT(KDF_SECRET_PREPEND) | BIT(KDF_SECRET_APPEND))

enum { MAX_PARAMETERS = 64, MAX_INPUT = 1 << 16, MAX_OUTPUT = 1024 };

struct derivation {
  const struct secret *secret;
  NCryptBufferDesc list;
  const NCryptBuffer *given[32];  // by type; NULL: absent
  const struct hash *hash;        // NULL: absent
  DWORD flags, wanted;            // `wanted` is 0 if the caller asks for the size
  size_t in_size, out_size;
  BYTE in[MAX_INPUT + MAX_COORDINATE], out[MAX_OUTPUT];
};

static void append(struct derivation *d, const void *bytes, size_t size) {
  if (size > 0) memcpy(d->in + d->in_size, bytes, size);
  d->in_size += size;
}

static void append_parameters(struct derivation *d, ULONG type) {
  for (ULONG i = 0; i < d->list.cBuffers; i++)
    if (d->list.pBuffers[i].BufferType == type) append(d, d->list.pBuffers[i].pvBuffer, d->list.pBuffers[i].cbBuffer);
}

static void append_message(struct derivation *d) {
  append_parameters(d, KDF_SECRET_PREPEND);
  append(d, d->secret->value, d->secret->size);
  append_parameters(d, KDF_SECRET_APPEND);
}

static const char *hash_or(const struct derivation *d, const char *otherwise) {
  return d->hash != NULL ? d->hash->openssl_name : otherwise;
}

// CNG returns the raw secret in little-endian order.
static bool raw(struct derivation *d) {
  for (size_t i = d->secret->size; i > 0; i--) d->out[d->out_size++] = d->secret->value[i - 1];
  return true;
}

static bool digest(struct derivation *d) {
  append_message(d);
  return EVP_Q_digest(NULL, hash_or(d, "SHA1"), NULL, d->in, d->in_size, d->out, &d->out_size);
}

static bool hmac(struct derivation *d) {
  const NCryptBuffer *given = d->given[KDF_HMAC_KEY];
  size_t size = given != NULL ? given->cbBuffer : 0;
  const void *key = size > 0 ? given->pvBuffer : "";
  if (d->flags & KDF_USE_SECRET_AS_HMAC_KEY_FLAG) {
    if (size > 0) return false;
    key = d->secret->value;
    size = d->secret->size;
  }
  append_message(d);
  return EVP_Q_mac(NULL, "HMAC", NULL, hash_or(d, "SHA1"), NULL, key, size, d->in, d->in_size, d->out, sizeof d->out,
                   &d->out_size) != NULL;
}

static bool run_kdf(struct derivation *d, const char *name, const char *hash, const char *input_name, size_t size) {
  OSSL_PARAM values[] = {OSSL_PARAM_construct_utf8_string(OSSL_KDF_PARAM_DIGEST, (char *)hash, 0),
                         OSSL_PARAM_octet_string(OSSL_KDF_PARAM_SECRET, (void *)d->secret->value, d->secret->size),
                         OSSL_PARAM_octet_string(input_name, d->in, d->in_size), OSSL_PARAM_END};
  EVP_KDF *kdf = EVP_KDF_fetch(NULL, name, NULL);
  EVP_KDF_CTX *context = EVP_KDF_CTX_new(kdf);
  bool good = context != NULL && size <= sizeof d->out && EVP_KDF_derive(context, d->out, size, values) == 1;
  d->out_size = size;
  EVP_KDF_CTX_free(context);
  EVP_KDF_free(kdf);
  return good;
}

static bool tls(struct derivation *d) {
  enum { TLS_1_0 = 0x301, TLS_1_2 = 0x303, SEED_SIZE = 64, MASTER_SECRET_SIZE = 48 };
  const NCryptBuffer *protocol = d->given[KDF_TLS_PRF_PROTOCOL];
  DWORD version = TLS_1_0;
  if (protocol != NULL && protocol->cbBuffer != sizeof version) return false;
  if (protocol != NULL) memcpy(&version, protocol->pvBuffer, sizeof version);
  if (version < (d->hash != NULL ? TLS_1_2 : TLS_1_0) || version > TLS_1_2 ||
      d->given[KDF_TLS_PRF_SEED]->cbBuffer != SEED_SIZE)
    return false;
  append_parameters(d, KDF_TLS_PRF_LABEL);
  append_parameters(d, KDF_TLS_PRF_SEED);
  return run_kdf(d, "TLS1-PRF", hash_or(d, version == TLS_1_2 ? "SHA256" : "MD5-SHA1"), OSSL_KDF_PARAM_SEED,
                 MASTER_SECRET_SIZE);
}

// Microsoft documents no default hash for this function, so the caller must name one.
static bool concatenation(struct derivation *d) {
  for (ULONG type = KDF_ALGORITHMID; type <= KDF_SUPPPRIVINFO; type++) append_parameters(d, type);
  return run_kdf(d, "SSKDF", d->hash->openssl_name, OSSL_KDF_PARAM_INFO, d->wanted > 0 ? d->wanted : d->hash->size);
}

static const struct function {
  LPCWSTR name;
  bool (*derive)(struct derivation *);
  unsigned required, optional;
} functions[] = {
    {BCRYPT_KDF_RAW_SECRET, raw, 0, 0},
    {BCRYPT_KDF_HASH, digest, 0, BIT(KDF_HASH_ALGORITHM) | AFFIXES},
    {BCRYPT_KDF_HMAC, hmac, 0, BIT(KDF_HASH_ALGORITHM) | AFFIXES | BIT(KDF_HMAC_KEY)},
    {BCRYPT_KDF_TLS_PRF, tls, BIT(KDF_TLS_PRF_LABEL) | BIT(KDF_TLS_PRF_SEED),
     BIT(KDF_TLS_PRF_PROTOCOL) | BIT(KDF_HASH_ALGORITHM)},
    {BCRYPT_KDF_SP80056A_CONCAT, concatenation,
     BIT(KDF_HASH_ALGORITHM) | BIT(KDF_ALGORITHMID) | BIT(KDF_PARTYUINFO) | BIT(KDF_PARTYVINFO),
     BIT(KDF_SUPPPUBINFO) | BIT(KDF_SUPPPRIVINFO)},
};

static bool read_parameters(struct derivation *d, const struct function *f) {
  if (d->list.ulVersion != NCRYPTBUFFER_VERSION || d->list.cBuffers > (d->list.pBuffers != NULL ? MAX_PARAMETERS : 0))
    return false;
  unsigned seen = 0;
  size_t total = 0;
  for (ULONG i = 0; i < d->list.cBuffers; i++) {
    const NCryptBuffer *b = &d->list.pBuffers[i];
    if (b->BufferType >= ARRAYSIZE(d->given) || (b->pvBuffer == NULL && b->cbBuffer > 0)) return false;
    if (seen & BIT(b->BufferType) & ~AFFIXES) return false;  // only the affixes can be repeated
    seen |= BIT(b->BufferType);
    total += b->cbBuffer;
    d->given[b->BufferType] = b;
  }
  if (total > MAX_INPUT || (seen & ~f->optional) != f->required) return false;
  const NCryptBuffer *hash = d->given[KDF_HASH_ALGORITHM];
  WCHAR name[32];
  return hash == NULL || (input_text(hash->pvBuffer, hash->cbBuffer, name, ARRAYSIZE(name)) &&
                          hash_named(name, &d->hash) == ERROR_SUCCESS);
}

// A short buffer gets the first bytes of the key. .NET passes the flag for HMAC with the other functions too.
SECURITY_STATUS ksp_derive_key(NCRYPT_HANDLE provider, NCRYPT_HANDLE secret, LPCWSTR kdf, NCryptBufferDesc *parameters,
                               KSP_OUTPUT, DWORD flags) {
  TRY(check_call(provider, flags, KDF_USE_SECRET_AS_HMAC_KEY_FLAG));
  if (!is_kind(secret, KIND_SECRET)) return NTE_INVALID_HANDLE;
  const struct function *f = functions;
  while (!is(kdf, f->name))
    if (++f == functions + ARRAYSIZE(functions)) return NTE_NOT_SUPPORTED;
  struct derivation *d = calloc(1, sizeof *d);
  if (d == NULL) return NTE_NO_MEMORY;
  d->secret = (struct secret *)secret;
  d->flags = flags;
  d->wanted = out != NULL ? room : 0;
  if (parameters != NULL) d->list = *parameters;
  SECURITY_STATUS status =
      read_parameters(d, f) && f->derive(d)
          ? output_bytes(d->out, d->wanted > 0 ? min(d->wanted, d->out_size) : d->out_size, out, room, size)
          : REFUSE(NTE_INVALID_PARAMETER, "a parameter of the key derivation %ls is missing, unknown or invalid", kdf);
  free(SecureZeroMemory(d, sizeof *d));
  return status;
}
