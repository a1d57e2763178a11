#include "session/handles.h"

#include <openssl/lhash.h>
#include <pthread.h>
#include <stdlib.h>

#include "base/log.h"
#include "cluster/verdict.h"

// Substitutes are positive as signed numbers. Smaller handles need none.
enum { IS_NEEDED = sizeof(CK_OBJECT_HANDLE) < sizeof(uint64_t), FIRST = 1 << 30 };

struct sr_substitute {
  uint64_t object;
  CK_OBJECT_HANDLE handle;
  struct sr_substitute *next, **place;  // in its creator's list; `place` is the pointer that points to this entry
};

// Only Windows uses this, so it need not be safe for fork. The lock also guards the sessions' lists.
static struct {
  pthread_mutex_t lock;
  OPENSSL_LHASH *by_object, *by_handle;
  uint32_t given;
} table = {.lock = PTHREAD_MUTEX_INITIALIZER};

static uint64_t object_of(const void *entry) { return ((const struct sr_substitute *)entry)->object; }
static unsigned long hash_object(const void *entry) { return (unsigned long)object_of(entry); }
static unsigned long handle_of(const void *entry) { return ((const struct sr_substitute *)entry)->handle; }
static int objects_differ(const void *a, const void *b) { return object_of(a) != object_of(b); }
static int handles_differ(const void *a, const void *b) { return handle_of(a) != handle_of(b); }

static struct sr_substitute *find(OPENSSL_LHASH *index, struct sr_substitute wanted) {
  return index == NULL ? NULL : OPENSSL_LH_retrieve(index, &wanted);
}

static void drop(struct sr_substitute *entry) {
  OPENSSL_LH_delete(table.by_object, entry);
  OPENSSL_LH_delete(table.by_handle, entry);
  if (entry->place != NULL) *entry->place = entry->next;
  if (entry->next != NULL) entry->next->place = entry->place;
  free(entry);
}

// A substitute is used again only after 2^30 others.
static struct sr_substitute *add(uint64_t object) {
  if (table.by_object == NULL) table.by_object = OPENSSL_LH_new(hash_object, objects_differ);
  if (table.by_handle == NULL) table.by_handle = OPENSSL_LH_new(handle_of, handles_differ);
  struct sr_substitute *entry = table.by_object != NULL && table.by_handle != NULL ? calloc(1, sizeof *entry) : NULL;
  if (entry == NULL) return NULL;
  entry->object = object;
  do entry->handle = FIRST + table.given++ % FIRST;
  while (find(table.by_handle, *entry) != NULL);
  OPENSSL_LH_insert(table.by_object, entry);
  OPENSSL_LH_insert(table.by_handle, entry);
  if (!OPENSSL_LH_error(table.by_object) && !OPENSSL_LH_error(table.by_handle)) return entry;
  drop(entry);
  return NULL;
}

uint64_t sr_handle_read(CK_OBJECT_HANDLE handle) {
  if (!IS_NEEDED || handle < FIRST) return handle;
  pthread_mutex_lock(&table.lock);
  const struct sr_substitute *entry = find(table.by_handle, (struct sr_substitute){.handle = handle});
  uint64_t object = entry != NULL ? entry->object : handle;
  pthread_mutex_unlock(&table.lock);
  return object;
}

CK_RV sr_handle_give(struct sr_own_handles *creator, uint64_t object, CK_OBJECT_HANDLE *handle) {
  if (!IS_NEEDED || object < FIRST) {
    *handle = (CK_OBJECT_HANDLE)object;
    return CKR_OK;
  }
  pthread_mutex_lock(&table.lock);
  struct sr_substitute *entry = find(table.by_object, (struct sr_substitute){.object = object});
  if (entry == NULL) entry = add(object);
  if (entry != NULL) *handle = entry->handle;
  if (entry != NULL && entry->place == NULL && creator != NULL && sr_is_session_object(object)) {
    if ((entry->next = creator->first) != NULL) entry->next->place = &entry->next;
    entry->place = &creator->first;
    creator->first = entry;
  }
  pthread_mutex_unlock(&table.lock);
  return entry != NULL ? CKR_OK : sr_refuse(CKR_HOST_MEMORY, "out of memory");
}

// A token object may still exist in a restored copy of its cluster, with the same handle.
void sr_handle_forget(uint64_t object) {
  if (!IS_NEEDED || !sr_is_session_object(object)) return;
  pthread_mutex_lock(&table.lock);
  struct sr_substitute *entry = find(table.by_object, (struct sr_substitute){.object = object});
  if (entry != NULL) drop(entry);
  pthread_mutex_unlock(&table.lock);
}

void sr_handles_forget(struct sr_own_handles *own) {
  if (!IS_NEEDED) return;
  pthread_mutex_lock(&table.lock);
  while (own->first != NULL) drop(own->first);
  pthread_mutex_unlock(&table.lock);
}
