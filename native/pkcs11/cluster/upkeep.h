// The cluster's regular tasks. They have no thread, so they run at the end of the application's calls.
#ifndef STRONGROOM_UPKEEP_H
#define STRONGROOM_UPKEEP_H

#include "cluster/cluster.h"

// Renews the ticket, requests the list of HSMs, keeps the home connected, and returns to the best HSM, whenever that is
// due.
void sr_cluster_keep_up(struct sr_cluster *cluster);
// Renews the ticket if that is due.
void sr_cluster_renew_ticket(struct sr_cluster *cluster);

#endif
