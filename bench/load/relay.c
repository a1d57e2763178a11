// A distant network on loopback. It delays what clients send, and counts round trips.
//   relay MICROSECONDS tcp ADDRESS PORT      listens on a free port of 127.0.0.1
//   relay MICROSECONDS unix PATH OWN-PATH
// It prints its port, or 0. For each line of its input, it prints the round trips so far. It ends with its input.
#include <arpa/inet.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/un.h>
#include <time.h>
#include <unistd.h>

enum { CHUNK = 64 << 10, BILLION = 1000000000 };

struct chunk {
  struct chunk *next;
  int64_t due;
  size_t size;
  char data[];
};

static union address {
  struct sockaddr any;
  struct sockaddr_in tcp;
  struct sockaddr_un local;
} server, own;
static int64_t delay;
static atomic_ulong round_trips;

static int64_t now(void) {
  struct timespec t;
  clock_gettime(CLOCK_MONOTONIC, &t);
  return (int64_t)t.tv_sec * BILLION + t.tv_nsec;
}

static socklen_t size_of(const union address *a) {
  return a->any.sa_family == AF_INET ? sizeof a->tcp : sizeof a->local;
}

static bool send_all(int to, const char *data, ssize_t size) {
  return size > 0 && send(to, data, (size_t)size, MSG_NOSIGNAL) == size;
}

// A round trip is counted when the client speaks again after the server.
static void *serve(void *accepted) {
  struct pollfd ends[2] = {{(int)(intptr_t)accepted, POLLIN, 0},
                           {socket(server.any.sa_family, SOCK_STREAM, 0), POLLIN, 0}};
  struct chunk *first = NULL, **end = &first;
  char data[CHUNK];
  bool is_open = connect(ends[1].fd, &server.any, size_of(&server)) == 0, has_answer = true;
  for (int i = 0; i < 2; i++) setsockopt(ends[i].fd, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int));
  while (is_open || first != NULL) {
    int64_t left = first != NULL ? first->due - now() : 0;
    if (first != NULL && (left <= 0 || !is_open)) {
      struct chunk *due = first;
      is_open &= send_all(ends[1].fd, due->data, (ssize_t)due->size);
      if ((first = due->next) == NULL) end = &first;
      free(due);
      continue;
    }
    if (ppoll(ends, 2, first != NULL ? &(struct timespec){left / BILLION, left % BILLION} : NULL, NULL) <= 0) continue;
    if (ends[1].revents != 0) is_open = has_answer = send_all(ends[0].fd, data, read(ends[1].fd, data, sizeof data));
    if (ends[0].revents == 0) continue;
    ssize_t size = read(ends[0].fd, data, sizeof data);
    is_open = is_open && size > 0 && (*end = malloc(sizeof **end + (size_t)size)) != NULL;
    if (!is_open) continue;
    **end = (struct chunk){NULL, now() + delay, (size_t)size};
    memcpy((*end)->data, data, (size_t)size);
    end = &(*end)->next;
    round_trips += has_answer;
    has_answer = false;
  }
  close(ends[0].fd);
  close(ends[1].fd);
  return NULL;
}

static void *accept_all(void *listener) {
  for (pthread_t thread;;) {
    intptr_t accepted = accept(*(int *)listener, NULL, NULL);
    if (accepted >= 0 && pthread_create(&thread, NULL, serve, (void *)accepted) == 0) pthread_detach(thread);
  }
  return NULL;
}

int main(int argc, char **argv) {
  if (argc != 5) return fprintf(stderr, "usage: relay MICROSECONDS tcp ADDRESS PORT | unix PATH OWN-PATH\n"), 2;
  bool is_tcp = strcmp(argv[2], "tcp") == 0;
  delay = atoll(argv[1]) * 1000;
  if (is_tcp) {
    server.tcp = (struct sockaddr_in){AF_INET, htons((uint16_t)atoi(argv[4])), {inet_addr(argv[3])}, {0}};
    own.tcp = (struct sockaddr_in){AF_INET, 0, {htonl(INADDR_LOOPBACK)}, {0}};
  } else {
    server.local.sun_family = own.local.sun_family = AF_UNIX;
    snprintf(server.local.sun_path, sizeof server.local.sun_path, "%s", argv[3]);
    snprintf(own.local.sun_path, sizeof own.local.sun_path, "%s", argv[4]);
  }
  prctl(PR_SET_TIMERSLACK, 1000);
  int listener = socket(own.any.sa_family, SOCK_STREAM, 0);
  if (bind(listener, &own.any, size_of(&own)) != 0 || listen(listener, 128) != 0 ||
      getsockname(listener, &own.any, &(socklen_t){sizeof own}) != 0 ||
      pthread_create(&(pthread_t){0}, NULL, accept_all, &listener) != 0)
    return perror("relay"), 1;
  dprintf(STDOUT_FILENO, "%d\n", is_tcp ? ntohs(own.tcp.sin_port) : 0);
  for (char line[16]; fgets(line, sizeof line, stdin) != NULL;)
    dprintf(STDOUT_FILENO, "%lu\n", (unsigned long)round_trips);
  _exit(0);
}
