// Verdicts are the HSM's replies to Prepare. They say whether an operation is allowed. Caching them saves C_SignInit a
// request. The HSM checks again at Perform. So an outdated verdict can only delay an error (from C_SignInit to C_Sign).
// It can never allow an operation.
//
// A verdict is identified by login, use, key and mechanism. For an IV or associated data, only the length is included,
// and whether the IV is all zero (which makes the HSM generate one). Their values differ in every call and do not
// change the verdict.
// A verdict is dropped when the login or the cluster's epoch changes, when this library changes the key, and when the
// HSM refuses the operation. Verdicts for session objects are also dropped when a session ends or another HSM becomes
// home.
// The cache has 2,048 entries. A new verdict replaces an old one with the same hash.
#ifndef STRONGROOM_VERDICT_H
#define STRONGROOM_VERDICT_H

#include <pthread.h>

#include "base/protocol.g.h"

enum { SR_VERDICTS = 2048 };

struct sr_verdict_key {
  uint64_t login, epoch, home, use, key, number, shape, iv_size, iv_is_zero, has_aad, bits, hash, mgf, length;
};

struct sr_verdict_entry {
  struct sr_verdict_key key;
  sr_prepare_reply verdict;
  bool used;
};

struct sr_verdicts {
  pthread_mutex_t lock;  // guards the entries; held only to compare and copy
  struct sr_verdict_entry *entries;
  bool on_session_objects;  // whether any entry may concern a session object
};

bool sr_verdicts_init(struct sr_verdicts *verdicts);
void sr_verdicts_free(struct sr_verdicts *verdicts);

// Whether the data of an operation has caused this refusal. Then the verdict is still right, and each HSM would refuse.
bool sr_is_about_data(uint64_t rv);
// Whether the handle belongs to a session object. Session objects exist only in the home HSM.
bool sr_is_session_object(uint64_t object);
// `home`: the cluster's home count.
struct sr_verdict_key sr_verdict_key_of(uint64_t login, uint64_t epoch, uint64_t home, uint64_t use, uint64_t key,
                                        const sr_mechanism *mechanism);
bool sr_verdicts_find(struct sr_verdicts *verdicts, const struct sr_verdict_key *key, sr_prepare_reply *out);
void sr_verdicts_keep(struct sr_verdicts *verdicts, const struct sr_verdict_key *key, const sr_prepare_reply *verdict);
// Drops all verdicts for an object.
void sr_verdicts_drop(struct sr_verdicts *verdicts, uint64_t object);
// Drops all verdicts for session objects. A session that ends also ends its objects, but only the HSM knows which ones.
void sr_verdicts_drop_session_objects(struct sr_verdicts *verdicts);

#endif
