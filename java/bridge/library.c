// Loading a copy of the library, sessions and logins.
#include <dlfcn.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "call.h"
#include "base/json.h"

static const char *find_functions(const char *path, struct library *library) {
  void *module = dlopen(path, RTLD_NOW | RTLD_LOCAL);
  if (module == NULL) return dlerror();
  __typeof__(C_GetInterface) *get_interface = dlsym(module, "C_GetInterface");
  CK_INTERFACE *standard, *vendor;
  if (get_interface == NULL || get_interface(NULL, NULL, &standard, 0) != CKR_OK ||
      get_interface((CK_UTF8CHAR_PTR)SR_VENDOR_INTERFACE, NULL, &vendor, 0) != CKR_OK)
    return "the jar contains a library that is not Strongroom's";
  library->standard = standard->pFunctionList;
  library->vendor = vendor->pFunctionList;
  return NULL;
}

// A library stays loaded until the process ends, as it requires.
BRIDGE(jlong, load, jbyteArray library_path) {
  struct library *library = calloc(1, sizeof *library);
  struct call call = call_begin(env, 0);
  const char *path = (const char *)call_bytes(&call, library_path).data;
  const char *problem = library == NULL || path == NULL ? "out of memory" : find_functions(path, library);
  call_end(&call, CKR_OK);
  if (problem == NULL) return (intptr_t)library;
  throw_refusal(env, CKR_LIBRARY_LOAD_FAILED, problem, strlen(problem));
  free(library);
  return 0;
}

BRIDGE(void, start, jlong address, jbyteArray configuration_path) {
  struct library *library = (struct library *)(intptr_t)address;
  struct call call = call_begin(env, address);
  const char *configuration = (const char *)call_bytes(&call, configuration_path).data;
  CK_SLOT_ID slots[16];
  CK_ULONG count = sizeof slots / sizeof slots[0];
  CK_RV rv = call.out_of_memory ? CKR_HOST_MEMORY : library->vendor->SR_Initialize(configuration);
  if (rv == CKR_OK) rv = RUN(call, C_GetSlotList, CK_TRUE, slots, &count);
  if (rv == CKR_OK) library->slot = slots[0];
  call_end(&call, rv);
}

BRIDGE(void, stop, jlong address) {
  const struct library *library = call_begin(env, address).library;
  if (library->slot != 0) library->standard->C_CloseAllSessions(library->slot);
  library->standard->C_Finalize(NULL);
}

BRIDGE(jboolean, isEnabled, jbyteArray configuration, jbyteArray option) {
  struct call call = call_begin(env, 0);
  struct bytes text = call_bytes(&call, configuration), name = call_bytes(&call, option);
  char error[128];
  sr_json_document *document =
      call.out_of_memory ? NULL : sr_json_parse((const char *)text.data, text.size, error, sizeof error);
  const sr_json *clusters = document != NULL ? sr_json_member(sr_json_root(document), "clusters") : NULL;
  const sr_json *entry = clusters != NULL ? clusters->first : NULL, *inner = sr_json_member(entry, "cluster");
  const sr_json *options = sr_json_member(inner != NULL ? inner : entry, "options");
  bool enabled = options != NULL && sr_json_flag(options, (const char *)name.data, false);
  if (document != NULL) sr_json_free(document);
  call_end(&call, call.out_of_memory ? CKR_HOST_MEMORY : CKR_OK);
  return enabled;
}

BRIDGE(jlong, openSession, jlong library) {
  struct call call = call_begin(env, library);
  CK_SESSION_HANDLE session = 0;
  call_end(&call,
           RUN(call, C_OpenSession, call.library->slot, CKF_SERIAL_SESSION | CKF_RW_SESSION, NULL, NULL, &session));
  return (jlong)session;
}

BRIDGE(void, logIn, jlong library, jlong session, jobject pin, jboolean is_unattended) {
  struct call call = call_begin(env, library);
  CK_ULONG size = (CK_ULONG)(*env)->GetDirectBufferCapacity(env, pin);
  CK_USER_TYPE type = is_unattended ? CKU_SR_UNATTENDED_USER : CKU_USER;
  call_end(&call, RUN(call, C_Login, session, type, (*env)->GetDirectBufferAddress(env, pin), size));
}

BRIDGE(void, logOut, jlong library, jlong session) {
  struct call call = call_begin(env, library);
  CK_RV rv = RUN(call, C_Logout, session);
  call_end(&call, rv == CKR_USER_NOT_LOGGED_IN ? CKR_OK : rv);
}

BRIDGE(jboolean, isLoggedIn, jlong library, jlong session) {
  struct call call = call_begin(env, library);
  CK_SESSION_INFO info = {0};
  call_end(&call, RUN(call, C_GetSessionInfo, session, &info));
  return info.state == CKS_RW_USER_FUNCTIONS;
}
