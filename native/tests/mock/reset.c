#include "mock_hsm.h"

void mock_reset(struct mock_hsm *hsm) {
  struct mock_control *c = hsm->control;
  atomic_store(&c->fault, MOCK_NONE);
  atomic_store(&c->fault_function, 0);
  atomic_store(&c->fault_every, 0);
  atomic_store(&c->seen, 0);
  atomic_store(&c->delay_microseconds, 0);
  atomic_store(&c->slow_function, 0);
  atomic_store(&c->holds_slow, 0);
  atomic_store(&c->local, MOCK_LOCAL_UNKNOWN);
  atomic_store(&c->moved, 0);
  atomic_store(&c->cache_milliseconds, 1000);
  atomic_store(&c->makes_session_keys, 0);
  atomic_store(&c->withheld_function, 0);
  atomic_store(&c->refuse, 0);
  atomic_store(&c->is_too_old, 0);
  atomic_store(&c->drop_all, 0);
  atomic_store(&c->forget_ticket, 0);
  atomic_store(&c->moved_from, 0);
  atomic_store(&c->behind_at, 0);
  atomic_store(&c->forgets_keys, 0);
  atomic_store(&c->destroyed, 0);
  atomic_store(&c->refuse_with, 0);
  atomic_store(&c->open_sessions, 0);
  atomic_store(&c->sessions_lost, 0);
  for (int i = 0; i < MOCK_PLACES; i++) atomic_store(&c->places[i].port, 0);
}
