// Objects (PKCS#11 3.2, section 5.7).
#include <stdlib.h>
#include <string.h>

#include "api/instance.h"
#include "base/log.h"
#include "base/system.h"
#include "cluster/exchange.h"
#include "session/attributes.h"
#include "strongroom_vendor.h"

enum { FIRST_PAGE = 256, PAGE = 4096 };  // number of handles in one FindObjects request
enum { MAX_USER = 64 };

CK_RV C_CreateObject(CK_SESSION_HANDLE hSession, CK_ATTRIBUTE_PTR pTemplate, CK_ULONG ulCount,
                     CK_OBJECT_HANDLE_PTR phObject) {
  struct sr_session *s;
  CK_RV rv = sr_enter_session(__func__, hSession, &s);
  if (rv != CKR_OK) return rv;
  if (phObject == NULL) return sr_leave_session(s, sr_refuse(CKR_ARGUMENTS_BAD, "phObject is NULL"));
  struct sr_call call;
  sr_arena arena = {0};
  sr_create_object_request request = {.session = s->id,
                                      .creation = sr_cluster_next_creation(s->cluster),
                                      .template = {.count = ulCount, .present = true}};
  sr_create_object_reply reply;
  rv = sr_template_read_new(s->cluster->config, pTemplate, &arena, &request.template.items, &request.template.count);
  if (rv == CKR_OK) {
    rv = sr_exchange_create_object(&s->caller, &call, &request, &reply);
    if (rv == CKR_OK) rv = sr_session_give_new(s, reply.handle, phObject);
    sr_call_end(&call);
  }
  sr_arena_free(&arena);
  return sr_leave_session(s, rv);
}

CK_RV C_CopyObject(CK_SESSION_HANDLE hSession, CK_OBJECT_HANDLE hObject, CK_ATTRIBUTE_PTR pTemplate, CK_ULONG ulCount,
                   CK_OBJECT_HANDLE_PTR phNewObject) {
  struct sr_session *s;
  CK_RV rv = sr_enter_session(__func__, hSession, &s);
  if (rv != CKR_OK) return rv;
  if (phNewObject == NULL) return sr_leave_session(s, sr_refuse(CKR_ARGUMENTS_BAD, "phNewObject is NULL"));
  struct sr_call call;
  sr_arena arena = {0};
  sr_copy_object_request request = {.session = s->id,
                                    .creation = sr_cluster_next_creation(s->cluster),
                                    .handle = sr_handle_read(hObject),
                                    .template = {.count = ulCount, .present = true}};
  sr_copy_object_reply reply;
  rv = sr_template_read(pTemplate, ulCount, &arena, &request.template.items);
  if (rv == CKR_OK) {
    rv = sr_exchange_copy_object(&s->caller, &call, &request, &reply);
    if (rv == CKR_OK) rv = sr_session_give_new(s, reply.handle, phNewObject);
    sr_call_end(&call);
  }
  sr_arena_free(&arena);
  return sr_leave_session(s, rv);
}

static bool may_use(const struct sr_session *s, uint64_t key) {
  for (unsigned use = 0; use < SR_OPERATIONS; use++)
    if (atomic_load_explicit(&s->last_keys[use], memory_order_relaxed) == key) return true;
  return false;
}

// The HSM keeps a destroyed key for the operations that are open there. So begin this process's operations with the key
// in the HSM before the key is destroyed. Only one session is locked at a time: two threads that both destroy keys
// could otherwise wait for each other.
static CK_RV begin_operations_with(const char *function, CK_SESSION_HANDLE handle, uint64_t key) {
  struct sr_session *s;
  CK_RV rv = sr_enter_session(function, handle, &s);
  if (rv != CKR_OK) return rv;
  struct sr_cluster *cluster = s->cluster;
  pthread_mutex_unlock(&s->lock);
  struct sr_session_table *table = &sr_instance_of(cluster)->sessions;
  for (unsigned i = 0; i < SR_MAX_SESSIONS && (s = atomic_load(&table->places[i])) != NULL; i++) {
    if (!may_use(s, key) || (s = sr_session_at(table, i, cluster)) == NULL) continue;
    sr_operation_begin_early(s, key);
    sr_session_unlock(s);
  }
  sr_instance_leave();
  return CKR_OK;
}

// Call this even after an error, because the change may have been made.
static void forget_cached(struct sr_cluster *cluster, uint64_t object) {
  sr_verdicts_drop(&cluster->verdicts, object);
  if (!sr_is_session_object(object)) cluster->change_count++;
}

CK_RV C_DestroyObject(CK_SESSION_HANDLE hSession, CK_OBJECT_HANDLE hObject) {
  struct sr_session *s;
  CK_RV rv = begin_operations_with(__func__, hSession, sr_handle_read(hObject));
  if (rv == CKR_OK) rv = sr_enter_session(__func__, hSession, &s);
  if (rv != CKR_OK) return rv;
  struct sr_call call;
  sr_destroy_object_request request = {
      .session = s->id, .creation = sr_cluster_next_creation(s->cluster), .handle = sr_handle_read(hObject)};
  sr_destroy_object_reply reply;
  rv = sr_exchange_destroy_object(&s->caller, &call, &request, &reply);
  sr_call_end(&call);
  if (rv == CKR_OK) sr_session_destroyed(s, request.handle);
  forget_cached(s->cluster, request.handle);
  return sr_leave_session(s, rv);
}

CK_RV C_GetObjectSize(CK_SESSION_HANDLE hSession, CK_OBJECT_HANDLE hObject, CK_ULONG_PTR pulSize) {
  struct sr_session *s;
  CK_RV rv = sr_enter_session(__func__, hSession, &s);
  if (rv != CKR_OK) return rv;
  if (pulSize == NULL) return sr_leave_session(s, sr_refuse(CKR_ARGUMENTS_BAD, "pulSize is NULL"));
  struct sr_call call;
  sr_get_object_size_request request = {.session = s->id, .handle = sr_handle_read(hObject)};
  sr_get_object_size_reply reply;
  rv = sr_exchange_get_object_size(&s->caller, &call, &request, &reply);
  if (rv == CKR_OK) *pulSize = reply.size;
  sr_call_end(&call);
  return sr_leave_session(s, rv);
}

CK_RV C_GetAttributeValue(CK_SESSION_HANDLE hSession, CK_OBJECT_HANDLE hObject, CK_ATTRIBUTE_PTR pTemplate,
                          CK_ULONG ulCount) {
  struct sr_session *s;
  CK_RV rv = sr_enter_session(__func__, hSession, &s);
  if (rv != CKR_OK) return rv;
  if (pTemplate == NULL && ulCount > 0) return sr_leave_session(s, sr_refuse(CKR_ARGUMENTS_BAD, "pTemplate is NULL"));
  if (ulCount > SR_MAX_ATTRIBUTES)
    return sr_leave_session(s, sr_refuse(CKR_TEMPLATE_INCONSISTENT, "a template has at most 128 attributes"));
  return sr_leave_session(s, sr_prefetch_read(&s->prefetch, &s->caller, sr_handle_read(hObject), pTemplate, ulCount));
}

CK_RV C_SetAttributeValue(CK_SESSION_HANDLE hSession, CK_OBJECT_HANDLE hObject, CK_ATTRIBUTE_PTR pTemplate,
                          CK_ULONG ulCount) {
  struct sr_session *s;
  CK_RV rv = sr_enter_session(__func__, hSession, &s);
  if (rv != CKR_OK) return rv;
  struct sr_call call;
  sr_arena arena = {0};
  sr_set_attributes_request request = {
      .session = s->id, .handle = sr_handle_read(hObject), .template = {.count = ulCount, .present = true}};
  sr_set_attributes_reply reply;
  rv = sr_template_read(pTemplate, ulCount, &arena, &request.template.items);
  if (rv == CKR_OK) {
    rv = sr_exchange_set_attributes(&s->caller, &call, &request, &reply);
    sr_call_end(&call);
  }
  sr_arena_free(&arena);
  forget_cached(s->cluster, request.handle);
  return sr_leave_session(s, rv);
}

// A search for a key type also finds that type if the configuration hides it.
static bool names_key_type(const struct sr_find *f) {
  for (size_t i = 0; i < f->item_count; i++)
    if (f->items[i].type == CKA_KEY_TYPE) return true;
  return false;
}

static CK_RV fetch_page(struct sr_session *s, uint64_t limit) {
  struct sr_find *f = &s->find;
  bool is_first = f->after == 0;
  const struct sr_cluster_config *config = s->cluster->config;
  struct sr_call call;
  sr_find_objects_request request = {.session = s->id,
                                     .template = {.items = f->items, .count = f->item_count, .present = true},
                                     .after = f->after,
                                     .limit = limit,
                                     .key_types = {.present = true}};
  if (config->key_type_count > 0 && !names_key_type(f)) {
    request.key_types.items = config->key_types;
    request.key_types.count = config->key_type_count;
  }
  sr_find_objects_reply reply;
  CK_RV rv = sr_exchange_find_objects(&s->caller, &call, &request, &reply);
  if (rv == CKR_OK) {
    size_t count = reply.handles.count;
    uint64_t *handles = malloc((count + 1) * sizeof *handles);
    if (handles == NULL) {
      rv = sr_refuse(CKR_HOST_MEMORY, "out of memory");
    } else {
      memcpy(handles, reply.handles.items, count * sizeof *handles);
      free(f->handles);
      f->handles = handles;
      f->count = count;
      f->next = 0;
      f->more = reply.more && count > 0;
      if (count > 0) f->after = handles[count - 1];
      sr_prefetch_found(&s->prefetch, handles, count, is_first);
    }
  }
  sr_call_end(&call);
  return rv;
}

static bool has_class(const struct sr_find *f, uint64_t wanted) {
  for (size_t i = 0; i < f->item_count; i++) {
    const sr_bytes *value = &f->items[i].value;
    if (f->items[i].type == CKA_CLASS && value->size == sizeof wanted)
      return memcmp(value->data, &wanted, sizeof wanted) == 0;
  }
  return false;
}

// Copies the user's name from the configured PIN, user:password. Returns its length, or 0 if there is none.
static size_t read_configured_user(uint8_t name[MAX_USER]) {
  char room[256];
  const char *pin = sr_environment("STRONGROOM_PIN", room, sizeof room);
  if (pin == NULL || pin[0] == '\0') pin = sr_environment("CLOUDHSM_PIN", room, sizeof room);
  const char *colon = pin != NULL ? strchr(pin, ':') : NULL;
  size_t length = colon != NULL && colon - pin <= MAX_USER ? (size_t)(colon - pin) : 0;
  if (length > 0) memcpy(name, pin, length);
  sr_wipe(room, sizeof room);
  return length;
}

// Programs such as ssh-keygen take each listed public key and certificate for the user's. They list before the login,
// and again after it if they have found nothing. Appends CKA_SR_FOR_USER to both searches.
static CK_RV limit_to_user(struct sr_session *s) {
  struct sr_find *f = &s->find;
  bool is_logged_in = sr_cluster_is_logged_in(s->cluster);
  bool lists_keys = f->item_count == 1 && has_class(f, CKO_PUBLIC_KEY);
  bool lists_certificates = f->item_count == 1 && has_class(f, CKO_CERTIFICATE);
  if (!is_logged_in && lists_keys) s->has_listed_before_login = true;
  uint8_t name[MAX_USER] = {0};
  size_t length = is_logged_in ? 0 : read_configured_user(name);
  bool is_limited = is_logged_in ? s->has_listed_before_login && (lists_keys || lists_certificates) : length > 0;
  if (!is_limited || f->item_count == SR_MAX_ATTRIBUTES) return CKR_OK;
  sr_attribute *items = sr_arena_take(&f->arena, (f->item_count + 1) * sizeof *items);
  uint8_t *value = sr_arena_take(&f->arena, sizeof name);
  if (items == NULL || value == NULL) return sr_refuse(CKR_HOST_MEMORY, "out of memory");
  memcpy(items, f->items, f->item_count * sizeof *items);
  memcpy(value, name, sizeof name);
  items[f->item_count++] = (sr_attribute){.type = CKA_SR_FOR_USER, .value = {value, length, true}};
  f->items = items;
  return CKR_OK;
}

// Fetches the first page immediately, so that C_FindObjectsInit returns errors in the template.
CK_RV C_FindObjectsInit(CK_SESSION_HANDLE hSession, CK_ATTRIBUTE_PTR pTemplate, CK_ULONG ulCount) {
  struct sr_session *s;
  CK_RV rv = sr_enter_session(__func__, hSession, &s);
  if (rv != CKR_OK) return rv;
  if (s->find.active)
    return sr_leave_session(s, sr_refuse(CKR_OPERATION_ACTIVE, "the session already has an active search"));
  rv = sr_template_copy(pTemplate, ulCount, &s->find.arena, &s->find.items);
  s->find.item_count = ulCount;
  if (rv == CKR_OK) rv = limit_to_user(s);
  if (rv == CKR_OK) rv = fetch_page(s, FIRST_PAGE);
  if (rv == CKR_ATTRIBUTE_TYPE_INVALID && s->find.item_count > ulCount) {
    s->find.item_count = ulCount;  // HSMs of 0.11.0 refuse CKA_SR_FOR_USER
    rv = fetch_page(s, FIRST_PAGE);
  }
  if (rv == CKR_OK) s->find.active = true;
  else sr_find_end(&s->find);
  return sr_leave_session(s, rv);
}

CK_RV C_FindObjects(CK_SESSION_HANDLE hSession, CK_OBJECT_HANDLE_PTR phObject, CK_ULONG ulMaxObjectCount,
                    CK_ULONG_PTR pulObjectCount) {
  struct sr_session *s;
  CK_RV rv = sr_enter_session(__func__, hSession, &s);
  if (rv != CKR_OK) return rv;
  struct sr_find *f = &s->find;
  if (!f->active) return sr_leave_session(s, sr_refuse(CKR_OPERATION_NOT_INITIALIZED, "the session has no search"));
  if (pulObjectCount == NULL) return sr_leave_session(s, sr_refuse(CKR_ARGUMENTS_BAD, "pulObjectCount is NULL"));
  CK_ULONG given = 0;
  if (phObject == NULL) {
    // AWS's sample first requests the number of objects in this way, and then fetches them.
    if (f->next == f->count && f->more) rv = fetch_page(s, PAGE);
    CK_ULONG left = f->count - f->next;
    if (rv == CKR_OK) *pulObjectCount = left < ulMaxObjectCount ? left : ulMaxObjectCount;
    return sr_leave_session(s, rv);
  }
  while (rv == CKR_OK && given < ulMaxObjectCount) {
    if (f->next < f->count) rv = sr_handle_give(NULL, f->handles[f->next++], &phObject[given++]);
    else if (f->more) rv = fetch_page(s, PAGE);
    else break;
  }
  if (rv == CKR_OK) *pulObjectCount = given;
  return sr_leave_session(s, rv);
}

CK_RV C_FindObjectsFinal(CK_SESSION_HANDLE hSession) {
  struct sr_session *s;
  CK_RV rv = sr_enter_session(__func__, hSession, &s);
  if (rv != CKR_OK) return rv;
  if (!s->find.active)
    return sr_leave_session(s, sr_refuse(CKR_OPERATION_NOT_INITIALIZED, "the session has no search"));
  sr_find_end(&s->find);
  return sr_leave_session(s, CKR_OK);
}
