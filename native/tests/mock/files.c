// The files of a mock cluster, in the directory of its first HSM: ca.crt, the customer's CA; cluster.pem, the
// certificate and key that all HSMs of the cluster use; and config.json, the configuration of the clients.
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>
#include <stdio.h>
#include <stdlib.h>

#include "mock.h"

int mock_certificate_seconds = 86400;
int mock_retry_seconds = 4;

static EVP_PKEY *new_key(void) { return EVP_PKEY_Q_keygen(NULL, NULL, "EC", "P-256"); }

// Without an issuer, the certificate is a self-signed CA.
static X509 *certify(EVP_PKEY *key, const char *name, X509 *issuer, EVP_PKEY *issuer_key) {
  X509 *c = X509_new();
  X509_set_version(c, 2);
  ASN1_INTEGER_set(X509_get_serialNumber(c), issuer == NULL ? 1 : 2);
  X509_gmtime_adj(X509_getm_notBefore(c), -60);
  X509_gmtime_adj(X509_getm_notAfter(c), issuer == NULL ? 86400 : mock_certificate_seconds);
  X509_set_pubkey(c, key);
  X509_NAME_add_entry_by_txt(X509_get_subject_name(c), "CN", MBSTRING_ASC, (const unsigned char *)name, -1, -1, 0);
  X509_set_issuer_name(c, X509_get_subject_name(issuer != NULL ? issuer : c));
  if (issuer == NULL) {
    X509_EXTENSION *e = X509V3_EXT_conf_nid(NULL, NULL, NID_basic_constraints, "critical,CA:TRUE");
    X509_add_ext(c, e, -1);
    X509_EXTENSION_free(e);
  }
  X509_sign(c, issuer_key, EVP_sha256());
  return c;
}

static FILE *open_in(const struct mock_hsm *hsm, const char *name, const char *mode) {
  char path[128];
  snprintf(path, sizeof path, "%s/%s", hsm->directory, name);
  FILE *file = fopen(path, mode);
  if (file == NULL) abort();
  return file;
}

static void write_key_hash(FILE *file, X509 *certificate) {
  unsigned char *der = NULL, hash[32];
  int size = i2d_X509_PUBKEY(X509_get_X509_PUBKEY(certificate), &der);
  EVP_Digest(der, (size_t)size, hash, NULL, EVP_sha256(), NULL);
  fprintf(file, "\"cluster_key_sha256\":\"");
  for (int i = 0; i < 32; i++) fprintf(file, "%02x", hash[i]);
  fprintf(file, "\",");
}

static void write_configuration(const struct mock_hsm *hsm, X509 *certificate, int with_key_hash) {
  FILE *file = open_in(hsm, "config.json", "w");
  fprintf(file, "{\"clusters\":[{\"cluster_id\":\"cluster-mock\",\"label\":\"hsm1\",\"ca_file\":\"%s/ca.crt\",",
          hsm->directory);
  if (with_key_hash) write_key_hash(file, certificate);
  fprintf(file, "\"hsms\":[{\"address\":\"127.0.0.1\",\"port\":%d}]}],", hsm->port);
  fprintf(file, "\"log\":{\"file\":\"%s/log\",\"level\":\"debug\"},\"retry_seconds\":%d}\n", hsm->directory,
          mock_retry_seconds);
  fclose(file);
}

void mock_write_files(const struct mock_hsm *hsm, int key_hash_in_config) {
  EVP_PKEY *ca_key = new_key(), *key = new_key();
  X509 *ca = certify(ca_key, "customer CA", NULL, ca_key);
  X509 *certificate = certify(key, "cluster-mock", ca, ca_key);
  FILE *file = open_in(hsm, "ca.crt", "w");
  PEM_write_X509(file, ca);
  fclose(file);
  file = open_in(hsm, "cluster.pem", "w");
  PEM_write_X509(file, certificate);
  PEM_write_PrivateKey(file, key, NULL, NULL, 0, NULL, NULL);
  fclose(file);
  write_configuration(hsm, certificate, key_hash_in_config);
}

SSL_CTX *mock_load_cluster_key(const struct mock_hsm *first) {
  FILE *file = open_in(first, "cluster.pem", "r");
  SSL_CTX *server = SSL_CTX_new(TLS_server_method());
  SSL_CTX_set_min_proto_version(server, TLS1_3_VERSION);
  SSL_CTX_use_certificate(server, PEM_read_X509(file, NULL, NULL, NULL));
  SSL_CTX_use_PrivateKey(server, PEM_read_PrivateKey(file, NULL, NULL, NULL));
  fclose(file);
  return server;
}
