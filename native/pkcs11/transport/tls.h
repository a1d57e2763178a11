// TLS 1.3 with memory buffers. OpenSSL never uses a socket. It is linked statically with hidden symbols, and has its
// own library context without a configuration. So the application's OpenSSL and openssl.cnf have no effect here.
// Every function holds the fork lock (fork.h) while it is inside OpenSSL.
#ifndef STRONGROOM_TLS_H
#define STRONGROOM_TLS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

#include "base/config.h"
#include "transport/buffer.h"

// The trust settings of a cluster: only its CA is trusted.
struct sr_tls_context;
// The TLS state of one connection.
struct sr_tls;
// The instance's Ed25519 key pair.
struct sr_instance_key;

struct sr_tls_context *sr_tls_context_new(const struct sr_cluster_config *config, char *error, size_t error_size);
// Connections keep what they need of their context.
void sr_tls_context_free(struct sr_tls_context *context);

struct sr_tls *sr_tls_new(struct sr_tls_context *context);
void sr_tls_free(struct sr_tls *tls);

enum sr_tls_step { SR_TLS_DONE, SR_TLS_WANTS_INPUT, SR_TLS_FAILED, SR_TLS_UNTRUSTED };

// Performs one step of the handshake. Afterwards, the output contains the bytes to send, even after a failure (an
// alert).
enum sr_tls_step sr_tls_handshake(struct sr_tls *tls, char *error, size_t error_size);
// Returns the SHA-256 of the SubjectPublicKeyInfo of the server, which has proved that it has the private key.
bool sr_tls_peer_key_hash(struct sr_tls *tls, uint8_t hash[32]);

// Returns the memory for the next bytes from the socket. The receiving thread may call this and fill the memory while
// another thread writes. It then reports their number with sr_tls_add_input.
uint8_t *sr_tls_input_room(struct sr_tls *tls, size_t *size);
void sr_tls_add_input(struct sr_tls *tls, size_t size);

// Whether the client has a certificate, and it has expired.
bool sr_tls_is_own_certificate_expired(struct sr_tls *tls);

// Both sides renew their keys after this many records. RFC 8446, section 5.5, allows 2^24.5. Only tests change it.
extern uint64_t sr_tls_records_per_key;

// Encrypts all data and adds it to the output.
bool sr_tls_write(struct sr_tls *tls, const uint8_t *data, size_t size);
void sr_tls_close_notify(struct sr_tls *tls);
// Moves the output to the end of the buffer. Returns false if there is not enough memory.
bool sr_tls_take_output(struct sr_tls *tls, struct sr_buffer *to);

// Decrypts one record, and needs room for 16 KiB. Returns the number of plaintext bytes, 0 if more data must be
// received, or -1 if the connection has ended.
ssize_t sr_tls_read(struct sr_tls *tls, uint8_t *plain, size_t room);
// Whether there is received data that was not yet returned. It need not be a complete record.
bool sr_tls_has_more(struct sr_tls *tls);

struct sr_instance_key *sr_instance_key_new(void);
void sr_instance_key_free(struct sr_instance_key *key);
bool sr_instance_key_public(const struct sr_instance_key *key, uint8_t out[32]);
bool sr_instance_key_sign(const struct sr_instance_key *key, const uint8_t *data, size_t size, uint8_t out[64]);

// Creates the library context, once for each process.
bool sr_tls_prepare_process(void);

#endif
