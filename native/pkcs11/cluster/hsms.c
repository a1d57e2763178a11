#include "cluster/hsms.h"

#include <stdlib.h>
#include <string.h>

#include "base/system.h"

_Static_assert(2 * SR_MAX_HSMS <= 64, "each entry has a bit");

enum { FIRST_ABSENCE = 1000, MAX_ABSENCE = 60000, MEASURE_VALID = 5000, SECOND_CHANCE = 1000 };  // milliseconds

// Nanoseconds that are added to the expected time of an HSM. So a program with little work keeps one connection.
enum {
  NOT_BEST = 250000,
  NOT_CONNECTED = 250000,
  OTHER_ZONE = 1000000,  // until its round trip is known
  HAS_FAILED = 1000000,
  OVERLOADED = 50000000,  // a longer time for each call shows that other programs keep the HSM busy
};

static bool same_address(const struct sr_hsm_address *a, const struct sr_hsm_address *b) {
  return a->port == b->port && strcmp(a->host, b->host) == 0;
}

static bool is_lost(const struct sr_hsm *hsm, uint64_t now) { return hsm->lost_until > now; }

static bool is_near(const struct sr_hsms *hsms, const struct sr_hsm *hsm) {
  return hsms->zone[0] == '\0' || strcmp(hsms->zone, hsm->zone) == 0;
}

// Whether the entry may belong to a listed HSM. That includes an untried address from the file, as behind NAT, and a
// failing home whose id is listed under another address.
static bool is_member(const struct sr_hsms *hsms, const struct sr_hsm *hsm) {
  if (hsms->listed == 0 || hsm->listed) return true;
  if (hsm->id[0] == '\0') return hsms->only_listed > 0 && hsm->failures == 0;
  for (unsigned i = 0; hsm->number == hsms->home && i < hsms->count; i++)
    if (hsms->all[i].listed && strcmp(hsms->all[i].id, hsm->id) == 0) return true;
  return false;
}

// Whether a is a better home than b. Of two lost HSMs, the one that may be tried again first is better. If the file
// names only a part of the cluster, preferring its HSMs would leave the others without clients.
static bool is_better(const struct sr_hsms *hsms, const struct sr_hsm *a, const struct sr_hsm *b, uint64_t now) {
  if ((is_lost(a, now) || is_lost(b, now)) && a->lost_until != b->lost_until) return a->lost_until < b->lost_until;
  if (is_member(hsms, a) != is_member(hsms, b)) return is_member(hsms, a);
  if (is_near(hsms, a) != is_near(hsms, b)) return is_near(hsms, a);
  if (a->configured != b->configured && hsms->configured >= hsms->listed) return a->configured;
  return a->rank > b->rank;
}

struct sr_hsm *sr_hsms_best(struct sr_hsms *hsms, uint64_t tried, uint64_t now) {
  struct sr_hsm *best = NULL;
  for (struct sr_hsm *hsm = hsms->all; hsm < hsms->all + hsms->count; hsm++)
    if (!(tried & hsm->bit) && (best == NULL || is_better(hsms, hsm, best, now))) best = hsm;
  return best;
}

// The home is given up only if it has failed for SR_HOME_PATIENCE and its last failure is recent. After an older
// failure, it may have recovered.
bool sr_hsms_must_keep(const struct sr_hsms *hsms, const struct sr_hsm *hsm, bool has_state, uint64_t now) {
  bool is_given_up = hsm->failures > 0 && hsm->failed_at >= hsm->failing_since + SR_HOME_PATIENCE &&
                     now < hsm->failed_at + SR_HOME_PATIENCE;
  return has_state && hsm->number == hsms->home && is_member(hsms, hsm) && !hsm->has_ended && !is_given_up;
}

struct sr_hsm *sr_hsms_for_home(struct sr_hsms *hsms, uint64_t tried, bool has_state, uint64_t now) {
  struct sr_hsm *home = sr_hsms_find(hsms, hsms->home);
  if (home == NULL) return sr_hsms_best(hsms, tried, now);
  if (sr_hsms_must_keep(hsms, home, has_state, now)) return tried & home->bit ? NULL : home;
  return !(tried & home->bit) && is_member(hsms, home) && home->failures == 0 ? home : sr_hsms_best(hsms, tried, now);
}

// An HSM that has failed or is not connected gets only one call, until that shows that it answers.
static bool takes_calls(const struct sr_hsms *hsms, const struct sr_hsm *hsm, uint64_t now) {
  return is_member(hsms, hsm) && !is_lost(hsm, now) && (hsm->links > 0 || !hsm->is_connecting) &&
         (hsm->failures == 0 || hsm->in_flight == 0);
}

// Behind NAT, only the addresses in the file are reachable. So they are tried before those of the list.
static bool has_untried_address(const struct sr_hsms *hsms) {
  for (const struct sr_hsm *hsm = hsms->all; hsms->only_listed > 0 && hsm < hsms->all + hsms->count; hsm++)
    if (!hsm->listed && hsm->id[0] == '\0' && hsm->failures == 0) return true;
  return false;
}

static uint64_t expected_time(struct sr_hsms *hsms, const struct sr_hsm *hsm, const struct sr_hsm *best, uint64_t now) {
  const struct sr_hsm *home = sr_hsms_find(hsms, hsms->home);
  uint64_t time = hsm->round_trip;
  // A round trip that was measured under load may be far too long. So an HSM without recent calls gets another chance.
  if (home != NULL && home != hsm && now >= hsm->measured_at + SECOND_CHANCE) {
    uint64_t longest = home->round_trip + OTHER_ZONE;
    if (time == 0) time = is_near(hsms, hsm) ? home->round_trip : longest;
    time = time < home->round_trip ? home->round_trip : time > longest ? longest : time;
  }
  bool is_overloaded = hsm->service > OVERLOADED && now < hsm->measured_at + MEASURE_VALID;
  return time + (hsm->in_flight + is_overloaded) * hsm->service + (hsm != best) * NOT_BEST +
         (hsm->links == 0) * NOT_CONNECTED + (hsm->failures > 0) * HAS_FAILED;
}

struct sr_hsm *sr_hsms_quickest(struct sr_hsms *hsms, uint64_t tried, uint64_t now) {
  struct sr_hsm *best = sr_hsms_best(hsms, tried, now), *quickest = best;
  uint64_t shortest = UINT64_MAX, slowest_service = 0;
  bool prefers_file = has_untried_address(hsms);
  for (struct sr_hsm *hsm = hsms->all; hsms->count > 1 && hsm < hsms->all + hsms->count; hsm++) {
    if (hsm->service > slowest_service) slowest_service = hsm->service;
    if (tried & hsm->bit || !takes_calls(hsms, hsm, now) || (prefers_file && !hsm->configured && hsm->links == 0))
      continue;
    uint64_t time = expected_time(hsms, hsm, best, now);
    if (time >= shortest) continue;
    shortest = time;
    quickest = hsm;
  }
  // Otherwise an HSM without a measurement would get all calls until its first reply.
  if (quickest != NULL && quickest->measured_at == 0) quickest->service = slowest_service;
  return quickest;
}

void sr_hsm_measure(struct sr_hsm *hsm, uint64_t took, unsigned ahead, uint64_t now) {
  uint64_t service = (took - hsm->round_trip) / (ahead + 1);
  hsm->service = now < hsm->measured_at + MEASURE_VALID ? (7 * hsm->service + service) / 8 : service;
  hsm->measured_at = now;
}

void sr_hsm_lose(struct sr_hsm *hsm, uint64_t now) {
  // The process may have been idle or paused since the last failure. After two failures, that is not assumed.
  if (hsm->failures == 0 || (hsm->failures == 1 && now > hsm->failed_at + 2 * SR_HOME_PATIENCE))
    hsm->failing_since = now;
  hsm->failures++;
  hsm->failed_at = now;
  if (is_lost(hsm, now)) return;
  hsm->lost_until = now + (hsm->absences < 6 ? (uint64_t)FIRST_ABSENCE << hsm->absences : MAX_ABSENCE);
  hsm->absences++;
}

void sr_hsm_answered(struct sr_hsm *hsm, uint64_t now) {
  hsm->failures = hsm->absences = 0;
  hsm->lost_until = 0;
  hsm->answered_at = now;
}

bool sr_hsm_note_closed(struct sr_hsm *hsm, uint64_t session) {
  if (hsm->closed_count == hsm->closed_room) {
    unsigned room = 2 * hsm->closed_room + SR_CLOSED_SESSIONS;
    uint64_t *larger = realloc(hsm->closed, room * sizeof *larger);
    if (larger == NULL) return false;
    hsm->closed = larger;
    hsm->closed_room = room;
  }
  hsm->closed[hsm->closed_count++] = session;
  return true;
}

void sr_hsm_retire(struct sr_hsm *hsm, bool resets) {
  hsm->generation++;
  hsm->links = 0;
  hsm->needs_reset |= resets && hsm->was_used;
  if (resets) hsm->closed_count = 0;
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

// xorshift64. Used only to distribute clients among HSMs.
static uint64_t next_rank(struct sr_hsms *hsms) {
  hsms->random ^= hsms->random << 13;
  hsms->random ^= hsms->random >> 7;
  hsms->random ^= hsms->random << 17;
  return hsms->random;
}

// The table has space for all HSMs in the file and in the cluster's list.
static struct sr_hsm *add(struct sr_hsms *hsms, const struct sr_hsm_address *address) {
  uint64_t bits = 0;
  for (unsigned i = 0; i < hsms->count; i++) bits |= hsms->all[i].bit;
  struct sr_hsm *hsm = &hsms->all[hsms->count++];
  *hsm = (struct sr_hsm){
      .number = ++hsms->last_number, .bit = ~bits & (bits + 1), .rank = next_rank(hsms), .address = *address};
  return hsm;
}

static void remove_unnamed(struct sr_hsms *hsms) {
  unsigned kept = hsms->configured = hsms->listed = hsms->only_listed = 0;
  for (const struct sr_hsm *hsm = hsms->all; hsm < hsms->all + hsms->count; hsm++) {
    hsms->configured += hsm->configured;
    hsms->listed += hsm->listed;
    hsms->only_listed += hsm->listed && !hsm->configured;
    if (hsm->configured || hsm->listed) memmove(&hsms->all[kept++], hsm, sizeof *hsm);
    else free(hsm->closed);
  }
  hsms->count = kept;
}

bool sr_hsms_configure(struct sr_hsms *hsms, const struct sr_hsm_address *addresses, unsigned count) {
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
  remove_unnamed(hsms);
  return changed;
}

static bool has_id(const struct sr_hsm *hsm, const sr_bytes *id) {
  return strlen(hsm->id) == id->size && memcmp(hsm->id, id->data, id->size) == 0;
}

// Returns the entry for an HSM in the cluster's list. The home keeps its entry. If another HSM was reached at an
// address in the configuration file, keep this address while the HSM answers there. The address that the HSM reports
// may not be reachable from here.
static struct sr_hsm *find_place(struct sr_hsms *hsms, const sr_hsm_place *place,
                                 const struct sr_hsm_address *address) {
  struct sr_hsm *found = sr_hsms_find(hsms, hsms->home);
  if (found != NULL && has_id(found, &place->hsm) && found->failures == 0) return found;
  for (struct sr_hsm *hsm = hsms->all; hsm < hsms->all + hsms->count; hsm++)
    if (has_id(hsm, &place->hsm) && hsm->configured && hsm->failures == 0) return hsm;
  found = find_address(hsms, address);
  for (struct sr_hsm *hsm = hsms->all; found == NULL && hsm < hsms->all + hsms->count; hsm++)
    if (has_id(hsm, &place->hsm) && !hsm->configured) found = hsm;
  return found;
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

void sr_hsms_list(struct sr_hsms *hsms, const sr_hsm_place *places, size_t count) {
  if (count == 0 || count > SR_MAX_HSMS) return;
  for (unsigned i = 0; i < hsms->count; i++) hsms->all[i].listed = false;
  // Update known HSMs first. Entries that are in neither list are then removed, which makes space for new ones.
  for (int is_adding = 0; is_adding < 2; is_adding++) {
    for (size_t i = 0; i < count; i++) {
      if (!has_address(&places[i])) continue;
      struct sr_hsm_address address = address_of(&places[i]);
      struct sr_hsm *hsm = find_place(hsms, &places[i], &address);
      if (hsm == NULL && is_adding && hsms->count < 2 * SR_MAX_HSMS) hsm = add(hsms, &address);
      if (hsm != NULL) take_place(hsm, &places[i]);
    }
    remove_unnamed(hsms);
  }
}

void sr_hsms_init(struct sr_hsms *hsms, const struct sr_cluster_config *config, uint64_t random) {
  hsms->random = random | 1;
  hsms->zone = config->zone;
  sr_hsms_configure(hsms, config->facts.hsms, config->facts.hsm_count);
}

void sr_hsms_end(struct sr_hsms *hsms) {
  for (unsigned i = 0; i < hsms->count; i++) free(hsms->all[i].closed);
}
