// Wrapping and unwrapping keys, and the rules of a key for other keys: trust, templates, allowed mechanisms.
#include "live.h"

static void Wrapped_key_is_unwrapped_unchanged(void) {
  CK_OBJECT_HANDLE wrapping = make_aes(32, &no), key = make_aes(32, &yes), back = 0;
  CK_MECHANISM wrap = {CKM_AES_KEY_WRAP, NULL, 0};
  CK_BYTE wrapped[64];
  CK_ULONG size = 0;
  CHECK_EQUAL(f->C_WrapKey(session, &wrap, wrapping, key, NULL, &size), CKR_OK);
  CHECK_EQUAL(size, 40);
  size = 39;
  CHECK_EQUAL(f->C_WrapKey(session, &wrap, wrapping, key, wrapped, &size), CKR_BUFFER_TOO_SMALL);
  CHECK_EQUAL(f->C_WrapKey(session, &wrap, wrapping, key, wrapped, &size), CKR_OK);
  CK_OBJECT_CLASS class = CKO_SECRET_KEY;
  CK_KEY_TYPE type = CKK_AES;
  CK_ATTRIBUTE t[] = {ATTRIBUTE(CKA_CLASS, class), ATTRIBUTE(CKA_KEY_TYPE, type), ATTRIBUTE(CKA_TOKEN, no),
                      ATTRIBUTE(CKA_ENCRYPT, yes), ATTRIBUTE(CKA_DECRYPT, yes)};
  CHECK_EQUAL(f->C_UnwrapKey(session, &wrap, wrapping, wrapped, size, t, COUNT(t), &back), CKR_OK);
  CK_BYTE first[3] = {0}, second[3] = {1};
  CK_ATTRIBUTE a = ATTRIBUTE(CKA_CHECK_VALUE, first), b = ATTRIBUTE(CKA_CHECK_VALUE, second);
  CHECK_EQUAL(f->C_GetAttributeValue(session, key, &a, 1), CKR_OK);
  CHECK_EQUAL(f->C_GetAttributeValue(session, back, &b, 1), CKR_OK);
  CHECK(memcmp(first, second, 3) == 0);
  CK_OBJECT_HANDLE kept = make_aes(32, &no);
  CHECK_EQUAL(f->C_WrapKey(session, &wrap, wrapping, kept, wrapped, &size), CKR_KEY_UNEXTRACTABLE);
}

static void Key_is_wrapped_with_associated_data(void) {
  CK_OBJECT_HANDLE under = make_aes(32, &yes), key = make_aes(32, &yes), back = 0;
  CK_BYTE iv[12] = {5}, wrapped[64], aad[] = "bound to this", other[] = "bound to that";
  CK_OBJECT_CLASS class = CKO_SECRET_KEY;
  CK_KEY_TYPE type = CKK_AES;
  CK_ATTRIBUTE t[] = {ATTRIBUTE(CKA_CLASS, class), ATTRIBUTE(CKA_KEY_TYPE, type)};
  CK_GCM_PARAMS plain = {iv, sizeof iv, 96, NULL, 0, 128}, with_data = {iv, sizeof iv, 96, aad, 13, 128};
  CK_GCM_WRAP_PARAMS drawn = {iv, sizeof iv, 0, CKG_GENERATE, NULL, 0, 128};
  CK_MECHANISM fixed = {CKM_AES_GCM, &plain, sizeof plain}, generated = {CKM_AES_GCM, &drawn, sizeof drawn},
               twice = {CKM_AES_GCM, &with_data, sizeof with_data}, kw = {CKM_AES_KEY_WRAP, NULL, 0};
  for (int i = 0; i < 2; i++) {
    CK_ULONG size = 0;
    CK_BYTE before[12];
    memcpy(before, iv, 12);
    CHECK_OK(f32->C_WrapKeyAuthenticated(session, i ? &generated : &fixed, under, key, aad, 13, NULL, &size));
    CHECK_EQUAL(size, 48);
    CHECK_OK(f32->C_WrapKeyAuthenticated(session, i ? &generated : &fixed, under, key, aad, 13, wrapped, &size));
    CHECK(i == 0 || memcmp(iv, before, 12) != 0);
    expect_refusal(f32->C_UnwrapKeyAuthenticated(session, &fixed, under, wrapped, size, t, 2, other, 13, &back),
                   CKR_WRAPPED_KEY_INVALID, "other associated data");
    CHECK_OK(f32->C_UnwrapKeyAuthenticated(session, &fixed, under, wrapped, size, t, 2, aad, 13, &back));
    // C_UnwrapKey with the same associated data in the mechanism's parameter gives the same result.
    with_data.pIv = iv;
    CHECK_OK(f->C_UnwrapKey(session, &twice, under, wrapped, size, t, 2, &back));
  }
  CK_ULONG size = sizeof wrapped;
  expect_refusal(f32->C_WrapKeyAuthenticated(session, &twice, under, key, aad, 13, wrapped, &size),
                 CKR_MECHANISM_PARAM_INVALID, "associated data in the parameter as well");
  expect_refusal(f32->C_WrapKeyAuthenticated(session, &kw, under, key, aad, 13, wrapped, &size), CKR_MECHANISM_INVALID,
                 "a mechanism that authenticates nothing");
}

// As described in CloudHSM's guide: an admin sets CKA_TRUSTED on a wrapping key.
static void Key_with_CKA_WRAP_WITH_TRUSTED_needs_a_trusted_wrapping_key(void) {
  CK_BYTE name[32], wrapped[64];
  CK_OBJECT_HANDLE made, found = 0;
  CK_ULONG size = sizeof wrapped, count = 0;
  int n = snprintf((char *)name, sizeof name, "trusted-%d", (int)getpid());
  CK_ATTRIBUTE wrapping[] = {ATTRIBUTE(CKA_TOKEN, yes), ATTRIBUTE(CKA_WRAP, yes), {CKA_LABEL, name, (CK_ULONG)n}};
  CK_ATTRIBUTE guarded[] = {ATTRIBUTE(CKA_WRAP_WITH_TRUSTED, yes)}, trust = ATTRIBUTE(CKA_TRUSTED, yes);
  CK_MECHANISM kw = {CKM_AES_KEY_WRAP, NULL, 0};
  made = generate_aes(wrapping, COUNT(wrapping), CKR_OK);
  expect_refusal(f->C_SetAttributeValue(session, made, &trust, 1), CKR_ATTRIBUTE_READ_ONLY,
                 "CKA_TRUSTED set by a crypto user");
  CK_OBJECT_HANDLE key = generate_aes(guarded, 1, CKR_OK);
  expect_refusal(f->C_WrapKey(session, &kw, made, key, wrapped, &size), CKR_KEY_NOT_WRAPPABLE,
                 "a wrapping key that is not trusted");
  CHECK_EQUAL(f->C_Logout(session), CKR_OK);
  CHECK_EQUAL(login(session, CKU_SO, admin_pin), CKR_OK);
  CHECK_EQUAL(f->C_FindObjectsInit(session, wrapping + 2, 1), CKR_OK);
  CHECK_EQUAL(f->C_FindObjects(session, &found, 1, &count), CKR_OK);
  CHECK_EQUAL(f->C_FindObjectsFinal(session), CKR_OK);
  CHECK_EQUAL(found, made);
  CHECK_EQUAL(f->C_SetAttributeValue(session, found, &trust, 1), CKR_OK);
  expect_refusal(f->C_SetAttributeValue(session, found, wrapping + 1, 1), CKR_ATTRIBUTE_READ_ONLY,
                 "an admin who changes another attribute");
  CHECK_EQUAL(f->C_Logout(session), CKR_OK);
  CHECK_EQUAL(login(session, CKU_USER, pin), CKR_OK);
  key = generate_aes(guarded, 1, CKR_OK);
  CHECK_EQUAL(f->C_WrapKey(session, &kw, made, key, wrapped, &size), CKR_OK);
  CHECK_EQUAL(f->C_DestroyObject(session, made), CKR_OK);
}

static void Templates_of_a_key_apply_to_keys_that_it_wraps_unwraps_or_derives(void) {
  CK_OBJECT_CLASS class = CKO_SECRET_KEY;
  CK_KEY_TYPE type = CKK_AES;
  CK_BYTE wrapped[64], read = 9;
  CK_ULONG size = sizeof wrapped, one = 1;
  CK_OBJECT_HANDLE back = 0;
  CK_MECHANISM kw = {CKM_AES_KEY_WRAP, NULL, 0};
  CK_ATTRIBUTE only_encrypting[] = {ATTRIBUTE(CKA_ENCRYPT, yes)}, kept[] = {ATTRIBUTE(CKA_EXTRACTABLE, no)};
  CK_ATTRIBUTE w[] = {ATTRIBUTE(CKA_WRAP, yes),
                      ATTRIBUTE(CKA_UNWRAP, yes),
                      {CKA_WRAP_TEMPLATE, only_encrypting, sizeof only_encrypting},
                      {CKA_UNWRAP_TEMPLATE, kept, sizeof kept}};
  CK_OBJECT_HANDLE wrapping = generate_aes(w, COUNT(w), CKR_OK);
  CK_OBJECT_HANDLE plain = generate_aes(NULL, 0, CKR_OK), encrypting = generate_aes(only_encrypting, 1, CKR_OK);
  expect_refusal(f->C_WrapKey(session, &kw, wrapping, plain, wrapped, &size), CKR_KEY_HANDLE_INVALID,
                 "a key that does not match the wrap template");
  CHECK_EQUAL(f->C_WrapKey(session, &kw, wrapping, encrypting, wrapped, &size), CKR_OK);
  CK_ATTRIBUTE t[] = {ATTRIBUTE(CKA_CLASS, class), ATTRIBUTE(CKA_KEY_TYPE, type), ATTRIBUTE(CKA_EXTRACTABLE, yes)};
  expect_refusal(f->C_UnwrapKey(session, &kw, wrapping, wrapped, size, t, 3, &back), CKR_TEMPLATE_INCONSISTENT,
                 "a template that contradicts the unwrap template");
  CHECK_EQUAL(f->C_UnwrapKey(session, &kw, wrapping, wrapped, size, t, 2, &back), CKR_OK);
  CHECK_EQUAL(read_one(back, CKA_EXTRACTABLE, &read, &one), CKR_OK);
  CHECK_EQUAL(read, CK_FALSE);

  CK_SP800_108_COUNTER_FORMAT counter = {.ulWidthInBits = 32};
  CK_PRF_DATA_PARAM part = {CK_SP800_108_ITERATION_VARIABLE, &counter, sizeof counter};
  CK_SP800_108_KDF_PARAMS parameters = {.prfType = CKM_AES_CMAC, .ulNumberOfDataParams = 1, .pDataParams = &part};
  CK_MECHANISM kdf = {CKM_SP800_108_COUNTER_KDF, &parameters, sizeof parameters};
  CK_ATTRIBUTE d[] = {ATTRIBUTE(CKA_DERIVE, yes), {CKA_DERIVE_TEMPLATE, kept, sizeof kept}};
  CK_OBJECT_HANDLE base = generate_aes(d, COUNT(d), CKR_OK);
  CK_ULONG sixteen_bytes = 16;
  CK_ATTRIBUTE derived[] = {ATTRIBUTE(CKA_KEY_TYPE, type), ATTRIBUTE(CKA_VALUE_LEN, sixteen_bytes),
                            ATTRIBUTE(CKA_EXTRACTABLE, yes)};
  expect_refusal(f->C_DeriveKey(session, &kdf, base, derived, 3, &back), CKR_TEMPLATE_INCONSISTENT,
                 "a template that contradicts the derive template");
  read = 9;
  CHECK_EQUAL(f->C_DeriveKey(session, &kdf, base, derived, 2, &back), CKR_OK);
  CHECK_EQUAL(read_one(back, CKA_EXTRACTABLE, &read, &one), CKR_OK);
  CHECK_EQUAL(read, CK_FALSE);

  // Reading a template returns it as it was given.
  CK_ATTRIBUTE inside = {0, &read, 1}, outside = {CKA_UNWRAP_TEMPLATE, &inside, sizeof inside};
  CHECK_EQUAL(f->C_GetAttributeValue(session, wrapping, &outside, 1), CKR_OK);
  CHECK(inside.type == CKA_EXTRACTABLE && read == CK_FALSE && outside.ulValueLen == sizeof inside);

  CK_MECHANISM_TYPE allowed[] = {CKM_AES_CBC_PAD};
  CK_ATTRIBUTE restricted[] = {ATTRIBUTE(CKA_ENCRYPT, yes), ATTRIBUTE(CKA_ALLOWED_MECHANISMS, allowed)};
  CK_OBJECT_HANDLE key = generate_aes(restricted, COUNT(restricted), CKR_OK);
  CK_BYTE iv[16] = {0};
  CK_MECHANISM padded = {CKM_AES_CBC_PAD, iv, 16}, other = {CKM_AES_CBC, iv, 16};
  expect_refusal(f->C_EncryptInit(session, &other, key), CKR_MECHANISM_INVALID,
                 "a mechanism that the key does not allow");
  CHECK_EQUAL(f->C_EncryptInit(session, &padded, key), CKR_OK);
  CHECK_EQUAL(f32->C_SessionCancel(session, CKF_ENCRYPT), CKR_OK);
}

void test_wrapping(void) {
  RUN(Wrapped_key_is_unwrapped_unchanged);
  RUN(Key_is_wrapped_with_associated_data);
  RUN(Key_with_CKA_WRAP_WITH_TRUSTED_needs_a_trusted_wrapping_key);
  RUN(Templates_of_a_key_apply_to_keys_that_it_wraps_unwraps_or_derives);
}
