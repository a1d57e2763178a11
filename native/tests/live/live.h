// Tests the library with a real HSM and loads it like an application. Run it after sourcing DIR/env:
//   . DIR/env && make -C native live
// It uses $STRONGROOM_PKCS11_MODULE, and logs in with $STRONGROOM_PIN, and as an admin with $STRONGROOM_ADMIN_PIN
// (admin:password). It creates only session objects, or destroys what it has created. Only the crypto user live_user
// remains.
//
// live.c loads the library and runs the tests in the other files. They share one session, which is logged in as a
// crypto user. A test that logs out must log in again.
#ifndef STRONGROOM_LIVE_H
#define STRONGROOM_LIVE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <unistd.h>

#include "check.h"
#include "pkcs11.h"
#include "strongroom_vendor.h"

extern CK_FUNCTION_LIST *f;        // version 2.40
extern CK_FUNCTION_LIST_3_2 *f32;  // version 3.2
extern SR_FUNCTION_LIST *vendor;   // this library's own functions
extern CK_SESSION_HANDLE session;  // read-write
extern const char *pin, *admin_pin;

static const CK_SLOT_ID slot = (CK_SLOT_ID)0x2000000000000001;

#define CHECK_OK(call) CHECK_EQUAL(call, CKR_OK)

// Values for templates, which need pointers.
extern CK_BBOOL yes, no;
extern const CK_BYTE p256[10], p384[7];  // CKA_EC_PARAMS

#define ATTRIBUTE(type, value) \
  { type, &(value), sizeof(value) }
#define COUNT(array) (sizeof(array) / sizeof((array)[0]))

// Create session keys with all permissions that the tests need.
CK_OBJECT_HANDLE make_aes(CK_ULONG bytes, CK_BBOOL *extractable);
void make_ec(const CK_BYTE *curve, CK_ULONG size, CK_OBJECT_HANDLE *public_key, CK_OBJECT_HANDLE *private_key);
void make_rsa(CK_OBJECT_HANDLE *public_key, CK_OBJECT_HANDLE *private_key);  // 2048 bits
// Generates a 256-bit AES key with only these attributes. If the return value is not the expected one, reports a failed
// check.
CK_OBJECT_HANDLE generate_aes(const CK_ATTRIBUTE *more, CK_ULONG count, CK_RV expected);

// Reads one attribute into `value`, which has space for `size` bytes. `size` then becomes its length.
CK_RV read_one(CK_OBJECT_HANDLE object, CK_ATTRIBUTE_TYPE type, void *value, CK_ULONG *size);

CK_ULONG state_of(CK_SESSION_HANDLE h);  // CKS_…
CK_RV login(CK_SESSION_HANDLE h, CK_USER_TYPE type, const char *name_and_password);

// If the call did not return `expected`, or the library has no cause for it in words, reports a failed check with
// `what`.
void expect_refusal(CK_RV rv, CK_RV expected, const char *what);

// The tests of each file.
void test_sessions(void);
void test_signing(void);
void test_encryption(void);
void test_digests(void);
void test_keys(void);
void test_wrapping(void);
void test_messages(void);
void test_returning_ivs(void);
void test_objects(void);
void test_users(void);
void test_without_login(void);
void test_refusals(void);

#endif
