// Exports and imports public keys, as BCRYPT_RSAKEY_BLOB and BCRYPT_ECCKEY_BLOB. Their numbers are big-endian.
#include "key.h"

#include <openssl/core_names.h>
#include <openssl/param_build.h>

enum { CURVE_NAME_BUFFER = 60 };  // NCRYPTBUFFER_ECC_CURVE_NAME
enum { MIN_RSA_BITS = 1024 };

static SECURITY_STATUS check_type(LPCWSTR type, const struct algorithm *a) {
  if (a != NULL &&
      (is(type, BCRYPT_PUBLIC_KEY_BLOB) || is(type, is_rsa(a) ? BCRYPT_RSAPUBLIC_BLOB : BCRYPT_ECCPUBLIC_BLOB)))
    return ERROR_SUCCESS;
  return REFUSE(NTE_NOT_SUPPORTED, "%.32ls is not a format for this public key. For private keys, use cloudhsm-cli",
                type);
}

static SECURITY_STATUS write_blob(const struct key *key, const BIGNUM *first, const BIGNUM *second, KSP_OUTPUT) {
  bool rsa = is_rsa(key->algorithm);
  DWORD second_size = key_bytes(key), first_size = rsa ? (DWORD)BN_num_bytes(first) : second_size;
  BCRYPT_RSAKEY_BLOB rsa_header = {key->algorithm->magic, key->bits, first_size, second_size, 0, 0};
  BCRYPT_ECCKEY_BLOB ec_header = {key->algorithm->magic, second_size};
  size_t header = rsa ? sizeof rsa_header : sizeof ec_header;
  TRY(output_size(header + first_size + second_size, out, room, size));
  if (out == NULL) return ERROR_SUCCESS;
  memcpy(out, rsa ? (void *)&rsa_header : &ec_header, header);
  BN_bn2binpad(first, out + header, first_size);
  BN_bn2binpad(second, out + header + first_size, second_size);
  return ERROR_SUCCESS;
}

SECURITY_STATUS ksp_export_key(KSP_KEY, NCRYPT_HANDLE wrapping_key, LPCWSTR type, NCryptBufferDesc *parameters,
                               KSP_OUTPUT, DWORD flags) {
  struct key *key;
  TRY(final_key_of(provider, handle, flags, 0, &key));
  if (type == NULL) return NTE_INVALID_PARAMETER;
  TRY(check_type(type, key->algorithm));
  if (wrapping_key != 0 || (parameters != NULL && parameters->cBuffers > 0)) return NTE_NOT_SUPPORTED;
  bool rsa = is_rsa(key->algorithm);
  BIGNUM *first = NULL, *second = NULL;
  bool good = EVP_PKEY_get_bn_param(key->public_key, rsa ? OSSL_PKEY_PARAM_RSA_E : OSSL_PKEY_PARAM_EC_PUB_X, &first) &&
              EVP_PKEY_get_bn_param(key->public_key, rsa ? OSSL_PKEY_PARAM_RSA_N : OSSL_PKEY_PARAM_EC_PUB_Y, &second);
  SECURITY_STATUS status = good ? write_blob(key, first, second, out, room, size) : NTE_NO_MEMORY;
  BN_free(first);
  BN_free(second);
  return status;
}

static SECURITY_STATUS build(struct key *key, const char *type, OSSL_PARAM *values) {
  EVP_PKEY_CTX *context = EVP_PKEY_CTX_new_from_name(NULL, type, NULL);
  bool good = context != NULL && values != NULL && EVP_PKEY_fromdata_init(context) == 1 &&
              EVP_PKEY_fromdata(context, &key->public_key, EVP_PKEY_PUBLIC_KEY, values) == 1;
  EVP_PKEY_CTX_free(context);
  if (!good) return NTE_BAD_DATA;
  key->bits = EVP_PKEY_get_bits(key->public_key);
  key->uses = key->algorithm->uses;
  key->is_final = true;
  return ERROR_SUCCESS;
}

static SECURITY_STATUS read_rsa(struct key *key, const BYTE *in, DWORD size) {
  BCRYPT_RSAKEY_BLOB h;
  if (size < sizeof h) return NTE_BAD_DATA;
  memcpy(&h, in, sizeof h);
  if (h.cbModulus > MAX_MODULUS || h.cbPublicExp > h.cbModulus || size != sizeof h + h.cbPublicExp + h.cbModulus)
    return NTE_BAD_DATA;
  BIGNUM *e = BN_bin2bn(in + sizeof h, h.cbPublicExp, NULL), *n = BN_bin2bn(in + size - h.cbModulus, h.cbModulus, NULL);
  OSSL_PARAM_BLD *builder = OSSL_PARAM_BLD_new();
  bool good = e != NULL && n != NULL && builder != NULL && BN_is_odd(e) && !BN_is_one(e) &&
              BN_num_bits(n) >= MIN_RSA_BITS && OSSL_PARAM_BLD_push_BN(builder, OSSL_PKEY_PARAM_RSA_E, e) &&
              OSSL_PARAM_BLD_push_BN(builder, OSSL_PKEY_PARAM_RSA_N, n);
  OSSL_PARAM *values = good ? OSSL_PARAM_BLD_to_param(builder) : NULL;
  SECURITY_STATUS status = build(key, "RSA", values);
  OSSL_PARAM_free(values);
  OSSL_PARAM_BLD_free(builder);
  BN_free(e);
  BN_free(n);
  return status;
}

// OpenSSL refuses a point that is not on the curve.
static SECURITY_STATUS read_ec(struct key *key, const BYTE *in, DWORD size) {
  BCRYPT_ECCKEY_BLOB h;
  memcpy(&h, in, sizeof h);
  if (key->algorithm->curve == NULL || h.cbKey != (key->algorithm->bits + 7) / 8 || size != sizeof h + 2 * h.cbKey)
    return NTE_BAD_DATA;
  BYTE point[1 + 2 * MAX_COORDINATE] = {4};  // uncompressed
  memcpy(point + 1, in + sizeof h, 2 * h.cbKey);
  OSSL_PARAM values[] = {
      OSSL_PARAM_construct_utf8_string(OSSL_PKEY_PARAM_GROUP_NAME, (char *)OBJ_nid2sn(key->algorithm->nid), 0),
      OSSL_PARAM_octet_string(OSSL_PKEY_PARAM_PUB_KEY, point, 1 + 2 * h.cbKey), OSSL_PARAM_END};
  return build(key, "EC", values);
}

// The only supported parameter is the curve's name. A blob with a generic magic number needs it.
static SECURITY_STATUS read_parameters(const NCryptBufferDesc *parameters, const struct algorithm **algorithm) {
  if (parameters == NULL || parameters->cBuffers == 0) return ERROR_SUCCESS;
  const NCryptBuffer *b = parameters->pBuffers;
  WCHAR curve[64];
  if (parameters->cBuffers != 1 || b == NULL || b->BufferType != CURVE_NAME_BUFFER) return NTE_NOT_SUPPORTED;
  if (!input_text(b->pvBuffer, b->cbBuffer, curve, ARRAYSIZE(curve))) return NTE_INVALID_PARAMETER;
  *algorithm = algorithm_with_curve((*algorithm)->group, curve);
  return *algorithm != NULL ? ERROR_SUCCESS : NTE_NOT_SUPPORTED;
}

// ECDH needs the other party's key as a handle of the same provider. The key is not sent to the HSM here.
SECURITY_STATUS ksp_import_key(NCRYPT_HANDLE provider, NCRYPT_HANDLE wrapping_key, LPCWSTR type,
                               NCryptBufferDesc *parameters, NCRYPT_HANDLE *handle, BYTE *in, DWORD in_size,
                               DWORD flags) {
  TRY(check_call(provider, flags, NCRYPT_MACHINE_KEY_FLAG | NCRYPT_NO_KEY_VALIDATION));
  if (type == NULL || handle == NULL || in == NULL) return NTE_INVALID_PARAMETER;
  if (wrapping_key != 0) return NTE_NOT_SUPPORTED;
  if (in_size < sizeof(BCRYPT_ECCKEY_BLOB)) return NTE_BAD_DATA;
  const struct algorithm *algorithm = NULL;
  for (const struct algorithm *a = algorithms; a->name != NULL; a++)
    if (memcmp(in, &a->magic, sizeof a->magic) == 0) algorithm = a;
  TRY(check_type(type, algorithm));
  TRY(read_parameters(parameters, &algorithm));
  struct key *key = key_new(flags);
  if (key == NULL) return NTE_NO_MEMORY;
  key->algorithm = algorithm;
  return key_return(is_rsa(algorithm) ? read_rsa(key, in, in_size) : read_ec(key, in, in_size), key, handle);
}
