#include "names.h"

#include <openssl/rand.h>

#include "turn.h"

enum { MAX_NAMESAKES = 16, RANDOM_ID_SIZE = 16, SEARCHES = 8 };

// All private keys with one label.
struct namesakes {
  size_t count;
  struct object keys[MAX_NAMESAKES];
};

static SECURITY_STATUS refuse_ambiguous(const struct object *o) {
  return REFUSE(NTE_KEYSET_ENTRY_BAD,
                "several private keys have the label %.*s. Rename or delete all but one with cloudhsm-cli",
                (int)o->label_size, o->label);
}

// Searches again if a key is deleted before it is read.
static SECURITY_STATUS read_namesakes(const struct object *like, struct namesakes *all) {
  if (all == NULL) return NTE_NO_MEMORY;
  for (int i = 0; i < SEARCHES; i++) {
    struct found *found;
    TRY(objects_find(like, &found));
    SECURITY_STATUS status = found->count > MAX_NAMESAKES ? refuse_ambiguous(like) : ERROR_SUCCESS;
    for (all->count = 0; status == ERROR_SUCCESS && all->count < found->count; all->count++)
      status = object_read(found->handles[all->count], &all->keys[all->count]);
    free(found);
    if (status != NTE_BAD_KEYSET) return status;
  }
  return REFUSE(NTE_FAIL, "another program keeps replacing the key. Try again");
}

static bool is_successor(const struct object *key, const struct namesakes *all) {
  if (key->id_size != RANDOM_ID_SIZE + UNIQUE_ID_SIZE) return false;
  for (size_t i = 0; i < all->count; i++)
    if (memcmp(key->id + RANDOM_ID_SIZE, all->keys[i].unique_id, UNIQUE_ID_SIZE) == 0) return true;
  return false;
}

static SECURITY_STATUS choose(const struct namesakes *all, const struct object **current) {
  if (all->count == 0) return NTE_BAD_KEYSET;
  size_t candidates = 0;
  for (size_t i = 0; i < all->count; i++) {
    if (is_successor(&all->keys[i], all)) continue;
    *current = &all->keys[i];
    candidates++;
  }
  return candidates == 1 ? ERROR_SUCCESS : refuse_ambiguous(&all->keys[0]);
}

SECURITY_STATUS name_open(struct object *object) {
  struct namesakes *all = malloc(sizeof *all);
  const struct object *current = NULL;
  SECURITY_STATUS status = read_namesakes(object, all);
  if (status == ERROR_SUCCESS) status = choose(all, &current);
  if (status == ERROR_SUCCESS) *object = *current;
  free(all);
  return status;
}

static SECURITY_STATUS check_at_most(const struct object *object, size_t most) {
  struct found *found;
  TRY(objects_find(object, &found));
  size_t count = found->count;
  free(found);
  return count > most ? NTE_EXISTS : ERROR_SUCCESS;
}

SECURITY_STATUS name_check_free(const struct object *object) { return check_at_most(object, 0); }

static SECURITY_STATUS generate(struct object *object, const struct algorithm *algorithm, DWORD bits,
                                const struct object *old) {
  if (RAND_bytes(object->id, RANDOM_ID_SIZE) != 1) return NTE_FAIL;
  if (old != NULL) memcpy(object->id + RANDOM_ID_SIZE, old->unique_id, UNIQUE_ID_SIZE);
  object->id_size = RANDOM_ID_SIZE + (old != NULL ? UNIQUE_ID_SIZE : 0);
  TRY(object_generate(object, algorithm, bits));
  return object_read(object->handle, object);
}

static SECURITY_STATUS create_first(struct object *object, const struct algorithm *algorithm, DWORD bits) {
  TRY(generate(object, algorithm, bits, NULL));
  SECURITY_STATUS status = check_at_most(object, 1);
  if (status == NTE_EXISTS) object_delete(object);  // another machine has taken the name meanwhile
  return status;
}

static SECURITY_STATUS delete_if_present(const struct object *key) {
  SECURITY_STATUS status = object_delete(key);
  return status == NTE_BAD_KEYSET ? ERROR_SUCCESS : status;
}

// Successors from interrupted attempts are deleted first. Otherwise they would compete for the name.
static SECURITY_STATUS delete_all(const struct namesakes *all, const struct object *current) {
  for (size_t i = 0; i < all->count; i++)
    if (&all->keys[i] != current) TRY(delete_if_present(&all->keys[i]));
  return delete_if_present(current);
}

// Deletes only keys that are older than the new one. If two machines overwrite at once, both new keys can remain.
static SECURITY_STATUS replace(struct object *object, const struct algorithm *algorithm, DWORD bits,
                               const struct namesakes *old) {
  const struct object *current = NULL;
  TRY(choose(old, &current));
  TRY(generate(object, algorithm, bits, current));
  SECURITY_STATUS status = delete_all(old, current);
  struct object named = *object;
  // The new key must remain unless the old one certainly does. An HSM that did not answer may still delete it.
  bool is_refused = status != ERROR_SUCCESS && status != NTE_DEVICE_NOT_READY;
  if (is_refused && object_read(current->handle, &named) == ERROR_SUCCESS) object_delete(object);
  TRY(status);
  TRY(name_open(&named));
  return memcmp(named.unique_id, object->unique_id, UNIQUE_ID_SIZE) == 0 ? ERROR_SUCCESS : NTE_EXISTS;
}

SECURITY_STATUS name_create(struct object *object, const struct algorithm *algorithm, DWORD bits, bool overwrites) {
  struct namesakes *old = malloc(sizeof *old);
  HANDLE turn = turn_take(L"create");
  SECURITY_STATUS status = read_namesakes(object, old);
  if (status == ERROR_SUCCESS) {
    if (old->count == 0) status = create_first(object, algorithm, bits);
    else status = overwrites ? replace(object, algorithm, bits, old) : NTE_EXISTS;
  }
  turn_end(turn);
  free(old);
  return status;
}

SECURITY_STATUS name_delete(const struct object *object) {
  struct namesakes *all = malloc(sizeof *all);
  const struct object *current = NULL;
  HANDLE turn = turn_take(L"create");
  bool has_successors = read_namesakes(object, all) == ERROR_SUCCESS && all->count > 1 &&
                        choose(all, &current) == ERROR_SUCCESS && current->handle == object->handle;
  SECURITY_STATUS status = has_successors ? delete_all(all, current) : object_delete(object);
  turn_end(turn);
  free(all);
  return status;
}
