// CloudHSM's names, so that its C programs compile. It works after the standard's headers of any version. Some numbers
// differ from AWS's, so use the compiled program only with Strongroom's library.
#ifndef STRONGROOM_CLOUDHSM_VENDOR_DEFS_H
#define STRONGROOM_CLOUDHSM_VENDOR_DEFS_H

#ifndef CKM_VENDOR_DEFINED
#include "pkcs11.h"
#endif

#ifndef STRONGROOM_PKCS11_H
#define CKM_CLOUDHSM_SP800_108_COUNTER_KDF (0x80000001UL)
#define CKM_CLOUDHSM_ML_DSA_KEY_PAIR_GEN (0x8000001CUL)
#define CKM_CLOUDHSM_AES_GCM (0x80001087UL)
#define CKM_CLOUDHSM_AES_KEY_WRAP_NO_PAD (0x80002109UL)
#define CKM_CLOUDHSM_AES_KEY_WRAP_PKCS5_PAD (0x8000210AUL)
#define CKM_CLOUDHSM_AES_KEY_WRAP_ZERO_PAD (0x8000216FUL)
#define SP800_108_COUNTER_FORMAT (4UL)
#define SP800_108_PRF_LABEL (5UL)
#define SP800_108_PRF_CONTEXT (6UL)
#define SP800_108_DKM_FORMAT (7UL)
#define SP800_108_BYTE_ARRAY (8UL)
#endif

// The library refuses this mechanism.
#define CKM_DES3_NIST_WRAP (0x80008000UL)

#define CKM_CLOUDHSM_EDDSA (0x1057UL)              // CKM_EDDSA
#define CKM_CLOUDHSM_ML_DSA (0x1DUL)               // CKM_ML_DSA
#define CKM_CLOUDHSM_EXT_MU_ML_DSA (0xD352001DUL)  // CKM_SR_ML_DSA_EXTERNAL_MU
#define CKK_CLOUDHSM_ML_DSA (0x4AUL)               // CKK_ML_DSA
#define CKA_CLOUDHSM_PARAMETER_SET (0x61DUL)       // CKA_PARAMETER_SET
#define CKP_CLOUDHSM_ML_DSA_44 (1UL)
#define CKP_CLOUDHSM_ML_DSA_65 (2UL)
#define CKP_CLOUDHSM_ML_DSA_87 (3UL)
typedef CK_ULONG CK_CLOUDHSM_ML_DSA_PARAMETER_SET_TYPE;

#define CKD_CLOUDHSM_X963_SHA1_KDF CKD_SHA1_KDF
#define CKD_CLOUDHSM_X963_SHA224_KDF CKD_SHA224_KDF
#define CKD_CLOUDHSM_X963_SHA256_KDF CKD_SHA256_KDF
#define CKD_CLOUDHSM_X963_SHA384_KDF CKD_SHA384_KDF
#define CKD_CLOUDHSM_X963_SHA512_KDF CKD_SHA512_KDF

// CloudHSM defined these names before PKCS#11 3.0 gave them other numbers and layouts. The macros hide the standard's.
#undef CKM_SP800_108_COUNTER_KDF
#define CKM_SP800_108_COUNTER_KDF CKM_CLOUDHSM_SP800_108_COUNTER_KDF
#undef CK_SP800_108_ITERATION_VARIABLE
#define CK_SP800_108_ITERATION_VARIABLE (1UL)
#undef CK_SP800_108_DKM_LENGTH
#define CK_SP800_108_DKM_LENGTH (2UL)
#undef CK_SP800_108_BYTE_ARRAY
#define CK_SP800_108_BYTE_ARRAY (3UL)
#define SP800_108_DKM_LENGTH_SUM_OF_KEYS (1UL)
#define SP800_108_DKM_LENGTH_SUM_OF_SEGMENTS (2UL)
#define CK_PRF_TYPE CK_MECHANISM_TYPE
#define CK_PRF_DATA_TYPE CK_ULONG
#define CK_PRF_DATA_PARAM struct sr_cloudhsm_prf_data
#define CK_PRF_DATA_PARAM_PTR CK_PRF_DATA_PARAM *
#define CK_SP800_108_COUNTER_FORMAT struct sr_cloudhsm_counter_format
#define CK_SP800_108_DKM_LENGTH_FORMAT struct sr_cloudhsm_length_format
#define CK_SP800_108_KDF_PARAMS struct sr_cloudhsm_kdf

#ifdef _WIN32
#pragma pack(push, 1)
#endif

struct sr_cloudhsm_prf_data {
  CK_ULONG type;
  CK_VOID_PTR pValue;
  CK_ULONG ulValueLen;
};

struct sr_cloudhsm_counter_format {
  CK_ULONG ulWidthInBits;
};

struct sr_cloudhsm_length_format {
  CK_ULONG dkmLengthMethod;
  CK_ULONG ulWidthInBits;
};

struct sr_cloudhsm_kdf {
  CK_MECHANISM_TYPE prftype;
  CK_ULONG ulNumberOfDataParams;
  struct sr_cloudhsm_prf_data *pDataParams;
};

// Headers before 3.0 lack this structure.
#ifndef CKM_EDDSA
typedef struct CK_EDDSA_PARAMS {
  CK_BBOOL phFlag;
  CK_ULONG ulContextDataLen;
  CK_BYTE_PTR pContextData;
} CK_EDDSA_PARAMS;
#endif

#ifdef _WIN32
#pragma pack(pop)
#endif

#endif
