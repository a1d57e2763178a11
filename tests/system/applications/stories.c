// The C program of test_stories.py, which describes the commands. The library does not keep the PIN, so the program logs in again itself.
#include <pthread.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "pkcs11.h"

enum { ROOM = 4 << 20, MAX_WORKERS = 200 };
#define SET(type, value) {type, &(value), sizeof(value)}

static CK_BBOOL yes = CK_TRUE;
static CK_SLOT_ID slot;
static CK_SESSION_HANDLE session;
static CK_OBJECT_HANDLE signing, rsa, aes;
static CK_BYTE input[ROOM], encrypted[ROOM], output[ROOM];
static char **arguments, wrong_pin[300];
static atomic_bool is_busy;
static _Atomic CK_RV failure;

static CK_SESSION_HANDLE open_session(void) {
  CK_SESSION_HANDLE opened = 0;
  C_OpenSession(slot, CKF_SERIAL_SESSION | CKF_RW_SESSION, NULL, NULL, &opened);
  return opened;
}

static CK_RV log_in(void) {
  char pin[sizeof wrong_pin];
  int start = snprintf(pin, sizeof pin, "%s:", arguments[1]);
  FILE *file = fopen(arguments[2], "r");
  if (file == NULL || fgets(pin + start, (int)sizeof pin - start, file) == NULL) abort();
  fclose(file);
  if (strcmp(pin, wrong_pin) == 0) return CKR_PIN_INCORRECT;
  CK_RV rv = C_Login(session, CKU_USER, (CK_UTF8CHAR *)pin, strlen(pin));
  if (rv == CKR_PIN_INCORRECT) strcpy(wrong_pin, pin);
  return rv == CKR_USER_ALREADY_LOGGED_IN ? CKR_OK : rv;
}

static CK_RV sign(CK_SESSION_HANDLE own) {
  CK_BYTE digest[32] = {0}, signature[64];
  CK_RV rv = C_SignInit(own, &(CK_MECHANISM){.mechanism = CKM_ECDSA}, signing);
  return rv != CKR_OK ? rv : C_Sign(own, digest, sizeof digest, signature, &(CK_ULONG){sizeof signature});
}

static CK_RV create_pair(CK_MECHANISM_TYPE mechanism, CK_ATTRIBUTE size, CK_ATTRIBUTE_TYPE use, CK_OBJECT_HANDLE *key) {
  CK_ATTRIBUTE of_private[] = {SET(CKA_TOKEN, yes), SET(use, yes)};
  return C_GenerateKeyPair(session, &(CK_MECHANISM){.mechanism = mechanism}, &size, 1, of_private, 2, &(CK_OBJECT_HANDLE){0}, key);
}

// Sets *key to 0 if a search does not find the new key.
static CK_RV create_aes(CK_ULONG label_length, CK_OBJECT_HANDLE *key) {
  CK_ULONG size = 32, found = 0;
  CK_ATTRIBUTE wanted[] = {{CKA_LABEL, memset(output, 'c', label_length), label_length},
                           SET(CKA_TOKEN, yes), SET(CKA_ENCRYPT, yes), SET(CKA_DECRYPT, yes), SET(CKA_VALUE_LEN, size)};
  CK_RV rv = C_GenerateKey(session, &(CK_MECHANISM){.mechanism = CKM_AES_KEY_GEN}, wanted, 5, key);
  if (rv != CKR_OK) return rv;
  if (C_FindObjectsInit(session, wanted, 1) != CKR_OK || C_FindObjects(session, key, 1, &found) != CKR_OK || found == 0) *key = 0;
  return C_FindObjectsFinal(session);
}

static CK_RV round_trip(CK_ULONG length, CK_ULONG associated, bool *is_lost) {
  CK_BYTE iv[12] = {0};
  CK_GCM_PARAMS gcm = {iv, sizeof iv, 8 * sizeof iv, input, associated, 128};
  CK_MECHANISM mechanism = {CKM_AES_GCM, &gcm, sizeof gcm};
  CK_ULONG size = ROOM, back = ROOM;
  CK_RV rv = C_EncryptInit(session, &mechanism, aes);
  if (rv != CKR_OK || (rv = C_Encrypt(session, input, length, encrypted, &size)) != CKR_OK) return rv;
  if ((rv = C_DecryptInit(session, &mechanism, aes)) == CKR_OK) rv = C_Decrypt(session, encrypted, size, output, &back);
  *is_lost = rv != CKR_OK || back != length || memcmp(input, output, length) != 0;
  return rv;
}

static void *work(void *unused) {
  CK_SESSION_HANDLE own = open_session();
  for (CK_RV rv; is_busy; usleep(200000))
    if ((rv = sign(own)) != CKR_OK) failure = rv;
  C_CloseSession(own);
  return unused;
}

static CK_RV run(const char *command, CK_ULONG first, CK_ULONG second, bool *is_lost) {
  static pthread_t workers[MAX_WORKERS];
  static CK_ULONG count;
  CK_RV rv = CKR_OK;
  if (strcmp(command, "sign") == 0 || strcmp(command, "new-password") == 0) {
    if (sign(session) != CKR_OK && (rv = log_in()) == CKR_OK) rv = sign(session);
  } else if (strcmp(command, "encrypt") == 0) {
    rv = round_trip(first, second, is_lost);
  } else if (strcmp(command, "decrypt-rsa") == 0) {
    CK_RSA_PKCS_OAEP_PARAMS oaep = {CKM_SHA256, CKG_MGF1_SHA256, CKZ_DATA_SPECIFIED, NULL, 0};
    rv = C_DecryptInit(session, &(CK_MECHANISM){CKM_RSA_PKCS_OAEP, &oaep, sizeof oaep}, rsa);
    if (rv == CKR_OK) rv = C_Decrypt(session, input, first, output, &(CK_ULONG){ROOM});
  } else if (strcmp(command, "label") == 0) {
    CK_OBJECT_HANDLE key;
    *is_lost = (rv = create_aes(first, &key)) == CKR_OK && key == 0;
  } else if (strcmp(command, "second-user") == 0) {
    CK_SESSION_HANDLE other = open_session();
    if ((rv = sign(other)) == CKR_OK) rv = C_CloseSession(other);
  } else if (strcmp(command, "busy") == 0) {
    for (is_busy = true; count < first && count < MAX_WORKERS; count++) pthread_create(&workers[count], NULL, work, NULL);
  } else {
    for (is_busy = false; count > 0;) pthread_join(workers[--count], NULL);
    rv = failure;
  }
  return rv;
}

int main(int argc, char **argv) {
  CK_BYTE p256[] = {6, 8, 0x2a, 0x86, 0x48, 0xce, 0x3d, 3, 1, 7};
  CK_ULONG bits = 2048;
  arguments = argv;
  if (argc != 3 || C_Initialize(&(CK_C_INITIALIZE_ARGS){.flags = CKF_OS_LOCKING_OK}) != CKR_OK || C_GetSlotList(CK_TRUE, &slot, &(CK_ULONG){1}) != CKR_OK) return 1;
  session = open_session();
  if (log_in() != CKR_OK || create_aes(3, &aes) != CKR_OK ||
      create_pair(CKM_EC_KEY_PAIR_GEN, (CK_ATTRIBUTE)SET(CKA_EC_PARAMS, p256), CKA_SIGN, &signing) != CKR_OK ||
      create_pair(CKM_RSA_PKCS_KEY_PAIR_GEN, (CK_ATTRIBUTE)SET(CKA_MODULUS_BITS, bits), CKA_DECRYPT, &rsa) != CKR_OK)
    return 1;
  for (size_t i = 0; i < ROOM; i++) input[i] = (CK_BYTE)(i % 251);
  setlinebuf(stdout);
  puts("ok");
  for (char line[100], command[100]; fgets(line, sizeof line, stdin) != NULL;) {
    CK_ULONG first = 0, second = 0;
    bool is_lost = false;
    sscanf(line, "%99s %lu %lu", command, &first, &second);
    CK_RV rv = run(command, first, second, &is_lost);
    if (rv == CKR_OK && !is_lost) puts("ok");
    else printf("%s 0x%lx\n", is_lost ? "lost" : rv == CKR_DEVICE_ERROR ? "unavailable" : "refused", rv);
  }
  return 0;
}
