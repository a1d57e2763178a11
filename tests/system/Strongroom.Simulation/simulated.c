/*
 * simulated.so: the clocks and the disk of the simulation. It replaces functions of the C library, so .NET, OpenSSL and SQLite all see the same machine.
 * The processes that load it share one state, which Machines/MachineState.cs changes.
 *
 *   FOLDER    contains the state's file, and the simulated disk FOLDER/disk
 *   SLOWDOWN  the clocks run this many times slower than real time, except when the simulation moves them
 */
#define _GNU_SOURCE
#include <dirent.h>
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/uio.h>
#include <unistd.h>

#define DISK FOLDER "/disk/"
#define SECOND 1000000000LL

enum fault { NO_FAULT, KILL, DISK_FULL, STORE_FAILS };
enum change { NAME, DATA, SYNC };

typedef struct {
    _Atomic int64_t skipped;     /* nanoseconds */
    _Atomic int64_t wall_offset; /* nanoseconds */
    _Atomic int64_t writes_left; /* before the fault begins */
    _Atomic int64_t fault;
} shared_state;

/* Set only in the simulation's own process. Called before each change of the disk, while no other thread can change it. */
void (*machine_observer)(int change, int fd, int64_t inode, int64_t offset, int64_t length);

static pthread_mutex_t disk_lock = PTHREAD_MUTEX_INITIALIZER;
static _Thread_local bool is_in_observer;

shared_state *machine_state(void)
{
    static shared_state *_Atomic state;
    if (state == NULL) {
        int fd = open(FOLDER "/machine.state", O_RDWR | O_CREAT | O_CLOEXEC, 0600);
        if (fd < 0 || syscall(SYS_ftruncate, fd, sizeof(shared_state)) != 0) {
            abort();
        }
        state = mmap(NULL, sizeof(shared_state), PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
        close(fd);
    }
    return state;
}

static int64_t nanoseconds(const struct timespec *time) { return time->tv_sec * SECOND + time->tv_nsec; }
static struct timespec timespec_of(int64_t time) { return (struct timespec){time / SECOND, time % SECOND}; }

int64_t machine_real_time(clockid_t clock)
{
    static int (*_Atomic real)(clockid_t, struct timespec *);
    if (real == NULL) {
        real = dlsym(RTLD_NEXT, "clock_gettime");
    }
    struct timespec now = {0};
    real(clock, &now);
    return nanoseconds(&now);
}

static int64_t uptime(void) { return machine_real_time(CLOCK_MONOTONIC) / SLOWDOWN + machine_state()->skipped; }
static int64_t wall(void) { return uptime() + machine_state()->wall_offset; }

int clock_gettime(clockid_t clock, struct timespec *now)
{
    bool is_wall = clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE;
    bool is_uptime = clock == CLOCK_MONOTONIC || clock == CLOCK_MONOTONIC_COARSE || clock == CLOCK_BOOTTIME;
    *now = timespec_of(is_wall ? wall() : is_uptime ? uptime() : machine_real_time(clock));
    return 0;
}

time_t time(time_t *copy)
{
    time_t now = wall() / SECOND;
    return copy == NULL ? now : (*copy = now);
}

/* The kernel needs a deadline in real time. The caller has computed its own from the simulated clock that is nearer to it. */
int pthread_cond_timedwait(pthread_cond_t *condition, pthread_mutex_t *mutex, const struct timespec *deadline)
{
    int64_t by_uptime = nanoseconds(deadline) - uptime();
    int64_t by_wall = nanoseconds(deadline) - wall();
    int64_t left = llabs(by_uptime) < llabs(by_wall) ? by_uptime : by_wall;

    /* While a thread sleeps for some real milliseconds, many simulated seconds would pass. So it wakes early, and its caller reads the clock again. */
    bool wakes_early = SLOWDOWN > 1 && left > SECOND / 100 && left < SECOND / 10;
    struct timespec real = timespec_of(machine_real_time(CLOCK_MONOTONIC) + (wakes_early ? SECOND / 200 : left > 0 ? left : 0));
    int result = pthread_cond_clockwait(condition, mutex, CLOCK_MONOTONIC, &real);
    return wakes_early && result == ETIMEDOUT ? 0 : result;
}

static bool sleeps(int thread)
{
    char text[64];
    snprintf(text, sizeof text, "/proc/self/task/%d/stat", thread);
    int fd = open(text, O_RDONLY | O_CLOEXEC);
    if (fd < 0) {
        return true;
    }
    ssize_t length = read(fd, text, sizeof text);
    close(fd);
    const char *name_end = length > 0 ? memrchr(text, ')', (size_t)length) : NULL;
    return name_end != NULL && name_end[2] == 'S';
}

/* Returns another thread that runs or waits for a core, or 0. */
static int find_busy_thread(void)
{
    int busy = 0, own = gettid();
    DIR *threads = opendir("/proc/self/task");
    for (struct dirent *entry; busy == 0 && (entry = readdir(threads)) != NULL;) {
        int thread = atoi(entry->d_name);
        busy = thread == 0 || thread == own || sleeps(thread) ? 0 : thread;
    }
    closedir(threads);
    return busy;
}

static int64_t work_of_others(void)
{
    int64_t own = machine_real_time(CLOCK_THREAD_CPUTIME_ID);
    return machine_real_time(CLOCK_PROCESS_CPUTIME_ID) - own;
}

/* Returns when all other threads of this process sleep. The CPU time reveals a thread that woke another one during the scan. */
void machine_wait_until_idle(void)
{
    const int64_t noise = 20000;
    for (int busy = 0, pause = 200;; pause = pause < 1000 ? 2 * pause : pause) {
        int64_t before = work_of_others();
        usleep((useconds_t)pause);
        if (work_of_others() - before < noise && sleeps(busy) && (busy = find_busy_thread()) == 0 && work_of_others() - before < noise) {
            return;
        }
    }
}

/* .NET yields many times before a thread sleeps. On a busy machine, each yield would give the core away for milliseconds. */
int sched_yield(void) { return 0; }

/* The text logs of the programs are left out, but not the segments of the audit log. */
static bool is_simulated(const char *path)
{
    return !is_in_observer && strncmp(path, DISK, strlen(DISK)) == 0 && (strstr(path, ".log") == NULL || strstr(path, "/segment-") != NULL);
}

/* Locks the disk and counts a change. Returns the errno with which the change must fail, or 0. */
static int begin_change(enum change change, const char *path, int fd, const struct stat *file, int64_t offset, int64_t length, bool needs_space)
{
    shared_state *state = machine_state();
    pthread_mutex_lock(&disk_lock);
    int64_t fault = --state->writes_left <= 0 ? state->fault : NO_FAULT;
    if (machine_observer != NULL) {
        is_in_observer = true;
        machine_observer(change, fd, file == NULL ? 0 : (int64_t)file->st_ino, offset, length);
        is_in_observer = false;
    } else if (fault == KILL && atomic_exchange(&state->fault, NO_FAULT) == KILL) {
        kill(getpid(), SIGKILL);
    }
    return fault == DISK_FULL && needs_space ? ENOSPC : fault == STORE_FAILS && strstr(path, ".db") != NULL ? EIO : 0;
}

static long end_change(int error, long result)
{
    error = error != 0 ? error : errno;
    pthread_mutex_unlock(&disk_lock);
    errno = error;
    return result;
}

/* Makes a system call that changes a range of an open file. An offset of -1 is the file's position. A length of -1 is the rest of the file. */
static long change_file(long call, int fd, long a, long b, long c, int64_t offset, int64_t length)
{
    struct stat file;
    char link[32], path[PATH_MAX] = "";
    snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
    if (fstat(fd, &file) != 0 || !(S_ISREG(file.st_mode) || S_ISDIR(file.st_mode)) || readlink(link, path, sizeof path - 1) < 0 || !is_simulated(path)) {
        return syscall(call, fd, a, b, c, 0L);
    }
    offset = offset < 0 ? lseek(fd, 0, SEEK_CUR) : offset;
    enum change change = call == SYS_fsync ? SYNC : call == SYS_fallocate ? NAME : DATA;
    bool needs_space = length > 0 && offset + length > file.st_size && offset + length > file.st_blocks * 512;
    int error = begin_change(change, path, fd, &file, offset, length < 0 ? file.st_size : length, needs_space);
    long result = error != 0 ? -1 : change == SYNC ? 0 : syscall(call, fd, a, b, c, 0L);
    if (result >= 0 && change == DATA) {
        futimens(fd, (struct timespec[]){timespec_of(wall()), timespec_of(wall())});
    }
    return end_change(error, result);
}

static int change_name(long call, const char *path, long a, long b)
{
    if (!is_simulated(path) || (call == SYS_unlinkat && faccessat(AT_FDCWD, path, F_OK, AT_SYMLINK_NOFOLLOW) != 0)) {
        return (int)syscall(call, AT_FDCWD, path, a, b, 0L);
    }
    int error = begin_change(NAME, path, -1, NULL, 0, 0, call == SYS_mkdirat && access(path, F_OK) != 0);
    return (int)end_change(error, error != 0 ? -1 : syscall(call, AT_FDCWD, path, a, b, 0L));
}

ssize_t pwritev64(int fd, const struct iovec *parts, int count, off64_t offset)
{
    int64_t length = 0;
    for (int i = 0; i < count; i++) {
        length += (int64_t)parts[i].iov_len;
    }
    return change_file(SYS_pwritev, fd, (long)parts, count, offset, offset, length);
}

ssize_t write(int fd, const void *data, size_t size) { return change_file(SYS_write, fd, (long)data, (long)size, 0, -1, (int64_t)size); }
ssize_t pwrite64(int fd, const void *data, size_t size, off64_t at) { return change_file(SYS_pwrite64, fd, (long)data, (long)size, at, at, (int64_t)size); }
int ftruncate64(int fd, off64_t size) { return (int)change_file(SYS_ftruncate, fd, size, 0, 0, size, -1); }
int fallocate(int fd, int mode, off_t at, off_t size) { return (int)change_file(SYS_fallocate, fd, mode, at, size, at, size); }
int fallocate64(int fd, int mode, off64_t at, off64_t size) { return fallocate(fd, mode, at, size); }
int fsync(int fd) { return (int)change_file(SYS_fsync, fd, 0, 0, 0, 0, 0); }
int fdatasync(int fd) { return fsync(fd); }
int rename(const char *from, const char *to) { return change_name(SYS_renameat2, from, AT_FDCWD, (long)to); }
int unlink(const char *path) { return change_name(SYS_unlinkat, path, 0, 0); }
int rmdir(const char *path) { return change_name(SYS_unlinkat, path, AT_REMOVEDIR, 0); }
int mkdir(const char *path, mode_t mode) { return change_name(SYS_mkdirat, path, mode, 0); }
