#include "transport/records.h"

#include <string.h>

// Created by the first C_Initialize, then only read, and never freed.
static BIO_METHOD *method;

static int read_records(BIO *bio, char *to, size_t room, size_t *size) {
  struct sr_buffer *in = &((struct sr_records *)BIO_get_data(bio))->in;
  *size = in->end - in->start < room ? in->end - in->start : room;
  if (*size == 0) {
    BIO_set_retry_read(bio);
    return 0;
  }
  BIO_clear_retry_flags(bio);
  memcpy(to, in->data + in->start, *size);
  in->start += *size;
  return 1;
}

static int write_records(BIO *bio, const char *data, size_t size, size_t *written) {
  struct sr_records *records = BIO_get_data(bio);
  BIO_clear_retry_flags(bio);
  *written = sr_buffer_append(&records->out, data, size) ? size : 0;
  return *written == size;
}

static long control(BIO *bio, int command, long number, void *pointer) {
  (void)bio, (void)number, (void)pointer;
  return command == BIO_CTRL_FLUSH;
}

bool sr_records_prepare_process(void) {
  if (method != NULL) return true;
  method = BIO_meth_new(BIO_get_new_index() | BIO_TYPE_SOURCE_SINK, "records");
  return method != NULL && BIO_meth_set_read_ex(method, read_records) == 1 &&
         BIO_meth_set_write_ex(method, write_records) == 1 && BIO_meth_set_ctrl(method, control) == 1;
}

BIO *sr_records_bio(struct sr_records *records) {
  BIO *bio = BIO_new(method);
  if (bio == NULL) return NULL;
  BIO_set_data(bio, records);
  BIO_set_init(bio, 1);
  return bio;
}
