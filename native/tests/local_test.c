// Tests connections that move to a Unix socket, and those that can't.
#include "transport/local.h"

#include <sys/stat.h>
#include <unistd.h>

#include "application.h"
#include "check.h"
#include "base/protocol.g.h"
#include "strongroom_vendor.h"
#include "threads.h"

static int sockets_at_start;

static int open_sockets(void) {
  int count = 0;
  struct stat status;
  for (int fd = 0; fd < 256; fd++) count += fstat(fd, &status) == 0 && S_ISSOCK(status.st_mode);
  return count - sockets_at_start;
}

static CK_SESSION_HANDLE begin(int local) {
  initialize();
  hsm.control->local = local;
  return open_and_log_in();
}

static void keep_busy(CK_SESSION_HANDLE h) {
  for (int i = 0; i < 3; i++) CHECK_EQUAL(sign(h, 1), CKR_OK);
}

static void Connection_asks_once_and_moves_only_with_the_right_secret_and_user(void) {
  for (int local = 0; local <= MOCK_LOCAL_MOVES; local++) {
    hsm.control->counts[SR_FUNCTION_CONNECT_LOCAL_SOCKET] = hsm.control->counts[SR_FUNCTION_ATTACH] = 0;
    CK_SESSION_HANDLE h = begin(local);
    CHECK_EQUAL(hsm.control->moved, local == MOCK_LOCAL_MOVES);
    for (int i = 0; i < 100; i++) keep_busy(h);
    CHECK_EQUAL(hsm.control->counts[SR_FUNCTION_CONNECT_LOCAL_SOCKET], 1);
    CHECK_EQUAL(hsm.control->counts[SR_FUNCTION_ATTACH], 1);
    CHECK_EQUAL(open_sockets(), 1);
    finalize();
  }
}

static void Connection_moves_only_after_a_login(void) {
  initialize();
  hsm.control->local = MOCK_LOCAL_MOVES;
  keep_busy(open_session());
  CHECK_EQUAL(hsm.control->moved, 0);
  keep_busy(open_and_log_in());
  CHECK_EQUAL(hsm.control->moved, 1);
  finalize();
}

static void New_connection_of_a_login_moves_before_its_first_call(void) {
  CK_SESSION_HANDLE h = begin(MOCK_LOCAL_MOVES);
  hsm.control->fault_function = SR_FUNCTION_PERFORM;
  hsm.control->fault = MOCK_CLOSE;
  CHECK_EQUAL(sign(h, 1), CKR_OK);
  CHECK_EQUAL(hsm.control->moved, 2);
  finalize();
}

static void Calls_succeed_despite_each_fault_during_and_after_the_move(void) {
  static const uint64_t steps[] = {SR_FUNCTION_CONNECT_LOCAL_SOCKET, SR_FUNCTION_MOVE_TO_LOCAL_SOCKET,
                                   SR_FUNCTION_PERFORM};
  for (unsigned step = 0; step < sizeof steps / sizeof *steps; step++) {
    for (int fault = MOCK_CLOSE; fault < MOCK_FAULTS; fault++) {
      initialize();
      hsm.control->local = MOCK_LOCAL_MOVES;
      hsm.control->fault_function = steps[step];
      hsm.control->fault = fault;
      keep_busy(open_and_log_in());
      CHECK_EQUAL(hsm.control->fault, MOCK_NONE);
      CHECK_EQUAL(open_sockets(), 1);
      finalize();
    }
  }
}

// The sizes are those of a borrowed string, a call's own buffers, TLS records, and more than a socket holds.
static void Data_around_each_buffer_size_is_returned_unchanged(void) {
  static const CK_ULONG sizes[] = {256, 512, 16 << 10, 32 << 10, SR_LIMIT_DATA - 2};
  static CK_BYTE data[SR_LIMIT_DATA], echo[SR_LIMIT_DATA];
  for (size_t i = 0; i < sizeof data; i++) data[i] = (CK_BYTE)(i % 251);
  CK_INTERFACE_PTR interface;
  CHECK_EQUAL(C_GetInterface((CK_UTF8CHAR_PTR) "Vendor Strongroom", NULL, &interface, 0), CKR_OK);
  const SR_FUNCTION_LIST *vendor = interface->pFunctionList;
  for (int moves = 0; moves <= 1; moves++) {
    CK_SESSION_HANDLE h = begin(moves ? MOCK_LOCAL_MOVES : MOCK_LOCAL_UNKNOWN);
    keep_busy(h);
    for (unsigned i = 0; i < sizeof sizes / sizeof *sizes; i++) {
      for (CK_ULONG size = sizes[i] - 20; size <= sizes[i] + 2; size++) {
        CK_ULONG length = sizeof echo;
        CHECK_EQUAL(vendor->SR_Echo(h, data, size, echo, &length), CKR_OK);
        CHECK(length == size && memcmp(data, echo, size) == 0);
      }
    }
    CHECK_EQUAL(hsm.control->moved, moves);
    finalize();
  }
}

static void Each_thread_gets_its_own_replies_while_connections_move(void) {
  begin(MOCK_LOCAL_MOVES);
  
  run_threads(16, sign_repeatedly);
  CHECK_EQUAL(failed, 0);
  CHECK(hsm.control->moved > 0);
  finalize();
}

#ifdef CAN_FORK
static void *sign_until_moved(void *unused) {
  keep_busy(open_and_log_in());
  return unused;
}

static void Forked_child_keeps_no_socket_of_a_moving_connection(void) {
  initialize();
  hsm.control->local = MOCK_LOCAL_MOVES;
  hsm.control->counts[SR_FUNCTION_MOVE_TO_LOCAL_SOCKET] = 0;
  hsm.control->slow_function = SR_FUNCTION_MOVE_TO_LOCAL_SOCKET;
  hsm.control->holds_slow = 1;
  pthread_t thread;
  pthread_create(&thread, NULL, sign_until_moved, NULL);
  while (hsm.control->counts[SR_FUNCTION_MOVE_TO_LOCAL_SOCKET] == 0) usleep(1000);
  int status;
  pid_t child = fork();
  if (child == 0) _exit(open_sockets());
  CHECK(waitpid(child, &status, 0) == child && status == 0);
  hsm.control->holds_slow = 0;
  pthread_join(thread, NULL);
  finalize();
}
#endif

int main(void) {
  mock_retry_seconds = 50;
  start_hsm_and_watchdog();
  sockets_at_start = open_sockets();
  RUN(Connection_asks_once_and_moves_only_with_the_right_secret_and_user);
  RUN(Connection_moves_only_after_a_login);
  RUN(New_connection_of_a_login_moves_before_its_first_call);
  RUN(Calls_succeed_despite_each_fault_during_and_after_the_move);
  RUN(Data_around_each_buffer_size_is_returned_unchanged);
  RUN(Each_thread_gets_its_own_replies_while_connections_move);
#ifdef CAN_FORK
  RUN(Forked_child_keeps_no_socket_of_a_moving_connection);
#endif
  mock_stop(&hsm);
  return CHECK_END();
}
