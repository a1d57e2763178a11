// Loses the answers of real HSMs to calls that must not take effect twice. Its send and recv replace the system's.
// Arguments: the user's PIN, and a new one.
#define _GNU_SOURCE
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "pkcs11.h"

#define OK(call) expect(#call, call)
#define LOST(call) (loses = true, has_sent = false, OK(call), expect("no answer was lost by " #call, loses))
#define PIN(text) (CK_UTF8CHAR *)(text), strlen(text)

static bool loses, has_sent;

ssize_t send(int fd, const void *data, size_t size, int flags) {
  has_sent = true;
  return sendto(fd, data, size, flags, NULL, 0);
}

// The answer has arrived, so the HSM has executed the request.
ssize_t recv(int fd, void *room, size_t size, int flags) {
  ssize_t received = recvfrom(fd, room, size, flags, NULL, NULL);
  if (received <= 0 || !loses || !has_sent) return received;
  loses = false;
  return 0;
}

static void expect(const char *step, CK_RV rv) {
  if (rv == CKR_OK) return;
  printf("%s: 0x%lx\n", step, rv);
  exit(1);
}

int main(int count, char **arguments) {
  enum { PART = 4096, PARTS = 4 };
  static CK_BYTE data[PARTS * PART], whole[sizeof data + 16], parts[sizeof data + 16], iv[16];
  CK_MECHANISM cbc = {CKM_AES_CBC_PAD, iv, sizeof iv};
  CK_ATTRIBUTE template[] = {{CKA_VALUE_LEN, &(CK_ULONG){32}, sizeof(CK_ULONG)}, {CKA_ENCRYPT, &(CK_BBOOL){CK_TRUE}, 1}};
  CK_SLOT_ID slot;
  CK_SESSION_HANDLE session;
  CK_OBJECT_HANDLE key;
  CK_ULONG length = sizeof parts;
  expect("arguments", count != 3);
  OK(C_Initialize(NULL));
  OK(C_GetSlotList(CK_TRUE, &slot, &(CK_ULONG){1}));
  OK(C_OpenSession(slot, CKF_SERIAL_SESSION | CKF_RW_SESSION, NULL, NULL, &session));
  OK(C_Login(session, CKU_USER, PIN(arguments[1])));
  OK(C_GenerateKey(session, &(CK_MECHANISM){.mechanism = CKM_AES_KEY_GEN}, template, 2, &key));
  OK(C_EncryptInit(session, &cbc, key));
  OK(C_Encrypt(session, data, sizeof data, whole, &(CK_ULONG){sizeof whole}));

  OK(C_EncryptInit(session, &cbc, key));
  OK(C_EncryptUpdate(session, data, PART, parts, &length));
  CK_ULONG done = length;
  for (int part = 1; part <= PARTS; part++, done += length) {
    length = sizeof parts - done;
    LOST(part < PARTS ? C_EncryptUpdate(session, data + part * PART, PART, parts + done, &length)
                      : C_EncryptFinal(session, parts + done, &length));
  }
  expect("the ciphertexts differ", done != sizeof whole || memcmp(whole, parts, done) != 0);

  LOST(C_SetPIN(session, PIN(arguments[1]), PIN(arguments[2])));
  OK(C_EncryptInit(session, &cbc, key));
  OK(C_Encrypt(session, data, sizeof data, whole, &(CK_ULONG){sizeof whole}));
  OK(C_Logout(session));
  OK(C_Login(session, CKU_USER, PIN(arguments[2])));
  OK(C_Finalize(NULL));
  puts("ok");
}
