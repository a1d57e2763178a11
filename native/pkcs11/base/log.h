// The log has one line for each event. Each line is written by one write(2) in append mode, so lines of threads and
// forked children are never mixed, and no lock is needed. The log never contains PINs or data.
#ifndef STRONGROOM_LOG_H
#define STRONGROOM_LOG_H

#include <stddef.h>

#include "pkcs11.h"

enum sr_log_level { SR_LOG_OFF, SR_LOG_ERROR, SR_LOG_WARN, SR_LOG_INFO, SR_LOG_DEBUG };

// When a new file begins, in UTC. The old file is renamed: the beginning of its period is added to its name, such as
// log.2026-12-21, or log.2026-12-21-09 for an hour.
enum sr_log_interval { SR_LOG_NEVER, SR_LOG_HOURLY, SR_LOG_DAILY, SR_LOG_WEEKLY };

// Opens the log at `path`. If it is NULL or can't be opened, the log goes to standard error, and the first line reports
// the error.
void sr_log_open(const char *path, enum sr_log_level level, enum sr_log_interval interval);
void sr_log(enum sr_log_level level, const char *format, ...) __attribute__((format(gnu_printf, 2, 3)));

// Stores the name of the C_ function that this thread is in. The following log lines contain it.
void sr_log_function(const char *name);
const char *sr_function(void);

// Logs and remembers why this thread's call is refused. Returns rv. Codes that also occur in correct programs, such as
// CKR_BUFFER_TOO_SMALL, are logged only at debug level.
CK_RV sr_refuse(CK_RV rv, const char *format, ...) __attribute__((format(gnu_printf, 2, 3)));

// Like sr_refuse, but at warning level, for problems that an operator must find in the log.
CK_RV sr_refuse_with_warning(CK_RV rv, const char *format, ...) __attribute__((format(gnu_printf, 2, 3)));

// Changes the return value of a refusal whose cause was already recorded.
CK_RV sr_refuse_as(CK_RV rv);

// Returns the cause of this thread's last refusal, or "" if there was none.
const char *sr_last_cause(void);

const char *sr_rv_name(CK_RV rv);

#endif
