/*
 * steps.so reports the steps of one command to steps.py, and waits for its answer. A rename is reported afterwards. Every send and every line of output
 * is reported before, because the request before it may have committed something.
 */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/un.h>
#include <unistd.h>

static pid_t command;
static ino_t output;

static ino_t inode_of(int fd)
{
    struct stat file;
    return fstat(fd, &file) == 0 ? file.st_ino : 0;
}

/* The servers that a command starts must not report their steps. */
__attribute__((constructor)) static void begin(void)
{
    unsetenv("LD_PRELOAD");
    command = getpid();
    output = inode_of(STDOUT_FILENO);
}

static void report(const char *step)
{
    struct sockaddr_un test = {.sun_family = AF_UNIX, .sun_path = "/media/steps"};
    int error = errno, fd = socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0);
    char answer = 0;
    if (getpid() == command && connect(fd, (struct sockaddr *)&test, sizeof test) == 0 && syscall(SYS_write, fd, step, strlen(step)) > 0) {
        TEMP_FAILURE_RETRY(read(fd, &answer, 1));
    }
    if (answer == 'k') {
        kill(command, SIGKILL);
    }
    close(fd);
    errno = error;
}

int rename(const char *from, const char *to)
{
    int result = renameat(AT_FDCWD, from, AT_FDCWD, to);
    if (result == 0) {
        report(to);
    }
    return result;
}

ssize_t sendmsg(int fd, const struct msghdr *message, int flags)
{
    report("-");
    return syscall(SYS_sendmsg, fd, message, flags);
}

ssize_t send(int fd, const void *data, size_t size, int flags)
{
    report("-");
    return sendto(fd, data, size, flags, NULL, 0);
}

ssize_t write(int fd, const void *data, size_t size)
{
    if (inode_of(fd) == output) {
        report("-");
    }
    return syscall(SYS_write, fd, data, size);
}
