#include "api/instance.h"

#include <stdlib.h>
#include <string.h>

#include "api/preload.h"
#include "api/return_values.h"
#include "base/fork.h"
#include "base/log.h"
#include "base/system.h"
#include "cluster/upkeep.h"
#include "session/written_ivs.h"
#include "transport/lookup.h"

static const CK_SLOT_ID first_slot = (CK_SLOT_ID)0x2000000000000001;  // CloudHSM's, or its lower half on Windows

// The global state of the process. It exists longer than instances, because programs may initialise, finalise and
// fork at any time.
static struct {
  _Atomic(struct sr_instance *) instance;
  _Atomic long inside;            // number of threads between sr_instance_enter and sr_instance_leave
  struct sr_config *config;       // the configuration that was read last; written under the lifecycle lock
  bool is_preloaded;              // only sr_preload has read it; under the same lock
  struct sr_instance *abandoned;  // instances of parent processes; kept here so that leak checkers do not report them
  _Atomic bool is_forked;         // the parent had an instance, and this process has not had one yet
} process;

// The thread's cancellation state before it entered. Inside, cancellation is disabled. If a thread ended while it held
// a session's lock or was a link's reader, all others would hang.
static _Thread_local int cancel_before;

struct sr_instance *sr_instance_enter(void) {
  int before;
  pthread_setcancelstate(PTHREAD_CANCEL_DISABLE, &before);
  // Increase the count before reading the instance, because C_Finalize first removes the instance and then waits for
  // the count.
  atomic_fetch_add(&process.inside, 1);
  struct sr_instance *instance = atomic_load(&process.instance);
  if (instance == NULL) {
    atomic_fetch_sub(&process.inside, 1);
    pthread_setcancelstate(before, NULL);
    return NULL;
  }
  cancel_before = before;
  return instance;
}

void sr_instance_leave(void) {
  atomic_fetch_sub(&process.inside, 1);
  pthread_setcancelstate(cancel_before, NULL);
}

CK_RV sr_not_initialized(void) {
  static const char forked[] = "this process was forked, so it must call C_Initialize and log in itself";
  if (!process.is_forked)
    return sr_refuse(CKR_CRYPTOKI_NOT_INITIALIZED, "C_Initialize has not been called in this process");
  // Not a warning, because some programs detect a fork by this answer.
  sr_log(SR_LOG_INFO, "%s: %s", sr_function(), forked);
  return sr_refuse(CKR_CRYPTOKI_NOT_INITIALIZED, forked);
}

// Reads the configuration again. If this fails, the process continues with the one that it read before.
static CK_RV refresh_config(const char *path) {
  char error[512];
  struct sr_config *config = sr_config_read(path, error, sizeof error);
  if (config != NULL) {
    sr_config_free(process.config);
    process.config = config;
    process.is_preloaded = false;
    sr_log_open(config->log_file, config->log_level, config->log_interval);
    if (config->log_problem != NULL) sr_log(SR_LOG_WARN, "%s: %s", config->path, config->log_problem);
    return CKR_OK;
  }
  // A program that names another file has never chosen the preloaded cluster.
  bool has_previous = process.config != NULL && (!process.is_preloaded || strcmp(path, process.config->path) == 0);
  if (!has_previous) return sr_refuse(CKR_GENERAL_ERROR, "%s", error);
  sr_log(SR_LOG_INFO, "continuing with the previous configuration: %s", error);
  return CKR_OK;
}

static void free_instance(struct sr_instance *instance) {
  sr_sessions_free(&instance->sessions);
  for (unsigned i = 0; i < instance->cluster_count; i++) sr_cluster_end(&instance->clusters[i]);
  sr_instance_key_free(instance->client.key);
  free(instance);
}

static CK_RV make_instance(struct sr_instance **out) {
  struct sr_instance *instance = calloc(1, sizeof *instance);
  if (instance == NULL) return sr_refuse(CKR_HOST_MEMORY, "out of memory");
  instance->client.config = process.config;
  sr_sessions_init(&instance->sessions);
  instance->client.key = sr_instance_key_new();
  bool good = instance->client.key != NULL && sr_instance_key_public(instance->client.key, instance->client.public_key);
  for (unsigned i = 0; good && i < process.config->cluster_count; i++) {
    good = sr_cluster_init(&instance->clusters[i], &instance->client, i);
    instance->cluster_count = i + 1;
  }
  if (!good) {
    free_instance(instance);
    return sr_refuse(CKR_HOST_MEMORY, "the instance's key pair or tables can't be created");
  }
  *out = instance;
  return CKR_OK;
}

// The child abandons the instance. Its memory is not freed, because other threads of the parent may have been changing
// it. The TLS objects are not freed either, because their close_notify would end the parent's connections.
static void after_fork_in_child(void) {
  sr_written_ivs_reset_lock();
  sr_trust_after_fork();
  sr_lookups_after_fork();
  atomic_store(&process.inside, 0);
  struct sr_instance *instance = atomic_exchange(&process.instance, NULL);
  if (instance == NULL) return;
  for (unsigned i = 0; i < instance->cluster_count; i++) sr_cluster_abandon(&instance->clusters[i]);
  instance->previous = process.abandoned;
  process.abandoned = instance;
  process.is_forked = true;
}

static const struct sr_fork_handlers fork_handlers = {sr_written_ivs_lock, sr_written_ivs_unlock, after_fork_in_child};

void sr_preload(void) {
  char error[512];
  if (!sr_fork_prepare_process(&fork_handlers)) return;
  sr_lifecycle_lock();
  if (process.config == NULL && (process.config = sr_config_read(sr_config_path(NULL), error, sizeof error)) != NULL) {
    process.is_preloaded = true;
    sr_lookups_preload(process.config);
  }
  sr_lifecycle_unlock();
}

CK_RV sr_instance_start(const char *path) {
  if (!sr_fork_prepare_process(&fork_handlers))
    return sr_refuse(CKR_GENERAL_ERROR, "the system refuses to prepare threads or sockets");
  sr_lifecycle_lock();
  CK_RV rv = CKR_OK;
  struct sr_instance *instance = NULL;
  if (atomic_load(&process.instance) != NULL)
    rv = sr_refuse(CKR_CRYPTOKI_ALREADY_INITIALIZED, "C_Initialize has been called before");
  else if (!sr_tls_prepare_process()) rv = sr_refuse(CKR_GENERAL_ERROR, "OpenSSL can't be initialised");
  if (rv == CKR_OK) rv = refresh_config(path != NULL ? path : sr_config_path(process.config));
  if (rv == CKR_OK) rv = make_instance(&instance);
  if (rv == CKR_OK) atomic_store(&process.instance, instance);
  if (rv == CKR_OK) process.is_forked = false;
  sr_lifecycle_unlock();
  return rv;
}

CK_RV sr_instance_stop(void) {
  if (!sr_fork_prepare_process(&fork_handlers)) return sr_not_initialized();
  sr_lifecycle_lock();
  struct sr_instance *instance = atomic_exchange(&process.instance, NULL);
  if (instance != NULL) {
    // PKCS#11 does not define what happens to calls of other threads. Let them end first. Their waits check `closing`.
    atomic_store(&instance->client.closing, true);
    while (atomic_load(&process.inside) > 0) sr_sleep(1);
    free_instance(instance);
  }
  sr_lifecycle_unlock();
  return instance != NULL ? CKR_OK : sr_not_initialized();
}

// Some programs store a slot id in 32 bits (strongSwan) and pass only its lower half. Accept it, because no other slot
// has the same lower half.
struct sr_cluster *sr_instance_cluster(struct sr_instance *instance, CK_SLOT_ID slot) {
  CK_SLOT_ID index = slot - ((uint64_t)slot >> 32 == 0 ? first_slot & 0xFFFFFFFF : first_slot);
  return index < instance->cluster_count ? &instance->clusters[index] : NULL;
}

CK_SLOT_ID sr_slot_of(const struct sr_cluster *cluster) { return first_slot + cluster->index; }

struct sr_instance *sr_instance_of(const struct sr_cluster *cluster) {
  _Static_assert(offsetof(struct sr_instance, client) == 0, "the client is the first member");
  return (struct sr_instance *)cluster->client;
}

CK_RV sr_enter_session(const char *function, CK_SESSION_HANDLE handle, struct sr_session **out) {
  sr_log_function(function);
  struct sr_instance *instance = sr_instance_enter();
  if (instance == NULL) return sr_not_initialized();
  *out = sr_session_find(&instance->sessions, handle);
  if (*out != NULL) return CKR_OK;
  sr_instance_leave();
  return sr_refuse(CKR_SESSION_HANDLE_INVALID, "there is no session 0x%lx", handle);
}

CK_RV sr_leave_session(struct sr_session *session, CK_RV rv) {
  struct sr_cluster *cluster = session->cluster;
  rv = sr_answer(rv);
  sr_session_unlock(session);
  sr_cluster_keep_up(cluster);
  sr_instance_leave();
  return rv;
}
