/*
 * failing: a disk on which one fsync fails. A test writes a part of a path into the file FAILING_ONCE. The next fsync or fdatasync of a file or directory whose
 * path contains that text fails with EIO, and the file FAILING_ONCE is removed. As on Linux, the fsync after it succeeds.
 *
 * It is preloaded, with the path of FAILING_ONCE in the environment; or linked into the program that hosts an HSM (host.c), with the path given to the
 * compiler.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define REAL(name) ((__typeof__(&name))dlsym(RTLD_NEXT, #name))

#ifndef FAILING_ONCE
#define FAILING_ONCE getenv("FAILING_ONCE")
#endif

static bool fails(int fd)
{
    const char *order = FAILING_ONCE;
    int file = order == NULL ? -1 : open(order, O_RDONLY | O_CLOEXEC);
    if (file < 0) {
        return false;
    }
    char wanted[PATH_MAX];
    ssize_t length = read(file, wanted, sizeof wanted - 1);
    close(file);
    char link[64];
    char path[PATH_MAX];
    snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
    ssize_t size = readlink(link, path, sizeof path - 1);
    if (length <= 0 || size <= 0) {
        return false;
    }
    wanted[length] = path[size] = '\0';
    return strstr(path, wanted) != NULL && unlink(order) == 0;
}

static int sync_or_fail(int (*sync)(int), int fd)
{
    if (fails(fd)) {
        errno = EIO;
        return -1;
    }
    return sync(fd);
}

int fsync(int fd) { return sync_or_fail(REAL(fsync), fd); }

int fdatasync(int fd) { return sync_or_fail(REAL(fdatasync), fd); }
