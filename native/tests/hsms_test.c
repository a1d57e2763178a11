// Which HSM the library chooses, from the configuration, the list that the cluster gives, and the HSMs that were lost.
#include "cluster/hsms.h"
#include "check.h"
#include "cluster/cluster.h"

static struct sr_cluster_config config;
static struct sr_hsms hsms;

static struct sr_hsm_address at(const char *host) {
  struct sr_hsm_address address = {.port = 2223};
  strcpy(address.host, host);
  return address;
}

// Starts again with a configuration that names so many HSMs: 10.0.0.1, 10.0.0.2 and so on.
static void configure(unsigned count, uint64_t random) {
  memset(&hsms, 0, sizeof hsms);
  config.facts.hsm_count = count;
  for (unsigned i = 0; i < count; i++) {
    char host[32];
    snprintf(host, sizeof host, "10.0.0.%u", i + 1);
    config.facts.hsms[i] = at(host);
  }
  sr_hsms_init(&hsms, &config, random);
}

static sr_bytes text(const char *value) { return (sr_bytes){(const uint8_t *)value, strlen(value), true}; }

static sr_hsm_place place(const char *id, const char *host, const char *zone) {
  return (sr_hsm_place){.hsm = text(id), .address = text(host), .port = 2223, .zone = text(zone)};
}

static struct sr_hsm *best(void) { return sr_hsms_best(&hsms, 0, 0); }

static const char *home(void) { return best()->address.host; }

static bool knows(const char *host) {
  for (unsigned i = 0; i < hsms.count; i++)
    if (strcmp(hsms.all[i].address.host, host) == 0) return true;
  return false;
}

static void Instances_are_distributed_among_the_HSMs_in_the_file(void) {
  unsigned homes[5] = {0};
  for (uint64_t i = 1; i <= 2000; i++) {
    configure(4, i * 0x9E3779B97F4A7C15u);
    homes[home()[7] - '0']++;
  }
  for (int i = 1; i <= 4; i++) CHECK(homes[i] > 400 && homes[i] < 600);
}

static void List_adds_new_HSMs_and_removes_old_ones(void) {
  configure(1, 1);
  const sr_hsm_place first[] = {place("a", "10.0.0.1", "x"), place("b", "10.0.0.2", "x")};
  const sr_hsm_place later[] = {place("b", "10.0.0.2", "x"), place("c", "10.0.0.3", "x")};
  sr_hsms_list(&hsms, first, 2);
  CHECK_EQUAL(hsms.count, 2);
  sr_hsms_list(&hsms, later, 2);
  CHECK_EQUAL(hsms.count, 3);  // the file still names the first
  CHECK(strcmp(home(), "10.0.0.1") != 0);
  sr_hsms_list(&hsms, later + 1, 1);
  CHECK(!knows("10.0.0.2"));
  CHECK(strcmp(home(), "10.0.0.3") == 0);
  sr_hsms_list(&hsms, NULL, 0);  // an empty list is ignored: no cluster is without HSMs
  CHECK_EQUAL(hsms.count, 2);
}

// Behind NAT an HSM does not know the address at which clients reach it, and lists another one.
static void Address_at_which_an_HSM_answers_is_kept(void) {
  configure(1, 1);
  strcpy(hsms.all[0].id, "a");  // as it said in Hello
  const sr_hsm_place inside = place("a", "172.17.0.2", "x");
  sr_hsms_list(&hsms, &inside, 1);
  CHECK_EQUAL(hsms.count, 1);
  CHECK(strcmp(home(), "10.0.0.1") == 0);
  sr_hsm_lose(best(), 0);
  sr_hsms_list(&hsms, &inside, 1);  // it may have moved, so the listed address is tried too
  CHECK_EQUAL(hsms.count, 2);
}

static void Home_HSM_is_in_the_preferred_zone(void) {
  strcpy(config.zone, "y");
  for (uint64_t i = 1; i <= 50; i++) {
    configure(3, i);
    const sr_hsm_place places[] = {place("a", "10.0.0.1", "x"), place("b", "10.0.0.2", "y"),
                                   place("c", "10.0.0.3", "x")};
    sr_hsms_list(&hsms, places, 3);
    CHECK(strcmp(home(), "10.0.0.2") == 0);
    sr_hsm_lose(best(), 0);
    CHECK(strcmp(home(), "10.0.0.2") != 0);
  }
  config.zone[0] = '\0';
}

static void Lost_HSM_is_avoided_for_longer_each_time(void) {
  configure(2, 1);
  struct sr_hsm *lost = best();
  uint64_t now = 1000;
  sr_hsm_lose(lost, now);
  CHECK(sr_hsms_best(&hsms, 0, now + 999) != lost);
  CHECK(sr_hsms_best(&hsms, 0, now + 1000) == lost);
  sr_hsm_lose(lost, now + 1000);
  CHECK(sr_hsms_best(&hsms, 0, now + 2999) != lost);
  for (int i = 0; i < 20; i++) sr_hsm_lose(lost, now += 100000);
  CHECK(sr_hsms_best(&hsms, 0, now + 60000) == lost);
}

static void Every_HSM_is_tried_once_and_the_home_first(void) {
  configure(3, 7);
  hsms.home = sr_hsms_best(&hsms, best()->bit, 0)->number;
  CHECK_EQUAL(sr_hsms_for_home(&hsms, 0, false, 0)->number, hsms.home);
  uint64_t tried = 0;
  unsigned count = 0;
  for (struct sr_hsm *next; count < 4 && (next = sr_hsms_for_home(&hsms, tried, false, 0)) != NULL; count++)
    tried |= next->bit;
  CHECK_EQUAL(count, 3);
  CHECK_EQUAL(tried, 7);
}

static void Home_with_state_is_left_only_after_long_and_recent_failures(void) {
  static const struct {
    uint64_t first, last, now;
    bool has_state, has_ended, is_kept;
  } cases[] = {
      {1000, 1000, 1000, false, false, false}, {1000, 1000, 1000, true, false, true},
      {1000, 1000, 1000, true, true, false},   {1000, 5999, 7000, true, false, true},
      {1000, 6000, 6000, true, false, false},  {1000, 6000, 60000, true, false, true},
      {1000, 20000, 20000, true, false, true},  // the program was paused in between
  };
  for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
    configure(2, 1);
    struct sr_hsm *worst = sr_hsms_best(&hsms, best()->bit, 0);
    hsms.home = worst->number;
    sr_hsm_lose(worst, cases[i].first);
    sr_hsm_lose(worst, cases[i].last);
    worst->has_ended = cases[i].has_ended;
    CHECK_EQUAL(sr_hsms_for_home(&hsms, 0, cases[i].has_state, cases[i].now) == worst, cases[i].is_kept);
  }
}

// Returns how many of the simultaneous calls go to the best HSM. The two others are farther away.
static unsigned calls_at_the_best(unsigned calls, uint64_t farther, uint64_t service) {
  configure(3, 1);
  hsms.home = best()->number;
  for (struct sr_hsm *hsm = hsms.all; hsm < hsms.all + 3; hsm++) {
    hsm->links = 1;
    hsm->round_trip = 200000 + (hsm == best() ? 0 : farther);
    sr_hsm_measure(hsm, hsm->round_trip + service, 0, 10000);
  }
  for (unsigned i = 0; i < calls; i++) sr_hsms_quickest(&hsms, 0, 10000)->in_flight++;
  return best()->in_flight;
}

static void Calls_leave_the_best_HSM_only_when_that_saves_time(void) {
  enum { P256 = 25000, RSA4096 = 5000000, OTHER_ZONE = 1000000 };  // nanoseconds
  CHECK_EQUAL(calls_at_the_best(1, 0, RSA4096), 1);
  CHECK_EQUAL(calls_at_the_best(8, 0, P256), 8);
  CHECK_EQUAL(calls_at_the_best(32, OTHER_ZONE, P256), 32);
  CHECK_EQUAL(calls_at_the_best(30, OTHER_ZONE, RSA4096), 10);
}

// A reset ends the sessions and the login on an HSM. An HSM that was never used has neither.
static void Reconnecting_resets_only_a_used_home_and_only_on_request(void) {
  static struct sr_cluster cluster = {.lock = PTHREAD_MUTEX_INITIALIZER};
  static const struct {
    bool resets, was_used, needed_reset, needs_reset;
  } rows[] = {
      {true, true, false, true},
      {true, false, false, false},
      {false, true, false, false},
      {false, true, true, true},
  };
  for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
    configure(2, 1);
    cluster.hsms = hsms;
    struct sr_hsm *own = &cluster.hsms.all[0], *other = &cluster.hsms.all[1];
    cluster.hsms.home = own->number;
    own->was_used = rows[i].was_used;
    own->needs_reset = rows[i].needed_reset;
    other->was_used = true;
    sr_cluster_reconnect_home(&cluster, rows[i].resets);
    CHECK_EQUAL(own->needs_reset, rows[i].needs_reset);
    CHECK_EQUAL(own->generation, hsms.all[0].generation + 1);
    CHECK(!other->needs_reset);
    sr_cluster_reset_others(&cluster);
    CHECK_EQUAL(own->needs_reset, rows[i].needs_reset);
    CHECK(other->needs_reset);
  }
}

int main(void) {
  RUN(Instances_are_distributed_among_the_HSMs_in_the_file);
  RUN(List_adds_new_HSMs_and_removes_old_ones);
  RUN(Address_at_which_an_HSM_answers_is_kept);
  RUN(Home_HSM_is_in_the_preferred_zone);
  RUN(Lost_HSM_is_avoided_for_longer_each_time);
  RUN(Every_HSM_is_tried_once_and_the_home_first);
  RUN(Home_with_state_is_left_only_after_long_and_recent_failures);
  RUN(Calls_leave_the_best_HSM_only_when_that_saves_time);
  RUN(Reconnecting_resets_only_a_used_home_and_only_on_request);
  return CHECK_END();
}
