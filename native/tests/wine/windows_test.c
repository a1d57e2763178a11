// The parts of the library that only Windows uses.
#include "application.h"
#include "session/attributes.h"
#include "check.h"
#include "api/instance.h"
#include "base/log.h"
#include "base/text.h"
#include "threads.h"

static void Substitutes_are_stable_and_end_with_their_object_or_session(void) {
  enum { COUNT = 100000 };
  const uint64_t of_session = 1ULL << 62, of_token = 1ULL << 61;
  static CK_OBJECT_HANDLE given[COUNT];
  struct sr_own_handles sessions[2] = {0};
  CK_OBJECT_HANDLE token, again;
  CHECK_EQUAL(sr_handle_give(&sessions[0], of_token, &token), CKR_OK);
  for (unsigned i = 0; i < COUNT; i++) CHECK_EQUAL(sr_handle_give(&sessions[i % 2], of_session + i, &given[i]), CKR_OK);
  for (unsigned i = 0; i < COUNT; i += 3) sr_handle_forget(of_session + i);
  sr_handles_forget(&sessions[0]);
  for (unsigned i = 0; i < COUNT; i++)
    CHECK_EQUAL(sr_handle_read(given[i]), i % 2 == 0 || i % 3 == 0 ? given[i] : of_session + i);
  sr_handles_forget(&sessions[1]);
  CHECK_EQUAL(sr_handle_give(NULL, of_token, &again), CKR_OK);
  CHECK(again == token && sr_handle_read(token) == of_token);
}

static void Numbers_have_eight_bytes_in_the_protocol(void) {
  CK_ULONG given[] = {CKM_VENDOR_DEFINED, CK_UNAVAILABLE_INFORMATION}, returned[3] = {0};
  uint64_t sent[] = {CKM_VENDOR_DEFINED, UINT64_MAX};
  CK_ATTRIBUTE template[] = {{CKA_ALLOWED_MECHANISMS, given, 8}, {CKA_ID, given, 8}, {CKA_CLASS, given, 8}};
  sr_arena arena = {0};
  const sr_attribute *items;
  CHECK_EQUAL(sr_template_read(template, 3, &arena, &items), CKR_OK);
  CHECK(items[0].value.size == 16 && memcmp(items[0].value.data, sent, 16) == 0);
  CHECK(items[1].value.size == 8 && items[2].value.size == 16);
  CK_ATTRIBUTE asked = {CKA_ALLOWED_MECHANISMS, returned, 8};
  CHECK_EQUAL(sr_template_fill(&asked, 1, &(sr_attribute_result){.type = asked.type, .value = items[0].value}, 1),
              CKR_OK);
  CHECK(asked.ulValueLen == 8 && memcmp(returned, given, 8) == 0 && returned[2] == 0);
  sr_arena_free(&arena);
}

static void Sessions_work_after_their_numbers_have_outgrown_the_handles(void) {
  initialize();
  CK_SESSION_HANDLE first = open_and_log_in();
  atomic_store(&sr_instance_enter()->sessions.last_number, (1 << 18) - 6);
  sr_instance_leave();
  for (int i = 0; i < 10; i++) {
    CK_SESSION_HANDLE next = open_session();
    CHECK(next != first && sign(next, 1) == CKR_OK && C_CloseSession(next) == CKR_OK);
    CHECK_EQUAL(sign(next, 1), CKR_SESSION_HANDLE_INVALID);
  }
  finalize();
}

static void Threads_share_batches_and_survive_closed_connections(void) {
  initialize();
  open_and_log_in();
  hsm.control->delay_microseconds = 1000;
  hsm.control->fault = MOCK_LATE_CLOSE;
  hsm.control->fault_every = 500;
  hsm.control->fault_function = SR_FUNCTION_PERFORM;
  calls = 100;
  run_threads(32, sign_repeatedly);
  CHECK(done == 3200 && failed == 0 && hsm.control->largest_batch > 1);
  finalize();
}

static void Log_with_a_Unicode_name_is_appended_and_renamed_while_it_is_open(void) {
  char path[128], error[256];
  size_t size;
  snprintf(path, sizeof path, "%s/\u65E5\u00E4.log", hsm.directory);
  CHECK_EQUAL(shell("echo old >%s && touch -d 2020-01-02T12:00Z %s", path, path), 0);
  sr_log_open(path, SR_LOG_WARN, SR_LOG_DAILY);
  sr_log(SR_LOG_WARN, "first");
  CHECK_EQUAL(shell("grep -qx old %s.2020-01-02 && echo other >>%s", path, path), 0);
  sr_log(SR_LOG_WARN, "second");
  char *text = sr_text_read(path, 1000, &size, error, sizeof error);
  CHECK(text != NULL && strstr(text, "first\nother\n") != NULL && strstr(text, "second\n") != NULL);
}

int main(void) {
  start_hsm_and_watchdog();
  RUN(Substitutes_are_stable_and_end_with_their_object_or_session);
  RUN(Numbers_have_eight_bytes_in_the_protocol);
  RUN(Sessions_work_after_their_numbers_have_outgrown_the_handles);
  RUN(Threads_share_batches_and_survive_closed_connections);
  RUN(Log_with_a_Unicode_name_is_appended_and_renamed_while_it_is_open);
  mock_stop(&hsm);
  return CHECK_END();
}
