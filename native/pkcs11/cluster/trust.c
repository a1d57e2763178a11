#include "cluster/trust.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "base/learned.h"
#include "base/log.h"
#include "cluster/unstored.h"

// The first keys that were seen. They outlive the instance, and a forked child inherits them.
static struct {
  pthread_mutex_t lock;
  struct pin {
    uint8_t hash[32];
    char cluster_id[33];
    char ca_file[1024];
    bool used;
  } of_slot[SR_MAX_CLUSTERS];
} pins = {.lock = PTHREAD_MUTEX_INITIALIZER};

void sr_trust_after_fork(void) { pthread_mutex_init(&pins.lock, NULL); }

static void use_config(struct sr_trust *trust, const struct sr_cluster_config *config) {
  trust->config = config;
  trust->follows = config->learned_file[0] != '\0';
  sr_unstored_drop_outdated(trust->index, config);
  sr_unstored_read(trust->index, config, &trust->facts);
}

void sr_trust_init(struct sr_trust *trust, const struct sr_config *config, unsigned index) {
  *trust = (struct sr_trust){.path = config->path, .index = index};
  use_config(trust, &config->clusters[index]);
  pthread_mutex_init(&trust->lock, NULL);
}

void sr_trust_destroy(struct sr_trust *trust) {
  sr_tls_context_free(trust->context);
  sr_config_free(trust->newer);
  pthread_mutex_destroy(&trust->lock);
}

static bool is_same_pem(const struct sr_pem *a, const struct sr_pem *b) {
  return a->size == b->size && (a->size == 0 || memcmp(a->text, b->text, a->size) == 0);
}

// A renewed certificate always differs, so the private keys need not be compared.
static bool is_same(const struct sr_cluster_config *a, const struct sr_cluster_config *b) {
  return is_same_pem(&a->ca, &b->ca) && is_same_pem(&a->certificate, &b->certificate) &&
         sr_facts_equal(&a->facts, &b->facts) && sr_facts_equal(&a->configured, &b->configured) &&
         strcmp(a->learned_file, b->learned_file) == 0;
}

// Without an id, only the CA's path shows that the file still describes this cluster. A known key is never forgotten.
static bool is_same_cluster(const struct sr_cluster_config *old, const struct sr_cluster_config *next) {
  return next != NULL && (old->cluster_id[0] != '\0' || strcmp(old->ca_file, next->ca_file) == 0) &&
         (next->facts.key.is_set || !old->facts.key.is_set);
}

static void read_again(struct sr_trust *trust) {
  char error[512] = "it no longer has this cluster, or its key";
  struct sr_config *newer = sr_config_read(trust->path, error, sizeof error);
  const struct sr_cluster_config *next =
      newer != NULL ? sr_config_cluster(newer, trust->index, trust->config->cluster_id) : NULL;
  bool is_usable = is_same_cluster(trust->config, next);
  if (is_usable && is_same(trust->config, next)) {
    sr_config_free(newer);
    return;
  }
  struct sr_tls_context *context = is_usable ? sr_tls_context_new(next, error, sizeof error) : NULL;
  if (context == NULL) {
    sr_log(newer != NULL ? SR_LOG_WARN : SR_LOG_DEBUG, "continuing with the previous certificates of %s: %s",
           trust->path, error);
    sr_config_free(newer);
    return;
  }
  sr_log(SR_LOG_INFO, "the certificates or addresses of %s have changed", trust->path);
  sr_tls_context_free(trust->context);
  sr_config_free(trust->newer);
  trust->context = context;
  trust->newer = newer;
  use_config(trust, next);
}

struct sr_tls *sr_trust_new_tls(struct sr_trust *trust, char *error, size_t error_size) {
  snprintf(error, error_size, "out of memory");
  pthread_mutex_lock(&trust->lock);
  read_again(trust);
  if (trust->context == NULL) trust->context = sr_tls_context_new(trust->config, error, error_size);
  struct sr_tls *tls = trust->context != NULL ? sr_tls_new(trust->context) : NULL;
  pthread_mutex_unlock(&trust->lock);
  return tls;
}

static bool is_pinned(const struct sr_cluster_config *config, struct pin *pin, const uint8_t hash[32]) {
  pthread_mutex_lock(&pins.lock);
  bool is_first =
      !pin->used || strcmp(pin->cluster_id, config->cluster_id) != 0 || strcmp(pin->ca_file, config->ca_file) != 0;
  if (is_first) {
    memcpy(pin->hash, hash, 32);
    strcpy(pin->cluster_id, config->cluster_id);
    strcpy(pin->ca_file, config->ca_file);
    pin->used = true;
  }
  bool is_equal = memcmp(pin->hash, hash, 32) == 0;
  pthread_mutex_unlock(&pins.lock);
  if (!is_first) return is_equal;
  char text[65];
  for (int k = 0; k < 32; k++) snprintf(text + 2 * k, 3, "%02x", hash[k]);
  sr_log(SR_LOG_WARN, "the configuration has no cluster key. Trusting the first one seen from now on, SHA-256 %s",
         text);
  return true;
}

static bool is_key(const struct sr_key_hash *key, const uint8_t hash[32]) {
  return key->is_set && memcmp(key->bytes, hash, 32) == 0;
}

// The caller holds the lock.
static bool has_key(const struct sr_trust *trust, const uint8_t hash[32]) {
  if (!trust->facts.key.is_set && is_pinned(trust->config, &pins.of_slot[trust->index], hash)) return true;
  return is_key(&trust->facts.key, hash) || is_key(&trust->facts.next_key, hash);
}

bool sr_trust_has_key(struct sr_trust *trust, const uint8_t hash[32]) {
  pthread_mutex_lock(&trust->lock);
  bool is_trusted = has_key(trust, hash);
  pthread_mutex_unlock(&trust->lock);
  return is_trusted;
}

const char *sr_trust_refusal(const struct sr_trust *trust) {
  return trust->follows ? "the server does not have the cluster's key. If that key was replaced, this client's bundle "
                          "is stale: see `strongroom connect --help`"
                        : "the server's certificate is valid under the customer CA, but does not have the cluster's key";
}

static bool has_host_name(const struct sr_cluster_facts *facts) {
  for (const struct sr_hsm_address *hsm = facts->hsms; hsm < facts->hsms + facts->hsm_count; hsm++)
    if (strchr(hsm->host, ':') == NULL && hsm->host[strspn(hsm->host, "0123456789.")] != '\0') return true;
  return false;
}

// A list with names stays, because DNS keeps it up to date. The caller holds the lock.
static bool knows(const struct sr_trust *trust, struct sr_cluster_facts *facts) {
  if (facts->hsm_count == 0 || has_host_name(&trust->facts)) {
    memcpy(facts->hsms, trust->facts.hsms, sizeof facts->hsms);
    facts->hsm_count = trust->facts.hsm_count;
  }
  return sr_facts_equal(&trust->facts, facts);
}

bool sr_trust_knows(struct sr_trust *trust, struct sr_cluster_facts *facts) {
  pthread_mutex_lock(&trust->lock);
  bool is_known = knows(trust, facts);
  pthread_mutex_unlock(&trust->lock);
  return is_known;
}

void sr_trust_learn(struct sr_trust *trust, struct sr_cluster_facts *facts) {
  pthread_mutex_lock(&trust->lock);
  read_again(trust);  // a new bundle may have been installed since the handshake
  if (trust->follows && has_key(trust, facts->key.bytes) && !knows(trust, facts)) {
    trust->facts = *facts;
    sr_unstored_keep(trust->index, trust->config, facts);
    if (sr_learned_write(trust->config, facts)) read_again(trust);
    else
      sr_log(SR_LOG_WARN,
             "cannot store the cluster's new keys or addresses in %s: %s. Repeat `strongroom connect` now, or this "
             "program may not reach the cluster after a restart",
             trust->config->learned_file, strerror(errno));
  }
  pthread_mutex_unlock(&trust->lock);
}
