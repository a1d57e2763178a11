#include "instance.h"

#include <stdlib.h>
#include <string.h>

#include "exchange.h"
#include "fork.h"
#include "log.h"
#include "system.h"

static const CK_SLOT_ID first_slot = (CK_SLOT_ID)0x2000000000000001;  // CloudHSM's, or its lower half on Windows

// The global state of the process. It exists longer than instances, because programs may initialise, finalise and
// fork at any time.
static struct {
  _Atomic(struct sr_instance *) instance;
  _Atomic long inside;            // number of threads between sr_instance_enter and sr_instance_leave
  struct sr_config *config;       // the configuration that was read last; written under the lifecycle lock
  struct sr_instance *abandoned;  // instances of parent processes; kept here so that leak checkers do not report them
  pthread_mutex_t pins_lock;      // guards pins; created again in a child
  struct {
    uint8_t hash[32];
    char cluster_id[33];
    char ca_file[1024];
    bool used;
  } pins[SR_MAX_CLUSTERS];
} process = {.pins_lock = PTHREAD_MUTEX_INITIALIZER};

// The thread's cancellation state before it entered. Inside, cancellation is disabled. If a thread ended while it held
// a session's lock or led a link, all others would hang.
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

// Reads the configuration again. If this fails, the process continues with the one that it read before.
static CK_RV refresh_config(const char *path) {
  char error[512];
  struct sr_config *config = sr_config_read(path, error, sizeof error);
  if (config != NULL) {
    sr_config_free(process.config);
    process.config = config;
    sr_log_open(config->log_file, config->log_level, config->log_interval);
    if (config->log_problem != NULL) sr_log(SR_LOG_WARN, "%s: %s", config->path, config->log_problem);
    return CKR_OK;
  }
  if (process.config == NULL) return sr_refuse(CKR_GENERAL_ERROR, "%s", error);
  sr_log(SR_LOG_INFO, "continuing with the previous configuration: %s", error);
  return CKR_OK;
}

static void free_instance(struct sr_instance *instance) {
  for (unsigned i = 0; i < instance->cluster_count; i++) sr_cluster_end(&instance->clusters[i]);
  sr_sessions_free(&instance->sessions);
  sr_instance_key_free(instance->key);
  free(instance);
}

static CK_RV make_instance(struct sr_instance **out) {
  struct sr_instance *instance = calloc(1, sizeof *instance);
  if (instance == NULL) return sr_refuse(CKR_HOST_MEMORY, "out of memory");
  instance->config = process.config;
  sr_sessions_init(&instance->sessions);
  instance->key = sr_instance_key_new();
  bool good = instance->key != NULL && sr_instance_key_public(instance->key, instance->public_key);
  for (unsigned i = 0; good && i < process.config->cluster_count; i++) {
    good = sr_cluster_init(&instance->clusters[i], instance, i, &process.config->clusters[i]);
    instance->cluster_count = i + 1;
  }
  if (!good) {
    free_instance(instance);
    return sr_refuse(CKR_HOST_MEMORY, "the instance's key pair or tables can't be created");
  }
  *out = instance;
  return CKR_OK;
}

CK_RV sr_instance_start(const char *path) {
  if (!sr_fork_prepare_process())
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
  sr_lifecycle_unlock();
  return rv;
}

CK_RV sr_instance_stop(void) {
  if (!sr_fork_prepare_process())
    return sr_refuse(CKR_CRYPTOKI_NOT_INITIALIZED, "C_Initialize has not been called in this process");
  sr_lifecycle_lock();
  struct sr_instance *instance = atomic_exchange(&process.instance, NULL);
  if (instance != NULL) {
    // PKCS#11 does not define what happens to calls of other threads. Let them end first. Their waits check `closing`.
    atomic_store(&instance->closing, true);
    while (atomic_load(&process.inside) > 0) sr_sleep(1);
    free_instance(instance);
  }
  sr_lifecycle_unlock();
  return instance != NULL ? CKR_OK
                          : sr_refuse(CKR_CRYPTOKI_NOT_INITIALIZED, "C_Initialize has not been called in this process");
}

void sr_instance_abandon(void) {
  pthread_mutex_init(&process.pins_lock, NULL);
  atomic_store(&process.inside, 0);
  struct sr_instance *instance = atomic_exchange(&process.instance, NULL);
  if (instance == NULL) return;
  for (unsigned i = 0; i < instance->cluster_count; i++) {
    for (unsigned k = 0; k < SR_LINKS; k++) {
      int fd = atomic_exchange(&instance->clusters[i].links[k].connection.fd, -1);
      if (fd >= 0) sr_socket_close(fd);
      fd = atomic_exchange(&instance->clusters[i].links[k].connection.spare, -1);
      if (fd >= 0) sr_socket_close(fd);
    }
  }
  instance->previous = process.abandoned;
  process.abandoned = instance;
}

// Some programs store a slot id in 32 bits (strongSwan) and pass only its lower half. Accept it, because no other slot
// has the same lower half.
struct sr_cluster *sr_instance_cluster(struct sr_instance *instance, CK_SLOT_ID slot) {
  CK_SLOT_ID index = slot - ((uint64_t)slot >> 32 == 0 ? first_slot & 0xFFFFFFFF : first_slot);
  return index < instance->cluster_count ? &instance->clusters[index] : NULL;
}

CK_SLOT_ID sr_slot_of(const struct sr_cluster *cluster) { return first_slot + cluster->index; }

bool sr_instance_pin(struct sr_cluster *cluster, const uint8_t hash[32]) {
  const struct sr_cluster_config *config = cluster->config;
  bool same = true, first = false;
  pthread_mutex_lock(&process.pins_lock);
  unsigned i = cluster->index;
  if (!process.pins[i].used || strcmp(process.pins[i].cluster_id, config->cluster_id) != 0 ||
      strcmp(process.pins[i].ca_file, config->ca_file) != 0) {
    first = true;
    memcpy(process.pins[i].hash, hash, 32);
    strcpy(process.pins[i].cluster_id, config->cluster_id);
    strcpy(process.pins[i].ca_file, config->ca_file);
    process.pins[i].used = true;
  } else {
    same = memcmp(process.pins[i].hash, hash, 32) == 0;
  }
  pthread_mutex_unlock(&process.pins_lock);
  if (first) {
    char text[65];
    for (int k = 0; k < 32; k++) {
      text[2 * k] = "0123456789abcdef"[hash[k] >> 4];
      text[2 * k + 1] = "0123456789abcdef"[hash[k] & 15];
    }
    text[64] = '\0';
    sr_log(SR_LOG_WARN, "the configuration has no cluster key. Trusting the first one seen from now on, SHA-256 %s",
           text);
  }
  return same;
}
