// Opens an attached connection: TLS, a check of the cluster's key, Hello, Attach. search.c chooses the HSM.
#ifndef STRONGROOM_CONNECT_H
#define STRONGROOM_CONNECT_H

#include "cluster.h"

// Returns the context that checks the cluster's servers. It is created once. If the files are not valid, returns NULL
// and sets `error`.
struct sr_tls_context *sr_cluster_tls(struct sr_cluster *cluster, char *error, size_t error_size);

// Called by the leader of the link. `silence`: how many milliseconds the HSM may be silent before it is given up; 0:
// several seconds. `id` receives the HSM's id.
enum sr_outcome sr_connect(struct sr_cluster *cluster, struct sr_link *link, const struct sr_hsm_address *to,
                           uint64_t silence, char id[33], char *error, size_t error_size);

// Whether the HSM answers a Hello on a new connection. The connection is then closed.
bool sr_answers_hello(struct sr_cluster *cluster, struct sr_link *link, const struct sr_hsm_address *to,
                      uint64_t silence, char *error, size_t error_size);

#endif
