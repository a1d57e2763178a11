// The HSMs of a cluster, and the rules for choosing among them. They come from the configuration and from the cluster's
// own list. One of them is home: it has this instance's session objects and multi-part operations. Work that needs no
// such state can go to any HSM. All functions must be called under the cluster's lock. Times are from sr_now.
#ifndef STRONGROOM_HSMS_H
#define STRONGROOM_HSMS_H

#include <stdbool.h>
#include <stdint.h>

#include "base/config.h"
#include "base/protocol.g.h"
#include "base/system.h"

enum {
  SR_HOME_PATIENCE = 5000,  // milliseconds in which a home with state must fail before it is given up
  SR_CLOSED_SESSIONS = 32,  // so many closed sessions are reported with one call
};

struct sr_hsm {
  uint64_t number;  // identifies this entry; starts at 1 and is never used twice
  uint64_t bit;     // identifies it in sets of the present entries
  uint64_t rank;    // random; decides between HSMs that are equally good
  struct sr_hsm_address address;
  char id[33], zone[33];  // empty: not known yet
  bool configured;        // in the configuration file
  bool listed;            // in the cluster's list

  // Its health. An answer clears the first three.
  unsigned failures, absences;
  uint64_t lost_until;                // until then it is tried only if no other HSM answers
  uint64_t failing_since, failed_at;  // the first and the last of its recent failures
  bool has_ended;                     // its process is gone: the address refuses connections, or has another server
  uint64_t answered_at, probed_at;

  // Its speed, in nanoseconds.
  uint64_t round_trip;  // the shortest one; 0: not known yet
  uint64_t service;     // what each call in flight adds; a moving average
  uint64_t measured_at;
  unsigned in_flight;  // calls that any HSM could answer

  // Its links (pool.h).
  uint64_t generation;  // links of earlier generations get no more calls
  unsigned links;       // of this generation
  bool is_connecting;
  uint64_t next_link_at;  // no further link is opened before
  uint64_t connects, failed_connects;
  struct sr_address peer;  // of its newest link
  int connect_result;      // enum sr_io of the last one that failed
  char connect_error[192];

  // The HSM's knowledge of this instance.
  bool was_used;     // it has had calls or a ticket
  bool needs_reset;  // it may have sessions or a login that have ended
  // The sessions whose end it learns with the next calls. A call opens at most one session, so this list is never longer
  // than the number of sessions that were open at one time.
  uint64_t *closed;
  unsigned closed_count, closed_room;
};

struct sr_hsms {
  struct sr_hsm all[2 * SR_MAX_HSMS];
  unsigned count;
  unsigned configured, listed, only_listed;  // numbers of entries
  uint64_t home;                             // number of the home's entry; 0: no HSM was used yet
  uint64_t last_number;                      // number of the newest entry
  uint64_t random;
  const char *zone;  // the preferred zone; empty: no preference
};

// `random`: any number. It determines the ranks.
void sr_hsms_init(struct sr_hsms *hsms, const struct sr_cluster_config *config, uint64_t random);
void sr_hsms_end(struct sr_hsms *hsms);
// Applies the current content of the configuration file. Returns true if its HSMs have changed.
bool sr_hsms_configure(struct sr_hsms *hsms, const struct sr_hsm_address *addresses, unsigned count);
// Applies the cluster's current list.
void sr_hsms_list(struct sr_hsms *hsms, const sr_hsm_place *places, size_t count);
// Returns NULL if the HSM is no longer known. The two functions above make earlier results invalid.
struct sr_hsm *sr_hsms_find(struct sr_hsms *hsms, uint64_t number);

// These three return NULL if all candidates are in `tried`, a set of bits.
// The HSM that should be home. It answers, is in the cluster's list, and is in the preferred zone, as far as possible.
struct sr_hsm *sr_hsms_best(struct sr_hsms *hsms, uint64_t tried, uint64_t now);
// The home, unless it is lost. `has_state`: the instance has session objects or operations there.
struct sr_hsm *sr_hsms_for_home(struct sr_hsms *hsms, uint64_t tried, bool has_state, uint64_t now);
// The HSM that will probably answer first.
struct sr_hsm *sr_hsms_quickest(struct sr_hsms *hsms, uint64_t tried, uint64_t now);

// Whether this is a home with state that may only be busy. Leaving it would cost the session objects.
bool sr_hsms_must_keep(const struct sr_hsms *hsms, const struct sr_hsm *hsm, bool has_state, uint64_t now);
// Records a failure. The HSM is avoided for a while, longer each time.
void sr_hsm_lose(struct sr_hsm *hsm, uint64_t now);
void sr_hsm_answered(struct sr_hsm *hsm, uint64_t now);
// Records the nanoseconds of a call that had `ahead` calls before it. They are at least its round trip.
void sr_hsm_measure(struct sr_hsm *hsm, uint64_t took, unsigned ahead, uint64_t now);
// Returns false if there is not enough memory.
bool sr_hsm_note_closed(struct sr_hsm *hsm, uint64_t session);
// Gives no more calls to its present links. `resets`: the next link first ends all sessions and the login there.
void sr_hsm_retire(struct sr_hsm *hsm, bool resets);

#endif
