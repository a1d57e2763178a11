#include "session/session.h"

#include <limits.h>
#include <stdlib.h>
#include <string.h>

void sr_sessions_init(struct sr_session_table *table) {
  pthread_mutex_init(&table->lock, NULL);
  atomic_init(&table->last_number, 0);
}

static void clear(struct sr_session *s) {
  sr_find_end(&s->find);
  s->has_listed_before_login = false;
  sr_handles_forget(&s->handles);
  for (unsigned i = 0; i < SR_OPERATIONS; i++) sr_operation_end(&s->operations[i]);
  sr_prefetch_end(&s->prefetch);
  sr_caller_clear_state(&s->caller);
  s->object_count = 0;
  s->is_bound = false;
  s->number = s->id = 0;
  s->cluster = NULL;
}

void sr_sessions_free(struct sr_session_table *table) {
  for (unsigned i = 0; i < table->made; i++) {
    struct sr_session *s = atomic_load(&table->places[i]);
    clear(s);
    pthread_mutex_destroy(&s->lock);
    free(s);
  }
  pthread_mutex_destroy(&table->lock);
}

static struct sr_session *take_place(struct sr_session_table *table) {
  struct sr_session *s = NULL;
  pthread_mutex_lock(&table->lock);
  if (table->first_free != 0) {
    s = atomic_load(&table->places[table->first_free - 1]);
    table->first_free = s->next_free;
  } else if (table->made < SR_MAX_SESSIONS && (s = calloc(1, sizeof *s)) != NULL) {
    pthread_mutex_init(&s->lock, NULL);
    s->index = table->made;
    atomic_store(&table->places[table->made++], s);
  }
  pthread_mutex_unlock(&table->lock);
  return s;
}

struct sr_session *sr_session_new(struct sr_session_table *table, struct sr_cluster *cluster, bool read_write) {
  struct sr_session *s = take_place(table);
  if (s == NULL) return NULL;
  pthread_mutex_lock(&s->lock);
  s->number = atomic_fetch_add(&table->last_number, 1) + 1;
  s->id = s->number * 2 + read_write;
  s->cluster = cluster;
  s->caller = (struct sr_caller){.cluster = cluster, .session = s->id};
  s->read_write = read_write;
  return s;
}

void sr_session_end(struct sr_session_table *table, struct sr_session *s) {
  clear(s);
  pthread_mutex_unlock(&s->lock);
  pthread_mutex_lock(&table->lock);
  s->next_free = table->first_free;
  table->first_free = s->index + 1;
  pthread_mutex_unlock(&table->lock);
}

CK_SESSION_HANDLE sr_session_handle(const struct sr_session *s) {
  const uint64_t numbers = LONG_MAX >> SR_SESSION_BITS;
  return (CK_SESSION_HANDLE)(((s->number - 1) % numbers + 1) << SR_SESSION_BITS | s->index);
}

struct sr_session *sr_session_find(struct sr_session_table *table, CK_SESSION_HANDLE handle) {
  struct sr_session *s = atomic_load_explicit(&table->places[handle & (SR_MAX_SESSIONS - 1)], memory_order_acquire);
  if (s == NULL || handle >> SR_SESSION_BITS == 0) return NULL;
  pthread_mutex_lock(&s->lock);
  if (s->number != 0 && sr_session_handle(s) == handle) return s;
  pthread_mutex_unlock(&s->lock);
  return NULL;
}

static void forget_former_home(struct sr_session *s) {
  uint64_t home = sr_cluster_home(s->cluster);
  if (s->home == home) return;
  s->home = home;
  s->object_count = 0;
  s->is_bound = false;
}

// A key whose verdict can't be cached needs a login or approvals for this use, which only the home has.
static bool needs_home(const struct sr_operation *o) {
  return o->phase != SR_IDLE && (o->phase == SR_STREAMING || o->begun || !o->verdict.cacheable);
}

void sr_session_unlock(struct sr_session *s) {
  if (s->caller.has_state) {
    forget_former_home(s);
    bool has_state = s->object_count > 0 || s->is_bound;
    for (unsigned i = 0; i < SR_OPERATIONS; i++) has_state |= needs_home(&s->operations[i]);
    if (!has_state) sr_caller_clear_state(&s->caller);
  }
  pthread_mutex_unlock(&s->lock);
}

void sr_session_bind(struct sr_session *s) {
  forget_former_home(s);
  s->is_bound = true;
}

CK_RV sr_session_give_new(struct sr_session *s, uint64_t object, CK_OBJECT_HANDLE *handle) {
  forget_former_home(s);
  if (sr_is_session_object(object) && s->object_count < SR_OWN_OBJECTS) s->objects[s->object_count++] = object;
  else s->is_bound |= sr_is_session_object(object);
  return sr_handle_give(&s->handles, object, handle);
}

void sr_session_destroyed(struct sr_session *s, uint64_t object) {
  for (unsigned i = 0; i < s->object_count; i++)
    if (s->objects[i] == object) s->objects[i] = s->objects[--s->object_count];
  sr_handle_forget(object);
}

struct sr_session *sr_session_at(struct sr_session_table *table, unsigned index, const struct sr_cluster *cluster) {
  struct sr_session *s = atomic_load(&table->places[index]);
  if (s == NULL) return NULL;
  pthread_mutex_lock(&s->lock);
  if (s->number != 0 && (cluster == NULL || s->cluster == cluster)) return s;
  pthread_mutex_unlock(&s->lock);
  return NULL;
}

void sr_find_end(struct sr_find *find) {
  sr_arena_free(&find->arena);
  free(find->handles);
  *find = (struct sr_find){0};
}
