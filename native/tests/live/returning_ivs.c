// An IV that the library wrote comes back for another encryption. Each function that writes an IV is combined with each
// function that takes one, in each place where the program can use it.
#include <pthread.h>

#include "live.h"

enum { IV = 12, TEXT = 32, SEALED = TEXT + 16 };

static CK_BYTE text[TEXT] = "the same plaintext";
static CK_OBJECT_HANDLE key, payload;

// With `asks`, the program asks for a generated IV. Otherwise it passes the IV as its own.
struct use {
  CK_SESSION_HANDLE session;
  CK_BYTE *iv, *out;
  bool asks;
};

static void encrypt(struct use u, bool in_parts) {
  CK_GCM_PARAMS p = {u.iv, IV, 96, NULL, 0, 128};
  CK_ULONG size = SEALED, rest = SEALED - TEXT;
  CHECK_OK(f->C_EncryptInit(u.session, &(CK_MECHANISM){CKM_AES_GCM, &p, sizeof p}, key));
  CHECK_OK((in_parts ? f->C_EncryptUpdate : f->C_Encrypt)(u.session, text, TEXT, u.out, &size));
  if (in_parts) CHECK_OK(f->C_EncryptFinal(u.session, u.out + TEXT, &rest));
}

static void encrypt_message(struct use u, bool in_parts) {
  CK_GCM_MESSAGE_PARAMS p = {u.iv, IV, 0, u.asks ? CKG_GENERATE : CKG_NO_GENERATE, u.out + TEXT, 128};
  CK_ULONG size = TEXT;
  CHECK_OK(f32->C_MessageEncryptInit(u.session, &(CK_MECHANISM){CKM_AES_GCM, NULL, 0}, key));
  if (in_parts) {
    CHECK_OK(f32->C_EncryptMessageBegin(u.session, &p, sizeof p, NULL, 0));
    CHECK_OK(f32->C_EncryptMessageNext(u.session, &p, sizeof p, text, TEXT, u.out, &size, CKF_END_OF_MESSAGE));
  } else {
    CHECK_OK(f32->C_EncryptMessage(u.session, &p, sizeof p, NULL, 0, text, TEXT, u.out, &size));
  }
  CHECK_OK(f32->C_MessageEncryptFinal(u.session));
}

static void wrap(struct use u, bool is_authenticated) {
  CK_GCM_PARAMS plain = {u.iv, IV, 96, NULL, 0, 128};
  CK_GCM_WRAP_PARAMS named = {u.iv, IV, 0, u.asks ? CKG_GENERATE : CKG_NO_GENERATE, NULL, 0, 128};
  CK_ULONG size = SEALED;
  if (is_authenticated) {
    CK_MECHANISM mechanism = {CKM_AES_GCM, &named, sizeof named};
    CHECK_OK(f32->C_WrapKeyAuthenticated(u.session, &mechanism, key, payload, NULL, 0, u.out, &size));
  } else {
    CK_MECHANISM mechanism = {CKM_AES_GCM, &plain, sizeof plain};
    CHECK_OK(f->C_WrapKey(u.session, &mechanism, key, payload, NULL, &size));
    CHECK_OK(f->C_WrapKey(u.session, &mechanism, key, payload, u.out, &size));
  }
}

static const struct {
  const char *name;
  void (*run)(struct use, bool);
  bool variant;
} ways[] = {
    {"C_Encrypt", encrypt, false},
    {"C_EncryptUpdate", encrypt, true},
    {"C_EncryptMessage", encrypt_message, false},
    {"C_EncryptMessageBegin", encrypt_message, true},
    {"C_WrapKey", wrap, false},
    {"C_WrapKeyAuthenticated", wrap, true},
};

static CK_BYTE written[COUNT(ways)][COUNT(ways)][IV];  // by the function that wrote it, for the function that takes it

static void write_ivs(void) {
  CK_BYTE out[SEALED];
  key = make_aes(32, &no), payload = make_aes(TEXT, &yes);
  memset(written, 0, sizeof written);
  for (size_t by = 0; by < COUNT(ways); by++)
    for (size_t to = 0; to < COUNT(ways); to++)
      ways[by].run((struct use){session, written[by][to], out, true}, ways[by].variant);
}

static CK_RV open_sealed(struct use u, bool is_key) {
  CK_GCM_PARAMS p = {u.iv, IV, 96, NULL, 0, 128};
  CK_MECHANISM mechanism = {CKM_AES_GCM, &p, sizeof p};
  CK_OBJECT_CLASS class = CKO_SECRET_KEY;
  CK_KEY_TYPE type = CKK_AES;
  CK_ATTRIBUTE t[] = {ATTRIBUTE(CKA_CLASS, class), ATTRIBUTE(CKA_KEY_TYPE, type), ATTRIBUTE(CKA_TOKEN, no)};
  CK_OBJECT_HANDLE unwrapped;
  CK_BYTE back[SEALED];
  CK_ULONG size = sizeof back;
  CK_RV rv = is_key ? f->C_UnwrapKey(u.session, &mechanism, key, u.out, SEALED, t, COUNT(t), &unwrapped)
                    : f->C_DecryptInit(u.session, &mechanism, key);
  if (rv != CKR_OK) return rv;
  return is_key ? f->C_DestroyObject(u.session, unwrapped) : f->C_Decrypt(u.session, u.out, SEALED, back, &size);
}

enum buffer { SAME_BUFFER, COPY, CHANGED_COPY };

static void use_ivs(CK_SESSION_HANDLE h, enum buffer buffer) {
  for (size_t by = 0; by < COUNT(ways); by++) {
    for (size_t to = 0; to < COUNT(ways); to++) {
      CK_BYTE copy[IV], given[IV], out[SEALED];
      memcpy(copy, written[by][to], IV);
      copy[IV - 1] ^= buffer == CHANGED_COPY;
      memcpy(given, copy, IV);
      struct use u = {h, buffer == SAME_BUFFER ? written[by][to] : copy, out, false};
      ways[to].run(u, ways[to].variant);
      CHECK_OK(open_sealed(u, ways[to].run == wrap));
      bool is_right = (memcmp(u.iv, given, IV) == 0) == (buffer == CHANGED_COPY);
      if (!is_right) fprintf(stderr, "    from %s to %s:\n", ways[by].name, ways[to].name);
      CHECK(is_right);
    }
  }
}

static void Written_IV_is_replaced_in_its_buffer_and_in_a_copy(void) {
  write_ivs();
  use_ivs(session, COPY);
  use_ivs(session, COPY);
  use_ivs(session, SAME_BUFFER);
  use_ivs(session, SAME_BUFFER);
}

static void Changed_IV_counts_as_chosen(void) {
  write_ivs();
  use_ivs(session, CHANGED_COPY);
}

static void *use_in_new_session(void *unused) {
  CK_SESSION_HANDLE h;
  CHECK_OK(f->C_OpenSession(slot, CKF_SERIAL_SESSION, NULL, NULL, &h));
  use_ivs(h, COPY);
  CHECK_OK(f->C_CloseSession(h));
  return unused;
}

static void Written_IV_is_replaced_in_other_threads_and_sessions(void) {
  pthread_t threads[3];
  write_ivs();
  for (size_t i = 0; i < COUNT(threads); i++) CHECK(pthread_create(&threads[i], NULL, use_in_new_session, NULL) == 0);
  for (size_t i = 0; i < COUNT(threads); i++) pthread_join(threads[i], NULL);
}

#ifdef CAN_FORK
static void Written_IV_is_replaced_in_a_forked_child_and_after_C_Finalize(void) {
  write_ivs();
  pid_t child = fork();
  for (int round = 0; child == 0 && round < 2; round++) {
    CHECK_OK(f->C_Initialize(NULL));
    CHECK_OK(f->C_OpenSession(slot, CKF_SERIAL_SESSION, NULL, NULL, &session));
    CHECK_OK(login(session, CKU_USER, pin));
    key = make_aes(32, &no), payload = make_aes(TEXT, &yes);
    use_ivs(session, SAME_BUFFER);
    CHECK_OK(f->C_Finalize(NULL));
  }
  if (child == 0) _exit(atomic_load(&check_failed_here) != 0);
  int status = -1;
  waitpid(child, &status, 0);
  CHECK_EQUAL(status, 0);
}
#endif

void test_returning_ivs(void) {
  RUN(Written_IV_is_replaced_in_its_buffer_and_in_a_copy);
  RUN(Changed_IV_counts_as_chosen);
  RUN(Written_IV_is_replaced_in_other_threads_and_sessions);
#ifdef CAN_FORK
  RUN(Written_IV_is_replaced_in_a_forked_child_and_after_C_Finalize);
#endif
}
