// Decides what happens to a link whose HSM does not answer a ping.
//
// 1. If the HSM answers on another connection, it is only busy. The link is replaced after some seconds, because a
//    firewall may have forgotten it. The HSM keeps the session objects meanwhile.
// 2. Otherwise, if no other HSM answers either, the link waits on.
// 3. Otherwise the HSM is lost, and its calls go to other HSMs. A home that has session objects or operations gets
//    SR_HOME_PATIENCE to answer. Until then, only the calls that need no state leave it.
#ifndef STRONGROOM_FAILOVER_H
#define STRONGROOM_FAILOVER_H

#include "cluster/cluster.h"

// The adviser of all pooled links.
enum sr_advice sr_failover_advise(struct sr_link *link, uint64_t silence, bool is_long);

// Records that an HSM does not serve. The caller holds the cluster's lock.
void sr_lose(struct sr_cluster *cluster, struct sr_hsm *hsm);
// The same for a caller without the lock. It also logs the cause.
void sr_avoid(struct sr_cluster *cluster, uint64_t hsm, const char *cause);

#endif
