// The library's configuration file. It is read at C_Initialize. The process then keeps the file's path, its content,
// the CA certificates, and the client's certificate and key, also after a fork. Servers such as nginx need this: they
// clear the environment of their workers and run them as a user who can't read root's files. Each new connection tries
// to read the certificates again (cluster/trust.h).
//
// The file's path is in $STRONGROOM_PKCS11_CONFIG, or else /opt/cloudhsm/etc/cloudhsm-pkcs11.cfg. The file has one of
// two forms, which differ in their members:
//   Strongroom  {"clusters":[{"cluster_id","zone","label","ca_file","cluster_key_sha256","hsms":[{"address","port"}],
//                "key_types":["RSA","EC"]}],
//                "log":{"file","level"},"retry_seconds":10}
//   CloudHSM    {"clusters":[{"type":"hsm1","cluster":{"hsm_ca_file","cluster_id","zone",
//                "servers":[{"hostname","port","enable"}],"key_types":["RSA","EC"]}}],
//                "logging":{"log_type","log_file","log_level","log_interval"}}
// Client certificate: client_cert_path and client_key_path, or CloudHSM's client_cert_hsm_tls_path and
// client_key_hsm_tls_path.
// next_cluster_key_sha256: the key that will replace the one in cluster_key_sha256.
// learned_file: makes the library follow the cluster's planned changes, and store them there (base/learned.h).
// zone: the availability zone of this machine. HSMs in the same zone are preferred.
// key_types: the application finds only keys of these types, unless it searches for another type explicitly. For
// programs that fail when they find a key of an unknown type, as libp11 0.4.12 does (docs/use/openssl.md).
// "options", next to key_types:
//   "enable_default_key_uses":true  A new key gets all uses that its template does not mention, as with SoftHSM
//                                   (CKA_SR_DEFAULT_USES in strongroom_vendor.h).
//   "retry_mode":"off"              A call that no HSM can serve is not repeated. By default it is repeated for
//                                   retry_seconds.
//   "enable_zero_gcm_iv":true       An IV of 12 zero bytes for CKM_AES_GCM is used as it is. By default it makes the
//                                   HSM generate an IV, which the application reads back. Only for applications whose
//                                   keys encrypt a single message.
//   "disable_local_socket":true     Connections keep TLS even if their HSM is on this machine (transport/local.h).
//   "enable_removable_slot":true    The slot has CKF_REMOVABLE_DEVICE, for programs that look only for smart cards.
#ifndef STRONGROOM_CONFIG_H
#define STRONGROOM_CONFIG_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/log.h"

#define SR_MAX_HSMS 28  // a test compares it with ClusterLimits.MaxHsms
enum { SR_MAX_CLUSTERS = 16, SR_MAX_CA_SIZE = 128 << 10, SR_MAX_KEY_TYPES = 32 };

struct sr_hsm_address {
  char host[254];  // IP address or host name
  uint16_t port;
};

// The SHA-256 of a SubjectPublicKeyInfo. It has no padding, and is all zeros if it is not set.
struct sr_key_hash {
  uint8_t bytes[32];
  bool is_set;
};

// The parts of a configuration that planned changes of the cluster outdate.
struct sr_cluster_facts {
  struct sr_key_hash key, next_key;  // of the cluster's certificate; the second only while the key is being replaced
  struct sr_hsm_address hsms[SR_MAX_HSMS];
  unsigned hsm_count;
};

struct sr_pem {
  char *text;  // NULL: the configuration has no such file
  size_t size;
};

struct sr_cluster_config {
  char cluster_id[33];  // empty: unknown
  char zone[33];        // empty: no preference
  char label[33];
  char ca_file[1024];
  char client_certificate[1024], client_key[1024];  // paths, for clusters that enforce mTLS; empty: none
  struct sr_pem ca, certificate, key;               // the content of the three files
  char learned_file[1024];                          // empty: the library does not follow the cluster
  struct sr_cluster_facts configured;
  struct sr_cluster_facts facts;         // the configured ones, with the changes in the learned file
  uint64_t key_types[SR_MAX_KEY_TYPES];  // CK_KEY_TYPE; the types that searches return
  unsigned key_type_count;               // 0: all
  bool tries_once;                       // calls that no HSM can serve are not repeated
  bool default_key_uses;                 // new keys get all uses that their templates do not mention, as with SoftHSM
  bool only_tls;                         // no connection moves to a Unix socket
  bool zero_gcm_iv;                      // an IV of zeros is used as it is, and does not make the HSM generate one
  bool removable_slot;                   // the slot has CKF_REMOVABLE_DEVICE
};

struct sr_config {
  char path[1024];
  struct sr_cluster_config clusters[SR_MAX_CLUSTERS];
  unsigned cluster_count;
  char log_file[1024];  // empty: standard error
  enum sr_log_level log_level;
  enum sr_log_interval log_interval;
  const char *log_problem;      // a problem to report in the log, or NULL
  unsigned retry_milliseconds;  // how long a call waits for an HSM to return
};

// The name of CloudHSM's file for the PKCS#11 library, or for the engine (openssl-engine/default_config.c).
extern const char sr_default_config[];

// Returns the path to read now: the one in the environment, else that of `before` (may be NULL), else the default.
const char *sr_config_path(const struct sr_config *before);

// Reads the file, and the certificates and key that it refers to. If they are not valid, returns NULL and sets `error`.
struct sr_config *sr_config_read(const char *path, char *error, size_t error_size);
void sr_config_free(struct sr_config *config);

// Reads 64 hexadecimal digits. NULL gives a hash that is not set.
bool sr_key_hash_parse(const char *text, struct sr_key_hash *out);

// Returns the cluster with this id, or the one at `index` if neither has an id. NULL: there is none.
const struct sr_cluster_config *sr_config_cluster(const struct sr_config *config, unsigned index, const char *id);

#endif
