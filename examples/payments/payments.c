// Adds and checks the MACs of payments. The HSM derives a key for each terminal from one base key.
//   payments sign LABEL           reads payments, and prints each one with its MAC
//   payments check LABEL LEDGER   reads payments with MACs, appends the accepted ones to LEDGER, and prints the refused ones
// LABEL names the base key. A payment's canonical form is one line: TERMINAL|COUNTER|CENTS|CURRENCY|ACCOUNT
#include <dlfcn.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <unistd.h>

#include "pkcs11.h"

// Many calls must be in flight for the library to combine them.
enum { THREADS = 32, TERMINALS = 10000, MAC_BYTES = 16, LONGEST_LINE = 256, ATTEMPTS = 5 };

static CK_FUNCTION_LIST *hsm;
static CK_SLOT_ID slot;
static CK_OBJECT_HANDLE base_key;
static _Atomic unsigned lost_keys;
static FILE *ledger; // NULL when signing

// Only the thread with the number terminal % THREADS uses a terminal's entry. So its payments stay in order, without a lock.
static struct terminal {
  CK_OBJECT_HANDLE key;
  unsigned long counter; // of the last accepted payment
} terminals[TERMINALS];

static void must(CK_RV rv, const char *what) {
  if (rv == CKR_OK) return;
  fprintf(stderr, "payments: %s failed with 0x%lx\n", what, rv);
  exit(1);
}

// NIST SP 800-108 in counter mode with AES-CMAC: counter, label, a zero byte, the terminal's number, length.
static CK_RV derive(CK_SESSION_HANDLE session, unsigned terminal) {
  char context[16];
  CK_SP800_108_COUNTER_FORMAT counter = {CK_FALSE, 32};
  CK_SP800_108_DKM_LENGTH_FORMAT length = {CK_SP800_108_DKM_LENGTH_SUM_OF_KEYS, CK_FALSE, 32};
  CK_PRF_DATA_PARAM input[] = {{CK_SP800_108_ITERATION_VARIABLE, &counter, sizeof counter},
                               {CK_SP800_108_BYTE_ARRAY, "payment MAC", sizeof "payment MAC"},
                               {CK_SP800_108_BYTE_ARRAY, context, (CK_ULONG)sprintf(context, "%u", terminal)},
                               {CK_SP800_108_DKM_LENGTH, &length, sizeof length}};
  CK_SP800_108_KDF_PARAMS parameters = {CKM_AES_CMAC, 4, input, 0, NULL};
  CK_BBOOL yes = CK_TRUE, no = CK_FALSE;
  CK_ATTRIBUTE template[] = {{CKA_CLASS, &(CK_ULONG){CKO_SECRET_KEY}, sizeof(CK_ULONG)},
                             {CKA_KEY_TYPE, &(CK_ULONG){CKK_AES}, sizeof(CK_ULONG)},
                             {CKA_VALUE_LEN, &(CK_ULONG){32}, sizeof(CK_ULONG)},
                             {CKA_TOKEN, &no, 1},
                             {CKA_EXTRACTABLE, &no, 1},
                             {ledger ? CKA_VERIFY : CKA_SIGN, &yes, 1}};
  CK_MECHANISM mechanism = {CKM_SP800_108_COUNTER_KDF, &parameters, sizeof parameters};
  return hsm->C_DeriveKey(session, &mechanism, base_key, template, 6, &terminals[terminal].key);
}

// Computes or verifies the MAC. Derived keys are session objects, which are lost with their HSM. Then another HSM derives them again.
static CK_RV use_key(CK_SESSION_HANDLE session, unsigned terminal, char *payment, CK_BYTE *mac) {
  CK_OBJECT_HANDLE *key = &terminals[terminal].key;
  CK_MECHANISM cmac = {CKM_AES_CMAC, NULL, 0};
  CK_RV rv = CKR_OK;
  for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
    rv = *key == CK_INVALID_HANDLE ? derive(session, terminal) : CKR_OK;
    if (rv == CKR_OK) rv = ledger ? hsm->C_VerifyInit(session, &cmac, *key) : hsm->C_SignInit(session, &cmac, *key);
    if (rv == CKR_OK)
      rv = ledger ? hsm->C_Verify(session, (CK_BYTE *)payment, strlen(payment), mac, MAC_BYTES)
                  : hsm->C_Sign(session, (CK_BYTE *)payment, strlen(payment), mac, &(CK_ULONG){MAC_BYTES});
    if (rv != CKR_KEY_HANDLE_INVALID && rv != CKR_OBJECT_HANDLE_INVALID && rv != CKR_OPERATION_NOT_INITIALIZED) break;
    *key = CK_INVALID_HANDLE;
    lost_keys++;
  }
  return rv;
}

static int parse(const char *line, unsigned *terminal, unsigned long *counter) {
  return sscanf(line, "%4u|%18lu|", terminal, counter) == 2 && *terminal < TERMINALS;
}

static void sign(CK_SESSION_HANDLE session, unsigned terminal, char *payment) {
  CK_BYTE mac[MAC_BYTES];
  char hex[2 * MAC_BYTES + 1];
  must(use_key(session, terminal, payment, mac), "C_Sign");
  for (int i = 0; i < MAC_BYTES; i++) sprintf(hex + 2 * i, "%02X", mac[i]);
  printf("%s|%s\n", payment, hex);
}

// Returns why the payment is refused, or NULL. Removes the MAC from the line.
static const char *check(CK_SESSION_HANDLE session, unsigned terminal, unsigned long counter, char *line) {
  CK_BYTE mac[MAC_BYTES];
  char *hex = strrchr(line, '|');
  *hex++ = '\0';
  if (strlen(hex) != 2 * MAC_BYTES || strspn(hex, "0123456789ABCDEF") != 2 * MAC_BYTES) return "malformed";
  for (int i = 0; i < MAC_BYTES; i++) sscanf(hex + 2 * i, "%2hhX", &mac[i]);
  CK_RV rv = use_key(session, terminal, line, mac);
  if (rv == CKR_SIGNATURE_INVALID) return "forged";
  must(rv, "C_Verify");
  // The counter advances only after the MAC is verified. Otherwise a forged counter could block the terminal.
  if (counter <= terminals[terminal].counter) return "replayed";
  terminals[terminal].counter = counter;
  return NULL;
}

static CK_SESSION_HANDLE open_session(void) {
  CK_SESSION_HANDLE session;
  must(hsm->C_OpenSession(slot, CKF_SERIAL_SESSION, NULL, NULL, &session), "C_OpenSession");
  return session;
}

static void *work(void *queue) {
  CK_SESSION_HANDLE session = open_session();
  unsigned terminal;
  unsigned long counter;
  for (char line[LONGEST_LINE + 1]; fgets(line, sizeof line, queue) && parse(line, &terminal, &counter);) {
    const char *refusal;
    line[strcspn(line, "\n")] = '\0';
    if (!ledger) sign(session, terminal, line);
    else if ((refusal = check(session, terminal, counter, line))) printf("%s %s\n", refusal, line);
    else fprintf(ledger, "%s\n", line);
  }
  return NULL;
}

static void log_in(char *label) {
  char *path = getenv("STRONGROOM_PKCS11_MODULE"), *pin = getenv("STRONGROOM_PIN");
  void *module = path && pin ? dlopen(path, RTLD_NOW) : NULL;
  must(module ? CKR_OK : CKR_GENERAL_ERROR, "loading STRONGROOM_PKCS11_MODULE (source DIR/env first)");
  CK_RV (*get_functions)(CK_FUNCTION_LIST **) = dlsym(module, "C_GetFunctionList");
  must(get_functions(&hsm), "C_GetFunctionList");
  must(hsm->C_Initialize(&(CK_C_INITIALIZE_ARGS){.flags = CKF_OS_LOCKING_OK}), "C_Initialize");
  must(hsm->C_GetSlotList(CK_TRUE, &slot, &(CK_ULONG){1}), "C_GetSlotList");
  CK_SESSION_HANDLE session = open_session();
  must(hsm->C_Login(session, CKU_USER, (CK_UTF8CHAR *)pin, strlen(pin)), "C_Login");
  CK_ULONG found;
  must(hsm->C_FindObjectsInit(session, &(CK_ATTRIBUTE){CKA_LABEL, label, strlen(label)}, 1), "C_FindObjectsInit");
  must(hsm->C_FindObjects(session, &base_key, 1, &found), "C_FindObjects");
  must(found == 1 ? hsm->C_FindObjectsFinal(session) : CKR_KEY_HANDLE_INVALID, "finding the base key");
}

// Reads the counters from the ledger, so that replays are refused after a restart too. Returns 0 on success.
static int open_ledger(const char *path) {
  // Two acquirers with one ledger would both accept the same payment, so the second one waits.
  if (!(ledger = fopen(path, "a+")) || flock(fileno(ledger), LOCK_EX)) return -1;
  char *line = NULL;
  size_t room = 0;
  off_t complete = 0;
  unsigned terminal;
  unsigned long counter;
  for (ssize_t length; (length = getline(&line, &room, ledger)) > 0 && line[length - 1] == '\n'; complete += length)
    if (parse(line, &terminal, &counter) && counter > terminals[terminal].counter) terminals[terminal].counter = counter;
  free(line);
  // A crash can cut the last line. That payment was never booked, and the next one must not be appended to its line.
  return !feof(ledger) || ftruncate(fileno(ledger), complete) || fseek(ledger, 0, SEEK_END);
}

int main(int count, char **arguments) {
  if (!(count == 3 && !strcmp(arguments[1], "sign")) && !(count == 4 && !strcmp(arguments[1], "check")))
    return fputs("usage: payments sign LABEL | payments check LABEL LEDGER\n", stderr), 2;
  if (count == 4 && open_ledger(arguments[3])) return perror(arguments[3]), 1;
  log_in(arguments[2]);

  char line[LONGEST_LINE + 1];
  unsigned terminal;
  unsigned long counter;
  pthread_t threads[THREADS];
  FILE *queues[THREADS];
  for (int i = 0, ends[2]; i < THREADS; i++) {
    if (pipe(ends) || pthread_create(&threads[i], NULL, work, fdopen(ends[0], "r"))) return perror("payments"), 1;
    queues[i] = fdopen(ends[1], "w");
  }
  while (fgets(line, sizeof line, stdin)) {
    if (strchr(line, '\n') && parse(line, &terminal, &counter)) fputs(line, queues[terminal % THREADS]);
    else printf("malformed %.*s\n", (int)strcspn(line, "\n"), line);
  }
  for (int i = 0; i < THREADS; i++) fclose(queues[i]);
  for (int i = 0; i < THREADS; i++) pthread_join(threads[i], NULL);
  if (ledger && (fflush(ledger) || ferror(ledger) || fsync(fileno(ledger)))) return perror(arguments[3]), 1;
  if (lost_keys > 0) fprintf(stderr, "payments %s: %u keys were lost with an HSM and derived again\n", arguments[1], lost_keys);
  must(hsm->C_Finalize(NULL), "C_Finalize");
}
