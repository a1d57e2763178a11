// Only the lower 32 bits of a Windows handle are significant, so a socket fits into an int.
#include <ws2tcpip.h>
// The headers below need the one above.
#include <bcrypt.h>
#include <errno.h>
#include <fcntl.h>
#include <io.h>
#include <stdio.h>

#include "base/system.h"

enum { MAX_TEXT = 4096 };

typedef wchar_t wide_text[MAX_TEXT];

// Text that is too long or not UTF-8 becomes empty, so that it names no file.
static const wchar_t *widen(const char *text, wide_text room) {
  return MultiByteToWideChar(CP_UTF8, MB_ERR_INVALID_CHARS, text, -1, room, MAX_TEXT) > 0 ? room : L"";
}

static const char *narrow(const wchar_t *text, char *room, size_t size) {
  return WideCharToMultiByte(CP_UTF8, 0, text, -1, room, (int)size, NULL, NULL) > 0 ? room : NULL;
}

const bool sr_system_forks = false;

// The DLL is never unloaded, because threads run its destructors when they end.
bool sr_system_prepare(void (*before_fork)(void), void (*in_parent)(void), void (*in_child)(void)) {
  (void)before_fork, (void)in_parent, (void)in_child;
  HMODULE self;
  WSADATA data;
  return GetModuleHandleExA(GET_MODULE_HANDLE_EX_FLAG_FROM_ADDRESS | GET_MODULE_HANDLE_EX_FLAG_PIN,
                            (const char *)&sr_system_forks, &self) &&
         WSAStartup(MAKEWORD(2, 2), &data) == 0;
}

unsigned sr_processors(void) { return GetActiveProcessorCount(ALL_PROCESSOR_GROUPS); }

uint64_t sr_any_number(void) {
  uint64_t number = sr_now_ns();
  BCryptGenRandom(NULL, (UCHAR *)&number, sizeof number, BCRYPT_USE_SYSTEM_PREFERRED_RNG);
  return number;
}

// getenv would miss variables that a program with another C runtime has set.
const char *sr_environment(const char *name, char *room, size_t size) {
  wide_text value;
  DWORD length = GetEnvironmentVariableW(widen(name, (wide_text){0}), value, MAX_TEXT);
  const char *text = length > 0 && length < MAX_TEXT ? narrow(value, room, size) : NULL;
  sr_wipe(value, sizeof value);
  return text;
}

bool sr_caller_memory_read(const void *from, void *to, size_t size) {
  return size <= SR_CALLER_BYTES && ReadProcessMemory(GetCurrentProcess(), from, to, size, NULL);
}

// ReadProcessMemory also fails if it can't write. WriteProcessMemory would change the protection of some pages.
bool sr_caller_memory_replace(void *at, const void *expected, const void *with, size_t size) {
  uint8_t now[SR_CALLER_BYTES];
  return sr_caller_memory_read(at, now, size) && memcmp(now, expected, size) == 0 &&
         sr_caller_memory_read(with, at, size);
}

uint64_t sr_now_ns(void) {
  LARGE_INTEGER count, rate;
  QueryPerformanceCounter(&count);
  QueryPerformanceFrequency(&rate);
  return (uint64_t)((__int128)count.QuadPart * 1000000000 / rate.QuadPart);
}

uint64_t sr_now_with_sleep(void) { return sr_now(); }

// The application could unload the library while the thread runs.
bool sr_thread_start(void *(*run)(void *), void *argument) {
  (void)run, (void)argument;
  return false;
}

void sr_sleep(uint64_t milliseconds) { Sleep((DWORD)milliseconds); }

const bool sr_system_has_short_waits = false;  // timers tick every 16 ms

// Windows has no bits, so each wake reaches all threads.
void sr_futex_wait(_Atomic uint32_t *word, uint32_t expected, uint32_t bits, uint64_t until) {
  (void)bits, (void)until;
  WaitOnAddress((void *)word, &expected, sizeof expected, INFINITE);
}

void sr_futex_wake(_Atomic uint32_t *word, uint32_t bits) {
  (void)bits;
  WakeByAddressAll((void *)word);
}

// In winpthreads, a waiting writer always holds up new readers.
bool sr_rwlock_init(pthread_rwlock_t *lock) { return pthread_rwlock_init(lock, NULL) == 0; }

int sr_resolve(const char *host, const char *port, struct sr_address *found, int room, char *error, size_t error_size) {
  struct addrinfo *list = NULL;
  int failed = getaddrinfo(host, port, &(struct addrinfo){.ai_socktype = SOCK_STREAM}, &list);
  if (failed != 0) {
    sr_socket_explain(error, error_size);
    return failed == EAI_AGAIN ? SR_AGAIN : 0;
  }
  int count = 0;
  for (struct addrinfo *a = list; a != NULL && count < room && a->ai_addrlen <= sizeof found->bytes; a = a->ai_next) {
    found[count] = (struct sr_address){.family = a->ai_family, .size = (int)a->ai_addrlen};
    memcpy(found[count++].bytes, a->ai_addr, a->ai_addrlen);
  }
  freeaddrinfo(list);
  return count;
}

int sr_socket_new(const struct sr_address *to) {
  return (int)WSASocketW(to->family, SOCK_STREAM, 0, NULL, 0, WSA_FLAG_OVERLAPPED | WSA_FLAG_NO_HANDLE_INHERIT);
}

// The socket never blocks, because a receive timeout would leave it in an undefined state.
bool sr_socket_connect(int fd, const struct sr_address *to) {
  return ioctlsocket(fd, FIONBIO, &(u_long){1}) == 0 &&
         (connect(fd, (const struct sockaddr *)to->bytes, to->size) == 0 || WSAGetLastError() == WSAEWOULDBLOCK);
}

bool sr_socket_finish(int fd) {
  int problem, on = 1;
  if (getsockopt(fd, SOL_SOCKET, SO_ERROR, (char *)&problem, &(int){sizeof problem}) != 0) return false;
  setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, (const char *)&on, sizeof on);
  setsockopt(fd, SOL_SOCKET, SO_KEEPALIVE, (const char *)&on, sizeof on);
  WSASetLastError(problem);
  return problem == 0;
}

bool sr_socket_was_refused(void) { return WSAGetLastError() == WSAECONNREFUSED; }

void sr_socket_explain(char *error, size_t error_size) {
  DWORD code = WSAGetLastError();
  DWORD flags = FORMAT_MESSAGE_FROM_SYSTEM | FORMAT_MESSAGE_IGNORE_INSERTS | FORMAT_MESSAGE_MAX_WIDTH_MASK;
  wide_text text;
  if (FormatMessageW(flags, NULL, code, 0, text, MAX_TEXT, NULL) == 0 || narrow(text, error, error_size) == NULL)
    snprintf(error, error_size, "Winsock error %lu", code);
}

// Before Windows 10 version 2004, WSAPoll does not report a failed connect.
int sr_socket_wait(int fd, int events, int milliseconds) {
  fd_set in = {(events & SR_READABLE) != 0, {fd}}, out = {(events & SR_WRITABLE) != 0, {fd}}, failed = {1, {fd}};
  if (fd < 0) return 0;
  int count = select(0, &in, &out, &failed, &(struct timeval){0, milliseconds * 1000});
  if (count <= 0) return count == 0 ? 0 : SR_BROKEN;
  return (in.fd_count ? SR_READABLE : 0) | (out.fd_count ? SR_WRITABLE : 0) | (failed.fd_count ? SR_BROKEN : 0);
}

static ssize_t result_of(int n) {
  return n > 0 ? n : n < 0 && WSAGetLastError() == WSAEWOULDBLOCK ? SR_AGAIN : SR_FAILED;
}

ssize_t sr_socket_send(int fd, const void *data, size_t size) { return result_of(send(fd, data, (int)size, 0)); }

ssize_t sr_socket_receive(int fd, void *room, size_t size, enum sr_receive how) {
  if (how == SR_WAIT_A_TICK) sr_socket_wait(fd, SR_READABLE, SR_TICK);
  return result_of(recv(fd, room, (int)size, 0));
}

void sr_socket_abort(int fd) {
  setsockopt(fd, SOL_SOCKET, SO_LINGER, (const char *)&(struct linger){1, 0}, sizeof(struct linger));
}

void sr_socket_close(int fd) { closesocket(fd); }

// No HSM runs on Windows.
bool sr_local_place(int fd, char *place, size_t size) { return (void)fd, (void)place, (void)size, false; }
int sr_local_listen(const uint8_t name[16]) { return (void)name, -1; }
int sr_local_accept(int listener, uint64_t user) { return (void)listener, (void)user, -1; }

const char *sr_config_file(const char *name, char *room, size_t size) {
  const char *data = sr_environment("ProgramData", (char[MAX_PATH]){0}, MAX_PATH);
  snprintf(room, size, "%s\\Amazon\\CloudHSM\\data\\%s", data != NULL ? data : "C:\\ProgramData", name);
  return room;
}

static int open_file(const char *path, DWORD access, DWORD creation, DWORD flags) {
  DWORD shared = FILE_SHARE_READ | FILE_SHARE_WRITE | FILE_SHARE_DELETE;
  HANDLE file =
      CreateFileW(widen(path, (wide_text){0}), access | FILE_READ_ATTRIBUTES, shared, NULL, creation, flags, NULL);
  if (file == INVALID_HANDLE_VALUE) {
    DWORD code = GetLastError();
    errno = code == ERROR_FILE_NOT_FOUND || code == ERROR_PATH_NOT_FOUND ? ENOENT
            : code == ERROR_ACCESS_DENIED                                ? EACCES
            : code == ERROR_SHARING_VIOLATION                            ? EBUSY
                                                                         : EIO;
    return -1;
  }
  int fd = _open_osfhandle((intptr_t)file, _O_BINARY | _O_NOINHERIT);
  if (fd < 0) CloseHandle(file);
  return fd;
}

int sr_file_open(const char *path) { return open_file(path, GENERIC_READ, OPEN_EXISTING, 0); }

int sr_file_open_log(const char *path) {
  return open_file(path, FILE_APPEND_DATA, OPEN_ALWAYS, FILE_FLAG_OPEN_REPARSE_POINT);
}

bool sr_file_status(int fd, struct sr_file_status *status) {
  const int64_t ticks_of_second = 10000000, seconds_before_1970 = 11644473600;
  BY_HANDLE_FILE_INFORMATION f;
  if (!GetFileInformationByHandle((HANDLE)_get_osfhandle(fd), &f)) {
    errno = EIO;
    return false;
  }
  int64_t ticks = (int64_t)f.ftLastWriteTime.dwHighDateTime << 32 | f.ftLastWriteTime.dwLowDateTime;
  *status = (struct sr_file_status){.device = f.dwVolumeSerialNumber,
                                    .number = (uint64_t)f.nFileIndexHigh << 32 | f.nFileIndexLow,
                                    .size = (int64_t)f.nFileSizeHigh << 32 | f.nFileSizeLow,
                                    .modified = ticks / ticks_of_second - seconds_before_1970,
                                    .is_regular = !(f.dwFileAttributes & FILE_ATTRIBUTE_DIRECTORY)};
  return true;
}

bool sr_path_status(const char *path, struct sr_file_status *status) {
  int fd = open_file(path, 0, OPEN_EXISTING, 0);
  bool found = fd >= 0 && sr_file_status(fd, status);
  if (fd >= 0) close(fd);
  return found;
}

// Only `strongroom connect` configures a file that the library writes, and it does not run on Windows.
bool sr_file_publish(const char *path, const char *text, size_t size) {
  (void)path, (void)text, (void)size;
  errno = ENOSYS;
  return false;
}

void sr_file_rename(const char *from, const char *to) {
  MoveFileW(widen(from, (wide_text){0}), widen(to, (wide_text){0}));
}

void sr_file_replace(int fd, int next) {
  if (_dup2(next, fd) == 0) SetHandleInformation((HANDLE)_get_osfhandle(fd), HANDLE_FLAG_INHERIT, 0);
}
