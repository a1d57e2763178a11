// An instance exists between C_Initialize and C_Finalize in one process.
#ifndef STRONGROOM_INSTANCE_H
#define STRONGROOM_INSTANCE_H

#include <stdatomic.h>
#include <stdbool.h>

#include "base/config.h"
#include "cluster/cluster.h"
#include "session/session.h"

struct sr_instance {
  struct sr_client client;
  struct sr_session_table sessions;
  unsigned cluster_count;
  struct sr_cluster clusters[SR_MAX_CLUSTERS];
  struct sr_instance *previous;  // in a forked child: the parent's instance, which is no longer used
};

// `path` is the configuration file. NULL: that of sr_config_path.
CK_RV sr_instance_start(const char *path);
CK_RV sr_instance_stop(void);

// Returns the instance for the duration of one C_ function, or NULL if there is none. After each successful call,
// sr_instance_leave must be called, because C_Finalize waits for it.
struct sr_instance *sr_instance_enter(void);
void sr_instance_leave(void);
// Returns CKR_CRYPTOKI_NOT_INITIALIZED, and records the cause.
CK_RV sr_not_initialized(void);

struct sr_cluster *sr_instance_cluster(struct sr_instance *instance, CK_SLOT_ID slot);
CK_SLOT_ID sr_slot_of(const struct sr_cluster *cluster);

struct sr_instance *sr_instance_of(const struct sr_cluster *cluster);

// Must be called first in every C_ function on a session. Enters the instance, finds and locks the session, and records
// the function's name for the log. If this returns CKR_OK, sr_leave_session must be called. It returns the value that
// the function must return for `rv`.
CK_RV sr_enter_session(const char *function, CK_SESSION_HANDLE handle, struct sr_session **out);
CK_RV sr_leave_session(struct sr_session *session, CK_RV rv);

#endif
