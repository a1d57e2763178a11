/*
 * machine: a machine of its own. Its wall clock is as many seconds ahead as the file CLOCK_AHEAD says (a negative number: behind), and its boot id is what the
 * file BOOT_ID says.
 * With TIME_PASSES defined, its boot clock is ahead too: so much time has passed.
 * So HSMs of one machine take each other for HSMs of different machines, whose clocks need not agree.
 * Linked into the program that hosts an HSM (host.c), with both paths given to the compiler.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#define REAL(name) ((__typeof__(&name))dlsym(RTLD_NEXT, #name))

static int open_really(const char *path, int flags, mode_t mode)
{
    static int (*real)(const char *, int, ...);
    if (real == NULL) {
        real = REAL(open);
    }
    return real(strcmp(path, "/proc/sys/kernel/random/boot_id") == 0 ? BOOT_ID : path, flags, mode);
}

int open(const char *path, int flags, ...)
{
    va_list more;
    va_start(more, flags);
    mode_t mode = (flags & (O_CREAT | O_TMPFILE)) != 0 ? va_arg(more, mode_t) : 0;
    va_end(more);
    return open_really(path, flags, mode);
}

int open64(const char *path, int flags, ...)
{
    va_list more;
    va_start(more, flags);
    mode_t mode = (flags & (O_CREAT | O_TMPFILE)) != 0 ? va_arg(more, mode_t) : 0;
    va_end(more);
    return open_really(path, flags | O_LARGEFILE, mode);
}

static long seconds_ahead(void)
{
    char text[32] = "";
    int saved = errno;
    int file = open_really(CLOCK_AHEAD, O_RDONLY | O_CLOEXEC, 0);
    if (file >= 0) {
        ssize_t length = read(file, text, sizeof text - 1);
        text[length > 0 ? length : 0] = '\0';
        close(file);
    }
    errno = saved;
    return strtol(text, NULL, 10);
}

int clock_gettime(clockid_t clock, struct timespec *now)
{
    static int (*real)(clockid_t, struct timespec *);
    if (real == NULL) {
        real = REAL(clock_gettime);
    }
    int result = real(clock, now);
    if (result == 0 && clock == CLOCK_REALTIME) {
        now->tv_sec += seconds_ahead();
    }
#ifdef TIME_PASSES
    if (result == 0 && clock == CLOCK_BOOTTIME) {
        now->tv_sec += seconds_ahead();
    }
#endif
    return result;
}
