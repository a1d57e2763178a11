#include "transport/lookup.h"

#include <stdio.h>
#include <stdlib.h>

enum { MAX_THREADS = 32, PLACES = 2 * SR_MAX_HSMS };
enum { VALID_FOR = 60000, PRELOAD_WITHIN = 2000 };  // milliseconds

static _Atomic bool allows_threads = true;
static _Atomic unsigned threads;
// Each place owns its look-up. A thread takes it out before it looks at it.
static _Atomic(struct sr_lookup *) unused[PLACES];
// These are never freed.
static _Atomic(struct sr_lookup *) preloaded[SR_MAX_HSMS];

void sr_lookups_allow_threads(bool allowed) { allows_threads = allowed; }

void sr_lookups_after_fork(void) {
  threads = 0;
  for (unsigned i = 0; i < PLACES; i++) free(atomic_exchange(&unused[i], NULL));
}

static void release(struct sr_lookup *lookup) {
  if (atomic_fetch_sub(&lookup->owners, 1) == 1) free(lookup);
}

void sr_lookup_end(struct sr_lookup *lookup, bool is_unused) {
  for (unsigned i = 0; is_unused && i < PLACES; i++)
    if (atomic_compare_exchange_strong(&unused[i], &(struct sr_lookup *){NULL}, lookup)) return;
  release(lookup);
}

static bool is_for(const struct sr_lookup *lookup, const struct sr_hsm_address *address) {
  return lookup->of.port == address->port && strcmp(lookup->of.host, address->host) == 0;
}

static struct sr_lookup *take_unused(const struct sr_hsm_address *address) {
  for (unsigned i = 0; i < PLACES; i++) {
    struct sr_lookup *lookup = atomic_exchange(&unused[i], NULL);
    if (lookup == NULL) continue;
    bool is_useful = !lookup->is_done || (lookup->count > 0 && sr_now() - lookup->done_at < VALID_FOR);
    if (is_useful && is_for(lookup, address)) return lookup;
    sr_lookup_end(lookup, is_useful);
  }
  return NULL;
}

static void use_preloaded(struct sr_lookup *lookup) {
  for (unsigned i = 0; i < SR_MAX_HSMS; i++) {
    const struct sr_lookup *early = preloaded[i];
    if (early == NULL || !early->is_done || early->count <= 0 || !is_for(early, &lookup->of)) continue;
    memcpy(lookup->found, early->found, sizeof lookup->found);
    lookup->count = early->count;
  }
}

static void resolve(struct sr_lookup *lookup) {
  char port[8];
  snprintf(port, sizeof port, "%u", lookup->of.port);
  lookup->count =
      sr_resolve(lookup->of.host, port, lookup->found, SR_MAX_ADDRESSES, lookup->error, sizeof lookup->error);
  if (lookup->count <= 0) use_preloaded(lookup);
  lookup->done_at = sr_now();
  lookup->is_done = true;
}

static void *resolve_beside(void *lookup) {
  resolve(lookup);
  release(lookup);
  threads--;
  return NULL;
}

static bool is_address(const char *host) {
  return strchr(host, ':') != NULL || host[strspn(host, "0123456789.")] == '\0';
}

struct sr_lookup *sr_lookup_begin(const struct sr_hsm_address *address) {
  struct sr_lookup *lookup = take_unused(address);
  if (lookup != NULL || (lookup = calloc(1, sizeof *lookup)) == NULL) return lookup;
  lookup->of = *address;
  if (!is_address(address->host) && allows_threads) {
    lookup->owners = 2;
    bool has_room = ++threads <= MAX_THREADS;
    if (has_room && sr_thread_start(resolve_beside, lookup)) return lookup;
    threads--;
    if (!has_room) {
      snprintf(lookup->error, sizeof lookup->error, "the name servers have not answered the earlier look-ups");
      lookup->count = SR_AGAIN;
      lookup->is_done = true;
    }
  }
  lookup->owners = 1;
  if (!lookup->is_done) resolve(lookup);
  return lookup;
}

// It counts the pauses, not the time, so a program that was stopped does not blame the name servers.
bool sr_lookup_wait(const struct sr_lookup *lookup, uint64_t milliseconds, const _Atomic bool *interrupted) {
  for (uint64_t slept = 0, pause; !lookup->is_done && slept < milliseconds && !*interrupted; slept += pause)
    sr_sleep(pause = slept < 20 ? 1 : 10);
  return lookup->is_done;
}

void sr_lookups_preload(const struct sr_config *config) {
  static const _Atomic bool never;
  const struct sr_cluster_facts *facts = &config->clusters[0].facts;
  for (unsigned i = 0; i < facts->hsm_count; i++)
    if (!is_address(facts->hsms[i].host)) preloaded[i] = sr_lookup_begin(&facts->hsms[i]);
  uint64_t until = sr_now() + PRELOAD_WITHIN;
  for (unsigned i = 0; i < facts->hsm_count; i++) {
    uint64_t now = sr_now();
    if (preloaded[i] != NULL && now < until) sr_lookup_wait(preloaded[i], until - now, &never);
  }
}
