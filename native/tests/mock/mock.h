// Shared by the files of the mock HSM. Tests include mock_hsm.h instead.
#ifndef STRONGROOM_MOCK_H
#define STRONGROOM_MOCK_H

#include <openssl/ssl.h>
#include <stdbool.h>

#include "base/cbor.h"
#include "base/protocol.g.h"
#include "mock_hsm.h"
#include "pkcs11.h"

enum { MOCK_DATA_LIMIT = 2 << 20 };  // maximum length of one field, in bytes

// A request. Each function's code reads its own fields from `fields`.
struct request {
  uint64_t id, function, session, use, mechanism, key;
  sr_bytes data, signature, iv;
  uint64_t generator;  // CKG_…, if the caller has set one
  bool names_generator;
  sr_reader fields;
};

// Set once when the mock's process starts.
extern struct mock_control *mock_control;  // this HSM's
extern struct mock_control *mock_store;    // that of the cluster's first HSM: data that all of its HSMs know
extern int mock_port;                      // the first of its two ports; its id is "hsm-PORT"

// Belong to the connection that this thread serves.
extern _Thread_local int mock_address;  // the address that the client has connected to: 1 or 2
extern _Thread_local uint64_t
    mock_instance;  // the first bytes of the public key that the client's instance has presented

// replies.c: writes the reply to any request.
void mock_reply(sr_writer *w, struct request *q);
// Begins a reply that has this number of fields after the four that all replies have.
void mock_begin_reply(sr_writer *w, const struct request *q, size_t fields, uint64_t rv);
void mock_refuse(sr_writer *w, const struct request *q, uint64_t rv, const char *cause);

// Counts requests with the same id as the previous one: they were repeated after a lost reply.
void mock_count_repeated(const struct request *q);

// local.c: the Unix socket of this thread's connection.
extern _Thread_local int mock_local_socket;  // -1: none
extern _Thread_local bool mock_has_moved;
void mock_connect_local_socket(sr_writer *w, struct request *q);
void mock_move_to_local_socket(sr_writer *w, struct request *q);

// objects.c
void mock_generate_key(sr_writer *w, struct request *q);
void mock_destroy_object(sr_writer *w, struct request *q);
void mock_get_attributes(sr_writer *w, struct request *q);
void mock_prefetch_attributes(sr_writer *w, struct request *q);
void mock_set_attributes(sr_writer *w, struct request *q);
void mock_find_objects(sr_writer *w, struct request *q);

// operations.c: signatures, digests and encryption.
void mock_start_operation(sr_writer *w, struct request *q);     // Prepare, Perform and Begin
void mock_continue_operation(sr_writer *w, struct request *q);  // Update, Finish and Cancel

// start.c: starts the process of an HSM whose control is shared memory.
void mock_fork(struct mock_hsm *hsm, int key_hash_in_config, bool ends_with_parent);

// connections.c: serves both listening sockets until the process ends.
void mock_serve(SSL_CTX *server, const int listeners[2]);

// files.c: creates the cluster's key pair and certificates, and the configuration of its clients.
void mock_write_files(const struct mock_hsm *hsm, int key_hash_in_config);
// Returns the TLS settings of an HSM. The cluster's files are in the first HSM's directory.
SSL_CTX *mock_load_cluster_key(const struct mock_hsm *first);

#endif
