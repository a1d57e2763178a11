#include "cluster/unstored.h"

#include <pthread.h>
#include <string.h>

#include "base/fork.h"
#include "base/learned.h"

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static struct unstored {
  char cluster_id[33];
  char learned_file[1024];
  struct sr_cluster_facts configured, stored, learned;
  bool used;
} of_slot[SR_MAX_CLUSTERS];

// A fork waits for sr_openssl_leave, so a child inherits neither a held lock nor half an entry.
static struct unstored *enter(unsigned index) {
  sr_openssl_enter();
  pthread_mutex_lock(&lock);
  return &of_slot[index];
}

static void leave(void) {
  pthread_mutex_unlock(&lock);
  sr_openssl_leave();
}

static bool applies(const struct unstored *entry, const struct sr_cluster_config *config) {
  return entry->used && strcmp(entry->cluster_id, config->cluster_id) == 0 &&
         strcmp(entry->learned_file, config->learned_file) == 0 &&
         sr_facts_equal(&entry->configured, &config->configured) && sr_facts_equal(&entry->stored, &config->facts);
}

void sr_unstored_keep(unsigned index, const struct sr_cluster_config *config, const struct sr_cluster_facts *learned) {
  struct unstored *entry = enter(index);
  strcpy(entry->cluster_id, config->cluster_id);
  strcpy(entry->learned_file, config->learned_file);
  entry->configured = config->configured;
  entry->stored = config->facts;
  entry->learned = *learned;
  entry->used = true;
  leave();
}

void sr_unstored_read(unsigned index, const struct sr_cluster_config *config, struct sr_cluster_facts *out) {
  const struct unstored *entry = enter(index);
  *out = applies(entry, config) ? entry->learned : config->facts;
  leave();
}

void sr_unstored_drop_outdated(unsigned index, const struct sr_cluster_config *config) {
  struct unstored *entry = enter(index);
  entry->used = applies(entry, config);
  leave();
}
