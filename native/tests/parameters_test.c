// Tests how the library reads the memory of applications: parameters of mechanisms, and templates of attributes.
#include "session/params.h"

#include "session/attributes.h"
#include "check.h"
#include "base/log.h"

// Reads the parameter of a mechanism whose parameter has this shape (SR_SHAPE_…).
static CK_RV read_shape(uint64_t shape, void *parameter, CK_ULONG size, sr_arena *arena, sr_mechanism *out) {
  CK_MECHANISM mechanism = {1, parameter, size};
  sr_mechanism_info info = {.number = 1, .shape = shape};
  uint8_t *iv = NULL;
  size_t iv_size = 0;
  return sr_mechanism_read(&mechanism, &info, arena, out, &iv, &iv_size);
}

static void *const unreadable = (void *)0x7F0000001234;

static void Every_shape_checks_the_size_of_its_parameter(void) {
  static const size_t sizes[] = {[SR_SHAPE_GCM] = sizeof(CK_GCM_PARAMS),
                                 [SR_SHAPE_PSS] = sizeof(CK_RSA_PKCS_PSS_PARAMS),
                                 [SR_SHAPE_OAEP] = sizeof(CK_RSA_PKCS_OAEP_PARAMS),
                                 [SR_SHAPE_CTR] = sizeof(CK_AES_CTR_PARAMS),
                                 [SR_SHAPE_CCM] = sizeof(CK_CCM_PARAMS),
                                 [SR_SHAPE_ECDH] = sizeof(CK_ECDH1_DERIVE_PARAMS),
                                 [SR_SHAPE_EDDSA] = sizeof(CK_EDDSA_PARAMS),
                                 [SR_SHAPE_LENGTH] = sizeof(CK_ULONG),
                                 [SR_SHAPE_HKDF] = sizeof(CK_HKDF_PARAMS),
                                 [SR_SHAPE_SP800108] = sizeof(CK_SP800_108_KDF_PARAMS),
                                 [SR_SHAPE_SIGN_CONTEXT] = sizeof(CK_SIGN_ADDITIONAL_CONTEXT),
                                 [SR_SHAPE_SP800108_FEEDBACK] = sizeof(CK_SP800_108_FEEDBACK_KDF_PARAMS)};
  uint8_t zeros[256] = {0};
  for (size_t shape = 0; shape < sizeof sizes / sizeof sizes[0]; shape++) {
    if (sizes[shape] == 0) continue;
    sr_arena arena = {0};
    sr_mechanism out;
    CHECK_EQUAL(read_shape(shape, zeros, sizes[shape], &arena, &out), CKR_OK);
    CHECK_EQUAL(read_shape(shape, zeros, sizes[shape] - 1, &arena, &out), CKR_MECHANISM_PARAM_INVALID);
    CHECK_EQUAL(read_shape(shape, zeros, sizes[shape] + 1, &arena, &out), CKR_MECHANISM_PARAM_INVALID);
    CHECK_EQUAL(read_shape(shape, NULL, sizes[shape], &arena, &out), CKR_MECHANISM_PARAM_INVALID);
    sr_arena_free(&arena);
  }
  sr_arena arena = {0};
  sr_mechanism out;
  CHECK_EQUAL(read_shape(SR_SHAPE_OPTIONAL_BYTES, unreadable, 0, &arena, &out), CKR_OK);
  CHECK(!out.iv.present);
  CHECK_EQUAL(read_shape(SR_SHAPE_BYTES, NULL, 0, &arena, &out), CKR_MECHANISM_PARAM_INVALID);
  CHECK_EQUAL(read_shape(SR_SHAPE_OPTIONAL_BYTES, NULL, 0, &arena, &out), CKR_OK);
  CHECK(!out.iv.present);
  CHECK_EQUAL(read_shape(99, NULL, 0, &arena, &out), CKR_MECHANISM_INVALID);
  sr_arena_free(&arena);
}

static void A_mechanism_without_a_parameter_ignores_the_pointer(void) {
  sr_arena arena = {0};
  sr_mechanism out;
  CHECK_EQUAL(read_shape(SR_SHAPE_NONE, unreadable, 140, &arena, &out), CKR_OK);
  CHECK_EQUAL(read_shape(SR_SHAPE_NONE, NULL, 140, &arena, &out), CKR_OK);
  CHECK_EQUAL(read_shape(SR_SHAPE_NONE, unreadable, 0, &arena, &out), CKR_OK);
  CHECK(!out.iv.present && !out.aad.present);
  sr_arena_free(&arena);
}

static void Fields_that_the_standard_ignores_can_have_any_value(void) {
  sr_arena arena = {0};
  sr_mechanism out;
  CK_BYTE iv[12] = {1};
  CK_GCM_PARAMS gcm = {iv, sizeof iv, 12, NULL, 0, 128};
  CHECK_EQUAL(read_shape(SR_SHAPE_GCM, &gcm, sizeof gcm, &arena, &out), CKR_OK);
  CHECK_EQUAL(out.iv.size, 12);
  const CK_ULONG salt_types[] = {0, CKF_HKDF_SALT_DATA, CKF_HKDF_SALT_KEY};
  for (int i = 0; i < 3; i++) {
    CK_HKDF_PARAMS expand = {CK_FALSE, CK_TRUE, CKM_SHA256, salt_types[i], (void *)unreadable, 99, 77, iv, 12};
    CHECK_EQUAL(read_shape(SR_SHAPE_HKDF, &expand, sizeof expand, &arena, &out), CKR_OK);
    CHECK(out.mgf.value == CKF_HKDF_SALT_NULL && !out.iv.present && !out.length.present && out.aad.size == 12);
  }
  CK_HKDF_PARAMS extract = {CK_TRUE, CK_FALSE, CKM_SHA256, CKF_HKDF_SALT_DATA, iv, 12, 77, (void *)unreadable, 99};
  CHECK_EQUAL(read_shape(SR_SHAPE_HKDF, &extract, sizeof extract, &arena, &out), CKR_OK);
  CHECK(out.iv.size == 12 && !out.aad.present);
  sr_arena_free(&arena);
}

// CK_PKCS5_PBKD2_PARAMS2 has the length of the password. The older structure, which has the same size, has a pointer to
// the length there. The library accepts both.
static void Both_structures_of_PBKDF2_give_the_same_password(void) {
  sr_arena arena = {0};
  sr_mechanism out;
  CK_ULONG length = 6, too_long = 65537;
  CK_PKCS5_PBKD2_PARAMS2 p = {.saltSource = CKZ_SALT_SPECIFIED,
                              .pSaltSourceData = "salt",
                              .ulSaltSourceDataLen = 4,
                              .iterations = 1000,
                              .prf = CKP_PKCS5_PBKD2_HMAC_SHA256,
                              .pPassword = (CK_UTF8CHAR_PTR) "secret"};
  CK_PKCS5_PBKD2_PARAMS old;
  memcpy(&old, &p, sizeof p);
  p.ulPasswordLen = length;
  old.ulPasswordLen = &length;
  for (int i = 0; i < 2; i++) {
    CHECK_EQUAL(read_shape(SR_SHAPE_PBKDF2, i ? (void *)&old : &p, i ? sizeof old : sizeof p, &arena, &out), CKR_OK);
    CHECK(out.aad.size == 6 && memcmp(out.aad.data, "secret", 6) == 0);
  }
  // Lengths that are too long, and pointers to memory that can't be read, are refused without a crash. Valgrind reports
  // each attempt to read such memory as an error, so it only sees the first case.
  const uintptr_t bad[] = {(uintptr_t)&too_long, 1ull << 60, UINTPTR_MAX, (uintptr_t)unreadable};
  const CK_ULONG lengths[] = {65537, 1 << 20, 1 << 30, CK_UNAVAILABLE_INFORMATION};
  const size_t tried = getenv("UNDER_VALGRIND") != NULL ? 1 : sizeof bad / sizeof bad[0];
  for (size_t i = 0; i < tried; i++) {
    old.ulPasswordLen = (CK_ULONG *)bad[i];
    CHECK_EQUAL(read_shape(SR_SHAPE_PBKDF2, &old, sizeof old, &arena, &out), CKR_MECHANISM_PARAM_INVALID);
    if (tried == 1) break;
    p.ulPasswordLen = lengths[i];
    CHECK_EQUAL(read_shape(SR_SHAPE_PBKDF2, &p, sizeof p, &arena, &out), CKR_MECHANISM_PARAM_INVALID);
  }
  sr_arena_free(&arena);
}

static void Parameters_are_read_into_the_fields_of_the_protocol(void) {
  sr_arena arena = {0};
  sr_mechanism out;
  CK_BYTE iv[12] = {1}, aad[3] = "aa";
  CK_GCM_PARAMS gcm = {iv, 12, 96, aad, 3, 128};
  CHECK_EQUAL(read_shape(SR_SHAPE_GCM, &gcm, sizeof gcm, &arena, &out), CKR_OK);
  CHECK(out.iv.size == 12 && out.iv.data != iv && memcmp(out.iv.data, iv, 12) == 0 && out.aad.size == 3 &&
        out.bits.value == 128);
  gcm.pAAD = NULL;
  CHECK_EQUAL(read_shape(SR_SHAPE_GCM, &gcm, sizeof gcm, &arena, &out), CKR_MECHANISM_PARAM_INVALID);
  CK_RSA_PKCS_PSS_PARAMS pss = {CKM_SHA256, CKG_MGF1_SHA256, 32};
  CHECK_EQUAL(read_shape(SR_SHAPE_PSS, &pss, sizeof pss, &arena, &out), CKR_OK);
  CHECK(out.hash.value == CKM_SHA256 && out.mgf.value == CKG_MGF1_SHA256 && out.bits.value == 32);
  CK_SP800_108_COUNTER_FORMAT counter = {CK_TRUE, 16};
  CK_PRF_DATA_PARAM parts[] = {{CK_SP800_108_ITERATION_VARIABLE, &counter, sizeof counter},
                               {CK_SP800_108_BYTE_ARRAY, "label", 5}};
  CK_SP800_108_KDF_PARAMS kdf = {CKM_SHA256_HMAC, 2, parts, 0, NULL};
  CHECK_EQUAL(read_shape(SR_SHAPE_SP800108, &kdf, sizeof kdf, &arena, &out), CKR_OK);
  CHECK(out.parts.count == 2 && out.parts.items[0].little_endian && out.parts.items[0].width_in_bits == 16 &&
        out.parts.items[1].value.size == 5);
  kdf.ulNumberOfDataParams = ~0ul / 16 + 1;
  CHECK_EQUAL(read_shape(SR_SHAPE_SP800108, &kdf, sizeof kdf, &arena, &out), CKR_MECHANISM_PARAM_INVALID);
  CK_ULONG width = 32, length[] = {CK_SP800_108_DKM_LENGTH_SUM_OF_KEYS, 64};
  CK_CLOUDHSM_PRF_DATA_PARAM theirs[] = {{CK_CLOUDHSM_SP800_108_BYTE_ARRAY, "label", 5},
                                         {CK_CLOUDHSM_SP800_108_ITERATION_VARIABLE, &width, sizeof width},
                                         {CK_CLOUDHSM_SP800_108_DKM_LENGTH, length, sizeof length}};
  CK_CLOUDHSM_SP800_108_KDF_PARAMS cloudhsm = {CKM_AES_CMAC, 3, theirs};
  CHECK_EQUAL(read_shape(SR_SHAPE_CLOUD_HSM_SP800108, &cloudhsm, sizeof cloudhsm, &arena, &out), CKR_OK);
  CHECK(out.parts.items[0].value.size == 5 && out.parts.items[1].width_in_bits == 32 &&
        out.parts.items[2].width_in_bits == 64 && out.parts.items[2].method == CK_SP800_108_DKM_LENGTH_SUM_OF_KEYS);
  CK_AES_CBC_ENCRYPT_DATA_PARAMS cbc = {{7}, iv, sizeof iv};
  CK_KEY_DERIVATION_STRING_DATA ecb = {iv, sizeof iv};
  CHECK_EQUAL(read_shape(SR_SHAPE_ENCRYPT_DATA, &cbc, sizeof cbc, &arena, &out), CKR_OK);
  CHECK(out.iv.size == 16 && out.iv.data[0] == 7 && out.aad.size == sizeof iv);
  CHECK_EQUAL(read_shape(SR_SHAPE_ENCRYPT_DATA, &ecb, sizeof ecb, &arena, &out), CKR_OK);
  CHECK(!out.iv.present && out.aad.size == sizeof iv);
  CHECK_EQUAL(read_shape(SR_SHAPE_ENCRYPT_DATA, &cbc, 24, &arena, &out), CKR_MECHANISM_PARAM_INVALID);
  sr_arena_free(&arena);
}

static void Templates_are_limited_in_depth_and_size(void) {
  sr_arena arena = {0};
  const sr_attribute *items;
  CK_BBOOL yes = CK_TRUE;
  CK_ATTRIBUTE inner = {CKA_SIGN, &yes, 1}, wrap = {CKA_WRAP_TEMPLATE, &inner, sizeof inner};
  CHECK_EQUAL(sr_template_read(&wrap, 1, &arena, &items), CKR_OK);
  CHECK(items[0].nested.present && items[0].nested.count == 1 && items[0].nested.items[0].type == CKA_SIGN);
  CK_ATTRIBUTE twice = {CKA_WRAP_TEMPLATE, &wrap, sizeof wrap};
  CHECK_EQUAL(sr_template_read(&twice, 1, &arena, &items), CKR_ATTRIBUTE_VALUE_INVALID);
  CK_ATTRIBUTE odd = {CKA_WRAP_TEMPLATE, &inner, sizeof inner - 1}, hollow = {CKA_ID, NULL, 4},
               huge = {CKA_ID, &yes, ~0ul / 16 + 1};
  CHECK_EQUAL(sr_template_read(&odd, 1, &arena, &items), CKR_ATTRIBUTE_VALUE_INVALID);
  CHECK_EQUAL(sr_template_read(&hollow, 1, &arena, &items), CKR_ATTRIBUTE_VALUE_INVALID);
  CHECK_EQUAL(sr_template_read(&huge, 1, &arena, &items), CKR_ATTRIBUTE_VALUE_INVALID);
  CHECK_EQUAL(sr_template_read(NULL, 1, &arena, &items), CKR_ARGUMENTS_BAD);
  CHECK_EQUAL(sr_template_read(&inner, ~0ul / 16 + 1, &arena, &items), CKR_TEMPLATE_INCONSISTENT);
  sr_arena_free(&arena);
}

// This header hides names of the standard, so it comes after the other tests.
#include "cloudhsm_pkcs11_vendor_defs.h"

static void The_header_for_CloudHSM_programs_has_the_layouts_and_numbers_of_the_library(void) {
  CK_SP800_108_COUNTER_FORMAT counter = {16};
  CK_SP800_108_DKM_LENGTH_FORMAT length = {SP800_108_DKM_LENGTH_SUM_OF_KEYS, 64};
  CK_PRF_DATA_PARAM parts[] = {{CK_SP800_108_BYTE_ARRAY, "label", 5},
                               {CK_SP800_108_ITERATION_VARIABLE, &counter, sizeof counter},
                               {CK_SP800_108_DKM_LENGTH, &length, sizeof length}};
  CK_SP800_108_KDF_PARAMS kdf = {.prftype = CKM_AES_CMAC, .ulNumberOfDataParams = 3, .pDataParams = parts};
  sr_arena arena = {0};
  sr_mechanism out;
  CHECK_EQUAL(read_shape(SR_SHAPE_CLOUD_HSM_SP800108, &kdf, sizeof kdf, &arena, &out), CKR_OK);
  CHECK(out.parts.items[0].value.size == 5 && out.parts.items[1].width_in_bits == 16 &&
        out.parts.items[2].width_in_bits == 64);
  CHECK(CKM_CLOUDHSM_EDDSA == CKM_EDDSA && CKM_CLOUDHSM_ML_DSA == CKM_ML_DSA && CKK_CLOUDHSM_ML_DSA == CKK_ML_DSA &&
        CKA_CLOUDHSM_PARAMETER_SET == CKA_PARAMETER_SET);
  sr_arena_free(&arena);
}

int main(void) {
  sr_log_open(NULL, SR_LOG_OFF, SR_LOG_NEVER);  // refusals are expected
  RUN(Every_shape_checks_the_size_of_its_parameter);
  RUN(A_mechanism_without_a_parameter_ignores_the_pointer);
  RUN(Fields_that_the_standard_ignores_can_have_any_value);
  RUN(Both_structures_of_PBKDF2_give_the_same_password);
  RUN(Parameters_are_read_into_the_fields_of_the_protocol);
  RUN(Templates_are_limited_in_depth_and_size);
  RUN(The_header_for_CloudHSM_programs_has_the_layouts_and_numbers_of_the_library);
  return CHECK_END();
}
