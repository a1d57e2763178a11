#include "base/config.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/json.h"
#include "base/learned.h"
#include "pkcs11.h"
#include "base/system.h"
#include "base/text.h"

const char *sr_config_path(const struct sr_config *before) {
  static char room[4096];  // guarded by the lifecycle lock
  const char *named = sr_environment("STRONGROOM_PKCS11_CONFIG", room, sizeof room);
  if (named != NULL && named[0] != '\0') return named;
  return before != NULL ? before->path : sr_config_file(sr_default_config, room, sizeof room);
}

static bool copy_text(char *out, size_t room, const char *text) {
  if (text == NULL || strlen(text) >= room) return false;
  strcpy(out, text);
  return true;
}

static bool parse_hash(const char *text, uint8_t out[32]) {
  size_t n = 0;
  for (; *text != '\0'; text++) {
    if (*text == ':') continue;
    int digit = *text >= '0' && *text <= '9'   ? *text - '0'
                : *text >= 'a' && *text <= 'f' ? *text - 'a' + 10
                : *text >= 'A' && *text <= 'F' ? *text - 'A' + 10
                                               : -1;
    if (digit < 0 || n == 64) return false;
    out[n / 2] = (uint8_t)(n % 2 == 0 ? digit << 4 : out[n / 2] | digit);
    n++;
  }
  return n == 64;
}

bool sr_key_hash_parse(const char *text, struct sr_key_hash *out) {
  *out = (struct sr_key_hash){.is_set = text != NULL};
  return text == NULL || parse_hash(text, out->bytes);
}

// The two forms of the file have different names for some members.
struct form {
  const char *ca, *hsms, *host;
};
static const struct form ours = {"ca_file", "hsms", "address"};
static const struct form cloudhsm = {"hsm_ca_file", "servers", "hostname"};

static const sr_json *cluster_of(const sr_json *entry, const struct form **form) {
  const sr_json *inner = sr_json_member(entry, "cluster");
  *form = inner != NULL ? &cloudhsm : &ours;
  return inner != NULL ? inner : entry;
}

// Some tools write the port as a string. Returns 0 if the string is not a number.
static long long port_of(const sr_json *hsm) {
  const char *text = sr_json_text(hsm, "port");
  if (text == NULL) return sr_json_integer(hsm, "port", 2223);
  char *end;
  long long port = strtoll(text, &end, 10);
  return *end == '\0' ? port : 0;
}

#define QUOTED(value) #value
#define VALUE_TEXT(macro) QUOTED(macro)

static bool read_hsms(const sr_json *cluster, const struct form *form, struct sr_hsm_address *hsms, unsigned *count,
                      const char **problem) {
  const sr_json *list = sr_json_member(cluster, form->hsms);
  *count = 0;
  for (const sr_json *h = list != NULL ? list->first : NULL; h != NULL; h = h->next) {
    if (!sr_json_flag(h, "enable", true)) continue;
    long long port = port_of(h);
    if (*count == SR_MAX_HSMS || port < 1 || port > 65535 ||
        !copy_text(hsms[*count].host, sizeof hsms[0].host, sr_json_text(h, form->host))) {
      *problem = *count == SR_MAX_HSMS ? "a cluster has at most " VALUE_TEXT(SR_MAX_HSMS) " HSMs"
                                       : "an HSM needs an address and a port from 1 to 65535";
      return false;
    }
    hsms[(*count)++].port = (uint16_t)port;
  }
  if (*count == 0) *problem = "a cluster has no HSM";
  return *count > 0;
}

static bool read_facts(const sr_json *cluster, const struct form *form, struct sr_cluster_facts *out,
                       const char **problem) {
  if (!sr_key_hash_parse(sr_json_text(cluster, "cluster_key_sha256"), &out->key))
    *problem = "cluster_key_sha256 is not 64 hexadecimal digits";
  else if (!sr_key_hash_parse(sr_json_text(cluster, "next_cluster_key_sha256"), &out->next_key))
    *problem = "next_cluster_key_sha256 is not 64 hexadecimal digits";
  else return read_hsms(cluster, form, out->hsms, &out->hsm_count, problem);
  return false;
}

static bool key_type_of(const char *name, uint64_t *type) {
  static const struct {
    const char *name;
    uint64_t type;
  } types[] = {{"RSA", CKK_RSA},
               {"EC", CKK_EC},
               {"EC_EDWARDS", CKK_EC_EDWARDS},
               {"EC_MONTGOMERY", CKK_EC_MONTGOMERY},
               {"ML_DSA", CKK_ML_DSA},
               {"ML_KEM", CKK_ML_KEM},
               {"AES", CKK_AES},
               {"DES3", CKK_DES3},
               {"GENERIC_SECRET", CKK_GENERIC_SECRET}};
  for (size_t i = 0; name != NULL && i < sizeof types / sizeof types[0]; i++)
    if (strcmp(name, types[i].name) == 0) {
      *type = types[i].type;
      return true;
    }
  return false;
}

static bool read_key_types(const sr_json *cluster, struct sr_cluster_config *out, const char **problem) {
  const sr_json *list = sr_json_member(cluster, "key_types");
  for (const sr_json *t = list != NULL ? list->first : NULL; t != NULL; t = t->next)
    if (out->key_type_count == SR_MAX_KEY_TYPES ||
        !key_type_of(t->kind == SR_JSON_STRING ? t->string : NULL, &out->key_types[out->key_type_count++])) {
      *problem = "key_types: RSA, EC, EC_EDWARDS, EC_MONTGOMERY, ML_DSA, ML_KEM, AES, DES3 or GENERIC_SECRET";
      return false;
    }
  return true;
}

// Reads the files of the client's certificate and its key: both or neither. CloudHSM's own names for these files are
// preferred. CloudHSM uses client_cert_path and client_key_path for the connection to a server in front of its HSMs.
// Strongroom has no such server, but configure-pkcs11 writes these two names, so they are accepted too.
static bool read_client(const sr_json *cluster, struct sr_cluster_config *out, const char **problem) {
  const char *certificate = sr_json_text(cluster, "client_cert_hsm_tls_path");
  const char *key = sr_json_text(cluster, "client_key_hsm_tls_path");
  if (certificate == NULL && key == NULL) {
    certificate = sr_json_text(cluster, "client_cert_path");
    key = sr_json_text(cluster, "client_key_path");
  }
  if (certificate == NULL && key == NULL) return true;
  if (copy_text(out->client_certificate, sizeof out->client_certificate, certificate) &&
      copy_text(out->client_key, sizeof out->client_key, key))
    return true;
  *problem =
      "the client's certificate and its key (client_cert_hsm_tls_path and client_key_hsm_tls_path, or client_cert_path "
      "and "
      "client_key_path) name a file each, or are both absent";
  return false;
}

static bool read_cluster(const sr_json *entry, struct sr_cluster_config *out, const char **problem) {
  const struct form *form;
  const sr_json *cluster = cluster_of(entry, &form);
  const char *id = sr_json_text(cluster, "cluster_id"), *label = sr_json_text(cluster, "label");
  const char *zone = sr_json_text(cluster, "zone");
  // A client that follows the cluster recognises it only by its key, so it needs one.
  bool can_follow = form == &ours && id != NULL && sr_json_text(cluster, "cluster_key_sha256") != NULL;
  const char *learned = can_follow ? sr_json_text(cluster, "learned_file") : NULL;
  if (id != NULL && !copy_text(out->cluster_id, sizeof out->cluster_id, id)) *problem = "cluster_id is too long";
  else if (zone != NULL && !copy_text(out->zone, sizeof out->zone, zone)) *problem = "zone is over 32 bytes";
  else if (!copy_text(out->label, sizeof out->label, label != NULL ? label : "hsm1"))
    *problem = "label is over 32 bytes";
  else if (!copy_text(out->ca_file, sizeof out->ca_file, sr_json_text(cluster, form->ca)))
    *problem = "a cluster has no file with its CA certificate (ca_file or hsm_ca_file)";
  else if (learned != NULL && !copy_text(out->learned_file, sizeof out->learned_file, learned))
    *problem = "learned_file is too long";
  else {
    const sr_json *options = sr_json_member(cluster, "options");
    out->default_key_uses = options != NULL && sr_json_flag(options, "enable_default_key_uses", false);
    const char *retry_mode = options != NULL ? sr_json_text(options, "retry_mode") : NULL;
    out->tries_once = retry_mode != NULL && strcmp(retry_mode, "off") == 0;
    out->only_tls = options != NULL && sr_json_flag(options, "disable_local_socket", false);
    out->zero_gcm_iv = options != NULL && sr_json_flag(options, "enable_zero_gcm_iv", false);
    out->removable_slot = options != NULL && sr_json_flag(options, "enable_removable_slot", false);
    return read_client(cluster, out, problem) && read_key_types(cluster, out, problem) &&
           read_facts(cluster, form, &out->configured, problem);
  }
  return false;
}

static int place_of(const char *name, const char *const names[], int count) {
  for (int i = 0; i < count; i++)
    if (strcmp(name, names[i]) == 0) return i;
  return -1;
}

// An unknown word must not prevent a program from starting, so it is only reported in the log.
static void read_words(const char *level, const char *interval, struct sr_config *out) {
  static const char *const levels[] = {"off", "error", "warn", "info", "debug", "trace"};
  static const char *const intervals[] = {"never", "hourly", "daily", "weekly"};
  int at = level != NULL ? place_of(level, levels, 6) : SR_LOG_INFO,
      of = interval != NULL ? place_of(interval, intervals, 4) : 0;
  out->log_level = at < 0 ? SR_LOG_INFO : at > SR_LOG_DEBUG ? SR_LOG_DEBUG : (enum sr_log_level)at;
  out->log_interval = of < 0 ? SR_LOG_NEVER : (enum sr_log_interval)of;
  if (at < 0) out->log_problem = "unknown log level; using info. Possible levels: off, error, warn, info, debug, trace";
  if (of < 0) out->log_problem = "unknown log_interval; using never. Possible values: never, hourly, daily, weekly";
}

static void read_log(const sr_json *root, struct sr_config *out) {
  const sr_json *log = sr_json_member(root, "log"), *logging = sr_json_member(root, "logging");
  out->log_level = SR_LOG_WARN;
  if (log != NULL) {
    read_words(sr_json_text(log, "level"), NULL, out);
    copy_text(out->log_file, sizeof out->log_file, sr_json_text(log, "file"));
  } else if (logging != NULL) {
    const char *type = sr_json_text(logging, "log_type");
    read_words(sr_json_text(logging, "log_level"), sr_json_text(logging, "log_interval"), out);
    if (type == NULL || strcmp(type, "term") != 0)
      copy_text(out->log_file, sizeof out->log_file, sr_json_text(logging, "log_file"));
  }
}

static bool read_clusters(const sr_json *root, struct sr_config *out, char *error, size_t error_size) {
  const sr_json *list = sr_json_member(root, "clusters");
  const char *problem = NULL;
  for (const sr_json *c = list != NULL ? list->first : NULL; c != NULL && problem == NULL; c = c->next) {
    if (out->cluster_count == SR_MAX_CLUSTERS) problem = "it has more than 16 clusters";
    else if (read_cluster(c, &out->clusters[out->cluster_count], &problem)) out->cluster_count++;
  }
  if (problem == NULL && out->cluster_count == 0) problem = "it has no cluster";
  if (problem != NULL) snprintf(error, error_size, "%s: %s", out->path, problem);
  return problem == NULL;
}

static sr_json_document *parse_file(const char *path, char *error, size_t error_size) {
  size_t size = 0;
  char *text = sr_text_read(path, SR_JSON_MAX_TEXT, &size, error, error_size);
  if (text == NULL) return NULL;
  char detail[128];
  sr_json_document *document = sr_json_parse(text, size, detail, sizeof detail);
  if (document == NULL) snprintf(error, error_size, "%s: %s", path, detail);
  free(text);
  return document;
}

// Without a usable file, the configuration applies. The next change replaces such a file.
static void read_learned(struct sr_cluster_config *c) {
  char error[128];
  c->facts = c->configured;
  sr_json_document *document = c->learned_file[0] != '\0' ? parse_file(c->learned_file, error, sizeof error) : NULL;
  if (document == NULL) return;
  const sr_json *root = sr_json_root(document);
  struct sr_cluster_facts basis, learned;
  const char *problem;
  if (sr_json_integer(root, "format", 0) == SR_LEARNED_FORMAT &&
      read_facts(sr_json_member(root, "configured"), &ours, &basis, &problem) &&
      read_facts(sr_json_member(root, "learned"), &ours, &learned, &problem) && learned.key.is_set)
    sr_learned_apply(&c->facts, &basis, &learned);
  sr_json_free(document);
}

static bool read_pem(const char *path, struct sr_pem *out, char *error, size_t error_size) {
  if (path[0] != '\0') out->text = sr_text_read(path, SR_MAX_CA_SIZE, &out->size, error, error_size);
  return path[0] == '\0' || out->text != NULL;
}

struct sr_config *sr_config_read(const char *path, char *error, size_t error_size) {
  sr_json_document *document = parse_file(path, error, error_size);
  if (document == NULL) return NULL;
  const sr_json *root = sr_json_root(document);
  struct sr_config *config = calloc(1, sizeof *config);
  if (config == NULL || !copy_text(config->path, sizeof config->path, path)) {
    snprintf(error, error_size, "%s: %s", path, config == NULL ? "out of memory" : "the path is too long");
    goto failed;
  }
  read_log(root, config);
  long long seconds = sr_json_integer(root, "retry_seconds", 10);
  config->retry_milliseconds = seconds < 0 ? 0 : seconds > 3600 ? 3600000 : (unsigned)seconds * 1000;
  if (!read_clusters(root, config, error, error_size)) goto failed;
  for (unsigned i = 0; i < config->cluster_count; i++) {
    struct sr_cluster_config *c = &config->clusters[i];
    read_learned(c);
    if (!read_pem(c->ca_file, &c->ca, error, error_size) ||
        !read_pem(c->client_certificate, &c->certificate, error, error_size) ||
        !read_pem(c->client_key, &c->key, error, error_size))
      goto failed;
  }
  sr_json_free(document);
  return config;
failed:
  sr_json_free(document);
  sr_config_free(config);
  return NULL;
}

void sr_config_free(struct sr_config *config) {
  if (config == NULL) return;
  for (unsigned i = 0; i < config->cluster_count; i++) {
    struct sr_cluster_config *c = &config->clusters[i];
    free(c->ca.text);
    free(c->certificate.text);
    sr_text_free(c->key.text, c->key.size);
  }
  free(config);
}

const struct sr_cluster_config *sr_config_cluster(const struct sr_config *config, unsigned index, const char *id) {
  // Two slots may belong to the same cluster, with different certificates.
  if (index < config->cluster_count && strcmp(config->clusters[index].cluster_id, id) == 0)
    return &config->clusters[index];
  for (unsigned i = 0; id[0] != '\0' && i < config->cluster_count; i++)
    if (strcmp(config->clusters[i].cluster_id, id) == 0) return &config->clusters[i];
  return NULL;
}
