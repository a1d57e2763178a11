#include "fips.h"

#include <pthread.h>
#include <stdio.h>

enum { OPERATIONS = OSSL_OP_STORE + 1 };

// OpenSSL keeps pointers into a list, so each is written once, under the lock.
static struct list {
  OSSL_ALGORITHM algorithms[MAX_ALGORITHMS + 1];
  char properties[MAX_ALGORITHMS][96];
} lists[OPERATIONS];
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;

static void fill(struct list *list, const OSSL_ALGORITHM *algorithms) {
  for (int i = 0; i < MAX_ALGORITHMS && algorithms[i].algorithm_names != NULL; i++) {
    snprintf(list->properties[i], sizeof list->properties[i], "%s,fips=yes", algorithms[i].property_definition);
    list->algorithms[i] = algorithms[i];
    list->algorithms[i].property_definition = list->properties[i];
  }
}

static void take_lock(void) { pthread_mutex_lock(&lock); }

static void release_lock(void) { pthread_mutex_unlock(&lock); }

// A child must not inherit the lock from another thread.
static void guard_forks(void) { pthread_atfork(take_lock, release_lock, release_lock); }

const OSSL_ALGORITHM *fips_mark(int operation, const OSSL_ALGORITHM *algorithms) {
  if (algorithms == NULL || operation >= OPERATIONS || !host.EVP_default_properties_is_fips_enabled(NULL))
    return algorithms;
  struct list *list = &lists[operation];
  static pthread_once_t once = PTHREAD_ONCE_INIT;
  pthread_once(&once, guard_forks);
  take_lock();
  if (list->algorithms[0].algorithm_names == NULL) fill(list, algorithms);
  release_lock();
  return list->algorithms;
}
