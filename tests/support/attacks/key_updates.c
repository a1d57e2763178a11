// key_updates HOST:PORT COUNT: sends COUNT TLS key updates and one request in a single write.
// Exits with 0 if the HSM answers, and with 1 if it ends the connection.
#include <openssl/ssl.h>
#include <signal.h>
#include <stdlib.h>

int main(int argc, char **argv) {
  if (argc != 3) return 2;
  signal(SIGPIPE, SIG_IGN);
  SSL *ssl = SSL_new(SSL_CTX_new(TLS_client_method()));
  BIO *socket = BIO_new_connect(argv[1]), *records = BIO_new(BIO_s_mem());
  SSL_set_bio(ssl, socket, socket);
  if (SSL_connect(ssl) != 1) return 2;
  SSL_set0_wbio(ssl, records);
  for (int left = atoi(argv[2]); left > 0; left--)
    if (SSL_key_update(ssl, SSL_KEY_UPDATE_REQUESTED) != 1 || SSL_do_handshake(ssl) != 1) return 2;
  // A request for an unknown function is answered even before Attach.
  unsigned char frame[] = {0, 0, 0, 7, 0x84, 1, 0x19, 0x7F, 0xF0, 0, 0};
  if (SSL_write(ssl, frame, sizeof frame) <= 0) return 2;
  char *data;
  int size = (int)BIO_get_mem_data(records, &data);
  if (BIO_write(socket, data, size) != size) return 2;
  return SSL_read(ssl, frame, sizeof frame) > 0 ? 0 : 1;
}
