#include "objects.h"

#include <openssl/objects.h>

#include "login.h"
#include "pool.h"

struct search {
  CK_ATTRIBUTE *template;
  CK_ULONG size;
  struct found *found;
};

static CK_RV read_pages(CK_SESSION_HANDLE session, struct search *s) {
  enum { PAGE = 256, MAX_KEYS = 1 << 24 };
  for (size_t count = 0; count < MAX_KEYS;) {
    struct found *found = realloc(s->found, sizeof *found + (count + PAGE) * sizeof *found->handles);
    if (found == NULL) break;
    s->found = found;
    CK_ULONG added = 0;
    CK_RV rv = C_FindObjects(session, found->handles + count, PAGE, &added);
    found->count = count += added;
    found->next = 0;
    if (rv != CKR_OK || added == 0) return rv;
  }
  return CKR_HOST_MEMORY;
}

// Without a login, a search succeeds and finds nothing. That result would make a used name look free.
static CK_RV search(CK_SESSION_HANDLE session, void *argument) {
  struct search *s = argument;
  CK_RV rv = login_check(session);
  if (rv == CKR_OK) rv = C_FindObjectsInit(session, s->template, s->size);
  if (rv != CKR_OK) return rv;
  rv = read_pages(session, s);
  C_FindObjectsFinal(session);
  return rv == CKR_OK ? login_check(session) : rv;
}

static SECURITY_STATUS find(CK_ATTRIBUTE *template, CK_ULONG size, struct found **found) {
  struct search s = {template, size, NULL};
  SECURITY_STATUS status = pool_run(search, &s);
  if (status == ERROR_SUCCESS) *found = s.found;
  else free(s.found);
  return status;
}

SECURITY_STATUS objects_find(const struct object *like, struct found **found) {
  CK_OBJECT_CLASS class = CKO_PRIVATE_KEY;
  CK_BBOOL yes = CK_TRUE;
  CK_ATTRIBUTE template[3] = {{CKA_CLASS, &class, sizeof class}, {CKA_TOKEN, &yes, 1}};
  if (like != NULL) template[2] = (CK_ATTRIBUTE){CKA_LABEL, (void *)like->label, like->label_size};
  return find(template, like != NULL ? 3 : 2, found);
}

static CK_RV read_attributes(CK_SESSION_HANDLE session, void *argument) {
  struct object *o = argument;
  CK_ATTRIBUTE template[] = {{CKA_LABEL, o->label, sizeof o->label},
                             {CKA_PUBLIC_KEY_INFO, o->public_key, sizeof o->public_key},
                             {CKA_ID, o->id, sizeof o->id},
                             {CKA_UNIQUE_ID, o->unique_id, sizeof o->unique_id},
                             {CKA_SIGN, &o->signs, 1},
                             {CKA_DECRYPT, &o->decrypts, 1},
                             {CKA_DERIVE, &o->derives, 1},
                             {CKA_EXTRACTABLE, &o->is_extractable, 1}};
  CK_RV rv = C_GetAttributeValue(session, o->handle, template, ARRAYSIZE(template));
  // A value that is missing or too long counts as empty, so that one unusual key does not end a listing.
  if (rv != CKR_OK && rv != CKR_BUFFER_TOO_SMALL && rv != CKR_ATTRIBUTE_TYPE_INVALID) return rv;
  CK_ULONG *sizes[] = {&o->label_size, &o->public_key_size, &o->id_size};
  for (size_t i = 0; i < ARRAYSIZE(sizes); i++)
    *sizes[i] = template[i].ulValueLen == CK_UNAVAILABLE_INFORMATION ? 0 : template[i].ulValueLen;
  return CKR_OK;
}

SECURITY_STATUS object_read(CK_OBJECT_HANDLE handle, struct object *object) {
  struct object result = {.handle = handle};
  TRY(pool_run(read_attributes, &result));
  *object = result;
  return ERROR_SUCCESS;
}

struct generation {
  struct object *object;
  CK_MECHANISM mechanism;
  CK_ATTRIBUTE size;  // the length of the modulus, or the curve
};

static CK_RV generate(CK_SESSION_HANDLE session, void *argument) {
  struct generation *g = argument;
  struct object *o = g->object;
  CK_BBOOL yes = CK_TRUE, no = CK_FALSE, is_stored = o->label_size > 0;
  CK_ATTRIBUTE token = {CKA_TOKEN, &is_stored, 1}, label = {CKA_LABEL, o->label, o->label_size},
               id = {CKA_ID, o->id, o->id_size};
  CK_ATTRIBUTE public_key[] = {token, label, id, g->size, {CKA_VERIFY, &o->signs, 1}, {CKA_ENCRYPT, &o->decrypts, 1}};
  CK_ATTRIBUTE private_key[] = {token,
                                label,
                                id,
                                {CKA_PRIVATE, &yes, 1},
                                {CKA_SENSITIVE, &yes, 1},
                                {CKA_SIGN, &o->signs, 1},
                                {CKA_DECRYPT, &o->decrypts, 1},
                                {CKA_DERIVE, &o->derives, 1},
                                {CKA_UNWRAP, &no, 1},
                                {CKA_SIGN_RECOVER, &no, 1},
                                {CKA_EXTRACTABLE, &o->is_extractable, 1}};
  CK_OBJECT_HANDLE public_handle;
  CK_RV rv = C_GenerateKeyPair(session, &g->mechanism, public_key, ARRAYSIZE(public_key), private_key,
                               ARRAYSIZE(private_key), &public_handle, &o->handle);
  if (rv == CKR_OK && !is_stored) C_DestroyObject(session, public_handle);  // only other clients would use it
  return rv;
}

SECURITY_STATUS object_generate(struct object *object, const struct algorithm *algorithm, DWORD bits) {
  CK_ULONG modulus_bits = bits;
  BYTE curve[16], *end = curve;
  struct generation g = {
      object, {CKM_RSA_PKCS_KEY_PAIR_GEN, NULL, 0}, {CKA_MODULUS_BITS, &modulus_bits, sizeof modulus_bits}};
  if (!is_rsa(algorithm)) {
    g.mechanism.mechanism = CKM_EC_KEY_PAIR_GEN;
    g.size = (CK_ATTRIBUTE){CKA_EC_PARAMS, curve, i2d_ASN1_OBJECT(OBJ_nid2obj(algorithm->nid), &end)};
  }
  return pool_run(generate, &g);
}

static CK_RV destroy(CK_SESSION_HANDLE session, void *handle) {
  return C_DestroyObject(session, *(CK_OBJECT_HANDLE *)handle);
}

// A remaining public key does not occupy the name, so failures are only logged.
static void delete_public_key(const struct object *o) {
  CK_OBJECT_CLASS class = CKO_PUBLIC_KEY;
  CK_ATTRIBUTE template[] = {{CKA_CLASS, &class, sizeof class},
                             {CKA_LABEL, (void *)o->label, o->label_size},
                             {CKA_ID, (void *)o->id, o->id_size}};
  struct found *found;
  if (find(template, ARRAYSIZE(template), &found) != ERROR_SUCCESS) return;
  for (size_t i = 0; i < found->count; i++) {
    struct object other;
    if (object_read(found->handles[i], &other) == ERROR_SUCCESS &&
        memcmp(other.public_key, o->public_key, sizeof o->public_key) == 0)
      pool_run(destroy, &other.handle);
  }
  free(found);
}

SECURITY_STATUS object_delete(const struct object *object) {
  TRY(pool_run(destroy, (void *)&object->handle));
  if (object->label_size > 0) delete_public_key(object);
  return ERROR_SUCCESS;
}
