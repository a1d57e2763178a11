// The facts that this process has learned, but that its files lack. They outlive C_Finalize, and a forked child
// inherits them. They apply only until the facts in the files change, so a new bundle wins.
#ifndef STRONGROOM_UNSTORED_H
#define STRONGROOM_UNSTORED_H

#include "base/config.h"

// `index` is the cluster's slot, and `config` is the content of its files.
void sr_unstored_keep(unsigned index, const struct sr_cluster_config *config, const struct sr_cluster_facts *learned);
// Returns the kept facts if they apply to `config`, and otherwise those of `config`.
void sr_unstored_read(unsigned index, const struct sr_cluster_config *config, struct sr_cluster_facts *out);
// Forgets facts that don't apply to `config`. Otherwise they would return when the files change back.
void sr_unstored_drop_outdated(unsigned index, const struct sr_cluster_config *config);

#endif
