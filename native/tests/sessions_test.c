// Initialising the library, its slot, sessions and logins.
#include <pthread.h>
#include <unistd.h>

#include "api/instance.h"
#include "application.h"
#include "check.h"

static void Functions_called_before_C_Initialize_are_refused(void) {
  CK_INFO info;
  CK_SESSION_HANDLE h;
  CHECK_EQUAL(C_GetInfo(&info), CKR_CRYPTOKI_NOT_INITIALIZED);
  CHECK_EQUAL(C_Finalize(NULL), CKR_CRYPTOKI_NOT_INITIALIZED);
  CHECK_EQUAL(C_OpenSession(slot, CKF_SERIAL_SESSION, NULL, NULL, &h), CKR_CRYPTOKI_NOT_INITIALIZED);
  CHECK_EQUAL(C_Sign(1, NULL, 0, NULL, NULL), CKR_CRYPTOKI_NOT_INITIALIZED);
}

static void C_Initialize_checks_its_arguments(void) {
  CK_C_INITIALIZE_ARGS args = {.pReserved = &args};
  CHECK_EQUAL(C_Initialize(&args), CKR_ARGUMENTS_BAD);
  initialize();
  CHECK_EQUAL(C_Initialize(NULL), CKR_CRYPTOKI_ALREADY_INITIALIZED);
  CHECK_EQUAL(C_Finalize(&args), CKR_ARGUMENTS_BAD);
  finalize();
}

static void C_GetInfo_reports_the_version_of_the_interface(void) {
  static const CK_VERSION versions[] = {{2, 40}, {3, 0}, {3, 2}};
  CHECK_EQUAL(C_Initialize(NULL), CKR_OK);
  for (size_t i = 0; i < sizeof versions / sizeof versions[0]; i++) {
    CK_VERSION wanted = versions[i];
    CK_INTERFACE_PTR interface;
    CK_INFO info;
    CHECK_EQUAL(C_GetInterface(NULL, &wanted, &interface, 0), CKR_OK);
    CHECK_EQUAL(((CK_FUNCTION_LIST_PTR)interface->pFunctionList)->C_GetInfo(&info), CKR_OK);
    CHECK_EQUAL(info.cryptokiVersion.major, wanted.major);
    CHECK_EQUAL(info.cryptokiVersion.minor, wanted.minor);
  }
  finalize();
}

static void There_is_one_slot_with_a_stable_number(void) {
  initialize();
  CK_ULONG count = 0;
  CK_SLOT_ID id = 0;
  CK_SLOT_INFO info;
  CHECK_EQUAL(C_GetSlotList(CK_TRUE, NULL, &count), CKR_OK);
  CHECK_EQUAL(count, 1);
  CHECK_EQUAL(C_GetSlotList(CK_TRUE, &id, &count), CKR_OK);
  CHECK_EQUAL(id, slot);
  count = 0;
  CHECK_EQUAL(C_GetSlotList(CK_TRUE, &id, &count), CKR_BUFFER_TOO_SMALL);
  CHECK_EQUAL(C_GetSlotInfo(slot, &info), CKR_OK);
  CHECK(info.flags & CKF_TOKEN_PRESENT);
  CHECK_EQUAL(C_GetSlotInfo(slot + 1, &info), CKR_SLOT_ID_INVALID);
  CHECK_EQUAL(C_GetSlotInfo(0, &info), CKR_SLOT_ID_INVALID);
  finalize();
}

static void *wait_for_event(void *unused) {
  (void)unused;
  CK_SLOT_ID which;
  return (void *)(uintptr_t)C_WaitForSlotEvent(0, &which, NULL);
}

static void C_WaitForSlotEvent_waits_until_C_Finalize(void) {
  CK_SLOT_ID which;
  pthread_t thread;
  void *rv = NULL;
  CHECK_EQUAL(C_Initialize(NULL), CKR_OK);
  CHECK_EQUAL(C_WaitForSlotEvent(CKF_DONT_BLOCK, &which, NULL), CKR_NO_EVENT);
  CHECK_EQUAL(pthread_create(&thread, NULL, wait_for_event, NULL), 0);
  usleep(100000);  // after this time it is very probably waiting; if not, the result is the same
  CHECK_EQUAL(C_Finalize(NULL), CKR_OK);
  pthread_join(thread, &rv);
  CHECK_EQUAL((uintptr_t)rv, CKR_CRYPTOKI_NOT_INITIALIZED);
}

static void Sessions_open_and_close(void) {
  initialize();
  CK_SESSION_HANDLE a = open_session(), b = open_session(), h;
  CK_SESSION_INFO info;
  CHECK(a != b);
  CHECK_EQUAL(C_GetSessionInfo(a, &info), CKR_OK);
  CHECK_EQUAL(info.slotID, slot);
  CHECK_EQUAL(info.flags, CKF_SERIAL_SESSION | CKF_RW_SESSION);
  CHECK_EQUAL(C_OpenSession(slot, 0, NULL, NULL, &h), CKR_SESSION_PARALLEL_NOT_SUPPORTED);
  CHECK_EQUAL(C_OpenSession(slot, CKF_SERIAL_SESSION, NULL, NULL, NULL), CKR_ARGUMENTS_BAD);
  CHECK_EQUAL(C_CloseSession(a), CKR_OK);
  CHECK_EQUAL(C_CloseSession(a), CKR_SESSION_HANDLE_INVALID);
  CHECK_EQUAL(C_GetSessionInfo(a, &info), CKR_SESSION_HANDLE_INVALID);
  CK_SESSION_HANDLE c = open_session();  // reuses a's entry in the library's table, but not its handle
  CHECK(c != a);
  CHECK_EQUAL(C_GetSessionInfo(a, &info), CKR_SESSION_HANDLE_INVALID);
  CHECK_EQUAL(C_CloseAllSessions(slot), CKR_OK);
  CHECK_EQUAL(C_GetSessionInfo(b, &info), CKR_SESSION_HANDLE_INVALID);
  CHECK_EQUAL(C_GetSessionInfo(c, &info), CKR_SESSION_HANDLE_INVALID);
  CHECK_EQUAL(C_GetSessionInfo(~0ul, &info), CKR_SESSION_HANDLE_INVALID);
  finalize();
}

static void A_wrong_PIN_is_refused_and_the_log_does_not_show_it(void) {
  initialize();
  CK_SESSION_HANDLE h = open_session();
  CHECK_EQUAL(C_Login(h, CKU_USER, (CK_UTF8CHAR_PTR) "user:wrong", 10), CKR_PIN_INCORRECT);
  CHECK_EQUAL(C_Login(h, 9, (CK_UTF8CHAR_PTR) "user:wrong", 10), CKR_USER_TYPE_INVALID);
  CHECK_EQUAL(C_Login(h, CKU_USER, NULL, 10), CKR_ARGUMENTS_BAD);
  CHECK_EQUAL(C_LoginUser(h, CKU_USER, (CK_UTF8CHAR_PTR) "password", 8, (CK_UTF8CHAR_PTR) "user", 4), CKR_OK);
  finalize();
  CHECK(is_logged("C_Login: CKR_PIN_INCORRECT: wrong user or password", ""));
  CHECK(!is_logged("user:wrong", ""));
}

static void Empty_PIN_is_refused_because_of_its_length(void) {
  CK_UTF8CHAR pin[] = "user:password";
  initialize();
  CK_SESSION_HANDLE h = open_session();
  CHECK_EQUAL(C_Login(h, CKU_USER, pin, 0), CKR_PIN_LEN_RANGE);
  CHECK_EQUAL(C_LoginUser(h, CKU_USER, pin, 0, pin, 4), CKR_PIN_LEN_RANGE);
  CHECK_EQUAL(C_InitPIN(h, pin, 0), CKR_PIN_LEN_RANGE);
  CHECK_EQUAL(C_SetPIN(h, pin, 13, pin, 0), CKR_PIN_LEN_RANGE);
  CHECK_EQUAL(C_Login(h, CKU_USER, pin, 13), CKR_OK);
  finalize();
}

static void Slot_is_removable_only_with_its_option(void) {
  char path[128];
  snprintf(path, sizeof path, "%s/removable.json", hsm.directory);
  for (int is_removable = 0; is_removable < 2; is_removable++) {
    FILE *file = fopen(path, "w");
    fprintf(file,
            "{\"clusters\":[{\"ca_file\":\"%s/ca.crt\",\"hsms\":[{\"address\":\"127.0.0.1\"}],\"options\":{%s}}]}",
            hsm.directory, is_removable ? "\"enable_removable_slot\":true" : "");
    fclose(file);
    CK_SLOT_INFO info;
    CHECK_EQUAL(sr_instance_start(path), CKR_OK);
    CHECK_EQUAL(C_GetSlotInfo(slot, &info), CKR_OK);
    CHECK_EQUAL(info.flags, CKF_TOKEN_PRESENT | (is_removable ? CKF_REMOVABLE_DEVICE : 0));
    finalize();
  }
  unlink(path);
}

int main(void) {
  mock_retry_seconds = 50;  // under valgrind on a busy machine a handshake takes many seconds
  start_hsm();
  RUN(Functions_called_before_C_Initialize_are_refused);
  RUN(C_Initialize_checks_its_arguments);
  RUN(C_GetInfo_reports_the_version_of_the_interface);
  RUN(There_is_one_slot_with_a_stable_number);
  RUN(C_WaitForSlotEvent_waits_until_C_Finalize);
  RUN(Sessions_open_and_close);
  RUN(A_wrong_PIN_is_refused_and_the_log_does_not_show_it);
  RUN(Empty_PIN_is_refused_because_of_its_length);
  RUN(Slot_is_removable_only_with_its_option);
  mock_stop(&hsm);
  return CHECK_END();
}
