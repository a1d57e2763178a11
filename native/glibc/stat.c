// In glibc before 2.33, stat, lstat and fstat were macros. A library that is linked to the newer functions can't be
// loaded with an older glibc. So libcrypto.a, which calls them, uses these implementations. On x86-64 and arm64, the
// kernel's struct is the same as glibc's.
#include <fcntl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

int stat(const char *restrict path, struct stat *restrict found) { return (int)syscall(SYS_newfstatat, AT_FDCWD, path, found, 0); }

int lstat(const char *restrict path, struct stat *restrict found) {
  return (int)syscall(SYS_newfstatat, AT_FDCWD, path, found, AT_SYMLINK_NOFOLLOW);
}

int fstat(int file, struct stat *found) { return (int)syscall(SYS_fstat, file, found); }
