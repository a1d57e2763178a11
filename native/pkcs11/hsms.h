// The HSMs of a cluster: those in the configuration, and those in the cluster's own list. One of them is home. It has
// this instance's session objects and multi-part operations, and all connections go there until it fails. All functions
// here must be called under the cluster's lock.
#ifndef STRONGROOM_HSMS_H
#define STRONGROOM_HSMS_H

#include <stdbool.h>
#include <stdint.h>

#include "config.h"
#include "protocol.g.h"

struct sr_hsm {
  uint64_t number;  // identifies this entry; starts at 1 and is never used twice
  struct sr_hsm_address address;
  char id[33], zone[33];  // empty: not known yet
  bool configured;        // in the configuration file
  bool listed;            // in the cluster's list
  bool is_used;           // it was home when the last connection was opened
  bool was_used;          // a former home; it may still have this instance's sessions and login
  uint64_t lost_until;    // until this time, sr_now(), it is tried only if no other HSM answers; 0: not lost
  unsigned losses;        // in a row
};

struct sr_hsms {
  struct sr_hsm all[2 * SR_MAX_HSMS];
  unsigned count;
  uint64_t home;         // number of the home's entry
  uint64_t last_number;  // number of the newest entry
  uint64_t random;       // changes with each choice
  const char *zone;      // the preferred zone; empty: no preference
};

// `random`: any number. It determines which HSM becomes home.
void sr_hsms_init(struct sr_hsms *hsms, const struct sr_cluster_config *config, uint64_t random);

// Applies the current content of the configuration file. Returns true if its HSMs have changed.
bool sr_hsms_configure(struct sr_hsms *hsms, const struct sr_hsm_address *addresses, unsigned count, uint64_t now);

// Applies the cluster's current list. If it does not contain the home, another HSM becomes home.
void sr_hsms_list(struct sr_hsms *hsms, const sr_hsm_place *places, size_t count, uint64_t now);

// Called after the first list, before any other request. Chooses the home again if the file contains only a part of the
// cluster, because then clients were not evenly distributed, or if the home is not in the preferred zone.
void sr_hsms_settle(struct sr_hsms *hsms, uint64_t now);

// Returns NULL if the HSM is no longer known.
struct sr_hsm *sr_hsms_find(struct sr_hsms *hsms, uint64_t number);

// Whether there is another HSM that is not lost.
bool sr_hsms_has_other(const struct sr_hsms *hsms, uint64_t number, uint64_t now);

// Returns the HSM to connect to next: the home, else the best one that was not tried. NULL if all were tried.
struct sr_hsm *sr_hsms_next(struct sr_hsms *hsms, const uint64_t *tried, unsigned tried_count, uint64_t now);

// Marks an HSM as lost. It is avoided for a while, longer each time. If it was home, another HSM becomes home.
void sr_hsms_lose(struct sr_hsms *hsms, uint64_t number, uint64_t now);

// Records that a connection to this HSM was opened. Returns false if it is not home, because the home was not tried and
// is not lost.
bool sr_hsms_reached(struct sr_hsms *hsms, uint64_t number, bool home_was_tried, uint64_t now);

#endif
