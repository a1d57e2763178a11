// kmip HOST:PORT CA CLIENT.PEM CALLS CONNECTIONS SECONDS: sends prepared KMIP requests, and prints one line of JSON.
// The file CALLS has pairs of a request and the payload that its response must end with, both in TTLV.
#include <err.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "histogram.h"
#include "https.h"

enum { HEAD_SIZE = 8, MAX_CALLS = 1000000, MAX_CONNECTIONS = 64 };

static struct call {
  const char *request, *payload;
} calls[MAX_CALLS];

static struct caller {
  pthread_t thread;
  unsigned seed;
  struct https tls;
  struct histogram latencies;
} callers[MAX_CONNECTIONS];

static size_t call_count;
static uint64_t deadline;

static uint64_t now(clockid_t clock) {
  struct timespec t;
  clock_gettime(clock, &t);
  return (uint64_t)t.tv_sec * 1000000000 + (uint64_t)t.tv_nsec;
}

static size_t size_of(const char *item) {
  uint32_t length;
  memcpy(&length, item + 4, sizeof length);
  return HEAD_SIZE + (size_t)be32toh(length);
}

// Returns NULL at the end of the file.
static char *read_item(FILE *file) {
  char head[HEAD_SIZE];
  if (fread(head, HEAD_SIZE, 1, file) != 1) return NULL;
  char *item = malloc(size_of(head));
  if (item == NULL || fread(item + HEAD_SIZE, size_of(head) - HEAD_SIZE, 1, file) != 1) errx(2, "can't read the calls");
  return memcpy(item, head, HEAD_SIZE);
}

static void ask(struct https *tls, struct call call) {
  size_t have = 0, more, wanted = size_of(call.payload);
  if (!SSL_write_ex(tls->ssl, call.request, size_of(call.request), &more)) errx(1, "the connection has ended");
  for (; have < HEAD_SIZE || have < size_of(tls->in); have += more) {
    if (!SSL_read_ex(tls->ssl, tls->in + have, sizeof tls->in - have, &more)) errx(1, "the connection has ended");
  }
  if (have < wanted || memcmp(tls->in + have - wanted, call.payload, wanted) != 0) errx(1, "a response is wrong");
}

static void *run(void *argument) {
  struct caller *caller = argument;
  for (uint64_t began; (began = now(CLOCK_MONOTONIC)) < deadline;) {
    ask(&caller->tls, calls[(size_t)rand_r(&caller->seed) % call_count]);
    histogram_add(&caller->latencies, now(CLOCK_MONOTONIC) - began);
  }
  return NULL;
}

int main(int argc, char **argv) {
  int count = argc == 7 ? atoi(argv[5]) : 0;
  if (count < 1 || count > MAX_CONNECTIONS) errx(2, "usage: kmip HOST:PORT CA CLIENT.PEM CALLS CONNECTIONS SECONDS");
  FILE *file = fopen(argv[4], "rb");
  if (file == NULL) err(2, "%s", argv[4]);
  for (struct call call; call_count < MAX_CALLS && (call.request = read_item(file)) && (call.payload = read_item(file));) {
    calls[call_count++] = call;
  }
  if (call_count == 0) errx(2, "%s has no calls", argv[4]);

  SSL_CTX *context = SSL_CTX_new(TLS_client_method());
  SSL_CTX_set_verify(context, SSL_VERIFY_PEER, NULL);
  if (!SSL_CTX_load_verify_file(context, argv[2]) || !SSL_CTX_use_certificate_chain_file(context, argv[3]) ||
      !SSL_CTX_use_PrivateKey_file(context, argv[3], SSL_FILETYPE_PEM)) {
    errx(2, "can't read %s or %s", argv[2], argv[3]);
  }
  for (int i = 0; i < count; i++) https_open(&callers[i].tls, context, argv[1]);

  uint64_t began = now(CLOCK_MONOTONIC), cpu = now(CLOCK_PROCESS_CPUTIME_ID);
  deadline = began + (uint64_t)(atof(argv[6]) * 1e9);
  for (int i = 0; i < count; i++) {
    callers[i].seed = (unsigned)began + (unsigned)i;
    if (pthread_create(&callers[i].thread, NULL, run, &callers[i]) != 0) errx(2, "can't start a thread");
  }
  static struct histogram all;
  for (int i = 0; i < count; i++) {
    pthread_join(callers[i].thread, NULL);
    histogram_merge(&all, &callers[i].latencies);
    https_close(&callers[i].tls);
  }
  double passed = (double)(now(CLOCK_MONOTONIC) - began);
  printf("{\"rate\": %f, \"median\": %f, \"p99\": %f, \"cores\": %f}\n", all.total * 1e9 / passed,
         histogram_quantile(&all, 0.5) / 1e6, histogram_quantile(&all, 0.99) / 1e6,
         (now(CLOCK_PROCESS_CPUTIME_ID) - cpu) / passed);
}
