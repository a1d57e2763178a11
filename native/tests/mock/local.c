#include <stdio.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include "mock.h"

_Thread_local int mock_local_socket = -1;
_Thread_local bool mock_has_moved;

void mock_connect_local_socket(sr_writer *w, struct request *q) {
  int how = mock_control->local;
  if (how == MOCK_LOCAL_UNKNOWN || !sr_skip(&q->fields, 1) || !sr_get_bytes(&q->fields, &q->data, 16)) {
    mock_refuse(w, q, CKR_FUNCTION_NOT_SUPPORTED, "this HSM does not serve the function");
    return;
  }

  uint8_t secret[32] = "the secret of the mock";
  mock_begin_reply(w, q, 2, CKR_OK);
  sr_put_bytes(w, secret, sizeof secret);
  sr_put_uint(w, geteuid() + (how == MOCK_LOCAL_WRONG_USER));
  if (how == MOCK_LOCAL_NO_CONNECTION) return;
  struct sockaddr_un address = {.sun_family = AF_UNIX};
  char *end = stpcpy(address.sun_path + 1, "strongroom-");
  for (size_t i = 0; i < q->data.size; i++) end += sprintf(end, "%02x", q->data.data[i]);
  mock_local_socket = socket(AF_UNIX, SOCK_STREAM, 0);
  secret[31] ^= how == MOCK_LOCAL_WRONG_SECRET;
  if (connect(mock_local_socket, &address, (socklen_t)(end - (char *)&address)) == 0 && how != MOCK_LOCAL_NO_SECRET)
    send(mock_local_socket, secret, sizeof secret, 0);
}

void mock_move_to_local_socket(sr_writer *w, struct request *q) {
  mock_has_moved = mock_control->local != MOCK_LOCAL_MOVE_REFUSED;
  mock_control->moved += mock_has_moved;
  if (mock_has_moved) mock_begin_reply(w, q, 0, CKR_OK);
  else mock_refuse(w, q, CKR_FUNCTION_REJECTED, "the test wants it refused");
}
