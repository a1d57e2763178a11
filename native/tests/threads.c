#include "threads.h"

#include <pthread.h>
#include <unistd.h>

#include "application.h"
#include "check.h"

int soak = 1, calls = CALLS;
_Atomic unsigned long done, failed;
_Atomic int over;

static void *watch(void *unused) {
  (void)unused;
  unsigned long last = ~0ul;
  for (int still = 0; still < 120;) {
    sleep(1);
    unsigned long now = atomic_load(&done) + atomic_load(&hsm.control->frames);
    still = now == last ? still + 1 : 0;
    last = now;
  }
  fprintf(stderr, "    no call has returned and no request was sent for 120 seconds: a call hangs\n");
  abort();
}

void start_hsm_and_watchdog(void) {
  const char *wanted = getenv("STRONGROOM_SOAK");
  if (wanted != NULL && wanted[0] == '1') soak = 10;
  calls = CALLS * soak;
  mock_retry_seconds = 50;  // on a busy machine several handshakes in a row may take as long as that
  start_hsm();
  pthread_t watchdog;
  pthread_create(&watchdog, NULL, watch, NULL);
}

void run_threads(int count, void *(*body)(void *number)) {
  pthread_t threads[THREADS];
  atomic_store(&done, 0);
  atomic_store(&failed, 0);
  atomic_store(&over, 0);
  for (intptr_t i = 0; i < count; i++) pthread_create(&threads[i], NULL, body, (void *)i);
  for (int i = 0; i < count; i++) pthread_join(threads[i], NULL);
}

void *sign_repeatedly(void *argument) {
  unsigned long number = (uintptr_t)argument;
  CK_SESSION_HANDLE h;
  CK_BYTE first[64], signature[64], data[40];
  if (C_OpenSession(slot, CKF_SERIAL_SESSION, NULL, NULL, &h) != CKR_OK) {
    atomic_fetch_add(&failed, 1);
    return NULL;
  }
  memset(data, (int)number, sizeof data);
  memcpy(data, &number, sizeof number);
  for (int i = 0; i < calls && !atomic_load(&over); i++) {
    CK_RV rv = sign_data(h, 1 + number % 3, data, sizeof data, i == 0 ? first : signature);
    if (rv == CKR_OK && i > 0 && memcmp(first, signature, 64) != 0) rv = CKR_GENERAL_ERROR;
    if (rv != CKR_OK) atomic_fetch_add(&failed, 1);
    atomic_fetch_add(&done, 1);
  }
  C_CloseSession(h);
  return NULL;
}
