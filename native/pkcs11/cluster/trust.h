// Which servers the library trusts, and which certificate it presents. Each new connection reads the files again, so
// that a renewal needs no restart. If they can't be read or don't match at that moment, the previous ones are used.
#ifndef STRONGROOM_TRUST_H
#define STRONGROOM_TRUST_H

#include <pthread.h>

#include "base/config.h"
#include "transport/tls.h"

struct sr_trust {
  const char *path;  // of the configuration
  unsigned index;    // of the cluster

  pthread_mutex_t lock;                    // guards the fields below; held while the files are read
  const struct sr_cluster_config *config;  // that of C_Initialize, or a part of `newer`
  struct sr_config *newer;
  struct sr_tls_context *context;  // made from `config`; NULL before the first connection
  struct sr_cluster_facts facts;   // those of `config`, or newer ones that this process has learned

  _Atomic bool follows;       // `config` has a learned file
  _Atomic uint64_t learn_at;  // sr_now() when the cluster is asked for its changes (follow.h)
};

void sr_trust_init(struct sr_trust *trust, const struct sr_config *config, unsigned index);
void sr_trust_destroy(struct sr_trust *trust);

// Returns the TLS state for a new connection. If the files were never valid, returns NULL and sets `error`.
struct sr_tls *sr_trust_new_tls(struct sr_trust *trust, char *error, size_t error_size);
// Whether this is the hash of the cluster's key. If the configuration has none, the process remembers the first one.
bool sr_trust_has_key(struct sr_trust *trust, const uint8_t hash[32]);
// Explains why sr_trust_has_key has returned false.
const char *sr_trust_refusal(const struct sr_trust *trust);

// Whether the library has these facts already. Here and below, facts without HSMs get the present addresses.
bool sr_trust_knows(struct sr_trust *trust, struct sr_cluster_facts *facts);
// Takes the facts and stores them, if their key is trusted. Their sender must have proved that key.
void sr_trust_learn(struct sr_trust *trust, struct sr_cluster_facts *facts);

void sr_trust_after_fork(void);

#endif
