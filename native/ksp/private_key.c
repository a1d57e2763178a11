// Signs and decrypts in the HSM.
#include "padding.h"

#include <openssl/x509.h>

#include "pool.h"
#include "strongroom_vendor.h"

struct use {
  bool decrypts;
  CK_MECHANISM mechanism;
  CK_OBJECT_HANDLE key;
  BYTE *in;
  CK_ULONG in_size, out_size;
  BYTE out[MAX_MODULUS];
};

static CK_RV use_key(CK_SESSION_HANDLE session, void *argument) {
  struct use *u = argument;
  u->out_size = sizeof u->out;
  CK_RV rv = (u->decrypts ? C_DecryptInit : C_SignInit)(session, &u->mechanism, u->key);
  if (rv != CKR_OK) return rv;
  rv = (u->decrypts ? C_Decrypt : C_Sign)(session, u->in, u->in_size, u->out, &u->out_size);
  if (rv != CKR_OK) C_SessionCancel(session, CKF_DECRYPT | CKF_SIGN);  // the next caller needs an idle session
  return rv;
}

static SECURITY_STATUS run(struct use *u, KSP_OUTPUT) {
  SECURITY_STATUS status = pool_run(use_key, u);
  if (status == ERROR_SUCCESS) status = output_bytes(u->out, u->out_size, out, room, size);
  SecureZeroMemory(u->out, sizeof u->out);
  return status;
}

// Writes a DigestInfo (RFC 8017, 9.2). Returns its length, or at most 0 if there is no memory.
static int encode_digest(const struct hash *hash, const BYTE *value, BYTE *out) {
  X509_SIG *info = X509_SIG_new();
  if (info == NULL) return 0;
  X509_ALGOR *algorithm;
  ASN1_OCTET_STRING *digest;
  X509_SIG_getm(info, &algorithm, &digest);
  bool good = X509_ALGOR_set0(algorithm, OBJ_nid2obj(OBJ_sn2nid(hash->openssl_name)), V_ASN1_NULL, NULL) &&
              ASN1_OCTET_STRING_set(digest, value, hash->size);
  int size = good ? i2d_X509_SIG(info, &out) : 0;
  X509_SIG_free(info);
  return size;
}

SECURITY_STATUS ksp_sign_hash(KSP_KEY, void *padding, BYTE *hash, DWORD hash_size, KSP_OUTPUT, DWORD flags) {
  struct key *key;
  struct padding p;
  TRY(final_key_of(provider, handle, flags, SIGNATURE_PADDINGS, &key));
  TRY(key_check_private(key, USE_SIGN));
  TRY(output_size(key_signature_size(key), out, room, size));
  if (out == NULL) return ERROR_SUCCESS;
  if (hash == NULL) return NTE_INVALID_PARAMETER;
  TRY(padding_of_signature(key, padding, flags, hash_size, &p));

  struct use u = {.mechanism = {p.mode == 0 ? CKM_ECDSA : CKM_RSA_PKCS, NULL, 0},
                  .key = key->object.handle,
                  .in = hash,
                  .in_size = hash_size};
  CK_RSA_PKCS_PSS_PARAMS pss;
  BYTE digest_info[2 * EVP_MAX_MD_SIZE];
  if (p.mode == RSA_PKCS1_PSS_PADDING) {
    pss = (CK_RSA_PKCS_PSS_PARAMS){p.hash->mechanism, p.hash->mgf, p.salt_size};
    u.mechanism = (CK_MECHANISM){CKM_RSA_PKCS_PSS, &pss, sizeof pss};
  } else if (p.hash != NULL) {
    int length = encode_digest(p.hash, hash, digest_info);
    if (length <= 0) return NTE_NO_MEMORY;
    u.in = digest_info;
    u.in_size = length;
  }
  return run(&u, out, room, size);
}

// With PKCS#1 v1.5, wrong padding results in a pseudo-random message. An error would give the application's clients
// Bleichenbacher's padding oracle.
SECURITY_STATUS ksp_decrypt(KSP_KEY, BYTE *in, DWORD in_size, void *padding, KSP_OUTPUT, DWORD flags) {
  struct key *key;
  struct padding p;
  TRY(final_key_of(provider, handle, flags, CIPHER_PADDINGS, &key));
  TRY(key_check_private(key, USE_DECRYPT));
  TRY(padding_of_cipher(key, padding, flags, &p));
  if (in == NULL || in_size != key_bytes(key)) return NTE_INVALID_PARAMETER;
  if (out == NULL) return output_size(key_bytes(key), out, room, size);

  struct use u = {.decrypts = true,
                  .mechanism = {CKM_SR_RSA_PKCS_IMPLICIT_REJECTION, NULL, 0},
                  .key = key->object.handle,
                  .in = in,
                  .in_size = in_size};
  CK_RSA_PKCS_OAEP_PARAMS oaep;
  if (p.mode == RSA_PKCS1_OAEP_PADDING) {
    oaep = (CK_RSA_PKCS_OAEP_PARAMS){p.hash->mechanism, p.hash->mgf, CKZ_DATA_SPECIFIED, p.label, p.label_size};
    u.mechanism = (CK_MECHANISM){CKM_RSA_PKCS_OAEP, &oaep, sizeof oaep};
  }
  return run(&u, out, room, size);
}
