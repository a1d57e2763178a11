// Key management (PKCS#11 3.2, section 5.18).
#include <string.h>

#include "api/api_key.h"
#include "api/instance.h"
#include "base/log.h"
#include "cluster/exchange.h"
#include "cluster/mechanisms.h"
#include "session/attributes.h"

// Whether CKM_GENERIC_SECRET_KEY_GEN can generate the template's key: a generic secret, or a key for one HMAC.
static bool asks_for_generic_secret(CK_ATTRIBUTE_PTR template, CK_ULONG count) {
  enum { MAX_COUNT = 128 };             // longer templates are refused later, and their count may be invalid
  enum { DRAFT_SHA3_224_HMAC = 0x33 };  // first SHA-3 key type in the PKCS#11 draft's numbering
  CK_KEY_TYPE type = CKK_AES;
  for (CK_ULONG i = 0; template != NULL && count <= MAX_COUNT && i < count; i++)
    if (template[i].type == CKA_KEY_TYPE && template[i].pValue != NULL && template[i].ulValueLen == sizeof type)
      memcpy(&type, template[i].pValue, sizeof type);
  return type == CKK_GENERIC_SECRET || (type >= CKK_MD5_HMAC && type <= CKK_SHA224_HMAC) ||
         (type >= DRAFT_SHA3_224_HMAC && type <= CKK_SHA3_512_HMAC);
}

// Go's crypto11 first tries to generate HMAC keys with a mechanism of another vendor. If the error says that the key
// type does not fit the mechanism, it tries CKM_GENERIC_SECRET_KEY_GEN. If the error says that the mechanism is
// unknown, it gives up. So return the first error.
static CK_RV explain_unknown_generation(CK_RV rv, CK_MECHANISM_PTR mechanism, CK_ATTRIBUTE_PTR template,
                                        CK_ULONG count) {
  bool of_a_vendor = rv == CKR_MECHANISM_INVALID && (mechanism->mechanism & CKM_VENDOR_DEFINED) != 0;
  return of_a_vendor && asks_for_generic_secret(template, count) ? sr_refuse_as(CKR_TEMPLATE_INCONSISTENT) : rv;
}

CK_RV C_GenerateKey(CK_SESSION_HANDLE hSession, CK_MECHANISM_PTR pMechanism, CK_ATTRIBUTE_PTR pTemplate,
                    CK_ULONG ulCount, CK_OBJECT_HANDLE_PTR phKey) {
  struct sr_session *s;
  CK_RV rv = sr_enter_session(__func__, hSession, &s);
  if (rv != CKR_OK) return rv;
  if (phKey == NULL) return sr_leave_session(s, sr_refuse(CKR_ARGUMENTS_BAD, "phKey is NULL"));
  struct sr_call call;
  sr_arena arena = {0};
  struct sr_drawn_iv iv = {0};
  sr_generate_key_request request = {.session = s->id,
                                     .creation = sr_cluster_next_creation(s->cluster),
                                     .template = {.count = ulCount, .present = true}};
  sr_generate_key_reply reply;
  rv = sr_key_mechanism(s, pMechanism, &arena, &request.mechanism, &iv);
  rv = explain_unknown_generation(rv, pMechanism, pTemplate, ulCount);
  if (rv == CKR_OK)
    rv = sr_template_read_new(s->cluster->config, pTemplate, &arena, &request.template.items, &request.template.count);
  if (rv == CKR_OK) {
    rv = pMechanism->mechanism == CKM_PKCS5_PBKD2
             ? sr_exchange_generate_key_from_password(&s->caller, &call, &request, &reply)
             : sr_exchange_generate_key(&s->caller, &call, &request, &reply);
    if (rv == CKR_OK) rv = sr_session_give_new(s, reply.handle, phKey);
    sr_call_end(&call);
  }
  sr_arena_free(&arena);
  return sr_leave_session(s, rv);
}

CK_RV C_GenerateKeyPair(CK_SESSION_HANDLE hSession, CK_MECHANISM_PTR pMechanism, CK_ATTRIBUTE_PTR pPublicKeyTemplate,
                        CK_ULONG ulPublicKeyAttributeCount, CK_ATTRIBUTE_PTR pPrivateKeyTemplate,
                        CK_ULONG ulPrivateKeyAttributeCount, CK_OBJECT_HANDLE_PTR phPublicKey,
                        CK_OBJECT_HANDLE_PTR phPrivateKey) {
  struct sr_session *s;
  CK_RV rv = sr_enter_session(__func__, hSession, &s);
  if (rv != CKR_OK) return rv;
  if (phPublicKey == NULL || phPrivateKey == NULL)
    return sr_leave_session(s, sr_refuse(CKR_ARGUMENTS_BAD, "phPublicKey or phPrivateKey is NULL"));
  struct sr_call call;
  sr_arena arena = {0};
  struct sr_drawn_iv iv = {0};
  sr_generate_key_pair_request request = {.session = s->id,
                                          .creation = sr_cluster_next_creation(s->cluster),
                                          .public_template = {.count = ulPublicKeyAttributeCount, .present = true},
                                          .private_template = {.count = ulPrivateKeyAttributeCount, .present = true}};
  sr_generate_key_pair_reply reply;
  rv = sr_key_mechanism(s, pMechanism, &arena, &request.mechanism, &iv);
  if (rv == CKR_OK)
    rv = sr_template_read_new(s->cluster->config, pPublicKeyTemplate, &arena, &request.public_template.items,
                              &request.public_template.count);
  if (rv == CKR_OK)
    rv = sr_template_read_new(s->cluster->config, pPrivateKeyTemplate, &arena, &request.private_template.items,
                              &request.private_template.count);
  if (rv == CKR_OK) {
    rv = sr_exchange_generate_key_pair(&s->caller, &call, &request, &reply);
    if (rv == CKR_OK) rv = sr_session_give_new(s, reply.public_handle, phPublicKey);
    if (rv == CKR_OK) rv = sr_session_give_new(s, reply.private_handle, phPrivateKey);
    sr_call_end(&call);
  }
  sr_arena_free(&arena);
  return sr_leave_session(s, rv);
}

// Adds the associated data of C_…WrapKeyAuthenticated, which is bound to the wrapped key. It replaces that of the
// mechanism's parameter.
static CK_RV add_data(const sr_mechanism_info *info, CK_BYTE_PTR aad, CK_ULONG aad_size, sr_mechanism *mechanism) {
  if (info->shape != SR_SHAPE_GCM)
    return sr_refuse(CKR_MECHANISM_INVALID, "mechanism 0x%lx does not support associated data",
                     (CK_ULONG)mechanism->number);
  if (mechanism->aad.present && mechanism->aad.size > 0)
    return sr_refuse(CKR_MECHANISM_PARAM_INVALID,
                     "associated data must be passed to the function, not in the mechanism's parameter");
  if (aad == NULL && aad_size > 0) return sr_refuse(CKR_ARGUMENTS_BAD, "pAssociatedData is NULL");
  if (aad_size > SR_LIMIT_DATA)
    return sr_refuse(CKR_ARGUMENTS_BAD, "associated data has at most %u bytes", SR_LIMIT_DATA);
  if (aad_size > 0) mechanism->aad = (sr_bytes){aad, aad_size, true};
  return CKR_OK;
}

struct authenticated {
  CK_BYTE_PTR aad;
  CK_ULONG aad_size;
};

static CK_RV read_wrapping(struct sr_session *s, CK_MECHANISM_PTR from, const struct authenticated *data,
                           sr_arena *arena, sr_mechanism *to, struct sr_drawn_iv *iv) {
  CK_RV rv = sr_key_mechanism(s, from, arena, to, iv);
  if (rv != CKR_OK || data == NULL) return rv;
  sr_mechanism_info info;
  rv = sr_cluster_mechanism(s->cluster, from->mechanism, &info);
  return rv == CKR_OK ? add_data(&info, data->aad, data->aad_size, to) : rv;
}

// Only the HSM knows the length of a wrapped key. So a length query also wraps the key and drops the result.
static CK_RV wrap(struct sr_session *s, CK_MECHANISM_PTR mechanism, CK_OBJECT_HANDLE wrapping_key, CK_OBJECT_HANDLE key,
                  const struct authenticated *data, CK_BYTE_PTR out, CK_ULONG_PTR out_size) {
  if (out_size == NULL) return sr_refuse(CKR_ARGUMENTS_BAD, "pulWrappedKeyLen is NULL");
  struct sr_call call;
  sr_arena arena = {0};
  struct sr_drawn_iv iv = {0};
  sr_wrap_key_request request = {
      .session = s->id, .wrapping_key = sr_handle_read(wrapping_key), .key = sr_handle_read(key)};
  sr_wrap_key_reply reply;
  CK_RV rv = read_wrapping(s, mechanism, data, &arena, &request.mechanism, &iv);
  if (rv == CKR_OK) {
    sr_mechanism_renew_iv(mechanism->pParameter, &request.mechanism, &iv.at, &iv.size);
    rv = sr_exchange_wrap_key(&s->caller, &call, &request, &reply);
    if (rv == CKR_OK) {
      CK_ULONG room = *out_size;
      *out_size = reply.wrapped.size;
      if (out != NULL && room < reply.wrapped.size) {
        rv = sr_refuse(CKR_BUFFER_TOO_SMALL, "the wrapped key needs %zu bytes", reply.wrapped.size);
      } else if (out != NULL) {
        rv = sr_mechanism_give_iv(&request.mechanism, &reply.iv, iv.at, iv.size);
        if (rv == CKR_OK) memcpy(out, reply.wrapped.data, reply.wrapped.size);
      }
    }
    sr_call_end(&call);
  }
  sr_arena_free(&arena);
  return rv;
}

CK_RV C_WrapKey(CK_SESSION_HANDLE hSession, CK_MECHANISM_PTR pMechanism, CK_OBJECT_HANDLE hWrappingKey,
                CK_OBJECT_HANDLE hKey, CK_BYTE_PTR pWrappedKey, CK_ULONG_PTR pulWrappedKeyLen) {
  struct sr_session *s;
  CK_RV rv = sr_enter_session(__func__, hSession, &s);
  if (rv != CKR_OK) return rv;
  return sr_leave_session(s, wrap(s, pMechanism, hWrappingKey, hKey, NULL, pWrappedKey, pulWrappedKeyLen));
}

// The tag follows the wrapped key, as with C_WrapKey (PKCS#11 3.2, section 5.18.6).
CK_RV C_WrapKeyAuthenticated(CK_SESSION_HANDLE hSession, CK_MECHANISM_PTR pMechanism, CK_OBJECT_HANDLE hWrappingKey,
                             CK_OBJECT_HANDLE hKey, CK_BYTE_PTR pAssociatedData, CK_ULONG ulAssociatedDataLen,
                             CK_BYTE_PTR pWrappedKey, CK_ULONG_PTR pulWrappedKeyLen) {
  struct sr_session *s;
  CK_RV rv = sr_enter_session(__func__, hSession, &s);
  if (rv != CKR_OK) return rv;
  struct authenticated data = {pAssociatedData, ulAssociatedDataLen};
  return sr_leave_session(s, wrap(s, pMechanism, hWrappingKey, hKey, &data, pWrappedKey, pulWrappedKeyLen));
}

static CK_RV unwrap(struct sr_session *s, CK_MECHANISM_PTR mechanism, CK_OBJECT_HANDLE unwrapping_key,
                    const sr_bytes *wrapped, const struct authenticated *data, CK_ATTRIBUTE_PTR template,
                    CK_ULONG count, CK_OBJECT_HANDLE_PTR key) {
  if (key == NULL || wrapped->data == NULL) return sr_refuse(CKR_ARGUMENTS_BAD, "pWrappedKey or phKey is NULL");
  if (wrapped->size > 65536) return sr_refuse(CKR_WRAPPED_KEY_LEN_RANGE, "a wrapped key has at most 65536 bytes");
  struct sr_call call;
  sr_arena arena = {0};
  struct sr_drawn_iv iv = {0};
  sr_unwrap_key_request request = {.session = s->id,
                                   .creation = sr_cluster_next_creation(s->cluster),
                                   .unwrapping_key = sr_handle_read(unwrapping_key),
                                   .wrapped = *wrapped,
                                   .template = {.count = count, .present = true}};
  sr_unwrap_key_reply reply;
  CK_RV rv = read_wrapping(s, mechanism, data, &arena, &request.mechanism, &iv);
  if (rv == CKR_OK)
    rv = sr_template_read_new(s->cluster->config, template, &arena, &request.template.items, &request.template.count);
  if (rv == CKR_OK) {
    rv = sr_exchange_unwrap_key(&s->caller, &call, &request, &reply);
    if (rv == CKR_OK) rv = sr_session_give_new(s, reply.handle, key);
    sr_call_end(&call);
  }
  sr_arena_free(&arena);
  return rv;
}

CK_RV C_UnwrapKey(CK_SESSION_HANDLE hSession, CK_MECHANISM_PTR pMechanism, CK_OBJECT_HANDLE hUnwrappingKey,
                  CK_BYTE_PTR pWrappedKey, CK_ULONG ulWrappedKeyLen, CK_ATTRIBUTE_PTR pTemplate,
                  CK_ULONG ulAttributeCount, CK_OBJECT_HANDLE_PTR phKey) {
  struct sr_session *s;
  CK_RV rv = sr_enter_session(__func__, hSession, &s);
  if (rv != CKR_OK) return rv;
  sr_bytes wrapped = {pWrappedKey, ulWrappedKeyLen, true};
  return sr_leave_session(s, unwrap(s, pMechanism, hUnwrappingKey, &wrapped, NULL, pTemplate, ulAttributeCount, phKey));
}

CK_RV C_UnwrapKeyAuthenticated(CK_SESSION_HANDLE hSession, CK_MECHANISM_PTR pMechanism, CK_OBJECT_HANDLE hUnwrappingKey,
                               CK_BYTE_PTR pWrappedKey, CK_ULONG ulWrappedKeyLen, CK_ATTRIBUTE_PTR pTemplate,
                               CK_ULONG ulAttributeCount, CK_BYTE_PTR pAssociatedData, CK_ULONG ulAssociatedDataLen,
                               CK_OBJECT_HANDLE_PTR phKey) {
  struct sr_session *s;
  CK_RV rv = sr_enter_session(__func__, hSession, &s);
  if (rv != CKR_OK) return rv;
  sr_bytes wrapped = {pWrappedKey, ulWrappedKeyLen, true};
  struct authenticated data = {pAssociatedData, ulAssociatedDataLen};
  return sr_leave_session(s,
                          unwrap(s, pMechanism, hUnwrappingKey, &wrapped, &data, pTemplate, ulAttributeCount, phKey));
}

// phKey is required, because the HSM has no mechanisms that return keys in their parameter.
CK_RV C_DeriveKey(CK_SESSION_HANDLE hSession, CK_MECHANISM_PTR pMechanism, CK_OBJECT_HANDLE hBaseKey,
                  CK_ATTRIBUTE_PTR pTemplate, CK_ULONG ulAttributeCount, CK_OBJECT_HANDLE_PTR phKey) {
  struct sr_session *s;
  CK_RV rv = sr_enter_session(__func__, hSession, &s);
  if (rv != CKR_OK) return rv;
  if (phKey == NULL) return sr_leave_session(s, sr_refuse(CKR_ARGUMENTS_BAD, "phKey is NULL"));
  struct sr_call call;
  sr_arena arena = {0};
  struct sr_drawn_iv iv = {0};
  sr_derive_key_request request = {.session = s->id,
                                   .creation = sr_cluster_next_creation(s->cluster),
                                   .base_key = sr_handle_read(hBaseKey),
                                   .template = {.count = ulAttributeCount, .present = true}};
  sr_derive_key_reply reply;
  rv = sr_key_mechanism(s, pMechanism, &arena, &request.mechanism, &iv);
  if (rv == CKR_OK)
    rv = sr_template_read_new(s->cluster->config, pTemplate, &arena, &request.template.items, &request.template.count);
  if (rv == CKR_OK) {
    rv = sr_exchange_derive_key(&s->caller, &call, &request, &reply);
    if (rv == CKR_OK) rv = sr_session_give_new(s, reply.handle, phKey);
    sr_call_end(&call);
  }
  sr_arena_free(&arena);
  return sr_leave_session(s, rv);
}
