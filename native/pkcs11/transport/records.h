// A BIO through which libssl reads and writes our own buffers. OpenSSL's memory BIO would copy each record once more.
// Call these functions under the fork lock (fork.h).
#ifndef STRONGROOM_RECORDS_H
#define STRONGROOM_RECORDS_H

#include <openssl/bio.h>

#include "transport/buffer.h"

struct sr_records {
  struct sr_buffer in;  // the BIO changes only its `start`
  struct sr_buffer out;
};

// Needs the lifecycle lock too.
bool sr_records_prepare_process(void);
// Returns NULL if there is not enough memory. `records` must outlive the BIO.
BIO *sr_records_bio(struct sr_records *records);

#endif
