// Sessions. A handle contains an index into the table and the session's number. So finding a session needs no search
// and no lock of the table, and the handle of a closed session is not valid again. With 32 bits, it can return after
// 131,071 other sessions.
#ifndef STRONGROOM_SESSION_H
#define STRONGROOM_SESSION_H

#include <pthread.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stdint.h>

#include "cluster/cluster.h"
#include "pkcs11.h"
#include "session/handles.h"
#include "session/operation.h"
#include "session/prefetch.h"

enum { SR_MAX_SESSIONS = 16384, SR_SESSION_BITS = 14, SR_OWN_OBJECTS = 16 };

// An active search. The template is kept for the pages after the first one.
struct sr_find {
  bool active;
  sr_arena arena;
  const sr_attribute *items;
  size_t item_count;
  uint64_t *handles;  // one page of handles
  size_t next, count;
  uint64_t after;
  bool more;
};

struct sr_session {
  // Held during each C_ function on the session, so a session has only one request in flight.
  pthread_mutex_t lock;
  uint64_t number;  // 0: the entry is free. Never used twice.
  uint64_t id;      // in the protocol: number * 2 + (read-write)
  struct sr_cluster *cluster;
  struct sr_caller caller;
  bool read_write;
  unsigned index;
  unsigned next_free;
  struct sr_find find;
  bool has_listed_before_login;  // it has listed all public keys without a login
  struct sr_prefetch prefetch;
  struct sr_own_handles handles;
  // The session objects that it has created and not destroyed. They keep the instance at its home.
  uint64_t objects[SR_OWN_OBJECTS];
  unsigned object_count;
  bool is_bound;  // the home has further state of this session, which is not listed here
  uint64_t home;  // the cluster's home count for the three fields above
  struct sr_operation operations[SR_OPERATIONS];
  uint64_t last_use;  // the use of the operation that was started last, whether ended or not
  // The key of the last operation of each use, whether ended or not. Written under the lock, but read without it, so
  // that C_DestroyObject locks only sessions that may have an operation with the key.
  _Atomic uint64_t last_keys[SR_OPERATIONS];
};

struct sr_session_table {
  pthread_mutex_t lock;                                  // guards the free list and the creation of entries
  _Atomic(struct sr_session *) places[SR_MAX_SESSIONS];  // created when first needed, freed with the instance
  unsigned made;
  unsigned first_free;  // index + 1; 0: none
  _Atomic uint64_t last_number;
};

void sr_sessions_init(struct sr_session_table *table);
void sr_sessions_free(struct sr_session_table *table);

// Returns a new, locked session. Returns NULL if there are too many, or not enough memory.
struct sr_session *sr_session_new(struct sr_session_table *table, struct sr_cluster *cluster, bool read_write);
// Ends a locked session: clears it, unlocks it, and makes its entry free.
void sr_session_end(struct sr_session_table *table, struct sr_session *session);
CK_SESSION_HANDLE sr_session_handle(const struct sr_session *session);

// Returns the locked session, or NULL.
struct sr_session *sr_session_find(struct sr_session_table *table, CK_SESSION_HANDLE handle);
// Records whether the session still has state at the home, and unlocks it.
void sr_session_unlock(struct sr_session *session);

// Gives the handle of an object that this session has created to the application.
CK_RV sr_session_give_new(struct sr_session *session, uint64_t object, CK_OBJECT_HANDLE *handle);
void sr_session_destroyed(struct sr_session *session, uint64_t object);
// Keeps the instance at its home until the session ends.
void sr_session_bind(struct sr_session *session);

// Locks the session at this index if it exists and belongs to the cluster. If `cluster` is NULL, any session is
// accepted.
struct sr_session *sr_session_at(struct sr_session_table *table, unsigned index, const struct sr_cluster *cluster);

void sr_find_end(struct sr_find *find);

#endif
