#include "turn.h"

#include <lmcons.h>
#include <wchar.h>

enum { TIMEOUT = 60000 };  // milliseconds

HANDLE turn_take(LPCWSTR purpose) {
  WCHAR account[UNLEN + 1], name[MAX_PATH];
  DWORD length = ARRAYSIZE(account);
  if (!GetUserNameW(account, &length)) return NULL;
  swprintf(name, ARRAYSIZE(name), L"Global\\cloudhsm-ksp-%ls-%.200ls", purpose, account);
  HANDLE turn = CreateMutexW(NULL, FALSE, name);
  if (turn == NULL) return NULL;
  DWORD result = WaitForSingleObject(turn, TIMEOUT);
  if (result == WAIT_OBJECT_0 || result == WAIT_ABANDONED) return turn;
  CloseHandle(turn);
  return NULL;
}

void turn_end(HANDLE turn) {
  if (turn == NULL) return;
  ReleaseMutex(turn);
  CloseHandle(turn);
}
