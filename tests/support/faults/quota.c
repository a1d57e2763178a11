/*
 * quota: a disk whose quota is used up while the file QUOTA exists. Under QUOTA_ROOT, writes that would make a file longer fail with EDQUOT, and so does
 * reserving room with fallocate.
 * Data that a file has already can be overwritten. Both paths are given to the compiler.
 * Linked into the program that hosts an HSM (host.c).
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <unistd.h>

#define REAL(name) ((__typeof__(&name))dlsym(RTLD_NEXT, #name))

static bool is_used_up(int fd)
{
    int saved = errno;
    char link[64];
    char path[PATH_MAX] = "";
    snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
    bool result = access(QUOTA, F_OK) == 0 && readlink(link, path, sizeof path - 1) > 0 && strncmp(path, QUOTA_ROOT, strlen(QUOTA_ROOT)) == 0;
    errno = saved;
    return result;
}

/* offset < 0: the descriptor's own position. */
static bool refused(int fd, off64_t offset, size_t size)
{
    struct stat status;
    if (!is_used_up(fd) || fstat(fd, &status) != 0 || !S_ISREG(status.st_mode)) {
        return false;
    }
    off64_t from = offset >= 0 ? offset : lseek64(fd, 0, SEEK_CUR);
    /* Room that was reserved behind the end can be written too. */
    off64_t own = (off64_t)status.st_blocks * 512;
    if (from + (off64_t)size <= (own > status.st_size ? own : status.st_size)) {
        return false;
    }
    errno = EDQUOT;
    return true;
}

static bool not_reserved(int fd, off64_t offset, off64_t size)
{
    struct stat status;
    if (!is_used_up(fd) || fstat(fd, &status) != 0 || (off64_t)status.st_blocks * 512 >= offset + size) {
        return false;
    }
    errno = EDQUOT;
    return true;
}

static size_t total(const struct iovec *parts, int count)
{
    size_t size = 0;
    for (int i = 0; i < count; i++) {
        size += parts[i].iov_len;
    }
    return size;
}

ssize_t write(int fd, const void *data, size_t size) { return refused(fd, -1, size) ? -1 : REAL(write)(fd, data, size); }
ssize_t pwrite(int fd, const void *data, size_t size, off_t offset) { return refused(fd, offset, size) ? -1 : REAL(pwrite)(fd, data, size, offset); }
ssize_t pwrite64(int fd, const void *data, size_t size, off64_t offset) { return refused(fd, offset, size) ? -1 : REAL(pwrite64)(fd, data, size, offset); }
ssize_t pwritev(int fd, const struct iovec *parts, int count, off_t offset) { return refused(fd, offset, total(parts, count)) ? -1 : REAL(pwritev)(fd, parts, count, offset); }
int fallocate(int fd, int mode, off_t offset, off_t size) { return not_reserved(fd, offset, size) ? -1 : REAL(fallocate)(fd, mode, offset, size); }
int fallocate64(int fd, int mode, off64_t offset, off64_t size) { return not_reserved(fd, offset, size) ? -1 : REAL(fallocate64)(fd, mode, offset, size); }
