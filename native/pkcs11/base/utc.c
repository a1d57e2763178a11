// Replaces the C library's gmtime_r, for the log and for the linked OpenSSL, which checks the dates of certificates.
// The original takes the lock of the time zone. If a program forks while another thread is in localtime_r, that lock
// stays taken in the child. This function is not exported, so the program keeps the original.
#include <stdint.h>
#include <time.h>

#ifndef _WIN32
enum { DAY = 86400, DAYS_OF_400_YEARS = 146097 };

static int64_t divide_down(int64_t number, int64_t divisor) { return number / divisor - (number % divisor < 0); }

static int leap_days(int64_t year) { return year % 4 == 0 && (year % 100 != 0 || year % 400 == 0); }

struct tm *gmtime_r(const time_t *restrict time, struct tm *restrict utc) {
  int64_t days = divide_down(*time, DAY), cycles = divide_down(days, DAYS_OF_400_YEARS), year = 1970 + 400 * cycles;
  if (year < INT32_MIN / 2 || year > INT32_MAX / 2) return NULL;
  int second = (int)(*time - days * DAY), day = (int)(days - cycles * DAYS_OF_400_YEARS);
  *utc = (struct tm){.tm_hour = second / 3600, .tm_min = second / 60 % 60, .tm_sec = second % 60};
  utc->tm_wday = (day + 4) % 7;  // each cycle begins on a Thursday
  while (day >= 365 + leap_days(year)) day -= 365 + leap_days(year++);
  utc->tm_year = (int)(year - 1900);
  utc->tm_yday = day;
  const int months[] = {31, 28 + leap_days(year), 31, 30, 31, 30, 31, 31, 30, 31, 30, 31};
  while (day >= months[utc->tm_mon]) day -= months[utc->tm_mon++];
  utc->tm_mday = day + 1;
  return utc;
}
#endif
