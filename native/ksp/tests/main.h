// Tests of the provider's table against a cluster of one HSM. The PKCS#11 DLL is a second client of the same user.
#ifndef STRONGROOM_KSP_TESTS_MAIN_H
#define STRONGROOM_KSP_TESTS_MAIN_H

#include "../../tests/check.h"
#include "../provider.h"

extern const struct ksp_table *ksp;
extern NCRYPT_HANDLE provider;
extern CK_SESSION_HANDLE session;

#define CALL(function, ...) ksp->function(provider, __VA_ARGS__)
#define EXPECT(status, ...) CHECK_EQUAL(CALL(__VA_ARGS__), status)
#define OK(...) EXPECT(ERROR_SUCCESS, __VA_ARGS__)

NCRYPT_HANDLE begin_key(LPCWSTR algorithm, LPCWSTR name, DWORD flags);
NCRYPT_HANDLE make_key(LPCWSTR algorithm, LPCWSTR name, DWORD flags);
NCRYPT_HANDLE open_key(LPCWSTR name);
SECURITY_STATUS try_open(LPCWSTR name);
SECURITY_STATUS sign_ecdsa(NCRYPT_HANDLE key);
void in_eight_threads(LPTHREAD_START_ROUTINE work, void *argument);

void test_names(void);
void test_properties(void);
void test_operations(void);
void test_login(void);

#endif
