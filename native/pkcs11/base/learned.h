// The file in which the programs of a machine store the planned changes of a cluster. The .NET client shares it.
//   {"format":1,"configured":FACTS,"learned":FACTS}
// FACTS has the members cluster_key_sha256, next_cluster_key_sha256 and hsms of the configuration.
#ifndef STRONGROOM_LEARNED_H
#define STRONGROOM_LEARNED_H

#include "base/config.h"

enum { SR_LEARNED_FORMAT = 1 };

bool sr_facts_equal(const struct sr_cluster_facts *a, const struct sr_cluster_facts *b);

// Changes the configured `facts` to the learned ones. `basis` was configured when they were learned. A value that has
// been configured since then stays. If that is the key, all values stay, because the former key may be stolen.
void sr_learned_apply(struct sr_cluster_facts *facts, const struct sr_cluster_facts *basis,
                      const struct sr_cluster_facts *learned);

// Replaces the file. A failure sets errno.
bool sr_learned_write(const struct sr_cluster_config *config, const struct sr_cluster_facts *learned);

#endif
