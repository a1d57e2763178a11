// The HSM's list of mechanisms. It is requested once, and cached while the instance exists.
#ifndef STRONGROOM_MECHANISMS_H
#define STRONGROOM_MECHANISMS_H

#include "cluster/cluster.h"

// Returns a copy of one mechanism's details, or CKR_MECHANISM_INVALID.
CK_RV sr_cluster_mechanism(struct sr_cluster *cluster, CK_MECHANISM_TYPE number, sr_mechanism_info *out);
// Returns the numbers of all mechanisms, by the standard's rules for lists of unknown length.
CK_RV sr_cluster_mechanism_list(struct sr_cluster *cluster, CK_MECHANISM_TYPE *list, CK_ULONG *count);

#endif
