// Sends requests to a KMS over persistent TLS connections. Each request is signed separately.
//   kms --host HOST:PORT --ca FILE --operation NAME --bodies FILE --connections N [--seconds S]
//       [--service NAME --path PATH]
// The file has one JSON body per line, and the bodies are sent in turn. With --seconds, the program counts the
// responses and measures their latency, after a warm-up of a tenth of the time, and prints one line of JSON. Without
// it, each body is sent once and the responses are printed, one per line, in any order. The credentials are in the same
// environment variables as for AWS's clients. --service and --path are for the proxy for external keys, which has a
// path for each operation. With --service vault, requests have the token in VAULT_TOKEN instead of a signature.
#include <errno.h>
#include <getopt.h>
#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <time.h>

#include "histogram.h"
#include "https.h"
#include "signature.h"

static struct {
  const char *host, *operation;
  char **bodies;
  size_t count;
  double seconds;
  struct signer signer;
  SSL_CTX *context;
  pthread_barrier_t connected;
  atomic_size_t next;
} run;

struct worker {
  pthread_t thread;
  struct histogram times;
  long failures;
  double cpu;  // CPU time of this thread during the measurement
};

static double seconds_of(clockid_t clock) {
  struct timespec t;
  clock_gettime(clock, &t);
  return (double)t.tv_sec + (double)t.tv_nsec / 1e9;
}

static void report_failure(int status, const char *body) {
  static atomic_flag told = ATOMIC_FLAG_INIT;
  if (!atomic_flag_test_and_set(&told))
    fprintf(stderr, "kms: %s: %d %s\n", run.operation, status, status == 0 ? "the connection ended" : body);
}

static void *work(void *argument) {
  struct worker *w = argument;
  struct https *connection = malloc(sizeof *connection);
  char *request = malloc(65536);
  if (connection == NULL || request == NULL) abort();
  https_open(connection, run.context, run.host);
  pthread_barrier_wait(&run.connected);
  double start = seconds_of(CLOCK_MONOTONIC), counted = start + run.seconds * 0.1, end = start + run.seconds * 1.1;
  double cpu = 0;
  for (;;) {
    size_t at = atomic_fetch_add(&run.next, 1);
    double before = seconds_of(CLOCK_MONOTONIC);
    if (run.seconds > 0 ? before >= end : at >= run.count) break;
    if (cpu == 0 && before >= counted) cpu = seconds_of(CLOCK_THREAD_CPUTIME_ID);
    const char *text = run.bodies[at % run.count], *body = "";
    size_t length = signer_request(&run.signer, run.host, run.operation, text, strlen(text), request, 65536);
    int status = length == 0 ? 0 : https_ask(connection, request, length, &body);
    if (status != 200) {
      report_failure(status, body);
      w->failures++;
      if (status == 0) break;
    } else if (run.seconds == 0) {
      puts(body);
    }
    if (before >= counted) histogram_add(&w->times, (uint64_t)((seconds_of(CLOCK_MONOTONIC) - before) * 1e9));
  }
  w->cpu = seconds_of(CLOCK_THREAD_CPUTIME_ID) - cpu;
  https_close(connection);
  free(connection);
  free(request);
  return NULL;
}

static void read_bodies(const char *path) {
  FILE *file = fopen(path, "r");
  if (file == NULL) {
    fprintf(stderr, "kms: %s: %s\n", path, strerror(errno));
    exit(2);
  }
  char *line = NULL;
  size_t size = 0, room = 0;
  for (ssize_t n; (n = getline(&line, &size, file)) > 0;) {
    line[strcspn(line, "\n")] = 0;
    if (run.count == room) run.bodies = realloc(run.bodies, (room = room * 2 + 16) * sizeof *run.bodies);
    run.bodies[run.count++] = strdup(line);
  }
  free(line);
  fclose(file);
  if (run.count == 0) {
    fprintf(stderr, "kms: %s is empty\n", path);
    exit(2);
  }
}

static void trust(const char *authority) {
  run.context = SSL_CTX_new(TLS_client_method());
  SSL_CTX_set_verify(run.context, SSL_VERIFY_PEER, NULL);
  SSL_CTX_set_read_ahead(run.context, 1);  // one system call for each response instead of two
  if (authority == NULL || SSL_CTX_load_verify_locations(run.context, authority, NULL) != 1) {
    fprintf(stderr, "kms: --ca must name a file of certificates\n");
    exit(2);
  }
}

int main(int argc, char **argv) {
  static const struct option options[] = {{"host", 1, 0, 'h'},    {"ca", 1, 0, 'a'},          {"operation", 1, 0, 'o'},
                                          {"bodies", 1, 0, 'b'},  {"connections", 1, 0, 'n'}, {"seconds", 1, 0, 's'},
                                          {"service", 1, 0, 'v'}, {"path", 1, 0, 'p'},        {0, 0, 0, 0}};
  const char *authority = NULL, *bodies = NULL, *service = "kms", *path = "/";
  long connections = 1;
  for (int option; (option = getopt_long(argc, argv, "", options, NULL)) != -1;) {
    switch (option) {
      case 'h':
        run.host = optarg;
        break;
      case 'a':
        authority = optarg;
        break;
      case 'o':
        run.operation = optarg;
        break;
      case 'b':
        bodies = optarg;
        break;
      case 'n':
        connections = atol(optarg);
        break;
      case 's':
        run.seconds = atof(optarg);
        break;
      case 'v':
        service = optarg;
        break;
      case 'p':
        path = optarg;
        break;
      default:
        return 2;
    }
  }
  if (run.host == NULL || run.operation == NULL || bodies == NULL || connections < 1 || connections > 4096) {
    fprintf(stderr,
            "usage: kms --host HOST:PORT --ca FILE --operation NAME --bodies FILE --connections N [--seconds S]\n");
    return 2;
  }
  signal(SIGPIPE, SIG_IGN);
  run.signer = signer_from_environment(service, path);
  read_bodies(bodies);
  trust(authority);
  pthread_barrier_init(&run.connected, NULL, (unsigned)connections);
  struct worker *workers = calloc((size_t)connections, sizeof *workers);
  for (long i = 0; i < connections; i++) pthread_create(&workers[i].thread, NULL, work, &workers[i]);
  struct worker all = {0};
  for (long i = 0; i < connections; i++) {
    pthread_join(workers[i].thread, NULL);
    histogram_merge(&all.times, &workers[i].times);
    all.failures += workers[i].failures;
    all.cpu += workers[i].cpu;
  }
  if (run.seconds > 0)
    printf(
        "{\"per_second\":%.1f,\"p50_us\":%.1f,\"p99_us\":%.1f,\"max_us\":%.1f,\"failures\":%ld,\"cpu_us_per_call\":%."
        "1f}\n",
        (double)all.times.total / run.seconds, (double)histogram_quantile(&all.times, 0.5) / 1e3,
        (double)histogram_quantile(&all.times, 0.99) / 1e3, (double)all.times.largest / 1e3, all.failures,
        all.times.total == 0 ? 0 : all.cpu * 1e6 / (double)all.times.total);
  return all.failures == 0 ? 0 : 1;
}
