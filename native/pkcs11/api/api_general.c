// C_Initialize, C_Finalize, C_GetInfo, slots, tokens and mechanisms (PKCS#11 3.2, sections 5.4 and 5.5).
#include <stdio.h>
#include <string.h>

#include "api/instance.h"
#include "api/lists.h"
#include "api/return_values.h"
#include "base/log.h"
#include "base/system.h"
#include "cluster/exchange.h"
#include "cluster/mechanisms.h"
#include "transport/lookup.h"

// Text fields are padded with spaces and have no terminating zero.
static void put_text(CK_UTF8CHAR *field, size_t room, const void *text, size_t size) {
  memset(field, ' ', room);
  memcpy(field, text, size < room ? size : room);
}

static const char manufacturer[] = "Strongroom";

// The application's own mutex functions are not used. This library waits on futexes, and on this system every mutex is
// based on the native locks. The standard allows this if the application sets CKF_OS_LOCKING_OK, and it does no harm
// otherwise.
CK_RV C_Initialize(CK_VOID_PTR pInitArgs) {
  sr_log_function(__func__);
  const CK_C_INITIALIZE_ARGS *args = pInitArgs;
  if (args != NULL) {
    int given = (args->CreateMutex != NULL) + (args->DestroyMutex != NULL) + (args->LockMutex != NULL) +
                (args->UnlockMutex != NULL);
    if (args->pReserved != NULL) return sr_refuse(CKR_ARGUMENTS_BAD, "pReserved is not NULL");
    if (given != 0 && given != 4)
      return sr_refuse(CKR_ARGUMENTS_BAD, "only some of the four mutex functions are given");
  }
  CK_RV rv = sr_instance_start(NULL);
  if (rv == CKR_OK) sr_lookups_allow_threads(args == NULL || !(args->flags & CKF_LIBRARY_CANT_CREATE_OS_THREADS));
  return rv;
}

CK_RV C_Finalize(CK_VOID_PTR pReserved) {
  sr_log_function(__func__);
  if (pReserved != NULL) return sr_refuse(CKR_ARGUMENTS_BAD, "pReserved is not NULL");
  return sr_instance_stop();
}

static CK_RV enter(const char *function, struct sr_instance **instance) {
  sr_log_function(function);
  *instance = sr_instance_enter();
  return *instance != NULL ? CKR_OK : sr_not_initialized();
}

static CK_RV enter_slot(const char *function, CK_SLOT_ID slot, const void *out, struct sr_cluster **cluster) {
  struct sr_instance *instance;
  CK_RV rv = enter(function, &instance);
  if (rv != CKR_OK) return rv;
  *cluster = sr_instance_cluster(instance, slot);
  if (*cluster == NULL) rv = sr_refuse(CKR_SLOT_ID_INVALID, "there is no slot 0x%lx", slot);
  else if (out == NULL) rv = sr_refuse(CKR_ARGUMENTS_BAD, "a pointer that is required is NULL");
  if (rv != CKR_OK) sr_instance_leave();
  return rv;
}

static CK_RV leave(CK_RV rv) {
  sr_instance_leave();
  return sr_answer(rv);
}

// If no operation has begun yet, an unreachable HSM is reported as a missing token.
static CK_RV absent(CK_RV rv) { return rv == CKR_DEVICE_ERROR ? sr_refuse_as(CKR_TOKEN_NOT_PRESENT) : rv; }

static CK_RV get_info(CK_INFO_PTR pInfo, CK_VERSION version) {
  struct sr_instance *instance;
  CK_RV rv = enter("C_GetInfo", &instance);
  if (rv != CKR_OK) return rv;
  if (pInfo == NULL) return leave(sr_refuse(CKR_ARGUMENTS_BAD, "pInfo is NULL"));
  static const char description[] = "Strongroom HSM client";
  *pInfo = (CK_INFO){.cryptokiVersion = version, .libraryVersion = {SR_VERSION_MAJOR, SR_VERSION_MINOR}};
  put_text(pInfo->manufacturerID, sizeof pInfo->manufacturerID, manufacturer, sizeof manufacturer - 1);
  put_text(pInfo->libraryDescription, sizeof pInfo->libraryDescription, description, sizeof description - 1);
  return leave(CKR_OK);
}

CK_RV C_GetInfo(CK_INFO_PTR pInfo) { return get_info(pInfo, (CK_VERSION){2, 40}); }

CK_RV sr_get_info_3_0(CK_INFO_PTR pInfo) { return get_info(pInfo, (CK_VERSION){3, 0}); }

CK_RV sr_get_info_3_2(CK_INFO_PTR pInfo) { return get_info(pInfo, (CK_VERSION){3, 2}); }

// Returns one slot for each configured cluster. All slots have a token, even if the HSMs can't be reached now, because
// applications read this list only once, and CloudHSM's samples have space for exactly one slot.
CK_RV C_GetSlotList(CK_BBOOL tokenPresent, CK_SLOT_ID_PTR pSlotList, CK_ULONG_PTR pulCount) {
  (void)tokenPresent;
  struct sr_instance *instance;
  CK_RV rv = enter(__func__, &instance);
  if (rv != CKR_OK) return rv;
  if (pulCount == NULL) return leave(sr_refuse(CKR_ARGUMENTS_BAD, "pulCount is NULL"));
  CK_ULONG room = *pulCount;
  *pulCount = instance->cluster_count;
  if (pSlotList == NULL) return leave(CKR_OK);
  if (room < instance->cluster_count)
    return leave(sr_refuse(CKR_BUFFER_TOO_SMALL, "there are %u slots", instance->cluster_count));
  for (unsigned i = 0; i < instance->cluster_count; i++) pSlotList[i] = sr_slot_of(&instance->clusters[i]);
  return leave(CKR_OK);
}

CK_RV C_GetSlotInfo(CK_SLOT_ID slotID, CK_SLOT_INFO_PTR pInfo) {
  struct sr_cluster *cluster;
  CK_RV rv = enter_slot(__func__, slotID, pInfo, &cluster);
  if (rv != CKR_OK) return rv;
  char text[65];
  int size = snprintf(text, sizeof text, "Strongroom %s", cluster->config->cluster_id);
  *pInfo = (CK_SLOT_INFO){.flags = CKF_TOKEN_PRESENT | (cluster->config->removable_slot ? CKF_REMOVABLE_DEVICE : 0),
                          .hardwareVersion = {SR_VERSION_MAJOR, SR_VERSION_MINOR},
                          .firmwareVersion = {SR_VERSION_MAJOR, SR_VERSION_MINOR}};
  put_text(pInfo->slotDescription, sizeof pInfo->slotDescription, text, (size_t)size);
  put_text(pInfo->manufacturerID, sizeof pInfo->manufacturerID, manufacturer, sizeof manufacturer - 1);
  return leave(CKR_OK);
}

static bool is_for_development(const struct sr_cluster *cluster) {
  static const char prefix[] = "cluster-devonly";
  return strncmp(cluster->config->cluster_id, prefix, sizeof prefix - 1) == 0;
}

static void put_token(CK_TOKEN_INFO_PTR to, const sr_get_token_info_reply *from, const struct sr_cluster *cluster) {
  const CK_VERSION version = {(CK_BYTE)from->firmware_major, (CK_BYTE)from->firmware_minor};
  *to = (CK_TOKEN_INFO){
      .flags = from->flags,
      .ulMaxSessionCount = from->max_sessions,
      .ulSessionCount = atomic_load(&cluster->sessions),
      .ulMaxRwSessionCount = from->max_sessions,
      .ulRwSessionCount = atomic_load(&cluster->rw_sessions),
      .ulMaxPinLen = from->max_pin,
      .ulMinPinLen = from->min_pin,
      .ulTotalPublicMemory = CK_UNAVAILABLE_INFORMATION,
      .ulFreePublicMemory = CK_UNAVAILABLE_INFORMATION,
      .ulTotalPrivateMemory = CK_UNAVAILABLE_INFORMATION,
      .ulFreePrivateMemory = CK_UNAVAILABLE_INFORMATION,
      .hardwareVersion = version,
      .firmwareVersion = version,
  };
  // The HSM has another label than this only after C_InitToken.
  bool is_renamed = is_for_development(cluster) && (from->label.size != 4 || memcmp(from->label.data, "hsm1", 4) != 0);
  const char *label = is_renamed ? "" : cluster->config->label;
  put_text(to->label, sizeof to->label, label[0] != '\0' ? label : (const char *)from->label.data,
           label[0] != '\0' ? strlen(label) : from->label.size);
  put_text(to->manufacturerID, sizeof to->manufacturerID, manufacturer, sizeof manufacturer - 1);
  put_text(to->model, sizeof to->model, from->model.data, from->model.size);
  put_text(to->serialNumber, sizeof to->serialNumber, from->serial.data, from->serial.size);
  put_text(to->utcTime, sizeof to->utcTime, from->utc_time.data, from->utc_time.size);
}

CK_RV C_GetTokenInfo(CK_SLOT_ID slotID, CK_TOKEN_INFO_PTR pInfo) {
  struct sr_cluster *cluster;
  CK_RV rv = enter_slot(__func__, slotID, pInfo, &cluster);
  if (rv != CKR_OK) return rv;
  struct sr_call call;
  sr_get_token_info_request request = {0};
  sr_get_token_info_reply reply;
  rv = sr_exchange_get_token_info(SR_NO_SESSION(cluster), &call, &request, &reply);
  if (rv == CKR_OK) put_token(pInfo, &reply, cluster);
  sr_call_end(&call);
  return leave(absent(rv));
}

CK_RV C_GetMechanismList(CK_SLOT_ID slotID, CK_MECHANISM_TYPE_PTR pMechanismList, CK_ULONG_PTR pulCount) {
  struct sr_cluster *cluster;
  CK_RV rv = enter_slot(__func__, slotID, pulCount, &cluster);
  if (rv != CKR_OK) return rv;
  return leave(absent(sr_cluster_mechanism_list(cluster, pMechanismList, pulCount)));
}

CK_RV C_GetMechanismInfo(CK_SLOT_ID slotID, CK_MECHANISM_TYPE type, CK_MECHANISM_INFO_PTR pInfo) {
  struct sr_cluster *cluster;
  CK_RV rv = enter_slot(__func__, slotID, pInfo, &cluster);
  if (rv != CKR_OK) return rv;
  sr_mechanism_info info;
  rv = sr_cluster_mechanism(cluster, type, &info);
  if (rv == CKR_OK) *pInfo = (CK_MECHANISM_INFO){info.min_key_size, info.max_key_size, info.flags};
  return leave(absent(rv));
}

// Creating a cluster and its admins creates the token. Applications can do this only in development mode.
CK_RV C_InitToken(CK_SLOT_ID slotID, CK_UTF8CHAR_PTR pPin, CK_ULONG ulPinLen, CK_UTF8CHAR_PTR pLabel) {
  struct sr_cluster *cluster;
  CK_RV rv = enter_slot(__func__, slotID, pLabel, &cluster);
  if (rv != CKR_OK) return rv;
  if (pPin == NULL) return leave(sr_refuse(CKR_ARGUMENTS_BAD, "pPin is NULL"));
  if (!is_for_development(cluster))
    return leave(sr_refuse(CKR_FUNCTION_NOT_SUPPORTED,
                           "a cluster is initialised with `strongroom cluster`, not by an application"));
  if (ulPinLen > 256) return leave(sr_refuse(CKR_PIN_INCORRECT, "the PIN has more than 256 bytes"));
  if (atomic_load(&cluster->sessions) > 0) return leave(sr_refuse(CKR_SESSION_EXISTS, "close all sessions first"));
  struct sr_call call;
  // Some programs end the label with a zero instead of padding it.
  sr_init_token_request request = {.pin = {pPin, ulPinLen, true},
                                   .label = {pLabel, strnlen((const char *)pLabel, 32), true}};
  sr_init_token_reply reply;
  rv = sr_exchange_init_token(SR_NO_SESSION(cluster), &call, &request, &reply);
  sr_call_end(&call);
  return leave(absent(rv == CKR_PIN_LEN_RANGE || rv == CKR_PIN_INVALID ? CKR_PIN_INCORRECT : rv));
}

// Slots never change while the library is initialised, so a call that waits for a slot event ends only with C_Finalize
// (section 5.5.5). C_Finalize waits for this call, so it must check regularly whether C_Finalize has begun.
CK_RV C_WaitForSlotEvent(CK_FLAGS flags, CK_SLOT_ID_PTR pSlot, CK_VOID_PTR pReserved) {
  struct sr_instance *instance;
  CK_RV rv = enter(__func__, &instance);
  if (rv != CKR_OK) return rv;
  if (pSlot == NULL || pReserved != NULL)
    return leave(sr_refuse(CKR_ARGUMENTS_BAD, "pSlot is NULL, or pReserved is not NULL"));
  if (flags & CKF_DONT_BLOCK) return leave(sr_refuse(CKR_NO_EVENT, "slots never change"));
  while (!atomic_load(&instance->client.closing)) sr_sleep(50);
  return leave(sr_refuse(CKR_CRYPTOKI_NOT_INITIALIZED, "C_Finalize was called while this call waited"));
}
