#include "base/fork.h"

#include <openssl/crypto.h>
#include <pthread.h>
#include <stdbool.h>

#include "base/system.h"

static struct {
  pthread_once_t once;
  bool ready;
  pthread_mutex_t lifecycle;
  int cancel_before;  // the cancellation state of the thread that holds `lifecycle`
  pthread_rwlock_t openssl;
  pthread_key_t thread_end;
  const struct sr_fork_handlers *_Atomic handlers;
} forking = {.once = PTHREAD_ONCE_INIT, .lifecycle = PTHREAD_MUTEX_INITIALIZER};

static _Thread_local bool has_openssl_state;

void sr_openssl_enter(void) {
  if (sr_system_forks) pthread_rwlock_rdlock(&forking.openssl);
  if (!has_openssl_state) {
    has_openssl_state = true;
    pthread_setspecific(forking.thread_end, &forking);
  }
}

void sr_openssl_leave(void) {
  if (sr_system_forks) pthread_rwlock_unlock(&forking.openssl);
}

// OpenSSL frees its data for a thread in its own destructor. That destructor would run without our lock, and a fork
// could interrupt it. This destructor runs before it and frees the data under the lock. The order is certain, because
// our key is created first and the C library processes keys in that order.
static void end_thread(void *unused) {
  (void)unused;
  if (sr_system_forks) pthread_rwlock_rdlock(&forking.openssl);
  OPENSSL_thread_stop();
  sr_openssl_leave();
}

// These locks are always taken in this order.
static void before_fork(void) {
  pthread_mutex_lock(&forking.lifecycle);
  pthread_rwlock_wrlock(&forking.openssl);
  forking.handlers->before();
}

static void after_fork_in_parent(void) {
  forking.handlers->in_parent();
  pthread_rwlock_unlock(&forking.openssl);
  pthread_mutex_unlock(&forking.lifecycle);
}

// The child has one thread, but the locks still count waiting threads of the parent. So create them again.
static void after_fork_in_child(void) {
  sr_rwlock_init(&forking.openssl);
  pthread_mutex_init(&forking.lifecycle, NULL);
  forking.handlers->in_child();
}

static void prepare(void) {
  forking.ready = sr_rwlock_init(&forking.openssl) && pthread_key_create(&forking.thread_end, end_thread) == 0 &&
                  sr_system_prepare(before_fork, after_fork_in_parent, after_fork_in_child);
}

bool sr_fork_prepare_process(const struct sr_fork_handlers *handlers) {
  forking.handlers = handlers;
  pthread_once(&forking.once, prepare);
  return forking.ready;
}

void sr_lifecycle_lock(void) {
  int before;
  pthread_setcancelstate(PTHREAD_CANCEL_DISABLE, &before);
  pthread_mutex_lock(&forking.lifecycle);
  forking.cancel_before = before;
}

void sr_lifecycle_unlock(void) {
  int before = forking.cancel_before;
  pthread_mutex_unlock(&forking.lifecycle);
  pthread_setcancelstate(before, NULL);
}
