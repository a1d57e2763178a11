#include "three_hsms.h"

#include <unistd.h>

#include "check.h"
#include "cluster/connect.h"
#include "api/instance.h"
#include "base/protocol.g.h"

struct mock_hsm hsms[HSMS];

void start_hsms(void) {
  alarm(300);               // ends the program if a call hangs
  mock_retry_seconds = 50;  // handshakes take long on a busy machine
  mock_start(&hsms[0], 1);
  for (int i = 1; i < HSMS; i++) mock_start_beside(&hsms[i], &hsms[0]);
  setenv("STRONGROOM_PKCS11_CONFIG", hsms[0].config, 1);
}

void stop_hsms(void) {
  for (int i = HSMS - 1; i >= 0; i--) mock_stop(&hsms[i]);
}

void list(const struct mock_hsm *const *listed, int count) {
  for (int i = 0; i < HSMS; i++)
    for (int k = 0; k < MOCK_PLACES; k++) {
      atomic_store(&hsms[i].control->places[k].zone, k + 1);
      atomic_store(&hsms[i].control->places[k].port, k < count ? listed[k]->port : 0);
    }
}

void initialize_cluster(void) {
  for (int i = 0; i < HSMS; i++) mock_reset(&hsms[i]);
  list((const struct mock_hsm *const[]){&hsms[0], &hsms[1], &hsms[2]}, HSMS);
  CHECK_EQUAL(C_Initialize(NULL), CKR_OK);
}

void let_the_library_ask_for_the_list(void) {
  struct sr_instance *instance = sr_instance_enter();
  instance->clusters[0].list_at = instance->clusters[0].return_at = 0;
  sr_instance_leave();
}

void let_hellos_take_long(void) {
  struct sr_instance *instance = sr_instance_enter();
  sr_note_hello(&instance->clusters[0], 1000);
  sr_instance_leave();
}

uint64_t count(int number, uint64_t function) { return atomic_load(&hsms[number].control->counts[function]); }

int home_of(CK_SESSION_HANDLE session) {
  uint64_t before[HSMS];
  for (int i = 0; i < HSMS; i++) before[i] = count(i, SR_FUNCTION_PERFORM);
  CHECK_EQUAL(sign(session, 1), CKR_OK);
  for (int i = 0; i < HSMS; i++)
    if (count(i, SR_FUNCTION_PERFORM) > before[i]) return i;
  return -1;
}

void pause_hsm(int number) { mock_pause(&hsms[number]); }

void resume_hsm(int number) { mock_resume(&hsms[number]); }
