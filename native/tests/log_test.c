// Where log lines are written, and when a new file begins.
#include <fcntl.h>
#include <stdbool.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "check.h"
#include "base/log.h"

enum { WEDNESDAY = 1767781800 };  // 2026-01-07 10:30 UTC

static char folder[] = "/tmp/sr-log-XXXXXX", path[64];

// Creates a log whose last line was written on that Wednesday.
static void write_old(void) {
  FILE *file = fopen(path, "w");
  fputs("old\n", file);
  fclose(file);
  const struct timespec times[2] = {{.tv_sec = WEDNESDAY}, {.tv_sec = WEDNESDAY}};
  CHECK_EQUAL(utimensat(AT_FDCWD, path, times, 0), 0);
}

static int lines_of(const char *name, const char *with) {
  char full[128], line[1024];
  int count = 0;
  snprintf(full, sizeof full, "%s%s", path, name);
  FILE *file = fopen(full, "r");
  while (file != NULL && fgets(line, sizeof line, file) != NULL) count += strstr(line, with) != NULL;
  if (file != NULL) fclose(file);
  return count;
}

static void A_new_file_begins_after_an_hour_a_day_or_a_week(void) {
  static const char *const old[] = {"", ".2026-01-07-10", ".2026-01-07", ".2026-01-05"};
  for (int interval = SR_LOG_NEVER; interval <= SR_LOG_WEEKLY; interval++) {
    write_old();
    sr_log_open(path, SR_LOG_INFO, (enum sr_log_interval)interval);
    sr_log(SR_LOG_INFO, "new");
    sr_log(SR_LOG_INFO, "new");
    CHECK_EQUAL(lines_of("", "new"), 2);
    CHECK_EQUAL(lines_of(old[interval], "old"), 1);
    CHECK_EQUAL(lines_of("", "old"), interval == SR_LOG_NEVER);
    CHECK_EQUAL(unlink(path), 0);
  }
}

static void Processes_that_start_a_new_file_at_the_same_time_lose_no_line(void) {
  enum { PROCESSES = 8, LINES = 50 };
  write_old();
  for (int i = 0; i < PROCESSES; i++) {
    if (fork() != 0) continue;
    sr_log_open(path, SR_LOG_INFO, SR_LOG_HOURLY);
    for (int k = 0; k < LINES; k++) sr_log(SR_LOG_INFO, "new");
    _exit(0);
  }
  while (wait(NULL) > 0) continue;
  CHECK_EQUAL(lines_of("", "new") + lines_of(".2026-01-07-10", "new"), PROCESSES * LINES);
  CHECK_EQUAL(lines_of(".2026-01-07-10", "old"), 1);
}

static void A_file_of_another_user_is_reported_only_with_the_first_line(void) {
  char errors[128];
  snprintf(errors, sizeof errors, "%s.errors", path);
  write_old();
  CHECK_EQUAL(chmod(path, 0400), 0);
  for (int lines = 0; lines <= 2; lines += 2) {
    if (fork() == 0) {
      dup2(open(errors, O_WRONLY | O_CREAT | O_TRUNC, 0600), STDERR_FILENO);
      if (geteuid() == 0 && setuid(65534) != 0) _exit(1);
      sr_log_open(path, SR_LOG_INFO, SR_LOG_NEVER);
      for (int k = 0; k < lines; k++) sr_log(SR_LOG_INFO, "refused");
      _exit(0);
    }
    wait(NULL);
    CHECK_EQUAL(lines_of(".errors", "cannot open the log file"), lines > 0);
    CHECK_EQUAL(lines_of(".errors", "refused"), lines);
  }
  CHECK_EQUAL(unlink(path), 0);
}

int main(void) {
  alarm(120);
  CHECK(mkdtemp(folder) != NULL);
  snprintf(path, sizeof path, "%s/log", folder);
  RUN(A_file_of_another_user_is_reported_only_with_the_first_line);  // first: it needs a process without a log
  RUN(A_new_file_begins_after_an_hour_a_day_or_a_week);
  RUN(Processes_that_start_a_new_file_at_the_same_time_lose_no_line);
  char command[64];
  snprintf(command, sizeof command, "rm -rf %s", folder);
  CHECK_EQUAL(system(command), 0);
  return CHECK_END();
}
