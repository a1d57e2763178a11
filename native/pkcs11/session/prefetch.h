// Programs read attributes one at a time, twice each, for one found object after the other. So the library requests the
// usual attributes of several objects at once, and caches them in the session.
//
// The cache serves no secret values and no session objects. It expires after the time that the HSM allows, at most
// revocation-within. A new search in the session, a changed object, a login and a logout also end it.
#ifndef STRONGROOM_PREFETCH_H
#define STRONGROOM_PREFETCH_H

#include "cluster/cluster.h"

enum { SR_MAX_ATTRIBUTES = 128, SR_RARE_TYPES = 32, SR_HELD_BLOCKS = 4 };

// All zero is an empty one.
struct sr_prefetch {
  struct sr_fetched *fetched;
  uint64_t *found;  // the handles of the session's last search, in ascending order
  size_t found_count;
  unsigned batch;                      // how many objects the next request names
  uint64_t rare_types[SR_RARE_TYPES];  // further types that the program has read
  unsigned rare_count;
  void *held_blocks[SR_HELD_BLOCKS];  // see protect_old_opensc
};

// Adds a page of a search. Without memory, only single objects are prefetched.
void sr_prefetch_found(struct sr_prefetch *prefetch, const uint64_t *handles, size_t count, bool is_first);
// Fills the template by the rules of C_GetAttributeValue. It has at most SR_MAX_ATTRIBUTES.
CK_RV sr_prefetch_read(struct sr_prefetch *prefetch, struct sr_caller *caller, uint64_t object, CK_ATTRIBUTE *template,
                       CK_ULONG count);
void sr_prefetch_end(struct sr_prefetch *prefetch);

#endif
