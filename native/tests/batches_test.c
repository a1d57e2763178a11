// How the calls of several threads share writes. The test plays the HSM on the other end of a Unix socket.
#include <sys/socket.h>
#include <unistd.h>

#include "base/protocol.g.h"
#include "check.h"
#include "transport/link.h"
#include "transport/pace.h"

static _Atomic bool interrupted;
static struct sr_link shared;
static int peer;

static void open_link(void) {
  int ends[2];
  CHECK_EQUAL(socketpair(AF_UNIX, SOCK_STREAM, 0, ends), 0);
  sr_link_init(&shared, &interrupted);
  shared.connection.fd = ends[0];
  peer = ends[1];
}

static void close_link(void) {
  sr_connection_abandon(&shared.connection);
  sr_link_destroy(&shared);
  close(peer);
}

static void Thread_is_looping_until_it_pauses_or_changes_its_link(void) {
  struct sr_link other;
  for (int pauses = 0; pauses < 2; pauses++) {
    struct sr_pace pace = {0};
    for (int i = 0; i < SR_LOOP_CALLS; i++) CHECK(!sr_pace_enter(&pace, &shared, SR_LOOP_PAUSE));
    CHECK(sr_pace_enter(&pace, &shared, SR_LOOP_PAUSE));
    CHECK(!sr_pace_enter(&pace, pauses ? &shared : &other, SR_LOOP_PAUSE + pauses));
    CHECK(!sr_pace_enter(&pace, &shared, 0));
  }
}

// The program calls every 100 µs. A poll finds the reply at once, finds none, or loses its core for 3 ms.
static void Polling_continues_only_while_replies_are_quick_and_the_core_is_spare(void) {
  static const uint64_t takes[] = {1000, SR_POLL_FOR, 3000000}, expected[] = {10000, 18, 4};
  for (int row = 0; row < 3; row++) {
    struct sr_polling polling = {0};
    uint64_t polls = 0;
    for (uint64_t call = 0, now = 0; call < 10000; call++) {
      now += 100000;
      if (!sr_polling_begin(&polling, now)) continue;
      polls++;
      sr_polling_end(&polling, now, now + takes[row]);
      now += takes[row];
    }
    CHECK_EQUAL(polls, expected[row]);
  }
}

static enum sr_advice wait_on(struct sr_link *link, uint64_t silence, bool is_long) {
  (void)link, (void)silence, (void)is_long;
  return SR_WAIT_ON;
}

static void *answer_first_request(void *unused) {
  static const uint8_t reply[] = {0, 0, 0, 6, 0x85, 1, 0, 0, 0, 0x40};
  CHECK(read(peer, (uint8_t[64]){0}, 64) > 0);
  CHECK_EQUAL(write(peer, reply, sizeof reply), sizeof reply);
  return unused;
}

static void Request_is_sent_when_an_expected_caller_never_returns(void) {
  pthread_t hsm;
  struct sr_call call;
  open_link();
  sr_link_start(&shared, wait_on);
  pthread_create(&hsm, NULL, answer_first_request, NULL);
  sr_call_init(&call, 1, 0, 0);
  call.patience = 300000;
  sr_write_echo(&call.frame, 1, 0, 0, &(sr_echo_request){.data = {call.body_inline, 0, true}});
  shared.expected = 1;
  shared.expected_until = sr_now_ns() + 20 * SR_MILLISECOND;
  sr_link_exchange(&shared, &call);
  CHECK_EQUAL(call.outcome, SR_ANSWERED);
  CHECK(sr_now_ns() >= shared.expected_until);
  sr_call_end(&call);
  pthread_join(hsm, NULL);
  close_link();
}

static void Pieces_arrive_in_order_when_the_socket_takes_only_some(void) {
  static const struct { unsigned count, size; } cases[] = {{3, 10}, {3, 5000}, {1, 500000}, {7, 70001}, {200, 600}};
  static uint8_t data[1 << 20], arrived[sizeof data];
  for (size_t i = 0; i < sizeof data; i++) data[i] = (uint8_t)(i % 251);
  for (size_t n = 0; n < sizeof cases / sizeof *cases; n++) {
    struct sr_piece pieces[200];
    size_t total = 0;
    open_link();
    for (int batch = 0; batch < 2; batch++) {
      for (unsigned i = 0; i < cases[n].count; i++, total += cases[n].size)
        pieces[i] = (struct sr_piece){data + total, cases[n].size};
      CHECK(sr_connection_add(&shared.connection, pieces, cases[n].count));
    }
    for (size_t have = 0; have < total; have += (size_t)read(peer, arrived + have, sizeof arrived - have))
      sr_connection_flush(&shared.connection);
    CHECK(memcmp(arrived, data, total) == 0);
    CHECK_EQUAL(shared.connection.output.end, 0);
    close_link();
  }
}

int main(void) {
  alarm(300);
  RUN(Thread_is_looping_until_it_pauses_or_changes_its_link);
  RUN(Polling_continues_only_while_replies_are_quick_and_the_core_is_spare);
  RUN(Request_is_sent_when_an_expected_caller_never_returns);
  RUN(Pieces_arrive_in_order_when_the_socket_takes_only_some);
  return CHECK_END();
}
