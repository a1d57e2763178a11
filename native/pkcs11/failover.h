// Decides when to change from a failed HSM to another one.
//
// All links go to the home HSM. It is given up if a connection to it fails. It is also given up if a leader has waited
// SR_SILENCE for a reply, then sent a Hello on a new connection and got no answer, while another HSM answers. An HSM
// that is only slow answers the Hello, so a long operation is no reason to leave it. The leaders of the other links
// notice the change at their next tick, and idle links before their next call. The only HSM of a cluster is never given
// up.
//
// On a busy machine all HSMs are slow, and changing to another one would not help. So an HSM may take several times as
// long for a Hello as the slowest recent one.
#ifndef STRONGROOM_FAILOVER_H
#define STRONGROOM_FAILOVER_H

#include "cluster.h"

enum {
  SR_SILENCE = 200,  // milliseconds without data from an HSM before it is checked
};

// These two functions surround each change of the cluster's `hsms`. The first one locks and returns the home. The
// second one unlocks and returns whether another HSM is home now.
uint64_t sr_lock_hsms(struct sr_cluster *cluster);
bool sr_unlock_hsms(struct sr_cluster *cluster, uint64_t before);

// Records that the HSM does not answer. If it was home, another HSM becomes home.
void sr_lose(struct sr_cluster *cluster, uint64_t number, const char *cause);

// Returns how long an HSM may be silent while it is checked or connected to, in milliseconds: `least`, or longer if
// HSMs were slow recently.
uint64_t sr_hello_timeout(struct sr_cluster *cluster, uint64_t least);
// Records that an HSM has answered a Hello on a connection that was started at `begun`.
void sr_note_hello(struct sr_cluster *cluster, uint64_t begun);

// For a leader whose HSM is silent: whether to continue waiting. `owner` is the link.
bool sr_wait_on(void *owner);

#endif
