#include "base/log.h"

#include <errno.h>
#include <stdarg.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "base/system.h"

// Written by C_Initialize under the lifecycle lock, and by the thread that starts a new file. Read by every thread.
// `files` identifies the open file. It shows whether the descriptor still belongs to this library: a program that
// closes all descriptors may have reused the number for its own connection. There are two entries, because other
// threads write while the file is replaced.
static struct {
  _Atomic int fd;
  _Atomic int level;
  _Atomic int interval;
  _Atomic int64_t period;  // the hour, day or week of the current file
  struct sr_file_status files[2];
  char path[1024];
  _Atomic bool is_denied;  // this user may not open `path`, and no line has said so yet
} sink = {.fd = -1, .level = SR_LOG_WARN};

static _Thread_local const char *current_function = "";
static _Thread_local char last_cause[256];

static bool is_file(const struct sr_file_status *status, int which) {
  return status->device == sink.files[which].device && status->number == sink.files[which].number;
}

static bool is_ours(const struct sr_file_status *status) { return is_file(status, 0) || is_file(status, 1); }

static void remember(const struct sr_file_status *status) {
  sink.files[1] = sink.files[0];
  sink.files[0] = *status;
}

static int open_file(const char *path, struct sr_file_status *status) {
  int fd = sr_file_open_log(path);
  if (fd >= 0 && !sr_file_status(fd, status)) memset(status, 0, sizeof *status);
  return fd;
}

// Weeks begin on Monday. 1 January 1970 was a Thursday.
static int64_t period_of(time_t time) {
  switch (atomic_load(&sink.interval)) {
    case SR_LOG_HOURLY:
      return time / 3600;
    case SR_LOG_DAILY:
      return time / 86400;
    case SR_LOG_WEEKLY:
      return (time / 86400 + 3) / 7;
    default:
      return 0;
  }
}

static time_t beginning_of(int64_t period) {
  int interval = atomic_load(&sink.interval);
  return interval == SR_LOG_HOURLY ? period * 3600 : (interval == SR_LOG_DAILY ? period : period * 7 - 3) * 86400;
}

void sr_log_open(const char *path, enum sr_log_level level, enum sr_log_interval interval) {
  atomic_store(&sink.level, level);
  atomic_store(&sink.interval, SR_LOG_NEVER);
  atomic_store(&sink.is_denied, false);
  struct sr_file_status status;
  if (path != NULL && path[0] != '\0') {
    int fd = open_file(path, &status);
    if (fd < 0) {
      // A child that runs as another user may not be able to open the log file. Then it keeps the parent's descriptor.
      if (atomic_load(&sink.fd) >= 0) return;
      // Several users share a configuration, but only one can write its log file.
      // The others get the warning only if there is something to log.
      if (errno == EACCES && strlen(path) < sizeof sink.path) {
        strcpy(sink.path, path);
        atomic_store(&sink.is_denied, true);
      } else {
        sr_log(SR_LOG_WARN, "cannot open the log file %s: %s", path, strerror(errno));
      }
      return;
    }
    int old = atomic_load(&sink.fd);
    if (old >= 0 && is_file(&status, 0)) {
      close(fd);
    } else {
      remember(&status);
      atomic_store(&sink.fd, fd);
      if (old >= 0) close(old);
    }
    if (strlen(path) < sizeof sink.path) {
      strcpy(sink.path, path);
      atomic_store(&sink.interval, interval);
      atomic_store(&sink.period, period_of(status.size > 0 ? status.modified : time(NULL)));
    }
  }
}

// Starts a new file with the first line of a new hour, day or week. Every process does this once. The first one renames
// the old file. The others find it already renamed. The descriptor keeps its number, because other threads may be
// writing.
static void rotate(time_t now) {
  int64_t before = atomic_load(&sink.period), present = period_of(now);
  if (present == before || !atomic_compare_exchange_strong(&sink.period, &before, present)) return;
  struct sr_file_status held, status;
  int fd = atomic_load(&sink.fd);
  if (fd < 0 || !sr_file_status(fd, &held) || !is_ours(&held)) return;
  if (sr_path_status(sink.path, &status) && status.device == held.device && status.number == held.number) {
    char old[sizeof sink.path + 64];
    struct tm utc;
    time_t beginning = beginning_of(before);
    gmtime_r(&beginning, &utc);
    // strftime can take the lock that utc.c avoids.
    int size = snprintf(old, sizeof old, "%s.%04d-%02d-%02d", sink.path, utc.tm_year + 1900, utc.tm_mon + 1, utc.tm_mday);
    if (atomic_load(&sink.interval) == SR_LOG_HOURLY)
      snprintf(old + size, sizeof old - (size_t)size, "-%02d", utc.tm_hour);
    sr_file_rename(sink.path, old);
  }
  int next = open_file(sink.path, &status);
  if (next < 0) return;  // a web server's worker may lack the permission; it continues with the old file
  remember(&status);
  sr_file_replace(fd, next);
  close(next);
}

static int destination(void) {
  int fd = atomic_load(&sink.fd);
  struct sr_file_status status;
  return fd >= 0 && sr_file_status(fd, &status) && is_ours(&status) ? fd : STDERR_FILENO;
}

static void write_line(enum sr_log_level level, const char *text) {
  static const char *const names[] = {"off", "error", "warn", "info", "debug"};
  if (atomic_exchange(&sink.is_denied, false))
    sr_log(SR_LOG_WARN, "cannot open the log file %s: %s", sink.path, strerror(EACCES));
  struct timespec now;
  struct tm utc;
  clock_gettime(CLOCK_REALTIME, &now);
  rotate(now.tv_sec);
  gmtime_r(&now.tv_sec, &utc);
  char line[768];
  int size = snprintf(line, sizeof line, "%04d-%02d-%02dT%02d:%02d:%02d.%03ldZ strongroom-pkcs11[%ld] %s %s",
                      utc.tm_year + 1900, utc.tm_mon + 1, utc.tm_mday, utc.tm_hour, utc.tm_min, utc.tm_sec,
                      now.tv_nsec / 1000000, (long)getpid(), names[level], text);
  if (size < 0) return;
  if ((size_t)size > sizeof line - 2) size = (int)sizeof line - 2;
  for (int i = 0; i < size; i++)
    if ((unsigned char)line[i] < 0x20 || line[i] == 0x7F)
      line[i] = '?';  // so that text from the HSM can't imitate a log line
  line[size++] = '\n';
  ssize_t written = write(destination(), line, (size_t)size);
  (void)written;  // if this fails, there is no other place to report it
}

void sr_log(enum sr_log_level level, const char *format, ...) {
  if ((int)level > atomic_load(&sink.level)) return;
  int saved = errno;
  char text[512];
  va_list arguments;
  va_start(arguments, format);
  vsnprintf(text, sizeof text, format, arguments);
  va_end(arguments);
  write_line(level, text);
  errno = saved;
}

void sr_log_function(const char *name) { current_function = name; }

const char *sr_function(void) { return current_function; }

static enum sr_log_level weight(CK_RV rv) {
  switch (rv) {
    case CKR_BUFFER_TOO_SMALL:
    case CKR_ATTRIBUTE_TYPE_INVALID:
    case CKR_ATTRIBUTE_SENSITIVE:
    case CKR_CRYPTOKI_ALREADY_INITIALIZED:
    case CKR_CRYPTOKI_NOT_INITIALIZED:
    case CKR_FUNCTION_NOT_SUPPORTED:
    case CKR_FUNCTION_NOT_PARALLEL:
    case CKR_NO_EVENT:
    case CKR_USER_ALREADY_LOGGED_IN:
      return SR_LOG_DEBUG;
    case CKR_DEVICE_ERROR:
    case CKR_TOKEN_NOT_PRESENT:
    case CKR_HOST_MEMORY:
    case CKR_GENERAL_ERROR:
      return SR_LOG_WARN;
    default:
      return SR_LOG_INFO;
  }
}

CK_RV sr_refuse(CK_RV rv, const char *format, ...) {
  va_list arguments;
  va_start(arguments, format);
  vsnprintf(last_cause, sizeof last_cause, format, arguments);
  va_end(arguments);
  return sr_refuse_as(rv);
}

CK_RV sr_refuse_with_warning(CK_RV rv, const char *format, ...) {
  va_list arguments;
  va_start(arguments, format);
  vsnprintf(last_cause, sizeof last_cause, format, arguments);
  va_end(arguments);
  sr_log(SR_LOG_WARN, "%s: %s: %s", current_function, sr_rv_name(rv), last_cause);
  return rv;
}

CK_RV sr_refuse_as(CK_RV rv) {
  sr_log(weight(rv), "%s: %s: %s", current_function, sr_rv_name(rv), last_cause);
  return rv;
}

const char *sr_last_cause(void) { return last_cause; }

const char *sr_rv_name(CK_RV rv) {
  switch (rv) {
#define CASE(name) \
  case name:       \
    return #name;
    PKCS11_RETURN_VALUES(CASE)
    default:
      return "vendor-defined return value";
  }
}
