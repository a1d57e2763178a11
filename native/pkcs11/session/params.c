#include "session/params.h"

#include <string.h>

#include "session/handles.h"
#include "base/log.h"
#include "base/system.h"
#include "session/written_ivs.h"

enum { MAX_SHORT = 65536, MAX_AAD = SR_LIMIT_DATA, MAX_PARTS = 16, MAX_PART = 4096 };

static CK_RV bad(const char *cause) {
  return sr_refuse(CKR_MECHANISM_PARAM_INVALID, "the mechanism's parameter: %s", cause);
}

static CK_RV copy(sr_arena *arena, sr_bytes *out, const void *data, CK_ULONG size, CK_ULONG max) {
  if (size > max) return bad("a part is too long");
  if (data == NULL && size > 0) return bad("a pointer is NULL and its length is not 0");
  uint8_t *memory = sr_arena_take(arena, size == 0 ? 1 : size);
  if (memory == NULL) return sr_refuse(CKR_HOST_MEMORY, "out of memory");
  if (size > 0) memcpy(memory, data, size);
  *out = (sr_bytes){memory, size, true};
  return CKR_OK;
}

#define SET(field, number) ((field).value = (number), (field).present = true)

struct reading {
  const CK_MECHANISM *from;
  sr_arena *arena;
  sr_mechanism *out;
};

// Copies the parameter into a structure and checks its size. The copy is needed because the parameter may not be
// aligned.
#define STRUCTURE(type, name)                                                \
  type name;                                                                 \
  if (r->from->pParameter == NULL || r->from->ulParameterLen != sizeof name) \
    return bad("its length is not that of " #type);                          \
  memcpy(&name, r->from->pParameter, sizeof name)

// For mechanisms without a parameter. Some callers do not set its fields (PowerDNS), so ignore both.
static CK_RV read_none(struct reading *r) {
  (void)r;
  return CKR_OK;
}

// For mechanisms with an optional parameter. A length of 0 means that it is absent, whatever the pointer is.
static bool is_left_out(const struct reading *r) { return r->from->ulParameterLen == 0; }

static CK_RV read_bytes(struct reading *r) {
  if (r->from->pParameter == NULL) return bad("it is missing");
  return copy(r->arena, &r->out->iv, r->from->pParameter, r->from->ulParameterLen, MAX_SHORT);
}

static CK_RV read_optional_bytes(struct reading *r) { return is_left_out(r) ? CKR_OK : read_bytes(r); }

// CK_GCM_WRAP_PARAMS has another length and also defines which side generates the IV (PKCS#11 3.1, for C_WrapKey).
static CK_RV read_gcm_wrap(struct reading *r) {
  STRUCTURE(CK_GCM_WRAP_PARAMS, p);
  SET(r->out->bits, p.ulTagBits);
  SET(r->out->hash, p.ivGenerator);
  SET(r->out->mgf, p.ulIvFixedBits);
  CK_RV rv = copy(r->arena, &r->out->iv, p.pIv, p.ulIvLen, MAX_SHORT);
  if (rv == CKR_OK && p.ulAADLen > 0) rv = copy(r->arena, &r->out->aad, p.pAAD, p.ulAADLen, MAX_AAD);
  return rv;
}

static CK_RV read_gcm(struct reading *r) {
  if (r->from->ulParameterLen == sizeof(CK_GCM_WRAP_PARAMS)) return read_gcm_wrap(r);
  STRUCTURE(CK_GCM_PARAMS, p);
  SET(r->out->bits, p.ulTagBits);
  // ulIvBits is ignored, because the standard tells programs to set only ulIvLen. Some put the length in bytes there.
  CK_RV rv = CKR_OK;
  // CloudHSM also accepts a parameter without an IV buffer. The HSM then generates the IV and puts it before the
  // ciphertext.
  if (p.pIv != NULL || p.ulIvLen > 0) rv = copy(r->arena, &r->out->iv, p.pIv, p.ulIvLen, MAX_SHORT);
  if (rv == CKR_OK && p.ulAADLen > 0) rv = copy(r->arena, &r->out->aad, p.pAAD, p.ulAADLen, MAX_AAD);
  return rv;
}

static CK_RV read_ccm(struct reading *r) {
  STRUCTURE(CK_CCM_PARAMS, p);
  SET(r->out->bits, p.ulMACLen);
  SET(r->out->length, p.ulDataLen);
  CK_RV rv = copy(r->arena, &r->out->iv, p.pNonce, p.ulNonceLen, MAX_SHORT);
  if (rv == CKR_OK && p.ulAADLen > 0) rv = copy(r->arena, &r->out->aad, p.pAAD, p.ulAADLen, MAX_AAD);
  return rv;
}

static CK_RV read_ctr(struct reading *r) {
  STRUCTURE(CK_AES_CTR_PARAMS, p);
  SET(r->out->bits, p.ulCounterBits);
  return copy(r->arena, &r->out->iv, p.cb, sizeof p.cb, sizeof p.cb);
}

static CK_RV read_pss(struct reading *r) {
  STRUCTURE(CK_RSA_PKCS_PSS_PARAMS, p);
  SET(r->out->hash, p.hashAlg);
  SET(r->out->mgf, p.mgf);
  SET(r->out->bits, p.sLen);
  return CKR_OK;
}

static CK_RV put_oaep(struct reading *r, const CK_RSA_PKCS_OAEP_PARAMS *p) {
  SET(r->out->hash, p->hashAlg);
  SET(r->out->mgf, p->mgf);
  // Without a label, callers set `source` to 0 (OpenSC's pkcs11-tool, Java) or to CKZ_DATA_SPECIFIED.
  if (p->source != CKZ_DATA_SPECIFIED && (p->source != 0 || p->ulSourceDataLen > 0))
    return bad("unknown source of the OAEP label");
  return p->ulSourceDataLen > 0 ? copy(r->arena, &r->out->iv, p->pSourceData, p->ulSourceDataLen, MAX_SHORT) : CKR_OK;
}

static CK_RV read_oaep(struct reading *r) {
  STRUCTURE(CK_RSA_PKCS_OAEP_PARAMS, p);
  return put_oaep(r, &p);
}

static CK_RV read_rsa_aes_wrap(struct reading *r) {
  STRUCTURE(CK_RSA_AES_KEY_WRAP_PARAMS, p);
  if (p.pOAEPParams == NULL) return bad("pOAEPParams is NULL");
  SET(r->out->bits, p.ulAESKeyBits);
  return put_oaep(r, p.pOAEPParams);
}

static CK_RV read_ecdh(struct reading *r) {
  STRUCTURE(CK_ECDH1_DERIVE_PARAMS, p);
  SET(r->out->hash, p.kdf);
  CK_RV rv = copy(r->arena, &r->out->iv, p.pPublicData, p.ulPublicDataLen, MAX_SHORT);
  if (rv == CKR_OK && p.ulSharedDataLen > 0)
    rv = copy(r->arena, &r->out->aad, p.pSharedData, p.ulSharedDataLen, MAX_SHORT);
  return rv;
}

static CK_RV read_eddsa(struct reading *r) {
  // Without a parameter, the mechanism is plain Ed25519 (PKCS#11 3.2, section 6.3.16).
  if (is_left_out(r)) return CKR_OK;
  STRUCTURE(CK_EDDSA_PARAMS, p);
  SET(r->out->bits, p.phFlag ? 1 : 0);
  return copy(r->arena, &r->out->iv, p.pContextData, p.ulContextDataLen, 255);
}

static CK_RV read_length(struct reading *r) {
  STRUCTURE(CK_MAC_GENERAL_PARAMS, p);
  SET(r->out->bits, p);
  return CKR_OK;
}

static CK_RV read_hkdf(struct reading *r) {
  STRUCTURE(CK_HKDF_PARAMS, p);
  SET(r->out->bits, (p.bExtract ? 1u : 0u) | (p.bExpand ? 2u : 0u));
  SET(r->out->hash, p.prfHashMechanism);
  // The standard ignores the salt without bExtract and the info without bExpand, so programs need not set them.
  if (!p.bExtract) p.ulSaltType = CKF_HKDF_SALT_NULL;
  if (!p.bExpand) p.ulInfoLen = 0;
  SET(r->out->mgf, p.ulSaltType);
  if (p.ulSaltType == CKF_HKDF_SALT_KEY) SET(r->out->length, sr_handle_read(p.hSaltKey));
  CK_RV rv = CKR_OK;
  if (p.ulSaltType == CKF_HKDF_SALT_DATA) rv = copy(r->arena, &r->out->iv, p.pSalt, p.ulSaltLen, MAX_SHORT);
  if (rv == CKR_OK && p.ulInfoLen > 0) rv = copy(r->arena, &r->out->aad, p.pInfo, p.ulInfoLen, MAX_SHORT);
  return rv;
}

static CK_RV put_part(struct reading *r, const CK_PRF_DATA_PARAM *from, sr_derivation_part *to) {
  *to = (sr_derivation_part){.kind = from->type};
  CK_SP800_108_COUNTER_FORMAT counter;
  CK_SP800_108_DKM_LENGTH_FORMAT length;
  if (from->type == CK_SP800_108_BYTE_ARRAY)
    return copy(r->arena, &to->value, from->pValue, from->ulValueLen, MAX_PART);
  if (from->pValue == NULL && from->ulValueLen == 0) return CKR_OK;  // the iteration variable of feedback mode
  if (from->pValue == NULL) return bad("a data parameter's value is NULL");
  if (from->type == CK_SP800_108_DKM_LENGTH && from->ulValueLen == sizeof length) {
    memcpy(&length, from->pValue, sizeof length);
    to->little_endian = length.bLittleEndian != 0;
    to->width_in_bits = length.ulWidthInBits;
    to->method = length.dkmLengthMethod;
    return CKR_OK;
  }
  if (from->ulValueLen != sizeof counter) return bad("a data parameter's length does not fit its type");
  memcpy(&counter, from->pValue, sizeof counter);
  to->little_endian = counter.bLittleEndian != 0;
  to->width_in_bits = counter.ulWidthInBits;
  return CKR_OK;
}

static CK_RV put_parts(struct reading *r, CK_MECHANISM_TYPE prf, const CK_PRF_DATA_PARAM *parts, CK_ULONG count,
                       CK_ULONG additional_keys) {
  if (additional_keys != 0) return bad("additional derived keys are not supported");
  if (count > MAX_PARTS || (parts == NULL && count > 0))
    return bad("too many data parameters, or the pointer to them is NULL");
  sr_derivation_part *items = sr_arena_take(r->arena, (count + 1) * sizeof *items);
  if (items == NULL) return sr_refuse(CKR_HOST_MEMORY, "out of memory");
  CK_RV rv = CKR_OK;
  for (CK_ULONG i = 0; i < count && rv == CKR_OK; i++) rv = put_part(r, &parts[i], &items[i]);
  SET(r->out->hash, prf);
  r->out->parts.items = items;
  r->out->parts.count = count;
  r->out->parts.present = true;
  return rv;
}

static CK_RV read_sp800108(struct reading *r) {
  STRUCTURE(CK_SP800_108_KDF_PARAMS, p);
  return put_parts(r, p.prfType, p.pDataParams, p.ulNumberOfDataParams, p.ulAdditionalDerivedKeys);
}

static CK_RV read_sp800108_feedback(struct reading *r) {
  STRUCTURE(CK_SP800_108_FEEDBACK_KDF_PARAMS, p);
  CK_RV rv = put_parts(r, p.prfType, p.pDataParams, p.ulNumberOfDataParams, p.ulAdditionalDerivedKeys);
  return rv == CKR_OK && p.ulIVLen > 0 ? copy(r->arena, &r->out->iv, p.pIV, p.ulIVLen, MAX_SHORT) : rv;
}

// CloudHSM's header defines these structures with the standard's names, but without byte order and with other types.
static CK_RV put_vendor_part(struct reading *r, const CK_CLOUDHSM_PRF_DATA_PARAM *from, sr_derivation_part *to) {
  *to = (sr_derivation_part){.kind = from->type};
  CK_ULONG words[2];
  bool counter = from->type == CK_CLOUDHSM_SP800_108_ITERATION_VARIABLE || from->type == SP800_108_COUNTER_FORMAT;
  bool length = from->type == CK_CLOUDHSM_SP800_108_DKM_LENGTH || from->type == SP800_108_DKM_FORMAT;
  if (!counter && !length) return copy(r->arena, &to->value, from->pValue, from->ulValueLen, MAX_PART);
  if (from->pValue == NULL || from->ulValueLen != (counter ? 1 : 2) * sizeof words[0])
    return bad("a data parameter's length does not fit its type");
  memcpy(words, from->pValue, from->ulValueLen);
  to->width_in_bits = counter ? words[0] : words[1];
  to->method = counter ? 0 : words[0];
  return CKR_OK;
}

static CK_RV read_cloudhsm_sp800108(struct reading *r) {
  STRUCTURE(CK_CLOUDHSM_SP800_108_KDF_PARAMS, p);
  if (p.ulNumberOfDataParams > MAX_PARTS || (p.pDataParams == NULL && p.ulNumberOfDataParams > 0))
    return bad("too many data parameters, or the pointer to them is NULL");
  sr_derivation_part *items = sr_arena_take(r->arena, (p.ulNumberOfDataParams + 1) * sizeof *items);
  if (items == NULL) return sr_refuse(CKR_HOST_MEMORY, "out of memory");
  CK_RV rv = CKR_OK;
  for (CK_ULONG i = 0; i < p.ulNumberOfDataParams && rv == CKR_OK; i++)
    rv = put_vendor_part(r, &p.pDataParams[i], &items[i]);
  SET(r->out->hash, p.prftype);
  r->out->parts.items = items;
  r->out->parts.count = p.ulNumberOfDataParams;
  r->out->parts.present = true;
  return rv;
}

_Static_assert(offsetof(CK_PKCS5_PBKD2_PARAMS, ulPasswordLen) == offsetof(CK_PKCS5_PBKD2_PARAMS2, ulPasswordLen),
               "the two differ only in the last field");

// CK_PKCS5_PBKD2_PARAMS (PKCS#11 2.11 to 2.40; NSS) ends with a pointer to the password's length.
// CK_PKCS5_PBKD2_PARAMS2 ends with the length itself. No program has memory at addresses up to MAX_SHORT, and longer
// passwords are refused. So a larger value is a pointer or a mistake. If the memory can't be read, it is a mistake.
// On Windows, the sizes of the structures differ too.
static CK_RV read_either_pbkdf2(struct reading *r, CK_PKCS5_PBKD2_PARAMS2 *p) {
  CK_PKCS5_PBKD2_PARAMS old = {0};
  CK_ULONG size = r->from->ulParameterLen;
  if (r->from->pParameter == NULL || (size != sizeof old && size != sizeof *p))
    return bad("its length is not that of CK_PKCS5_PBKD2_PARAMS2");
  memcpy(&old, r->from->pParameter, size);
  memcpy(p, &old, sizeof *p);
  CK_ULONG length = p->ulPasswordLen;
  if (size == sizeof old && (size != sizeof *p || length > MAX_SHORT) &&
      !sr_caller_memory_read(old.ulPasswordLen, &length, sizeof length))
    return bad("the password is too long, or the pointer to its length is not valid");
  p->ulPasswordLen = length;
  return CKR_OK;
}

static CK_RV read_pbkdf2(struct reading *r) {
  CK_PKCS5_PBKD2_PARAMS2 p = {0};
  CK_RV length_rv = read_either_pbkdf2(r, &p);
  if (length_rv != CKR_OK) return length_rv;
  if (p.saltSource != CKZ_SALT_SPECIFIED) return bad("unknown source of the salt");
  if (p.ulPrfDataLen != 0) return bad("the pseudo-random function accepts no data");
  SET(r->out->bits, p.iterations);
  SET(r->out->hash, p.prf);
  CK_RV rv = copy(r->arena, &r->out->iv, p.pSaltSourceData, p.ulSaltSourceDataLen, MAX_SHORT);
  return rv == CKR_OK ? copy(r->arena, &r->out->aad, p.pPassword, p.ulPasswordLen, MAX_SHORT) : rv;
}

// With an IV for CBC, without an IV for ECB.
static CK_RV read_encrypt_data(struct reading *r) {
  if (r->from->ulParameterLen != sizeof(CK_AES_CBC_ENCRYPT_DATA_PARAMS)) {
    STRUCTURE(CK_KEY_DERIVATION_STRING_DATA, string);
    return copy(r->arena, &r->out->aad, string.pData, string.ulLen, MAX_SHORT);
  }
  STRUCTURE(CK_AES_CBC_ENCRYPT_DATA_PARAMS, p);
  CK_RV rv = copy(r->arena, &r->out->iv, p.iv, sizeof p.iv, sizeof p.iv);
  return rv == CKR_OK ? copy(r->arena, &r->out->aad, p.pData, p.length, MAX_SHORT) : rv;
}

static CK_RV read_sign_context(struct reading *r) {
  if (is_left_out(r)) return CKR_OK;
  CK_HASH_SIGN_ADDITIONAL_CONTEXT p = {0};
  _Static_assert(offsetof(CK_HASH_SIGN_ADDITIONAL_CONTEXT, hash) == sizeof(CK_SIGN_ADDITIONAL_CONTEXT),
                 "both begin with the same fields");
  CK_ULONG size = r->from->ulParameterLen;
  if (r->from->pParameter == NULL || (size != sizeof(CK_SIGN_ADDITIONAL_CONTEXT) && size != sizeof p))
    return bad("its length is not that of CK_SIGN_ADDITIONAL_CONTEXT");
  memcpy(&p, r->from->pParameter, size);
  SET(r->out->bits, p.hedgeVariant);
  if (size == sizeof p) SET(r->out->hash, p.hash);
  return copy(r->arena, &r->out->iv, p.pContext, p.ulContextLen, 255);
}

static CK_RV (*const readers[])(struct reading *) = {
    [SR_SHAPE_NONE] = read_none,
    [SR_SHAPE_BYTES] = read_bytes,
    [SR_SHAPE_GCM] = read_gcm,
    [SR_SHAPE_PSS] = read_pss,
    [SR_SHAPE_OAEP] = read_oaep,
    [SR_SHAPE_CTR] = read_ctr,
    [SR_SHAPE_CCM] = read_ccm,
    [SR_SHAPE_ECDH] = read_ecdh,
    [SR_SHAPE_EDDSA] = read_eddsa,
    [SR_SHAPE_LENGTH] = read_length,
    [SR_SHAPE_RSA_AES_WRAP] = read_rsa_aes_wrap,
    [SR_SHAPE_HKDF] = read_hkdf,
    [SR_SHAPE_SP800108] = read_sp800108,
    [SR_SHAPE_PBKDF2] = read_pbkdf2,
    [SR_SHAPE_SIGN_CONTEXT] = read_sign_context,
    [SR_SHAPE_OPTIONAL_BYTES] = read_optional_bytes,
    [SR_SHAPE_SP800108_FEEDBACK] = read_sp800108_feedback,
    [SR_SHAPE_CLOUD_HSM_SP800108] = read_cloudhsm_sp800108,
    [SR_SHAPE_ENCRYPT_DATA] = read_encrypt_data,
};

static bool all_zero(const sr_bytes *b) {
  for (size_t i = 0; i < b->size; i++)
    if (b->data[i] != 0) return false;
  return true;
}

static bool names_generator(const sr_mechanism *m) { return m->hash.present && m->hash.value != CKG_NO_GENERATE; }

// If the caller's IV is all zero, the HSM must generate one, and it is written into the caller's buffer (CloudHSM's
// convention). The same applies if the caller specifies a generator.
static void find_drawn_iv(const struct reading *r, uint8_t **drawn_iv, size_t *size) {
  const sr_bytes *iv = &r->out->iv;
  if (!iv->present || iv->size == 0 || !(names_generator(r->out) || all_zero(iv))) return;
  CK_GCM_PARAMS p;  // CK_GCM_WRAP_PARAMS begins with the same fields
  memcpy(&p, r->from->pParameter, sizeof p);
  *drawn_iv = p.pIv;
  *size = p.ulIvLen;
}

void sr_mechanism_keep_zero_iv(sr_mechanism *mechanism, uint8_t **drawn_iv) {
  if (*drawn_iv == NULL || mechanism->hash.present) return;
  SET(mechanism->hash, CKG_NO_GENERATE);
  *drawn_iv = NULL;
}

_Static_assert(offsetof(CK_GCM_PARAMS, pIv) == 0 && offsetof(CK_GCM_WRAP_PARAMS, pIv) == 0 &&
                   offsetof(CK_GCM_MESSAGE_PARAMS, pIv) == 0,
               "each parameter of AES-GCM begins with pIv");

void sr_mechanism_renew_iv(const void *parameter, sr_mechanism *mechanism, uint8_t **drawn_iv, size_t *drawn_iv_size) {
  const sr_bytes *iv = &mechanism->iv;
  if (mechanism->number != CKM_AES_GCM || !iv->present || names_generator(mechanism) ||
      !sr_written_ivs_find(iv->data, iv->size))
    return;
  SET(mechanism->hash, CKG_GENERATE_RANDOM);
  SET(mechanism->mgf, 0);  // no bits are fixed
  memcpy(drawn_iv, parameter, sizeof *drawn_iv);
  *drawn_iv_size = iv->size;
}

CK_RV sr_mechanism_give_iv(const sr_mechanism *mechanism, const sr_bytes *generated, uint8_t *drawn_iv,
                           size_t drawn_iv_size) {
  if (!generated->present) return CKR_OK;
  bool fits = drawn_iv != NULL && generated->size <= drawn_iv_size && generated->size <= mechanism->iv.size;
  if (fits && !sr_written_ivs_add(drawn_iv, generated->data, generated->size))
    return sr_refuse(CKR_HOST_MEMORY, "out of memory");
  if (fits && sr_caller_memory_replace(drawn_iv, mechanism->iv.data, generated->data, generated->size)) return CKR_OK;
  return sr_refuse_with_warning(
      CKR_ARGUMENTS_BAD,
      "the HSM generated an IV but can't write it to pIv: the memory is read-only or was changed since the Init. Keep "
      "it "
      "until the ciphertext is returned. For keys that encrypt only one message, see the option enable_zero_gcm_iv");
}

CK_RV sr_mechanism_read(const CK_MECHANISM *mechanism, const sr_mechanism_info *info, sr_arena *arena,
                        sr_mechanism *out, uint8_t **drawn_iv, size_t *drawn_iv_size) {
  *out = (sr_mechanism){.number = mechanism->mechanism, .shape = info->shape};
  struct reading r = {mechanism, arena, out};
  if (info->shape >= sizeof readers / sizeof readers[0])
    return sr_refuse(CKR_MECHANISM_INVALID,
                     "mechanism 0x%lx has a parameter that this version of the library does not know",
                     mechanism->mechanism);
  CK_RV rv = readers[info->shape](&r);
  if (rv == CKR_OK && info->shape == SR_SHAPE_GCM) find_drawn_iv(&r, drawn_iv, drawn_iv_size);
  return rv;
}
