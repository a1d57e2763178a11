// Follows the planned changes of a cluster's TLS key and HSMs, if the configuration has a learned file.
#ifndef STRONGROOM_FOLLOW_H
#define STRONGROOM_FOLLOW_H

#include "cluster/cluster.h"

// True for one thread after the library has connected to an HSM, and then at least every 30 seconds.
bool sr_follow_is_due(struct sr_cluster *cluster, uint64_t now);
// Asks an HSM that has a link. If `hsm` is 0, the task stays due.
void sr_follow(struct sr_cluster *cluster, uint64_t hsm);

#endif
