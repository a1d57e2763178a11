#include "api/return_values.h"

#include <string.h>

#include "base/log.h"

enum { MAX_COUNT = 24 };  // maximum length of a row, including its end

// Values that any function may return (sections 5.1.1 to 5.1.3). CKR_ARGUMENTS_BAD and CKR_OPERATION_ACTIVE are missing
// only in a few of the standard's lists. CKR_FUNCTION_REJECTED means that the use or management of a key needs
// approvals.
static const CK_RV anywhere[] = {CKR_HOST_MEMORY,
                                 CKR_GENERAL_ERROR,
                                 CKR_FUNCTION_FAILED,
                                 CKR_FUNCTION_NOT_SUPPORTED,
                                 CKR_FUNCTION_REJECTED,
                                 CKR_ARGUMENTS_BAD,
                                 CKR_OPERATION_ACTIVE,
                                 CKR_DEVICE_ERROR,
                                 CKR_DEVICE_MEMORY,
                                 CKR_DEVICE_REMOVED,
                                 CKR_SESSION_CLOSED,
                                 CKR_SESSION_HANDLE_INVALID,
                                 CKR_CRYPTOKI_NOT_INITIALIZED,
                                 0};

#define TOKEN CKR_SLOT_ID_INVALID, CKR_TOKEN_NOT_PRESENT, CKR_TOKEN_NOT_RECOGNIZED
#define LOGIN                                                                                         \
  CKR_PIN_INCORRECT, CKR_PIN_LOCKED, CKR_SESSION_READ_ONLY_EXISTS, CKR_USER_ALREADY_LOGGED_IN,        \
      CKR_USER_ANOTHER_ALREADY_LOGGED_IN, CKR_USER_PIN_NOT_INITIALIZED, CKR_USER_TOO_MANY_TYPES,      \
      CKR_USER_TYPE_INVALID, CKR_OPERATION_NOT_INITIALIZED, /* and, of a PIN of no possible length */ \
      CKR_PIN_LEN_RANGE
#define MECHANISM CKR_MECHANISM_INVALID, CKR_MECHANISM_PARAM_INVALID, CKR_PIN_EXPIRED, CKR_USER_NOT_LOGGED_IN
#define START \
  MECHANISM, CKR_KEY_FUNCTION_NOT_PERMITTED, CKR_KEY_HANDLE_INVALID, CKR_KEY_SIZE_RANGE, CKR_KEY_TYPE_INCONSISTENT
#define STEP CKR_OPERATION_NOT_INITIALIZED
#define OUT STEP, CKR_BUFFER_TOO_SMALL
#define CIPHERTEXT CKR_ENCRYPTED_DATA_INVALID, CKR_ENCRYPTED_DATA_LEN_RANGE
#define SIGNATURE CKR_SIGNATURE_INVALID, CKR_SIGNATURE_LEN_RANGE
#define TEMPLATE                                                                                               \
  CKR_ATTRIBUTE_READ_ONLY, CKR_ATTRIBUTE_TYPE_INVALID, CKR_ATTRIBUTE_VALUE_INVALID, CKR_TEMPLATE_INCONSISTENT, \
      CKR_SESSION_READ_ONLY, CKR_TOKEN_WRITE_PROTECTED
#define NEW_KEY TEMPLATE, CKR_TEMPLATE_INCOMPLETE, CKR_CURVE_NOT_SUPPORTED, MECHANISM
#define NEW_PAIR NEW_KEY, CKR_DOMAIN_PARAMS_INVALID, CKR_PARAMETER_SET_NOT_SUPPORTED
// CKR_KEY_FUNCTION_NOT_PERMITTED is missing in the standard's lists for wrapping, unwrapping and deriving. But no other
// value says that the key's attributes forbid the operation, and every token returns it.
#define WRAP                                                                                          \
  MECHANISM, CKR_BUFFER_TOO_SMALL, CKR_KEY_HANDLE_INVALID, CKR_KEY_NOT_WRAPPABLE, CKR_KEY_SIZE_RANGE, \
      CKR_KEY_UNEXTRACTABLE, CKR_WRAPPING_KEY_HANDLE_INVALID, CKR_WRAPPING_KEY_SIZE_RANGE,            \
      CKR_WRAPPING_KEY_TYPE_INCONSISTENT, CKR_KEY_FUNCTION_NOT_PERMITTED
#define UNWRAP                                                                                                      \
  NEW_PAIR, CKR_UNWRAPPING_KEY_HANDLE_INVALID, CKR_UNWRAPPING_KEY_SIZE_RANGE, CKR_UNWRAPPING_KEY_TYPE_INCONSISTENT, \
      CKR_WRAPPED_KEY_INVALID, CKR_WRAPPED_KEY_LEN_RANGE, CKR_KEY_FUNCTION_NOT_PERMITTED
#define DERIVE \
  NEW_PAIR, CKR_KEY_HANDLE_INVALID, CKR_KEY_SIZE_RANGE, CKR_KEY_TYPE_INCONSISTENT, CKR_KEY_FUNCTION_NOT_PERMITTED

// Further values that each function may return. 0 ends a row.
static const struct {
  const char *function;
  CK_RV values[MAX_COUNT];
} rows[] = {
    {"C_Initialize", {CKR_CRYPTOKI_ALREADY_INITIALIZED, CKR_CANT_LOCK, CKR_NEED_TO_CREATE_THREADS}},
    {"C_GetSlotList", {CKR_BUFFER_TOO_SMALL}},
    {"C_GetSlotInfo", {CKR_SLOT_ID_INVALID}},
    {"C_GetTokenInfo", {TOKEN}},
    {"C_GetMechanismList", {TOKEN, CKR_BUFFER_TOO_SMALL}},
    {"C_GetMechanismInfo", {TOKEN, CKR_MECHANISM_INVALID}},
    {"C_GetInterfaceList", {CKR_BUFFER_TOO_SMALL}},
    {"C_WaitForSlotEvent", {CKR_NO_EVENT}},
    {"C_InitToken", {TOKEN, CKR_PIN_INCORRECT, CKR_PIN_LOCKED, CKR_SESSION_EXISTS, CKR_TOKEN_WRITE_PROTECTED}},
    {"C_InitPIN",
     {CKR_PIN_INVALID, CKR_PIN_LEN_RANGE, CKR_SESSION_READ_ONLY, CKR_TOKEN_WRITE_PROTECTED, CKR_USER_NOT_LOGGED_IN}},
    {"C_SetPIN",
     {CKR_PIN_INCORRECT, CKR_PIN_INVALID, CKR_PIN_LEN_RANGE, CKR_PIN_LOCKED, CKR_SESSION_READ_ONLY,
      CKR_TOKEN_WRITE_PROTECTED}},

    {"C_OpenSession",
     {TOKEN, CKR_SESSION_COUNT, CKR_SESSION_PARALLEL_NOT_SUPPORTED, CKR_SESSION_READ_WRITE_SO_EXISTS,
      CKR_TOKEN_WRITE_PROTECTED, CKR_SESSION_ASYNC_NOT_SUPPORTED}},
    {"C_CloseAllSessions", {TOKEN}},
    {"C_SessionCancel", {CKR_OPERATION_CANCEL_FAILED, CKR_TOKEN_NOT_PRESENT}},
    {"C_GetOperationState", {OUT, CKR_STATE_UNSAVEABLE}},
    {"C_SetOperationState", {CKR_KEY_CHANGED, CKR_KEY_NEEDED, CKR_KEY_NOT_NEEDED, CKR_SAVED_STATE_INVALID}},
    {"C_Login", {LOGIN}},
    {"C_LoginUser", {LOGIN}},
    {"C_Logout", {CKR_USER_NOT_LOGGED_IN}},

    {"C_CreateObject",
     {TEMPLATE, CKR_TEMPLATE_INCOMPLETE, CKR_CURVE_NOT_SUPPORTED, CKR_DOMAIN_PARAMS_INVALID,
      CKR_PARAMETER_SET_NOT_SUPPORTED, CKR_PIN_EXPIRED, CKR_USER_NOT_LOGGED_IN}},
    {"C_CopyObject",
     {TEMPLATE, CKR_ACTION_PROHIBITED, CKR_OBJECT_HANDLE_INVALID, CKR_PIN_EXPIRED, CKR_USER_NOT_LOGGED_IN}},
    {"C_DestroyObject",
     {CKR_ACTION_PROHIBITED, CKR_OBJECT_HANDLE_INVALID, CKR_PIN_EXPIRED, CKR_SESSION_READ_ONLY,
      CKR_TOKEN_WRITE_PROTECTED}},
    {"C_GetObjectSize", {CKR_INFORMATION_SENSITIVE, CKR_OBJECT_HANDLE_INVALID}},
    {"C_GetAttributeValue",
     {CKR_ATTRIBUTE_SENSITIVE, CKR_ATTRIBUTE_TYPE_INVALID, CKR_BUFFER_TOO_SMALL, CKR_OBJECT_HANDLE_INVALID}},
    {"C_SetAttributeValue", {TEMPLATE, CKR_ACTION_PROHIBITED, CKR_OBJECT_HANDLE_INVALID, CKR_USER_NOT_LOGGED_IN}},
    {"C_FindObjectsInit", {CKR_ATTRIBUTE_TYPE_INVALID, CKR_ATTRIBUTE_VALUE_INVALID, CKR_PIN_EXPIRED}},
    {"C_FindObjects", {STEP}},
    {"C_FindObjectsFinal", {STEP}},

    {"C_EncryptInit", {START, CKR_OPERATION_CANCEL_FAILED}},
    {"C_Encrypt", {OUT, CKR_DATA_INVALID, CKR_DATA_LEN_RANGE}},
    {"C_EncryptUpdate", {OUT, CKR_DATA_LEN_RANGE}},
    {"C_EncryptFinal", {OUT, CKR_DATA_LEN_RANGE}},
    {"C_DecryptInit", {START, CKR_OPERATION_CANCEL_FAILED}},
    {"C_Decrypt", {OUT, CIPHERTEXT, CKR_USER_NOT_LOGGED_IN}},
    {"C_DecryptUpdate", {OUT, CIPHERTEXT, CKR_USER_NOT_LOGGED_IN}},
    {"C_DecryptFinal", {OUT, CIPHERTEXT, CKR_USER_NOT_LOGGED_IN}},
    {"C_DigestInit", {MECHANISM, CKR_OPERATION_CANCEL_FAILED}},
    {"C_Digest", {OUT}},
    {"C_DigestUpdate", {STEP}},
    {"C_DigestKey", {STEP, CKR_KEY_HANDLE_INVALID, CKR_KEY_INDIGESTIBLE, CKR_KEY_SIZE_RANGE}},
    {"C_DigestFinal", {OUT}},
    {"C_SignInit", {START, CKR_OPERATION_CANCEL_FAILED}},
    {"C_Sign", {OUT, CKR_DATA_INVALID, CKR_DATA_LEN_RANGE, CKR_USER_NOT_LOGGED_IN, CKR_TOKEN_RESOURCE_EXCEEDED}},
    {"C_SignUpdate", {STEP, CKR_DATA_LEN_RANGE, CKR_USER_NOT_LOGGED_IN, CKR_TOKEN_RESOURCE_EXCEEDED}},
    {"C_SignFinal", {OUT, CKR_DATA_LEN_RANGE, CKR_USER_NOT_LOGGED_IN, CKR_TOKEN_RESOURCE_EXCEEDED}},
    {"C_SignRecoverInit", {START, CKR_OPERATION_CANCEL_FAILED}},
    {"C_SignRecover", {OUT, CKR_DATA_INVALID, CKR_DATA_LEN_RANGE, CKR_USER_NOT_LOGGED_IN, CKR_TOKEN_RESOURCE_EXCEEDED}},
    {"C_VerifyInit", {START, CKR_OPERATION_CANCEL_FAILED}},
    {"C_Verify", {STEP, SIGNATURE, CKR_DATA_INVALID, CKR_DATA_LEN_RANGE, CKR_TOKEN_RESOURCE_EXCEEDED}},
    {"C_VerifyUpdate", {STEP, CKR_DATA_LEN_RANGE, CKR_TOKEN_RESOURCE_EXCEEDED}},
    {"C_VerifyFinal", {STEP, SIGNATURE, CKR_DATA_LEN_RANGE, CKR_TOKEN_RESOURCE_EXCEEDED}},
    {"C_VerifyRecoverInit", {START, CKR_OPERATION_CANCEL_FAILED}},
    {"C_VerifyRecover", {OUT, SIGNATURE, CKR_DATA_INVALID, CKR_DATA_LEN_RANGE, CKR_TOKEN_RESOURCE_EXCEEDED}},
    {"C_VerifySignatureInit", {START, CKR_OPERATION_CANCEL_FAILED, CKR_SIGNATURE_LEN_RANGE}},
    {"C_VerifySignature", {STEP, SIGNATURE, CKR_DATA_INVALID, CKR_DATA_LEN_RANGE, CKR_TOKEN_RESOURCE_EXCEEDED}},
    {"C_VerifySignatureUpdate", {STEP, CKR_DATA_LEN_RANGE, CKR_TOKEN_RESOURCE_EXCEEDED}},
    {"C_VerifySignatureFinal", {STEP, SIGNATURE, CKR_DATA_LEN_RANGE, CKR_TOKEN_RESOURCE_EXCEEDED}},
    {"C_DigestEncryptUpdate", {OUT, CKR_DATA_LEN_RANGE}},
    {"C_DecryptDigestUpdate", {OUT, CIPHERTEXT}},
    {"C_SignEncryptUpdate", {OUT, CKR_DATA_LEN_RANGE, CKR_USER_NOT_LOGGED_IN}},
    {"C_DecryptVerifyUpdate", {OUT, CIPHERTEXT, CKR_DATA_LEN_RANGE}},

    {"C_MessageEncryptInit", {START, CKR_OPERATION_CANCEL_FAILED}},
    {"C_EncryptMessage",
     {OUT, CKR_DATA_INVALID, CKR_DATA_LEN_RANGE, CKR_MECHANISM_PARAM_INVALID, CKR_USER_NOT_LOGGED_IN}},
    {"C_EncryptMessageBegin", {STEP, CKR_MECHANISM_PARAM_INVALID, CKR_PIN_EXPIRED, CKR_USER_NOT_LOGGED_IN}},
    {"C_EncryptMessageNext", {OUT, CKR_DATA_LEN_RANGE, CKR_MECHANISM_PARAM_INVALID, CKR_USER_NOT_LOGGED_IN}},
    {"C_MessageEncryptFinal", {STEP, CKR_USER_NOT_LOGGED_IN}},
    {"C_MessageDecryptInit", {START, CKR_OPERATION_CANCEL_FAILED}},
    {"C_DecryptMessage",
     {OUT, CIPHERTEXT, CKR_AEAD_DECRYPT_FAILED, CKR_MECHANISM_PARAM_INVALID, CKR_USER_NOT_LOGGED_IN,
      CKR_OPERATION_CANCEL_FAILED}},
    {"C_DecryptMessageBegin", {STEP, CKR_MECHANISM_PARAM_INVALID, CKR_PIN_EXPIRED, CKR_USER_NOT_LOGGED_IN}},
    {"C_DecryptMessageNext",
     {OUT, CIPHERTEXT, CKR_AEAD_DECRYPT_FAILED, CKR_MECHANISM_PARAM_INVALID, CKR_USER_NOT_LOGGED_IN}},
    {"C_MessageDecryptFinal", {STEP, CKR_USER_NOT_LOGGED_IN}},
    {"C_MessageSignInit", {START}},
    {"C_SignMessage",
     {OUT, CKR_DATA_INVALID, CKR_DATA_LEN_RANGE, CKR_MECHANISM_PARAM_INVALID, CKR_USER_NOT_LOGGED_IN,
      CKR_TOKEN_RESOURCE_EXCEEDED}},
    {"C_SignMessageBegin",
     {STEP, CKR_MECHANISM_PARAM_INVALID, CKR_PIN_EXPIRED, CKR_USER_NOT_LOGGED_IN, CKR_TOKEN_RESOURCE_EXCEEDED}},
    {"C_SignMessageNext",
     {OUT, CKR_DATA_LEN_RANGE, CKR_MECHANISM_PARAM_INVALID, CKR_USER_NOT_LOGGED_IN, CKR_TOKEN_RESOURCE_EXCEEDED}},
    {"C_MessageSignFinal", {STEP, CKR_USER_NOT_LOGGED_IN, CKR_TOKEN_RESOURCE_EXCEEDED}},
    {"C_MessageVerifyInit", {START}},
    {"C_VerifyMessage",
     {STEP, SIGNATURE, CKR_DATA_INVALID, CKR_DATA_LEN_RANGE, CKR_MECHANISM_PARAM_INVALID, CKR_TOKEN_RESOURCE_EXCEEDED}},
    {"C_VerifyMessageBegin",
     {STEP, CKR_MECHANISM_PARAM_INVALID, CKR_PIN_EXPIRED, CKR_USER_NOT_LOGGED_IN, CKR_TOKEN_RESOURCE_EXCEEDED}},
    {"C_VerifyMessageNext",
     {STEP, SIGNATURE, CKR_DATA_LEN_RANGE, CKR_MECHANISM_PARAM_INVALID, CKR_TOKEN_RESOURCE_EXCEEDED}},
    {"C_MessageVerifyFinal", {STEP, CKR_TOKEN_RESOURCE_EXCEEDED}},

    {"C_GenerateKey", {NEW_KEY}},
    {"C_GenerateKeyPair", {NEW_PAIR}},
    {"C_WrapKey", {WRAP}},
    {"C_WrapKeyAuthenticated", {WRAP}},
    {"C_UnwrapKey", {UNWRAP}},
    {"C_UnwrapKeyAuthenticated", {UNWRAP}},
    {"C_DeriveKey", {DERIVE, CKR_DATA_LEN_RANGE}},  // for CKM_AES_…_ENCRYPT_DATA (PKCS#11 3.2, section 6.28)
    {"C_EncapsulateKey", {DERIVE, CKR_BUFFER_TOO_SMALL}},
    {"C_DecapsulateKey", {UNWRAP, CKR_BUFFER_TOO_SMALL}},

    {"C_SeedRandom", {CKR_RANDOM_NO_RNG, CKR_RANDOM_SEED_NOT_SUPPORTED, CKR_USER_NOT_LOGGED_IN}},
    {"C_GenerateRandom", {CKR_RANDOM_NO_RNG, CKR_USER_NOT_LOGGED_IN, CKR_SEED_RANDOM_REQUIRED}},
    {"C_GetFunctionStatus", {CKR_FUNCTION_NOT_PARALLEL}},
    {"C_CancelFunction", {CKR_FUNCTION_NOT_PARALLEL}},
};

// Replacements for a value that a function may not return. The first one that the function may return is used. If there
// is none, CKR_FUNCTION_FAILED is returned. This happens, for example, if another process destroys the key between
// C_SignInit and C_Sign.
static const struct {
  CK_RV value, instead[5];
} nearest[] = {
    // Without a login, private objects are invisible, and operations that were begun with the login have ended.
    {CKR_USER_NOT_LOGGED_IN, {CKR_KEY_HANDLE_INVALID, CKR_OBJECT_HANDLE_INVALID, CKR_OPERATION_NOT_INITIALIZED}},
    {CKR_AEAD_DECRYPT_FAILED, {CKR_ENCRYPTED_DATA_INVALID, CKR_WRAPPED_KEY_INVALID}},
    {CKR_ENCRYPTED_DATA_INVALID, {CKR_WRAPPED_KEY_INVALID, CKR_DATA_INVALID, CKR_DATA_LEN_RANGE}},
    {CKR_ENCRYPTED_DATA_LEN_RANGE, {CKR_WRAPPED_KEY_LEN_RANGE, CKR_DATA_LEN_RANGE}},
    {CKR_DATA_INVALID, {CKR_ENCRYPTED_DATA_INVALID, CKR_DATA_LEN_RANGE}},
    {CKR_DATA_LEN_RANGE, {CKR_ENCRYPTED_DATA_LEN_RANGE, CKR_KEY_SIZE_RANGE, CKR_WRAPPED_KEY_LEN_RANGE}},
    {CKR_OBJECT_HANDLE_INVALID, {CKR_KEY_HANDLE_INVALID}},
    {CKR_KEY_HANDLE_INVALID, {CKR_UNWRAPPING_KEY_HANDLE_INVALID, CKR_OBJECT_HANDLE_INVALID}},
    {CKR_KEY_FUNCTION_NOT_PERMITTED, {CKR_KEY_INDIGESTIBLE}},
    {CKR_KEY_TYPE_INCONSISTENT,
     {CKR_UNWRAPPING_KEY_TYPE_INCONSISTENT, CKR_WRAPPING_KEY_TYPE_INCONSISTENT, CKR_TEMPLATE_INCONSISTENT}},
    // This concerns the key that is being created. Its length is in the template.
    {CKR_KEY_SIZE_RANGE, {CKR_ATTRIBUTE_VALUE_INVALID}},
    {CKR_TEMPLATE_INCOMPLETE, {CKR_TEMPLATE_INCONSISTENT}},
    {CKR_TEMPLATE_INCONSISTENT, {CKR_ATTRIBUTE_VALUE_INVALID, CKR_ARGUMENTS_BAD}},
    {CKR_CURVE_NOT_SUPPORTED, {CKR_ATTRIBUTE_VALUE_INVALID}},
    {CKR_PARAMETER_SET_NOT_SUPPORTED, {CKR_ATTRIBUTE_VALUE_INVALID}},
    {CKR_DOMAIN_PARAMS_INVALID, {CKR_ATTRIBUTE_VALUE_INVALID}},
    {CKR_PIN_INCORRECT, {CKR_PIN_INVALID}},
    {CKR_USER_PIN_NOT_INITIALIZED, {CKR_PIN_INCORRECT}},
    {CKR_TOKEN_NOT_PRESENT, {CKR_DEVICE_REMOVED}},
};

static bool contains(const CK_RV *values, CK_RV rv) {
  while (*values != 0 && *values != rv) values++;
  return *values == rv;
}

bool sr_may_return(const char *function, CK_RV rv) {
  if (rv == CKR_OK || contains(anywhere, rv)) return true;
  for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++)
    if (strcmp(rows[i].function, function) == 0) return contains(rows[i].values, rv);
  return false;
}

static CK_RV permitted(const char *function, CK_RV rv) {
  if (sr_may_return(function, rv)) return rv;
  for (size_t i = 0; i < sizeof nearest / sizeof nearest[0]; i++)
    for (const CK_RV *instead = nearest[i].instead; nearest[i].value == rv && *instead != 0; instead++)
      if (sr_may_return(function, *instead)) return *instead;
  return CKR_FUNCTION_FAILED;
}

CK_RV sr_answer(CK_RV rv) {
  const char *function = sr_function();
  if (rv == CKR_OK || strncmp(function, "C_", 2) != 0) return rv;
  CK_RV given = permitted(function, rv);
  return given == rv ? rv : sr_refuse_as(given);
}
