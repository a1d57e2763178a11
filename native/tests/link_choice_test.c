// Which of the two shared links a thread uses while many calls are in flight.
#include "check.h"
#include "cluster.h"

static struct sr_cluster cluster;

static unsigned choose(void) {
  atomic_store(&cluster.in_flight, SR_SINGLE_LINKS);
  return (unsigned)(sr_cluster_choose(&cluster, SR_LANE_FAST) - cluster.links);
}

static void *choose_often(void *link) {
  unsigned first = choose();
  for (unsigned i = 0; i < 100; i++) CHECK_EQUAL(choose(), first);
  *(unsigned *)link = first;
  return NULL;
}

static void Threads_get_different_links_and_keep_them(void) {
  unsigned links[2];
  for (unsigned i = 0; i < 2; i++) {
    pthread_t thread;
    CHECK_EQUAL(pthread_create(&thread, NULL, choose_often, &links[i]), 0);
    pthread_join(thread, NULL);
  }
  CHECK_EQUAL(links[0] + links[1], 1);
}

static void Thread_moves_when_its_link_gets_most_calls(void) {
  unsigned calls[SR_SHARED_LINKS] = {0};
  for (unsigned i = 0; i < 2000; i++) calls[choose()]++;
  CHECK(calls[0] > 700 && calls[1] > 700);
}

int main(void) {
  RUN(Threads_get_different_links_and_keep_them);
  RUN(Thread_moves_when_its_link_gets_most_calls);
  return CHECK_END();
}
