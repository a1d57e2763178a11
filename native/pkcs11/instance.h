// An instance exists between C_Initialize and C_Finalize in one process.
#ifndef STRONGROOM_INSTANCE_H
#define STRONGROOM_INSTANCE_H

#include <stdatomic.h>
#include <stdbool.h>

#include "cluster.h"
#include "config.h"
#include "session.h"

struct sr_instance {
  struct sr_config *config;
  struct sr_instance_key *key;
  uint8_t public_key[32];
  _Atomic bool closing;  // C_Finalize has begun, so all waits must end
  struct sr_session_table sessions;
  unsigned cluster_count;
  struct sr_cluster clusters[SR_MAX_CLUSTERS];
  struct sr_instance *previous;  // in a forked child: the parent's instance, which is no longer used
};

// `path` is the configuration file. NULL: that of sr_config_path.
CK_RV sr_instance_start(const char *path);
CK_RV sr_instance_stop(void);

// In a forked child: closes the inherited descriptors without notifying the HSM, and abandons the instance. Its memory
// is not freed, because other threads of the parent may have been changing it. The TLS objects are not freed either,
// because their close_notify would end the parent's connections.
void sr_instance_abandon(void);

// Returns the instance for the duration of one C_ function, or NULL if there is none. After each successful call,
// sr_instance_leave must be called, because C_Finalize waits for it.
struct sr_instance *sr_instance_enter(void);
void sr_instance_leave(void);

struct sr_cluster *sr_instance_cluster(struct sr_instance *instance, CK_SLOT_ID slot);
CK_SLOT_ID sr_slot_of(const struct sr_cluster *cluster);

// If the configuration has no cluster key, remembers the first key seen for the life of the process. Returns false if
// another key was seen before.
bool sr_instance_pin(struct sr_cluster *cluster, const uint8_t hash[32]);

#endif
