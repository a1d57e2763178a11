#include "cluster/pool.h"

#include <stdio.h>
#include <string.h>

#include "base/log.h"
#include "cluster/connect.h"
#include "cluster/failover.h"
#include "cluster/unstored.h"
#include "transport/local.h"

enum {
  CONNECT_SILENCE = 350,   // milliseconds that an HSM may be silent during connecting if there are others to try
  NEXT_LINK = 10000,       // milliseconds after which a further link is tried again
  REREAD_INTERVAL = 1000,  // milliseconds between two checks of the addresses in the configuration
  CROWDED = 96,            // calls of one link; the HSM stops reading at 128
};

// The search of one call for a link.
struct search {
  uint64_t where;
  bool is_for_home;
  uint64_t tried, timed_out;  // bits of HSMs
  bool is_patient, has_no_login;
  enum sr_io io;
  char error[192];
};

// The static functions need the cluster's lock. Those that release it meanwhile say so.

static bool is_current(const struct sr_pooled_link *place, const struct sr_hsm *hsm) {
  return hsm != NULL && place->hsm == hsm->number && place->generation == hsm->generation;
}

static bool is_usable(const struct sr_pooled_link *place, const struct sr_hsm *hsm) {
  return place->state == SR_LINK_SHARED && is_current(place, hsm) && !place->link.is_broken;
}

// Releases the lock meanwhile.
static void close_if_useless(struct sr_cluster *cluster, struct sr_pooled_link *place) {
  if (place->state != SR_LINK_SHARED || place->users > 0) return;
  struct sr_hsm *hsm = sr_hsms_find(&cluster->hsms, place->hsm);
  if (is_usable(place, hsm)) return;
  if (is_current(place, hsm)) hsm->links--;
  place->state = SR_LINK_EXCLUSIVE;
  pthread_mutex_unlock(&cluster->lock);
  // A request that the kernel still sends could otherwise arrive after its repetition.
  if (place->link.is_broken || place->link.released > 0) sr_socket_abort(place->link.connection.fd);
  sr_connection_close(&place->link.connection);
  pthread_mutex_lock(&cluster->lock);
  place->state = SR_LINK_FREE;
}

void sr_pool_sweep(struct sr_cluster *cluster) {
  pthread_mutex_lock(&cluster->lock);
  for (unsigned i = 0; i < cluster->link_count; i++) close_if_useless(cluster, &cluster->links[i]);
  pthread_mutex_unlock(&cluster->lock);
}

// A thread keeps its link if no other one has fewer users. So the same threads form each batch, and share a core.
static struct sr_pooled_link *least_used(struct sr_cluster *cluster, const struct sr_hsm *hsm) {
  const struct sr_link *last = sr_link_of_thread();
  struct sr_pooled_link *least = NULL;
  for (struct sr_pooled_link *place = cluster->links; place < cluster->links + cluster->link_count; place++) {
    if (!is_usable(place, hsm)) continue;
    if (least == NULL || place->users < least->users || (place->users == least->users && &place->link == last))
      least = place;
  }
  return least;
}

// Further links leave a place for the first link of each HSM.
static bool wants_another(const struct sr_cluster *cluster, const struct sr_hsm *hsm,
                          const struct sr_pooled_link *least, uint64_t now) {
  if (least->users < (hsm->links == 1 ? 1 : 2) || hsm->is_connecting || now < hsm->next_link_at) return false;
  return (hsm->links < cluster->links_per_hsm || least->users >= CROWDED) &&
         hsm->links < SR_LINKS * 3 / 4 / cluster->hsms.count;
}

// If no place is free, this returns an idle link, which the caller must close.
static struct sr_pooled_link *take_place(struct sr_cluster *cluster) {
  struct sr_pooled_link *idle = NULL;
  for (struct sr_pooled_link *place = cluster->links; place < cluster->links + cluster->link_count; place++) {
    if (place->state == SR_LINK_FREE) return place;
    if (place->state == SR_LINK_SHARED && place->users == 0) idle = place;
  }
  if (cluster->link_count < SR_LINKS) return &cluster->links[cluster->link_count++];
  struct sr_hsm *hsm = idle != NULL ? sr_hsms_find(&cluster->hsms, idle->hsm) : NULL;
  if (hsm != NULL && is_current(idle, hsm)) hsm->links--;
  return idle;
}

static void note_failure(struct search *s, const struct sr_hsm *hsm) {
  s->tried |= hsm->bit;
  if (hsm->connect_result == SR_IO_TIMEOUT) s->timed_out |= hsm->bit;
  s->io = (enum sr_io)hsm->connect_result;
  s->has_no_login |= s->io == SR_IO_NO_LOGIN;
  strcpy(s->error, hsm->connect_error);
}

// Releases the lock meanwhile.
static enum sr_io connect_to(struct sr_cluster *cluster, struct sr_pooled_link *place, struct sr_attempt *attempt,
                             bool is_further, bool is_hurried) {
  pthread_mutex_unlock(&cluster->lock);
  sr_connection_close(&place->link.connection);
  attempt->silence = is_hurried ? sr_hello_timeout(cluster, CONNECT_SILENCE) : SR_CONNECT_TIMEOUT;
  enum sr_io io = sr_connect(cluster, &place->link.connection, attempt);
  if (io == SR_IO_OK) sr_link_start(&place->link, sr_failover_advise);
  if (io == SR_IO_UNTRUSTED)
    sr_log(SR_LOG_ERROR, "%s port %u is not trusted: %s", attempt->address.host, attempt->address.port, attempt->error);
  if (io != SR_IO_OK && !is_further) sr_avoid(cluster, attempt->hsm, attempt->error);
  pthread_mutex_lock(&cluster->lock);
  return io;
}

// Releases the lock meanwhile. An HSM that refuses a further link is not lost: it may be at its limit.
static void open_link(struct sr_cluster *cluster, struct sr_hsm *hsm, struct sr_pooled_link *place, bool is_further,
                      struct search *s) {
  const struct sr_hsm *home = sr_hsms_find(&cluster->hsms, cluster->hsms.home);
  struct sr_attempt attempt = {.hsm = hsm->number,
                               .address = hsm->address,
                               .last_peer = hsm->peer,
                               .resets = hsm->needs_reset,
                               .is_for_home = !is_further && (s->is_for_home || hsm == home)};
  if (is_further) {
    attempt.peer = hsm->peer;
    strcpy(attempt.linked_id, hsm->id);
  }
  if (home != NULL && home != hsm) strcpy(attempt.home_id, home->id);

  hsm->is_connecting = true;
  hsm->connects++;
  hsm->needs_reset = false;
  place->state = SR_LINK_EXCLUSIVE;
  place->hsm = hsm->number;
  place->generation = hsm->generation;
  enum sr_io io =
      connect_to(cluster, place, &attempt, is_further, is_further || (cluster->hsms.count > 1 && !s->is_patient));
  place->state = io == SR_IO_OK ? SR_LINK_SHARED : SR_LINK_FREE;
  place->has_asked_to_move = attempt.has_asked_to_move;
  pthread_cond_broadcast(&cluster->connected);
  if ((hsm = sr_hsms_find(&cluster->hsms, attempt.hsm)) == NULL) return;
  hsm->is_connecting = false;
  hsm->was_used |= attempt.has_shown_ticket;
  hsm->needs_reset |= (attempt.resets && io != SR_IO_OK) ||
                      (hsm->was_used && place->generation != hsm->generation && hsm->number != cluster->hsms.home);
  hsm->has_ended = (io == SR_IO_REFUSED || io == SR_IO_UNTRUSTED) && !is_further;
  if (io == SR_IO_OK) {
    hsm->peer = place->link.connection.peer;
    cluster->connection_count++;
    if (!is_further) cluster->trust.learn_at = 0;  // the last question may have gone to a dead link
    if (hsm->links == 0 || attempt.round_trip < hsm->round_trip) hsm->round_trip = attempt.round_trip;
    hsm->links += is_current(place, hsm);
    hsm->lost_until = 0;
    hsm->answered_at = sr_now();
  } else if (is_further) {
    hsm->next_link_at = sr_now() + NEXT_LINK;
  } else {
    if (io == SR_IO_UNTRUSTED) hsm->peer = (struct sr_address){0};  // the address may belong to another host now
    hsm->failed_connects++;
    hsm->connect_result = io;
    strcpy(hsm->connect_error, attempt.error);
    note_failure(s, hsm);
  }
}

// Releases the lock meanwhile. Callers that have waited for a failed attempt don't repeat it.
static void await_link(struct sr_cluster *cluster, struct sr_hsm *hsm, struct search *s) {
  uint64_t number = hsm->number, failed = hsm->failed_connects;
  pthread_cond_wait(&cluster->connected, &cluster->lock);
  hsm = sr_hsms_find(&cluster->hsms, number);
  if (hsm != NULL && hsm->failed_connects != failed) note_failure(s, hsm);
}

static bool is_logged_in(const struct sr_cluster *cluster) {
  return cluster->ticket_size > 0 && !cluster->ticket_refused;
}

static struct sr_hsm *choose(struct sr_cluster *cluster, struct search *s, uint64_t now) {
  struct sr_hsms *hsms = &cluster->hsms;
  s->is_for_home = s->where == SR_HOME || (s->where == SR_ANY_HSM && !is_logged_in(cluster));
  if (s->is_for_home) return sr_hsms_for_home(hsms, s->tried, cluster->sessions_with_state > 0, now);
  if (s->where == SR_ANY_HSM) return sr_hsms_quickest(hsms, s->tried, now);
  return s->tried == 0 ? sr_hsms_find(hsms, s->where) : NULL;
}

// Releases the lock meanwhile. If there are several HSMs, each first gets a short time limit. If none answers, those
// that exceeded it get more time, because all of them may be slow.
static struct sr_pooled_link *find_link(struct sr_cluster *cluster, struct search *s) {
  uint64_t opened = 0;
  while (!cluster->client->closing) {
    uint64_t now = sr_now();
    struct sr_hsm *hsm = choose(cluster, s, now);
    if (hsm == NULL && s->where == SR_ANY_HSM && s->has_no_login) {
      // Only a new home can report that the login has ended.
      s->where = SR_HOME;
      s->tried = 0;
      continue;
    }
    if (hsm == NULL) {
      bool may_wait = s->where >= SR_ANY_HSM && cluster->hsms.count > 1;
      if (s->is_patient || s->timed_out == 0 || !may_wait) return NULL;
      s->is_patient = true;
      s->tried &= ~s->timed_out;
      continue;
    }
    struct sr_pooled_link *least = least_used(cluster, hsm), *place;
    if (least != NULL && (opened != 0 || !wants_another(cluster, hsm, least, now))) return least;
    if (hsm->is_connecting) {
      await_link(cluster, hsm, s);
    } else if ((place = take_place(cluster)) != NULL) {
      opened++;
      open_link(cluster, hsm, place, least != NULL, s);
      // Use the new link without choosing again, because its first call shows whether the HSM serves.
      if (!s->is_for_home && is_usable(place, sr_hsms_find(&cluster->hsms, place->hsm))) return place;
    } else {
      return least;
    }
  }
  return NULL;
}

// Releases the lock meanwhile. Returns true if the addresses in the file have changed since they were last read.
static bool reread_addresses(struct sr_cluster *cluster) {
  if (sr_now() - cluster->hsms_read_at < REREAD_INTERVAL) return false;
  cluster->hsms_read_at = sr_now();
  pthread_mutex_unlock(&cluster->lock);
  char error[256];
  struct sr_config *config = sr_config_read(cluster->client->config->path, error, sizeof error);
  const struct sr_cluster_config *own =
      config != NULL ? sr_config_cluster(config, cluster->index, cluster->config->cluster_id) : NULL;
  struct sr_cluster_facts facts;
  if (own != NULL) sr_unstored_read(cluster->index, own, &facts);
  pthread_mutex_lock(&cluster->lock);
  bool has_changed = own != NULL && sr_hsms_configure(&cluster->hsms, facts.hsms, facts.hsm_count);
  pthread_mutex_unlock(&cluster->lock);
  sr_config_free(config);
  if (has_changed) sr_log(SR_LOG_INFO, "the HSMs in the configuration have changed");
  pthread_mutex_lock(&cluster->lock);
  return has_changed;
}

// `resets`: the former home may still have state or a login.
static void move_home(struct sr_cluster *cluster, const struct sr_hsm *to, bool resets) {
  struct sr_hsms *hsms = &cluster->hsms;
  for (struct sr_hsm *hsm = hsms->all; hsm < hsms->all + hsms->count; hsm++)
    if (hsm != to && (hsm->number == hsms->home || hsms->home == 0)) sr_hsm_retire(hsm, resets && hsms->home != 0);
  if (hsms->home != 0) cluster->home_count++;
  hsms->home = to->number;
  cluster->sessions_with_state = 0;
}

static void lend(struct sr_caller *caller, struct sr_pooled_link *place, const struct search *s,
                 struct sr_lease *lease) {
  struct sr_cluster *cluster = caller->cluster;
  struct sr_hsm *hsm = sr_hsms_find(&cluster->hsms, place->hsm);
  if (s->is_for_home && hsm->number != cluster->hsms.home) move_home(cluster, hsm, true);
  place->users++;
  hsm->was_used = true;
  lease->place = place;
  lease->hsm = hsm->number;
  lease->is_movable = s->where == SR_ANY_HSM && !s->is_for_home;
  lease->ahead = hsm->in_flight;
  hsm->in_flight += lease->is_movable;
  lease->opens_session = caller->session != 0 && !(caller->told & hsm->bit);
  caller->told |= hsm->bit;
  lease->closed_count = hsm->closed_count < SR_CLOSED_SESSIONS ? hsm->closed_count : SR_CLOSED_SESSIONS;
  hsm->closed_count -= lease->closed_count;
  for (unsigned i = 0; i < lease->closed_count; i++) lease->closed[i] = hsm->closed[hsm->closed_count + i];
}

static bool has_tried_all(const struct sr_hsms *hsms, uint64_t tried) {
  for (unsigned i = 0; i < hsms->count; i++)
    if (!(tried & hsms->all[i].bit)) return false;
  return true;
}

bool sr_pool_borrow(struct sr_caller *caller, uint64_t where, struct sr_lease *lease, struct sr_call *call) {
  struct sr_cluster *cluster = caller->cluster;
  struct search s;
  s.where = where;
  struct sr_pooled_link *place;
  pthread_mutex_lock(&cluster->lock);
  uint64_t home = cluster->hsms.home;
  // Search again at once if the addresses have changed. If the cluster has been unreachable for long, a call has only
  // one attempt.
  do {
    s.tried = s.timed_out = 0;
    s.is_patient = s.has_no_login = false;
    s.io = SR_IO_CLOSED;
    strcpy(s.error, "all connections are in use, or C_Finalize was called");
    place = find_link(cluster, &s);
  } while (place == NULL && where >= SR_ANY_HSM && reread_addresses(cluster));
  if (place != NULL) lend(caller, place, &s, lease);
  bool is_down = place == NULL && has_tried_all(&cluster->hsms, s.tried), has_moved = cluster->hsms.home != home;
  pthread_mutex_unlock(&cluster->lock);
  if (has_moved) sr_pool_sweep(cluster);
  if (is_down) sr_cluster_went_down(cluster, s.error);
  if (place != NULL) lease->begun = sr_now_ns();
  else
    sr_call_fail(call,
                 s.io == SR_IO_UNTRUSTED ? SR_UNTRUSTED
                 : s.io == SR_IO_MEMORY  ? SR_NO_MEMORY
                                         : SR_UNREACHABLE,
                 s.error);
  return place != NULL;
}

void sr_pool_return(struct sr_caller *caller, struct sr_lease *lease, const struct sr_call *call, bool leaves_state) {
  struct sr_cluster *cluster = caller->cluster;
  bool is_served = call->outcome == SR_ANSWERED && call->rv != SR_STATUS_BEHIND;
  uint64_t took = sr_now_ns() - lease->begun;
  pthread_mutex_lock(&cluster->lock);
  uint64_t now = sr_now();
  struct sr_hsm *hsm = sr_hsms_find(&cluster->hsms, lease->hsm);
  lease->is_home = lease->hsm == cluster->hsms.home;
  if (hsm != NULL) hsm->in_flight -= lease->is_movable;
  if (hsm != NULL && is_served) sr_hsm_answered(hsm, now);
  if (hsm != NULL && is_served && took < hsm->round_trip) hsm->round_trip = took;
  if (hsm != NULL && is_served && lease->is_movable) sr_hsm_measure(hsm, took, lease->ahead, now);
  for (unsigned i = 0; hsm != NULL && !is_served && i < lease->closed_count; i++)
    sr_hsm_note_closed(hsm, lease->closed[i]);
  // Under the lock, so that the home can't move before the session counts.
  if (leaves_state && is_served && lease->is_home) sr_caller_note_state(caller);
  bool was_down = call->outcome == SR_ANSWERED && cluster->down_since != 0;
  if (was_down) cluster->down_since = 0;
  lease->place->users--;
  close_if_useless(cluster, lease->place);
  pthread_mutex_unlock(&cluster->lock);
  if (was_down) sr_log(SR_LOG_INFO, "the cluster is reachable again");
}

void sr_pool_prefer(struct sr_cluster *cluster, uint64_t number) {
  pthread_mutex_lock(&cluster->lock);
  struct sr_hsm *hsm = sr_hsms_find(&cluster->hsms, number);
  const struct sr_hsm *home = sr_hsms_find(&cluster->hsms, cluster->hsms.home);
  unsigned calls = 0;
  for (unsigned i = 0; i < cluster->link_count; i++)
    if (cluster->links[i].hsm == cluster->hsms.home) calls += cluster->links[i].users;
  if (hsm != NULL && home != NULL && hsm != home && calls == home->in_flight && cluster->sessions_with_state == 0)
    move_home(cluster, hsm, cluster->ticket_size == 0);  // a logout may be on its way
  pthread_mutex_unlock(&cluster->lock);
}

void sr_pool_move_locally(struct sr_cluster *cluster) {
  pthread_mutex_lock(&cluster->lock);
  for (struct sr_pooled_link *place = cluster->links; place < cluster->links + cluster->link_count; place++) {
    struct sr_hsm *home = sr_hsms_find(&cluster->hsms, cluster->hsms.home);
    if (cluster->only_tls || !is_usable(place, home) || place->has_asked_to_move) continue;
    if (place->users > 0 || place->link.released > 0) continue;
    place->state = SR_LINK_EXCLUSIVE;
    place->has_asked_to_move = true;
    pthread_mutex_unlock(&cluster->lock);
    if (!sr_local_move(&place->link.connection)) place->link.is_broken = cluster->only_tls = true;
    pthread_mutex_lock(&cluster->lock);
    place->state = SR_LINK_SHARED;
    close_if_useless(cluster, place);
  }
  pthread_mutex_unlock(&cluster->lock);
}

// The home refuses a session only near its limit of sessions, during an admin's login, or during an outage.
bool sr_pool_may_defer_open(struct sr_cluster *cluster) {
  enum { FEW_SESSIONS = 1024 };
  pthread_mutex_lock(&cluster->lock);
  const struct sr_hsm *home = sr_hsms_find(&cluster->hsms, cluster->hsms.home);
  bool may_defer = is_logged_in(cluster) && cluster->is_user && cluster->sessions <= FEW_SESSIONS &&
                   cluster->down_since == 0 && home != NULL && home->failures == 0;
  pthread_mutex_unlock(&cluster->lock);
  return may_defer;
}

bool sr_pool_defer_close(const struct sr_caller *caller) {
  struct sr_cluster *cluster = caller->cluster;
  bool is_deferred = !caller->has_state;
  pthread_mutex_lock(&cluster->lock);
  is_deferred &= is_logged_in(cluster);
  for (struct sr_hsm *hsm = cluster->hsms.all; hsm < cluster->hsms.all + cluster->hsms.count; hsm++) {
    if (!(caller->told & hsm->bit)) continue;
    if (hsm->number == cluster->hsms.home)
      is_deferred = is_deferred && hsm->closed_count < SR_CLOSED_SESSIONS && sr_hsm_note_closed(hsm, caller->session);
    else if (!hsm->needs_reset && !sr_hsm_note_closed(hsm, caller->session)) sr_hsm_retire(hsm, true);
  }
  pthread_mutex_unlock(&cluster->lock);
  return is_deferred;
}

void sr_pool_close_later(struct sr_cluster *cluster, uint64_t session) {
  pthread_mutex_lock(&cluster->lock);
  struct sr_hsm *home = sr_hsms_find(&cluster->hsms, cluster->hsms.home);
  if (home != NULL) sr_hsm_note_closed(home, session);
  pthread_mutex_unlock(&cluster->lock);
}
