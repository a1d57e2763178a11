// Functions in the standard's lists that this token does not support (PKCS#11 3.2, section 5:
// "CKR_FUNCTION_NOT_SUPPORTED"). They still check the session, so that an invalid handle returns its own code.
#include "api/instance.h"
#include "base/log.h"

static CK_RV refuse(const char *function, CK_SESSION_HANDLE handle, CK_RV rv, const char *cause) {
  struct sr_session *s;
  CK_RV entered = sr_enter_session(function, handle, &s);
  return entered != CKR_OK ? entered : sr_leave_session(s, sr_refuse(rv, "%s", cause));
}

#define UNUSED_4(a, b, c, d) (void)(a), (void)(b), (void)(c), (void)(d)
#define UNUSED_2(a, b) (void)(a), (void)(b)

#define NOT_SUPPORTED(cause) return refuse(__func__, hSession, CKR_FUNCTION_NOT_SUPPORTED, cause)

static const char asynchronous[] = "asynchronous sessions are not supported";

// Legacy functions of PKCS#11 1.0 (section 5.22). Every token returns this value.
CK_RV C_GetFunctionStatus(CK_SESSION_HANDLE hSession) {
  return refuse(__func__, hSession, CKR_FUNCTION_NOT_PARALLEL, "functions do not run in parallel with the application");
}

CK_RV C_CancelFunction(CK_SESSION_HANDLE hSession) {
  return refuse(__func__, hSession, CKR_FUNCTION_NOT_PARALLEL, "functions do not run in parallel with the application");
}

CK_RV C_AsyncComplete(CK_SESSION_HANDLE hSession, CK_UTF8CHAR_PTR pFunctionName, CK_ASYNC_DATA_PTR pResult) {
  UNUSED_2(pFunctionName, pResult);
  NOT_SUPPORTED(asynchronous);
}

CK_RV C_AsyncGetID(CK_SESSION_HANDLE hSession, CK_UTF8CHAR_PTR pFunctionName, CK_ULONG_PTR pulID) {
  UNUSED_2(pFunctionName, pulID);
  NOT_SUPPORTED(asynchronous);
}

CK_RV C_AsyncJoin(CK_SESSION_HANDLE hSession, CK_UTF8CHAR_PTR pFunctionName, CK_ULONG ulID, CK_BYTE_PTR pData,
                  CK_ULONG ulData) {
  UNUSED_4(pFunctionName, ulID, pData, ulData);
  NOT_SUPPORTED(asynchronous);
}
