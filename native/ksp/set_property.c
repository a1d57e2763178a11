#include "key.h"

#include <wincrypt.h>

static SECURITY_STATUS set_dialog(struct dialog *dialog, LPCWSTR name, const BYTE *in, DWORD size) {
  if (is(name, NCRYPT_USE_CONTEXT_PROPERTY))
    return input_text(in, size, dialog->context, ARRAYSIZE(dialog->context)) ? ERROR_SUCCESS : NTE_BAD_DATA;
  if (!is(name, NCRYPT_WINDOW_HANDLE_PROPERTY))
    return REFUSE(NTE_NOT_SUPPORTED, "the property %.64ls can't be set", name);
  if (size != sizeof(HWND)) return NTE_BAD_DATA;
  memcpy(&dialog->window, in, size);
  return ERROR_SUCCESS;
}

SECURITY_STATUS ksp_set_provider_property(NCRYPT_HANDLE provider, LPCWSTR name, BYTE *in, DWORD in_size, DWORD flags) {
  TRY(check_call(provider, flags, 0));
  if (name == NULL || in == NULL) return NTE_INVALID_PARAMETER;
  struct provider *p = (struct provider *)provider;
  AcquireSRWLockExclusive(&p->lock);
  SECURITY_STATUS status = set_dialog(&p->dialog, name, in, in_size);
  ReleaseSRWLockExclusive(&p->lock);
  return status;
}

static SECURITY_STATUS check_changeable(const struct key *key) {
  return key->is_final ? REFUSE(NTE_BAD_KEY_STATE, "the key is finished. Set its properties before NCryptFinalizeKey")
                       : ERROR_SUCCESS;
}

static SECURITY_STATUS set_length(struct key *key, DWORD bits) {
  if (bits == key->bits) return ERROR_SUCCESS;
  TRY(check_changeable(key));
  NCRYPT_SUPPORTED_LENGTHS lengths = algorithm_lengths(key->algorithm);
  if (lengths.dwIncrement == 0 || bits < lengths.dwMinLength || bits > lengths.dwMaxLength ||
      bits % lengths.dwIncrement != 0)
    return REFUSE(NTE_NOT_SUPPORTED,
                  "the key can't have %lu bits. Use 2048, 3072 or 4096 for RSA, or the curve's length", bits);
  key->bits = bits;
  return ERROR_SUCCESS;
}

// Programs combine the uses of several algorithms, as NCRYPT_ALLOW_ALL_USAGES does.
static SECURITY_STATUS set_usage(struct key *key, DWORD usage) {
  DWORD uses = usage & key->algorithm->uses;
  if (uses == 0 || (usage != NCRYPT_ALLOW_ALL_USAGES && (usage & ~(USE_SIGN | USE_DECRYPT | USE_AGREE))))
    return REFUSE(NTE_NOT_SUPPORTED, "the key's algorithm does not have the usage 0x%lx", usage);
  // Windows can derive a usage without signing from this key spec. But such a key must sign its certificate request.
  if (key->spec == AT_KEYEXCHANGE) uses |= USE_SIGN;
  if (uses == key->uses) return ERROR_SUCCESS;
  TRY(check_changeable(key));
  key->uses = uses;
  return ERROR_SUCCESS;
}

static SECURITY_STATUS set_export_policy(struct key *key, DWORD policy) {
  if (policy & ~NCRYPT_ALLOW_EXPORT_FLAG)
    return REFUSE(NTE_NOT_SUPPORTED,
                  "private keys can't be archived or exported as plaintext. Use the export policy 0 or 1");
  if ((policy != 0) == key->object.is_extractable) return ERROR_SUCCESS;
  TRY(check_changeable(key));
  key->object.is_extractable = policy != 0;
  return ERROR_SUCCESS;
}

static SECURITY_STATUS set_number(SECURITY_STATUS (*setter)(struct key *, DWORD), struct key *key, const BYTE *in,
                                  DWORD size) {
  DWORD value;
  if (size != sizeof value) return NTE_BAD_DATA;
  memcpy(&value, in, size);
  return setter(key, value);
}

static SECURITY_STATUS set_curve(struct key *key, const BYTE *in, DWORD size) {
  WCHAR curve[64];
  if (!input_text(in, size, curve, ARRAYSIZE(curve))) return NTE_BAD_DATA;
  const struct algorithm *algorithm = algorithm_with_curve(key->algorithm->group, curve);
  if (algorithm == key->algorithm) return ERROR_SUCCESS;
  if (algorithm == NULL || key->bits != 0) return REFUSE(NTE_NOT_SUPPORTED, "the key can't have the curve %ls", curve);
  key->algorithm = algorithm;
  key->bits = algorithm->bits;
  return ERROR_SUCCESS;
}

// The policy begins with a version and flags. Without flags, it contains only texts for dialogs.
static SECURITY_STATUS check_ui_policy(const BYTE *in, DWORD size) {
  static const DWORD no_dialog[] = {1, 0};
  if (size < sizeof no_dialog) return NTE_BAD_DATA;
  if (memcmp(in, no_dialog, sizeof no_dialog) == 0) return ERROR_SUCCESS;
  return REFUSE(NTE_NOT_SUPPORTED, "the provider shows no dialogs. Create the key without strong key protection");
}

static SECURITY_STATUS set(struct key *key, LPCWSTR name, const BYTE *in, DWORD size, DWORD flags) {
  if (is(name, CLR_IS_EPHEMERAL) && size == 1) {
    key->clr_is_ephemeral = *in;
    return ERROR_SUCCESS;
  }
  if (flags & NCRYPT_PERSIST_ONLY_FLAG)
    return REFUSE(NTE_NOT_SUPPORTED, "the custom property %.64ls can't be stored", name);
  if (is(name, NCRYPT_LENGTH_PROPERTY)) return set_number(set_length, key, in, size);
  if (is(name, NCRYPT_KEY_USAGE_PROPERTY)) return set_number(set_usage, key, in, size);
  if (is(name, NCRYPT_EXPORT_POLICY_PROPERTY)) return set_number(set_export_policy, key, in, size);
  if (is(name, CURVE_NAME)) return set_curve(key, in, size);
  if (is(name, NCRYPT_UI_POLICY_PROPERTY)) return check_ui_policy(in, size);
  return set_dialog(&key->dialog, name, in, size);
}

SECURITY_STATUS ksp_set_key_property(KSP_KEY, LPCWSTR name, BYTE *in, DWORD in_size, DWORD flags) {
  if (is(name, NCRYPT_SECURITY_DESCR_PROPERTY))
    return REFUSE(NTE_NOT_SUPPORTED, "keys have no Windows permissions. Give each application its own crypto user");
  struct key *key;
  TRY(key_of(provider, handle, flags, NCRYPT_PERSIST_FLAG | NCRYPT_PERSIST_ONLY_FLAG, &key));
  if (name == NULL || in == NULL) return NTE_INVALID_PARAMETER;
  AcquireSRWLockExclusive(&key->lock);
  SECURITY_STATUS status = set(key, name, in, in_size, flags);
  ReleaseSRWLockExclusive(&key->lock);
  return status;
}
