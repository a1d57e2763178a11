// Stores the provider's login in the Credential Manager of the account that runs this program.
#include <stdbool.h>
#include <stdio.h>
#include <wchar.h>

#include "../credentials.h"

enum { LINE = 2 * MAX_PIN };  // a line that is cut off is still too long for a PIN

static int usage(FILE *to, int code) {
  fputs(
      "Usage: set_cloudhsm_credentials --username USER [--password PASSWORD]\n"
      "Stores a crypto user's login for this Windows account.\n"
      "Without --password, the password is read from standard input.\n",
      to);
  return code;
}

// `line` must contain zeros. It remains empty if nothing can be read.
static WCHAR *read_password(WCHAR line[LINE]) {
  HANDLE input = GetStdHandle(STD_INPUT_HANDLE);
  DWORD mode, length;
  char bytes[LINE];
  if (GetConsoleMode(input, &mode)) {
    fputs("Password: ", stderr);
    SetConsoleMode(input, mode & ~ENABLE_ECHO_INPUT);
    ReadConsoleW(input, line, LINE - 1, &length, NULL);
    SetConsoleMode(input, mode);
    fputs("\n", stderr);
  } else if (setvbuf(stdin, NULL, _IONBF, 0) == 0 && fgets(bytes, sizeof bytes, stdin) != NULL) {
    if (MultiByteToWideChar(CP_UTF8, MB_ERR_INVALID_CHARS, bytes, -1, line, LINE) == 0) line[0] = 0;
    SecureZeroMemory(bytes, sizeof bytes);
  }
  line[wcscspn(line, L"\r\n")] = 0;
  return line[0] == 0xFEFF ? line + 1 : line;  // PowerShell can begin a pipe with a byte order mark
}

static int utf8_size(LPCWSTR text) {
  return WideCharToMultiByte(CP_UTF8, WC_ERR_INVALID_CHARS, text, (int)wcslen(text), NULL, 0, NULL, NULL);
}

static int store(WCHAR *user, WCHAR *password) {
  int user_size = utf8_size(user), password_size = utf8_size(password);
  if (user_size == 0 || password_size == 0 || user_size + password_size >= MAX_PIN || wcschr(user, L':') != NULL) {
    fprintf(stderr, "Give a user name without a colon, and a password. Together they can have at most %d bytes.\n",
            MAX_PIN - 1);
    return 2;
  }
  CREDENTIALW c = {.Type = CRED_TYPE_GENERIC,
                   .TargetName = CREDENTIAL_PIN,
                   .UserName = user,
                   .CredentialBlob = (BYTE *)password,
                   .CredentialBlobSize = wcslen(password) * sizeof *password,
                   .Persist = CRED_PERSIST_LOCAL_MACHINE};
  // A password that was refused may be right by now, so it gets one more attempt.
  if (!CredWriteW(&c, 0) ||
      (!CredDeleteW(CREDENTIAL_REFUSED, CRED_TYPE_GENERIC, 0) && GetLastError() != ERROR_NOT_FOUND)) {
    fprintf(stderr,
            "Cannot write to the Credential Manager: error %lu. Log on interactively, or set CLOUDHSM_PIN instead.\n",
            GetLastError());
    return 1;
  }
  puts("The login is stored for this Windows account. The HSM checks it when a program next logs in.");
  return 0;
}

int wmain(int count, WCHAR **arguments) {
  WCHAR *user = NULL, *password = NULL, line[LINE] = L"";
  for (int i = 1; i < count; i += 2) {
    if (wcscmp(arguments[i], L"--help") == 0) return usage(stdout, 0);
    WCHAR **value = wcscmp(arguments[i], L"--username") == 0   ? &user
                    : wcscmp(arguments[i], L"--password") == 0 ? &password
                                                               : NULL;
    if (value == NULL || *value != NULL || i + 1 == count) return usage(stderr, 2);
    *value = arguments[i + 1];
  }
  if (user == NULL) return usage(stderr, 2);
  int code = store(user, password != NULL ? password : read_password(line));
  SecureZeroMemory(line, sizeof line);
  return code;
}
