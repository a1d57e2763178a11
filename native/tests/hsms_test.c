// Which HSM the library chooses, from the configuration, the list that the cluster gives, and the HSMs that were lost.
#include "hsms.h"
#include "check.h"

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
  config.hsm_count = count;
  for (unsigned i = 0; i < count; i++) {
    char host[32];
    snprintf(host, sizeof host, "10.0.0.%u", i + 1);
    config.hsms[i] = at(host);
  }
  sr_hsms_init(&hsms, &config, random);
}

static sr_bytes text(const char *value) { return (sr_bytes){(const uint8_t *)value, strlen(value), true}; }

static sr_hsm_place place(const char *id, const char *host, const char *zone) {
  return (sr_hsm_place){.hsm = text(id), .address = text(host), .port = 2223, .zone = text(zone)};
}

static const char *home(void) { return sr_hsms_find(&hsms, hsms.home)->address.host; }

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
  sr_hsms_list(&hsms, first, 2, 0);
  CHECK_EQUAL(hsms.count, 2);
  CHECK(strcmp(home(), "10.0.0.1") == 0);
  sr_hsms_list(&hsms, later, 2, 0);
  CHECK_EQUAL(hsms.count, 3);  // the file still names the first
  CHECK(strcmp(home(), "10.0.0.1") != 0);
  sr_hsms_list(&hsms, later + 1, 1, 0);
  CHECK(!knows("10.0.0.2"));
  CHECK(strcmp(home(), "10.0.0.3") == 0);
  sr_hsms_list(&hsms, NULL, 0, 0);  // an empty list is ignored: no cluster is without HSMs
  CHECK_EQUAL(hsms.count, 2);
}

// Behind NAT an HSM does not know the address at which clients reach it, and lists another one.
static void Address_at_which_an_HSM_answers_is_kept(void) {
  configure(1, 1);
  strcpy(hsms.all[0].id, "a");  // as it said in Hello
  const sr_hsm_place inside = place("a", "172.17.0.2", "x");
  sr_hsms_list(&hsms, &inside, 1, 0);
  CHECK_EQUAL(hsms.count, 1);
  CHECK(strcmp(home(), "10.0.0.1") == 0);
  sr_hsms_lose(&hsms, hsms.home, 0);
  sr_hsms_list(&hsms, &inside, 1, 0);  // it may have moved, so the listed address is tried too
  CHECK_EQUAL(hsms.count, 2);
}

static void Home_HSM_is_in_the_preferred_zone(void) {
  strcpy(config.zone, "y");
  for (uint64_t i = 1; i <= 50; i++) {
    configure(3, i);
    const sr_hsm_place places[] = {place("a", "10.0.0.1", "x"), place("b", "10.0.0.2", "y"),
                                   place("c", "10.0.0.3", "x")};
    sr_hsms_list(&hsms, places, 3, 0);
    sr_hsms_settle(&hsms, 0);
    CHECK(strcmp(home(), "10.0.0.2") == 0);
    sr_hsms_lose(&hsms, hsms.home, 0);
    CHECK(strcmp(home(), "10.0.0.2") != 0);
  }
  config.zone[0] = '\0';
}

static void Lost_HSM_is_avoided_for_longer_each_time(void) {
  configure(2, 1);
  uint64_t lost = hsms.home, other = 3 - lost, now = 1000;
  sr_hsms_lose(&hsms, lost, now);
  CHECK_EQUAL(hsms.home, other);
  CHECK(!sr_hsms_has_other(&hsms, other, now + 999));
  CHECK(sr_hsms_has_other(&hsms, other, now + 1000));
  sr_hsms_lose(&hsms, lost, now + 1000);
  CHECK(!sr_hsms_has_other(&hsms, other, now + 2999));
  for (int i = 0; i < 20; i++) sr_hsms_lose(&hsms, lost, now += 100000);
  CHECK(sr_hsms_has_other(&hsms, other, now + 60000));
  CHECK(sr_hsms_reached(&hsms, other, false, now));
  CHECK(!sr_hsms_reached(&hsms, lost, false, now));  // it answers again, but the library stays with the home
  CHECK(sr_hsms_has_other(&hsms, other, now));
}

static void Every_HSM_is_tried_once_and_the_home_first(void) {
  configure(3, 7);
  uint64_t tried[4];
  unsigned count = 0;
  for (struct sr_hsm *next; (next = sr_hsms_next(&hsms, tried, count, 0)) != NULL && count < 4;)
    tried[count++] = next->number;
  CHECK_EQUAL(count, 3);
  CHECK_EQUAL(tried[0], hsms.home);
  CHECK(tried[1] != tried[0] && tried[2] != tried[0] && tried[2] != tried[1]);
}

// An HSM may still have old sessions if another HSM was used after it.
static void Former_home_is_remembered(void) {
  configure(2, 1);
  uint64_t a = hsms.home, b = 3 - a;
  CHECK(sr_hsms_reached(&hsms, a, false, 0));
  sr_hsms_lose(&hsms, a, 0);
  sr_hsms_lose(&hsms, b, 0);
  CHECK(sr_hsms_reached(&hsms, a, true, 0));
  CHECK(!sr_hsms_find(&hsms, a)->was_used);  // the other one never was
  sr_hsms_lose(&hsms, a, 0);
  CHECK(sr_hsms_reached(&hsms, b, true, 0));
  CHECK(sr_hsms_find(&hsms, a)->was_used);
}

int main(void) {
  RUN(Instances_are_distributed_among_the_HSMs_in_the_file);
  RUN(List_adds_new_HSMs_and_removes_old_ones);
  RUN(Address_at_which_an_HSM_answers_is_kept);
  RUN(Home_HSM_is_in_the_preferred_zone);
  RUN(Lost_HSM_is_avoided_for_longer_each_time);
  RUN(Every_HSM_is_tried_once_and_the_home_first);
  RUN(Former_home_is_remembered);
  return CHECK_END();
}
