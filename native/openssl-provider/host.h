// The OpenSSL of the program that loaded the provider. The module is linked to no libcrypto but the C core's own, which
// stays hidden: it finds the functions that it needs in the libcrypto that loaded it. So one module is right for every
// OpenSSL from 3.0, and brings no second one into the process.
//
// OpenSSL's default provider does everything that the HSM does not do. We call it in a library context of our own: in
// the program's context the call could come back to this provider.
#ifndef STRONGROOM_PROVIDER_HOST_H
#define STRONGROOM_PROVIDER_HOST_H

#include <openssl/asn1.h>
#include <openssl/bio.h>
#include <openssl/core_dispatch.h>
#include <openssl/core_names.h>
#include <openssl/core_object.h>
#include <openssl/ecdsa.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/kdf.h>
#include <openssl/objects.h>
#include <openssl/params.h>
#include <openssl/pem.h>
#include <openssl/provider.h>
#include <openssl/rsa.h>
#include <openssl/x509.h>
#include <stdbool.h>

#define HOST_FUNCTIONS(X)                   \
  X(ASN1_OCTET_STRING_set)                  \
  X(BIO_ctrl)                               \
  X(BIO_free)                               \
  X(BIO_new)                                \
  X(BIO_new_mem_buf)                        \
  X(BIO_s_mem)                              \
  X(BN_bin2bn)                              \
  X(BN_free)                                \
  X(CRYPTO_free)                            \
  X(ECDSA_SIG_free)                         \
  X(ECDSA_SIG_new)                          \
  X(ECDSA_SIG_set0)                         \
  X(ERR_clear_last_mark)                    \
  X(ERR_get_next_error_library)             \
  X(ERR_load_strings)                       \
  X(ERR_new)                                \
  X(ERR_pop_to_mark)                        \
  X(ERR_set_debug)                          \
  X(ERR_set_error)                          \
  X(ERR_set_mark)                           \
  X(EVP_DigestFinal_ex)                     \
  X(EVP_DigestInit_ex2)                     \
  X(EVP_DigestSign)                         \
  X(EVP_DigestSignFinal)                    \
  X(EVP_DigestSignInit_ex)                  \
  X(EVP_DigestSignUpdate)                   \
  X(EVP_DigestUpdate)                       \
  X(EVP_DigestVerify)                       \
  X(EVP_DigestVerifyFinal)                  \
  X(EVP_DigestVerifyInit_ex)                \
  X(EVP_DigestVerifyUpdate)                 \
  X(EVP_KDF_CTX_free)                       \
  X(EVP_KDF_CTX_new)                        \
  X(EVP_KDF_derive)                         \
  X(EVP_KDF_fetch)                          \
  X(EVP_KDF_free)                           \
  X(EVP_KEYMGMT_fetch)                      \
  X(EVP_KEYMGMT_free)                       \
  X(EVP_KEYMGMT_gen_settable_params)        \
  X(EVP_KEYMGMT_gettable_params)            \
  X(EVP_KEYMGMT_settable_params)            \
  X(EVP_MD_CTX_copy_ex)                     \
  X(EVP_MD_CTX_free)                        \
  X(EVP_MD_CTX_get_pkey_ctx)                \
  X(EVP_MD_CTX_new)                         \
  X(EVP_MD_fetch)                           \
  X(EVP_MD_free)                            \
  X(EVP_MD_get_size)                        \
  X(EVP_MD_get_type)                        \
  X(EVP_PKEY_CTX_dup)                       \
  X(EVP_PKEY_CTX_free)                      \
  X(EVP_PKEY_CTX_get_params)                \
  X(EVP_PKEY_CTX_gettable_params)           \
  X(EVP_PKEY_CTX_new_from_name)             \
  X(EVP_PKEY_CTX_new_from_pkey)             \
  X(EVP_PKEY_CTX_set_params)                \
  X(EVP_PKEY_CTX_settable_params)           \
  X(EVP_PKEY_copy_parameters)               \
  X(EVP_PKEY_decrypt)                       \
  X(EVP_PKEY_decrypt_init_ex)               \
  X(EVP_PKEY_derive)                        \
  X(EVP_PKEY_derive_init_ex)                \
  X(EVP_PKEY_derive_set_peer)               \
  X(EVP_PKEY_dup)                           \
  X(EVP_PKEY_encrypt)                       \
  X(EVP_PKEY_encrypt_init_ex)               \
  X(EVP_PKEY_eq)                            \
  X(EVP_PKEY_export)                        \
  X(EVP_PKEY_free)                          \
  X(EVP_PKEY_fromdata)                      \
  X(EVP_PKEY_fromdata_init)                 \
  X(EVP_PKEY_fromdata_settable)             \
  X(EVP_PKEY_generate)                      \
  X(EVP_PKEY_get1_encoded_public_key)       \
  X(EVP_PKEY_get_bits)                      \
  X(EVP_PKEY_get_params)                    \
  X(EVP_PKEY_get_size)                      \
  X(EVP_PKEY_is_a)                          \
  X(EVP_PKEY_keygen_init)                   \
  X(EVP_PKEY_new)                           \
  X(EVP_PKEY_pairwise_check)                \
  X(EVP_PKEY_param_check)                   \
  X(EVP_PKEY_parameters_eq)                 \
  X(EVP_PKEY_paramgen_init)                 \
  X(EVP_PKEY_print_public)                  \
  X(EVP_PKEY_private_check)                 \
  X(EVP_PKEY_public_check)                  \
  X(EVP_PKEY_set_params)                    \
  X(EVP_PKEY_sign)                          \
  X(EVP_PKEY_sign_init_ex)                  \
  X(EVP_PKEY_todata)                        \
  X(EVP_PKEY_up_ref)                        \
  X(EVP_PKEY_verify)                        \
  X(EVP_PKEY_verify_init_ex)                \
  X(EVP_PKEY_verify_recover)                \
  X(EVP_PKEY_verify_recover_init_ex)        \
  X(EVP_default_properties_is_fips_enabled) \
  X(OBJ_nid2obj)                            \
  X(OPENSSL_cleanse)                        \
  X(OSSL_LIB_CTX_free)                      \
  X(OSSL_LIB_CTX_get0_global_default)       \
  X(OSSL_LIB_CTX_new)                       \
  X(OSSL_PARAM_construct_end)               \
  X(OSSL_PARAM_construct_int)               \
  X(OSSL_PARAM_construct_octet_ptr)         \
  X(OSSL_PARAM_construct_octet_string)      \
  X(OSSL_PARAM_construct_size_t)            \
  X(OSSL_PARAM_construct_uint)              \
  X(OSSL_PARAM_construct_utf8_string)       \
  X(OSSL_PARAM_free)                        \
  X(OSSL_PARAM_get_int)                     \
  X(OSSL_PARAM_get_octet_string_ptr)        \
  X(OSSL_PARAM_get_uint)                    \
  X(OSSL_PARAM_get_utf8_string_ptr)         \
  X(OSSL_PARAM_locate)                      \
  X(OSSL_PARAM_locate_const)                \
  X(OSSL_PARAM_merge)                       \
  X(OSSL_PARAM_set_int)                     \
  X(OSSL_PARAM_set_utf8_ptr)                \
  X(OSSL_PROVIDER_available)                \
  X(OSSL_PROVIDER_get_capabilities)         \
  X(OSSL_PROVIDER_load)                     \
  X(OpenSSL_version_num)                    \
  X(PEM_read_bio)                           \
  X(PEM_write_bio_PUBKEY)                   \
  X(X509_ALGOR_set0)                        \
  X(X509_SIG_free)                          \
  X(X509_SIG_getm)                          \
  X(X509_SIG_new)                           \
  X(d2i_AutoPrivateKey_ex)                  \
  X(d2i_PUBKEY_ex)                          \
  X(i2d_ECDSA_SIG)                          \
  X(i2d_PUBKEY)                             \
  X(i2d_PUBKEY_bio)                         \
  X(i2d_X509_SIG)

#define HOST_POINTER(function) __typeof__(&function) function;
struct host {
  HOST_FUNCTIONS(HOST_POINTER)
};
#undef HOST_POINTER

extern struct host host;

// How a decoder reads what OpenSSL gives to it, and how an encoder writes.
struct host_input {
  OSSL_FUNC_BIO_gets_fn *gets;
  OSSL_FUNC_BIO_read_ex_fn *read;
  OSSL_FUNC_BIO_write_ex_fn *write;
  OSSL_FUNC_BIO_ctrl_fn *control;
};
extern struct host_input host_input;

// Finds the functions in the libcrypto to which the function `core` belongs. False: `problem` says why.
bool host_find(void (*core)(void), const char **problem);

// The library context with the default provider; NULL, with an error in OpenSSL's queue, if it can't be made.
// If the program requires OpenSSL's FIPS provider, it is the program's own context, so that no work bypasses that one.
OSSL_LIB_CTX *host_library(void);

// The property query for every call with host_library(). It keeps the call from coming back to this provider.
const char *host_properties(void);

// What its default provider can do (provider-base(7), "Capabilities").
int host_capabilities(const char *name, OSSL_CALLBACK *callback, void *argument);

// Names the reasons in errors.h to OpenSSL. Call it before the first error.
void host_errors_load(void);

// Frees what the host's OpenSSL has allocated.
void host_free(void *memory);

#endif
