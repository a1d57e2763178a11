// How many round trips ordinary jobs need, and which calls wait for each other.
#include <pthread.h>
#include <unistd.h>

#include "application.h"
#include "base/protocol.g.h"
#include "check.h"

// A busy machine makes the library send pings, which are not counted.
static uint64_t requests(uint64_t function) { return hsm.control->counts[function]; }

static uint64_t round_trips(void) {
  return hsm.control->frames - requests(SR_FUNCTION_ECHO) - requests(SR_FUNCTION_HELLO) -
         requests(SR_FUNCTION_LIST_HSMS) - hsm.control->notices;
}

static void Opening_signing_and_closing_is_one_round_trip(void) {
  initialize();
  CK_SESSION_HANDLE first = open_and_log_in();
  CHECK_EQUAL(sign(first, 1), CKR_OK);
  uint64_t before = round_trips();
  for (int i = 0; i < 100; i++) {
    CK_SESSION_HANDLE h = open_session();
    CHECK_EQUAL(sign(h, 1), CKR_OK);
    CHECK_EQUAL(C_CloseSession(h), CKR_OK);
  }
  CHECK_EQUAL(round_trips() - before, 100);
  CHECK_EQUAL(sign(first, 1), CKR_OK);
  CHECK_EQUAL(hsm.control->open_sessions, 1);
  finalize();
}

static void HSM_learns_of_each_closed_session_when_many_close_together(void) {
  CK_SESSION_HANDLE sessions[100];
  initialize();
  CK_SESSION_HANDLE first = open_and_log_in();
  for (int i = 0; i < 100; i++) CHECK_EQUAL(sign(sessions[i] = open_session(), 1), CKR_OK);
  CHECK_EQUAL(hsm.control->open_sessions, 101);
  for (int i = 0; i < 100; i++) CHECK_EQUAL(C_CloseSession(sessions[i]), CKR_OK);
  CHECK_EQUAL(sign(first, 1), CKR_OK);
  CHECK_EQUAL(hsm.control->open_sessions, 1);
  finalize();
}

static void Sessions_that_the_HSM_does_not_know_count_towards_its_limit(void) {
  CK_SESSION_HANDLE h;
  unsigned count = 1;
  initialize();
  open_and_log_in();
  while (count < 5000 && C_OpenSession(slot, CKF_SERIAL_SESSION, NULL, NULL, &h) == CKR_OK) count++;
  CHECK_EQUAL(count, 4096);
  CHECK_EQUAL(C_OpenSession(slot, CKF_SERIAL_SESSION, NULL, NULL, &h), CKR_SESSION_COUNT);
  finalize();
}

static void Session_with_a_session_key_is_closed_at_once(void) {
  initialize();
  open_and_log_in();
  CK_SESSION_HANDLE h = open_session();
  hsm.control->makes_session_keys = 1;
  CHECK_EQUAL(C_GenerateKey(h, &generate_aes, NULL, 0, &(CK_OBJECT_HANDLE){0}), CKR_OK);
  CHECK_EQUAL(C_CloseSession(h), CKR_OK);
  CHECK_EQUAL(hsm.control->open_sessions, 1);
  finalize();
}

static void Admin_cannot_log_in_beside_a_read_only_session_that_the_HSM_does_not_know(void) {
  initialize();
  CK_SESSION_HANDLE h = open_and_log_in(), read_only;
  CHECK_EQUAL(C_OpenSession(slot, CKF_SERIAL_SESSION, NULL, NULL, &read_only), CKR_OK);
  CHECK_EQUAL(C_Logout(h), CKR_OK);
  CHECK_EQUAL(C_Login(h, CKU_SO, (CK_UTF8CHAR_PTR) "user:password", 13), CKR_SESSION_READ_ONLY_EXISTS);
  finalize();
}

static void Signing_10_MiB_in_parts_of_8_KiB_takes_23_round_trips(void) {
  static CK_BYTE part[8 << 10], signature[64];
  initialize();
  CK_SESSION_HANDLE h = open_and_log_in();
  CHECK_EQUAL(C_SignInit(h, &ecdsa_sha256, 1), CKR_OK);
  uint64_t before = round_trips();
  for (int i = 0; i < 1280; i++) CHECK_EQUAL(C_SignUpdate(h, part, sizeof part), CKR_OK);
  CHECK_EQUAL(C_SignFinal(h, signature, &(CK_ULONG){sizeof signature}), CKR_OK);
  CHECK(round_trips() - before <= 23);
  finalize();
}

static void read_label(CK_SESSION_HANDLE h, CK_OBJECT_HANDLE object) {
  char text[8];
  CK_ATTRIBUTE label = {CKA_LABEL, NULL, 0};
  CHECK_EQUAL(C_GetAttributeValue(h, object, &label, 1), CKR_OK);
  label.pValue = text;
  CHECK_EQUAL(C_GetAttributeValue(h, object, &label, 1), CKR_OK);
  CHECK(label.ulValueLen == 5 && memcmp(text, "label", 5) == 0);
}

static CK_SESSION_HANDLE find_all(CK_OBJECT_HANDLE found[MOCK_FOUND]) {
  CK_SESSION_HANDLE h = open_and_log_in();
  CK_ULONG count = 0;
  CHECK_EQUAL(C_FindObjectsInit(h, NULL, 0), CKR_OK);
  CHECK_EQUAL(C_FindObjects(h, found, MOCK_FOUND, &count), CKR_OK);
  CHECK_EQUAL(C_FindObjectsFinal(h), CKR_OK);
  return h;
}

static void Attributes_of_found_objects_come_in_a_few_round_trips(void) {
  CK_OBJECT_HANDLE found[MOCK_FOUND];
  initialize();
  CK_SESSION_HANDLE h = find_all(found);
  uint64_t before = round_trips();
  for (int i = 0; i < MOCK_FOUND; i++) read_label(h, found[i]);
  CHECK(round_trips() - before < 20);  // 7, unless cached values expire on a busy machine
  finalize();
}

static void Reading_backwards_does_not_fetch_each_object_many_times(void) {
  CK_OBJECT_HANDLE found[MOCK_FOUND];
  initialize();
  CK_SESSION_HANDLE h = find_all(found);
  uint64_t before = hsm.control->prefetched;
  for (int i = MOCK_FOUND - 1; i >= 0; i--) read_label(h, found[i]);
  CHECK(hsm.control->prefetched - before <= 5 * MOCK_FOUND);
  finalize();
}

static void Cached_attributes_end_with_each_event_that_can_change_them(void) {
  enum { SET, DESTROY, LOGOUT, SEARCH, TIME, EVENTS };
  for (int event = 0; event < EVENTS; event++) {
    initialize();
    CK_SESSION_HANDLE h = open_and_log_in(), other = open_session();
    if (event == TIME) hsm.control->cache_milliseconds = 0;
    read_label(h, 1);
    if (event == SET) CHECK_EQUAL(C_SetAttributeValue(other, 1, &(CK_ATTRIBUTE){CKA_LABEL, "new", 3}, 1), CKR_OK);
    if (event == DESTROY) CHECK_EQUAL(C_DestroyObject(other, 1), CKR_OK);
    if (event == LOGOUT) CHECK_EQUAL(C_Logout(other), CKR_OK);
    if (event == SEARCH) CHECK_EQUAL(C_FindObjectsInit(h, NULL, 0), CKR_OK);
    uint64_t before = requests(SR_FUNCTION_PREFETCH_ATTRIBUTES);
    read_label(h, 1);
    CHECK(requests(SR_FUNCTION_PREFETCH_ATTRIBUTES) > before);
    finalize();
  }
}

static void Secret_values_are_requested_each_time(void) {
  initialize();
  CK_SESSION_HANDLE h = open_and_log_in();
  uint64_t before = requests(SR_FUNCTION_GET_ATTRIBUTES);
  for (int i = 0; i < 3; i++)
    CHECK_EQUAL(C_GetAttributeValue(h, 1, &(CK_ATTRIBUTE){CKA_VALUE, NULL, 0}, 1), CKR_ATTRIBUTE_SENSITIVE);
  CHECK_EQUAL(requests(SR_FUNCTION_GET_ATTRIBUTES), before + 3);
  finalize();
}

static void *sign_once(void *unused) {
  CHECK_EQUAL(sign(open_session(), 1), CKR_OK);
  return unused;
}

// There are more threads than links, so each link has several requests without a reply.
static void Requests_and_replies_pass_those_that_wait(void) {
  enum { WAITING = 40 };
  pthread_t threads[WAITING];
  initialize();
  CK_SESSION_HANDLE h = open_and_log_in();
  CHECK_EQUAL(sign(h, 1), CKR_OK);
  uint64_t before = requests(SR_FUNCTION_PERFORM);
  hsm.control->withheld_function = SR_FUNCTION_PERFORM;
  for (int i = 0; i < WAITING; i++) pthread_create(&threads[i], NULL, sign_once, NULL);
  while (requests(SR_FUNCTION_PERFORM) < before + WAITING) usleep(1000);
  for (int i = 0; i < 10; i++) CHECK_EQUAL(C_GetSessionInfo(h, &(CK_SESSION_INFO){0}), CKR_OK);
  hsm.control->withheld_function = 0;  // the next ping on each link brings the replies
  for (int i = 0; i < WAITING; i++) pthread_join(threads[i], NULL);
  finalize();
}

int main(void) {
  alarm(300);
  mock_retry_seconds = 50;
  start_hsm();
  RUN(Opening_signing_and_closing_is_one_round_trip);
  RUN(HSM_learns_of_each_closed_session_when_many_close_together);
  RUN(Sessions_that_the_HSM_does_not_know_count_towards_its_limit);
  RUN(Session_with_a_session_key_is_closed_at_once);
  RUN(Admin_cannot_log_in_beside_a_read_only_session_that_the_HSM_does_not_know);
  RUN(Signing_10_MiB_in_parts_of_8_KiB_takes_23_round_trips);
  RUN(Attributes_of_found_objects_come_in_a_few_round_trips);
  RUN(Reading_backwards_does_not_fetch_each_object_many_times);
  RUN(Cached_attributes_end_with_each_event_that_can_change_them);
  RUN(Secret_values_are_requested_each_time);
  RUN(Requests_and_replies_pass_those_that_wait);
  mock_stop(&hsm);
  return CHECK_END();
}
