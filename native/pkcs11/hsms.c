#include "hsms.h"

#include <string.h>

enum { FIRST_ABSENCE = 1000, MAX_ABSENCE = 60000 };  // milliseconds

static bool same_address(const struct sr_hsm_address *a, const struct sr_hsm_address *b) {
  return a->port == b->port && strcmp(a->host, b->host) == 0;
}

static bool is_lost(const struct sr_hsm *hsm, uint64_t now) { return hsm->lost_until > now; }

static bool is_near(const struct sr_hsms *hsms, const struct sr_hsm *hsm) {
  return hsms->zone[0] == '\0' || strcmp(hsms->zone, hsm->zone) == 0;
}

// xorshift64. Used only to distribute clients among HSMs.
static uint64_t draw(struct sr_hsms *hsms) {
  hsms->random ^= hsms->random << 13;
  hsms->random ^= hsms->random >> 7;
  hsms->random ^= hsms->random << 17;
  return hsms->random;
}

// Whether a is a better choice than b. HSMs that answer are preferred, then those in the cluster's list, then those in
// the preferred zone. Of two lost HSMs, the one that may be tried again first is better.
static int compare(const struct sr_hsms *hsms, const struct sr_hsm *a, const struct sr_hsm *b, uint64_t now) {
  if (is_lost(a, now) != is_lost(b, now)) return is_lost(b, now) ? 1 : -1;
  if (is_lost(a, now) && a->lost_until != b->lost_until) return a->lost_until < b->lost_until ? 1 : -1;
  if (a->listed != b->listed) return a->listed ? 1 : -1;
  return is_near(hsms, a) - is_near(hsms, b);
}

static bool contains(const uint64_t *numbers, unsigned count, uint64_t number) {
  for (unsigned i = 0; i < count; i++)
    if (numbers[i] == number) return true;
  return false;
}

// Returns a random one of the best HSMs that are not excluded.
static struct sr_hsm *choose(struct sr_hsms *hsms, const uint64_t *excluded, unsigned excluded_count, uint64_t now) {
  struct sr_hsm *best = NULL;
  uint64_t equals = 0;
  for (unsigned i = 0; i < hsms->count; i++) {
    struct sr_hsm *hsm = &hsms->all[i];
    if (contains(excluded, excluded_count, hsm->number)) continue;
    int order = best == NULL ? 1 : compare(hsms, hsm, best, now);
    if (order > 0) equals = 0;
    if (order < 0 || draw(hsms) % ++equals != 0) continue;
    best = hsm;
  }
  return best;
}

static void choose_home(struct sr_hsms *hsms, uint64_t now) {
  const struct sr_hsm *chosen = choose(hsms, NULL, 0, now);
  if (chosen != NULL) hsms->home = chosen->number;
}

struct sr_hsm *sr_hsms_find(struct sr_hsms *hsms, uint64_t number) {
  for (unsigned i = 0; i < hsms->count; i++)
    if (hsms->all[i].number == number) return &hsms->all[i];
  return NULL;
}

static struct sr_hsm *find_address(struct sr_hsms *hsms, const struct sr_hsm_address *address) {
  for (unsigned i = 0; i < hsms->count; i++)
    if (same_address(&hsms->all[i].address, address)) return &hsms->all[i];
  return NULL;
}

// The table has space for all HSMs in the file and in the cluster's list.
static struct sr_hsm *add(struct sr_hsms *hsms, const struct sr_hsm_address *address) {
  struct sr_hsm *hsm = &hsms->all[hsms->count++];
  *hsm = (struct sr_hsm){.number = ++hsms->last_number, .address = *address};
  return hsm;
}

static void remove_unnamed(struct sr_hsms *hsms) {
  unsigned kept = 0;
  for (unsigned i = 0; i < hsms->count; i++)
    if (hsms->all[i].configured || hsms->all[i].listed) hsms->all[kept++] = hsms->all[i];
  hsms->count = kept;
}

bool sr_hsms_configure(struct sr_hsms *hsms, const struct sr_hsm_address *addresses, unsigned count, uint64_t now) {
  bool changed = false;
  for (unsigned i = 0; i < hsms->count; i++) {
    bool is_named = false;
    for (unsigned k = 0; k < count; k++) is_named |= same_address(&hsms->all[i].address, &addresses[k]);
    changed |= is_named != hsms->all[i].configured;
    hsms->all[i].configured = is_named;
  }
  remove_unnamed(hsms);
  for (unsigned i = 0; i < count; i++) {
    if (find_address(hsms, &addresses[i]) != NULL) continue;
    add(hsms, &addresses[i])->configured = true;
    changed = true;
  }
  if (sr_hsms_find(hsms, hsms->home) == NULL) choose_home(hsms, now);
  return changed;
}

// Returns the entry for an HSM in the cluster's list. If an HSM was reached at an address in the configuration file,
// keep this address while the HSM answers there. The address that the HSM reports may not be reachable from here.
static struct sr_hsm *find_place(struct sr_hsms *hsms, const sr_hsm_place *place,
                                 const struct sr_hsm_address *address) {
  struct sr_hsm *hsm = find_address(hsms, address);
  for (unsigned i = 0; i < hsms->count && hsm == NULL; i++) {
    struct sr_hsm *other = &hsms->all[i];
    bool same = strlen(other->id) == place->hsm.size && memcmp(other->id, place->hsm.data, place->hsm.size) == 0;
    if (same && (!other->configured || other->losses == 0)) hsm = other;
  }
  return hsm;
}

static void copy_text(char *out, size_t room, const sr_bytes *text) {
  size_t size = text->size < room ? text->size : room - 1;
  memcpy(out, text->data, size);
  out[size] = '\0';
}

static struct sr_hsm_address address_of(const sr_hsm_place *place) {
  struct sr_hsm_address address = {.port = (uint16_t)place->port};
  copy_text(address.host, sizeof address.host, &place->address);
  return address;
}

static bool has_address(const sr_hsm_place *place) {
  return place->address.size > 0 && place->port > 0 && place->port <= UINT16_MAX;
}

static void take_place(struct sr_hsm *hsm, const sr_hsm_place *place) {
  if (!hsm->configured) hsm->address = address_of(place);
  copy_text(hsm->id, sizeof hsm->id, &place->hsm);
  copy_text(hsm->zone, sizeof hsm->zone, &place->zone);
  hsm->listed = true;
}

void sr_hsms_list(struct sr_hsms *hsms, const sr_hsm_place *places, size_t count, uint64_t now) {
  if (count == 0 || count > SR_MAX_HSMS) return;
  for (unsigned i = 0; i < hsms->count; i++) hsms->all[i].listed = false;
  // Update known HSMs first. Entries that are in neither list are then removed, which makes space for new ones.
  for (int is_adding = 0; is_adding < 2; is_adding++) {
    for (size_t i = 0; i < count; i++) {
      if (!has_address(&places[i])) continue;
      struct sr_hsm_address address = address_of(&places[i]);
      struct sr_hsm *hsm = find_place(hsms, &places[i], &address);
      if (hsm == NULL && is_adding) hsm = add(hsms, &address);
      if (hsm != NULL) take_place(hsm, &places[i]);
    }
    if (!is_adding) remove_unnamed(hsms);
  }
  const struct sr_hsm *home = sr_hsms_find(hsms, hsms->home);
  if (home == NULL || !home->listed) choose_home(hsms, now);
}

void sr_hsms_settle(struct sr_hsms *hsms, uint64_t now) {
  unsigned listed = 0, configured = 0;
  for (unsigned i = 0; i < hsms->count; i++) {
    listed += hsms->all[i].listed;
    configured += hsms->all[i].configured;
  }
  const struct sr_hsm *home = sr_hsms_find(hsms, hsms->home);
  if (listed > configured || (listed > 0 && home != NULL && !is_near(hsms, home))) choose_home(hsms, now);
}

bool sr_hsms_has_other(const struct sr_hsms *hsms, uint64_t number, uint64_t now) {
  for (unsigned i = 0; i < hsms->count; i++)
    if (hsms->all[i].number != number && !is_lost(&hsms->all[i], now)) return true;
  return false;
}

struct sr_hsm *sr_hsms_next(struct sr_hsms *hsms, const uint64_t *tried, unsigned tried_count, uint64_t now) {
  struct sr_hsm *home = sr_hsms_find(hsms, hsms->home);
  return home != NULL && !contains(tried, tried_count, hsms->home) ? home : choose(hsms, tried, tried_count, now);
}

void sr_hsms_lose(struct sr_hsms *hsms, uint64_t number, uint64_t now) {
  struct sr_hsm *hsm = sr_hsms_find(hsms, number);
  if (hsm != NULL && !is_lost(hsm, now)) {
    uint64_t absence = hsm->losses < 6 ? (uint64_t)FIRST_ABSENCE << hsm->losses : MAX_ABSENCE;
    hsm->lost_until = now + absence;
    hsm->losses++;
  }
  if (number == hsms->home) choose_home(hsms, now);
}

bool sr_hsms_reached(struct sr_hsms *hsms, uint64_t number, bool home_was_tried, uint64_t now) {
  struct sr_hsm *reached = sr_hsms_find(hsms, number);
  if (reached == NULL) return false;
  reached->lost_until = 0;
  reached->losses = 0;
  const struct sr_hsm *home = sr_hsms_find(hsms, hsms->home);
  if (home_was_tried || home == NULL || is_lost(home, now)) hsms->home = number;
  if (hsms->home != number) return false;
  for (unsigned i = 0; i < hsms->count; i++) {
    struct sr_hsm *hsm = &hsms->all[i];
    hsm->was_used |= hsm->is_used && hsm != reached;
    hsm->is_used = hsm == reached;
  }
  return true;
}

void sr_hsms_init(struct sr_hsms *hsms, const struct sr_cluster_config *config, uint64_t random) {
  hsms->random = random | 1;
  hsms->zone = config->zone;
  sr_hsms_configure(hsms, config->hsms, config->hsm_count, 0);
}
