// Prints how many calls a second are possible if the key is in another thread, behind a Unix socket or TLS.
//   limit p256-sign|aes-gcm THREADS BYTES local|tls [safe]
// The calls of THREADS callers travel in full batches on one or two connections. The server does the cryptography and
// one write to a log for each batch. Each caller is a thread that sleeps until its answer arrives. Nothing is parsed,
// authorised or cleared.
// `safe` adds the work that Strongroom's promises need. Both ends clear their plaintext, freed memory is overwritten,
// no key schedule of AES outlives its call, each event is hashed into a chain, and the log's length is checked.
// Run it with GLIBC_TUNABLES=glibc.malloc.tcache_count=0, as the HSM runs.
#include <arpa/inet.h>
#include <limits.h>
#include <linux/futex.h>
#include <malloc.h>
#include <netinet/tcp.h>
#include <openssl/ssl.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

enum { SIGNATURE_FRAME = 96, EVENT_SIZE = 64, DIGEST_SIZE = 32 };

static bool signs, is_safe;
static size_t batch, size;
static EVP_PKEY *key;
static atomic_size_t calls;

static void must(bool is_done, const char *what) {
  if (is_done) return;
  fprintf(stderr, "limit: %s failed\n", what);
  _exit(1);
}

static void receive_batch(BIO *peer, unsigned char *data) {
  for (size_t have = 0, got = 0; have < batch * size; have += got)
    must(BIO_read_ex(peer, data + have, batch * size - have, &got) == 1, "reading");
}

static void send_batch(BIO *peer, unsigned char *data) {
  must(BIO_write(peer, data, (int)(batch * size)) > 0 && BIO_flush(peer) == 1, "writing");
  if (is_safe) explicit_bzero(data, batch * size);
}

// The event of a signature contains the hash of the signed data.
static void chain_events(const EVP_MD *sha256, FILE *log) {
  unsigned char event[2 * DIGEST_SIZE + EVENT_SIZE] = {0};
  for (size_t i = 0; i < batch; i++)
    must((!signs || EVP_Digest(event, DIGEST_SIZE, event + DIGEST_SIZE, NULL, sha256, NULL) == 1) &&
             EVP_Digest(event, DIGEST_SIZE + EVENT_SIZE, event, NULL, sha256, NULL) == 1,
         "hashing");
  must(lseek(fileno(log), 0, SEEK_END) >= 0, "checking the log");
}

static void *serve(void *peer) {
  unsigned char *data = calloc(batch, size), constant[DIGEST_SIZE] = {1};
  EVP_PKEY_CTX *signer = EVP_PKEY_CTX_new(key, NULL);
  EVP_CIPHER_CTX *cipher = EVP_CIPHER_CTX_new();
  EVP_CIPHER *aes = is_safe ? EVP_CIPHER_fetch(NULL, "AES-256-GCM", NULL) : NULL;
  EVP_MD *sha256 = EVP_MD_fetch(NULL, "SHA256", NULL);
  FILE *log = tmpfile();
  must(data != NULL && log != NULL && EVP_PKEY_sign_init(signer) == 1 &&
           EVP_EncryptInit(cipher, EVP_aes_256_gcm(), constant, NULL) == 1,
       "starting the server");
  for (;; send_batch(peer, data)) {
    receive_batch(peer, data);
    for (unsigned char *call = data; call < data + batch * size; call += size)
      must(signs ? EVP_PKEY_sign(signer, call, &(size_t){size}, constant, DIGEST_SIZE) == 1
                 : EVP_EncryptInit_ex(cipher, aes, NULL, is_safe ? constant : NULL, constant) == 1 &&
                       EVP_EncryptUpdate(cipher, call, &(int){0}, call, (int)size) == 1 &&
                       EVP_EncryptFinal_ex(cipher, call, &(int){0}) == 1 &&
                       (!is_safe || EVP_CIPHER_CTX_reset(cipher) == 1),
           "the cryptography");
    if (is_safe) chain_events(sha256, log);
    must(write(fileno(log), data, batch * EVENT_SIZE) > 0, "logging");
  }
  return NULL;
}

struct client {
  BIO *peer;
  unsigned char *data;
  atomic_uint arrived, answered;  // calls that arrived; batches that were answered
};

// The last caller of a batch sends it, and wakes the others with one system call.
static void *ask(void *shared) {
  struct client *c = shared;
  for (unsigned round = 0;; round++) {
    if (++c->arrived % batch == 0) {
      send_batch(c->peer, c->data);
      receive_batch(c->peer, c->data);
      if (is_safe) explicit_bzero(c->data, batch * size);
      calls += batch;
      c->answered++;
      if (batch > 1) syscall(SYS_futex, &c->answered, FUTEX_WAKE_PRIVATE, INT_MAX, NULL, NULL, 0);
    }
    while (c->answered == round) syscall(SYS_futex, &c->answered, FUTEX_WAIT_PRIVATE, round, NULL, NULL, 0);
  }
  return NULL;
}

static void start(void *(*run)(void *), void *argument) {
  must(pthread_create(&(pthread_t){0}, NULL, run, argument) == 0, "starting a thread");
}

static void start_callers(BIO *peer) {
  struct client *c = calloc(1, sizeof *c);
  must(c != NULL && (c->data = calloc(batch, size)) != NULL, "starting the client");
  c->peer = peer;
  for (size_t i = 0; i < batch; i++) start(ask, c);
}

static BIO *with_tls(SSL_CTX *context, int socket, bool is_client) {
  setsockopt(socket, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int));
  SSL *ssl;
  BIO *tls = BIO_new_ssl(context, is_client);
  BIO_get_ssl(tls, &ssl);
  BIO *joined = BIO_push(BIO_new(BIO_f_buffer()), BIO_new_socket(socket, BIO_NOCLOSE));
  BIO_set_write_buffer_size(joined, (long)(2 * batch * size));
  BIO_push(tls, joined);
  SSL_set0_rbio(ssl, BIO_new_socket(socket, BIO_NOCLOSE));
  return tls;
}

static SSL_CTX *new_context(void) {
  SSL_CTX *context = SSL_CTX_new(TLS_method());
  X509 *certificate = X509_new();
  X509_gmtime_adj(X509_getm_notBefore(certificate), 0);
  X509_gmtime_adj(X509_getm_notAfter(certificate), 0);
  must(X509_set_pubkey(certificate, key) == 1 && X509_sign(certificate, key, EVP_sha256()) > 0 &&
           SSL_CTX_use_cert_and_key(context, certificate, key, NULL, 1) == 1,
       "making a certificate");
  SSL_CTX_set_read_ahead(context, 1);
  if (is_safe) SSL_CTX_set_options(context, SSL_OP_CLEANSE_PLAINTEXT);
  return context;
}

int main(int argc, char **argv) {
  is_safe = argc == 6 && strcmp(argv[5], "safe") == 0;
  argc -= is_safe;
  if (is_safe) mallopt(M_PERTURB, 0xDB);
  signs = argc == 5 && strcmp(argv[1], "p256-sign") == 0;
  bool is_local = argc == 5 && strcmp(argv[4], "local") == 0;
  if (argc != 5 || (!is_local && strcmp(argv[4], "tls") != 0) || atoi(argv[2]) < 1 ||
      (!signs && (strcmp(argv[1], "aes-gcm") != 0 || atoi(argv[3]) < EVENT_SIZE))) {
    fprintf(stderr, "usage: limit p256-sign|aes-gcm THREADS BYTES local|tls [safe] (at least %d bytes for aes-gcm)\n",
            EVENT_SIZE);
    return 2;
  }
  int connections = atoi(argv[2]) > 1 ? 2 : 1, listener = socket(AF_INET, SOCK_STREAM, 0);
  batch = (size_t)(atoi(argv[2]) / connections);
  size = signs ? SIGNATURE_FRAME : (size_t)atoi(argv[3]);
  key = EVP_EC_gen("P-256");
  SSL_CTX *context = new_context();
  struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
  must(bind(listener, &address, sizeof address) == 0 && listen(listener, connections) == 0 &&
           getsockname(listener, &address, &(socklen_t){sizeof address}) == 0,
       "listening");
  for (int i = 0, ends[2]; is_local && i < connections; i++) {
    must(socketpair(AF_UNIX, SOCK_STREAM, 0, ends) == 0, "connecting");
    start(serve, BIO_new_socket(ends[0], BIO_NOCLOSE));
    start_callers(BIO_new_socket(ends[1], BIO_NOCLOSE));
  }
  for (int i = 0; !is_local && i < connections; i++) {
    int client = socket(AF_INET, SOCK_STREAM, 0);
    must(connect(client, &address, sizeof address) == 0, "connecting");
    start(serve, with_tls(context, accept(listener, NULL, NULL), false));
    start_callers(with_tls(context, client, true));
  }
  usleep(100000);  // for the handshakes
  calls = 0;
  sleep(1);
  dprintf(STDOUT_FILENO, "%zu\n", (size_t)calls);
  _exit(0);  // exit would free OpenSSL while the threads use it
}
