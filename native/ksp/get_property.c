#include "key.h"

#include <sddl.h>

#define DESCRIPTOR_PARTS                                                                                             \
  (OWNER_SECURITY_INFORMATION | GROUP_SECURITY_INFORMATION | DACL_SECURITY_INFORMATION | SACL_SECURITY_INFORMATION | \
   LABEL_SECURITY_INFORMATION)

struct property {
  LPCWSTR name;
  const void *value;
  size_t size;  // 0: this object has no value
};

static size_t text_size(LPCWSTR text) { return text == NULL || text[0] == 0 ? 0 : (wcslen(text) + 1) * sizeof *text; }

#define NUMBER(value) &(DWORD){value}, sizeof(DWORD)
#define STRING(value) value, text_size(value)

static SECURITY_STATUS look_up(const struct property *properties, LPCWSTR name, KSP_OUTPUT) {
  if (name == NULL) return NTE_INVALID_PARAMETER;
  for (const struct property *p = properties; p->name != NULL; p++)
    if (is(name, p->name)) return p->size == 0 ? NTE_NOT_FOUND : output_bytes(p->value, p->size, out, room, size);
  sr_log(SR_LOG_DEBUG, "unknown property %.64ls", name);  // programs probe for the properties of smart cards and TPMs
  return NTE_NOT_SUPPORTED;
}

SECURITY_STATUS ksp_get_provider_property(NCRYPT_HANDLE provider, LPCWSTR name, KSP_OUTPUT, DWORD flags) {
  TRY(check_call(provider, flags, 0));
  struct provider *p = (struct provider *)provider;
  AcquireSRWLockShared(&p->lock);
  const struct property properties[] = {
      {NCRYPT_NAME_PROPERTY, STRING(KSP_NAME)},
      {NCRYPT_IMPL_TYPE_PROPERTY, NUMBER(NCRYPT_IMPL_HARDWARE_FLAG)},
      {NCRYPT_MAX_NAME_LENGTH_PROPERTY, NUMBER(MAX_NAME)},
      {NCRYPT_VERSION_PROPERTY, NUMBER(SR_VERSION_MAJOR << 16 | SR_VERSION_MINOR)},
      {NCRYPT_SECURITY_DESCR_SUPPORT_PROPERTY, NUMBER(0)},
      {NCRYPT_USE_CONTEXT_PROPERTY, STRING(p->dialog.context)},
      {NCRYPT_WINDOW_HANDLE_PROPERTY, &p->dialog.window, sizeof(HWND)},
      {0},
  };
  SECURITY_STATUS status = look_up(properties, name, out, room, size);
  ReleaseSRWLockShared(&p->lock);
  return status;
}

// The descriptor allows everyone, because access depends only on the crypto user's password.
static SECURITY_STATUS get_descriptor(DWORD parts, KSP_OUTPUT) {
  if (!(parts & DESCRIPTOR_PARTS)) return NTE_BAD_FLAGS;
  WCHAR text[32] = L"";
  if (parts & OWNER_SECURITY_INFORMATION) wcscat(text, L"O:BA");
  if (parts & GROUP_SECURITY_INFORMATION) wcscat(text, L"G:BA");
  if (parts & DACL_SECURITY_INFORMATION) wcscat(text, L"D:(A;;GA;;;WD)");
  PSECURITY_DESCRIPTOR descriptor;
  ULONG length;
  if (!ConvertStringSecurityDescriptorToSecurityDescriptorW(text, SDDL_REVISION_1, &descriptor, &length))
    return NTE_FAIL;
  SECURITY_STATUS status = output_bytes(descriptor, length, out, room, size);
  LocalFree(descriptor);
  return status;
}

static SECURITY_STATUS get(const struct key *key, LPCWSTR name, KSP_OUTPUT, DWORD flags) {
  if (is(name, CLR_IS_EPHEMERAL))
    return key->clr_is_ephemeral ? output_bytes(&key->clr_is_ephemeral, 1, out, room, size) : NTE_NOT_FOUND;
  if (flags & NCRYPT_PERSIST_ONLY_FLAG) return NTE_NOT_FOUND;  // asks for a property that an application has defined
  const struct algorithm *a = key->algorithm;
  NCRYPT_SUPPORTED_LENGTHS lengths = algorithm_lengths(a);
  const struct property properties[] = {
      {NCRYPT_NAME_PROPERTY, STRING(key->name)},
      {NCRYPT_UNIQUE_NAME_PROPERTY, STRING(key->name)},
      {NCRYPT_ALGORITHM_PROPERTY, STRING(a->name)},
      {NCRYPT_ALGORITHM_GROUP_PROPERTY, STRING(a->group)},
      {CURVE_NAME, STRING(a->curve)},
      {NCRYPT_LENGTH_PROPERTY, NUMBER(key->bits)},
      {L"PublicKeyLength", NUMBER(key->bits)},
      {NCRYPT_LENGTHS_PROPERTY, &lengths, sizeof lengths},
      {NCRYPT_BLOCK_LENGTH_PROPERTY, NUMBER(key_bytes(key))},
      {BCRYPT_SIGNATURE_LENGTH, NUMBER(key_signature_size(key))},
      {NCRYPT_EXPORT_POLICY_PROPERTY, NUMBER(key->object.is_extractable ? NCRYPT_ALLOW_EXPORT_FLAG : 0)},
      {NCRYPT_KEY_USAGE_PROPERTY, NUMBER(key->uses)},
      {NCRYPT_KEY_TYPE_PROPERTY, NUMBER(key->flags & NCRYPT_MACHINE_KEY_FLAG)},
      {NCRYPT_IMPL_TYPE_PROPERTY, NUMBER(NCRYPT_IMPL_HARDWARE_FLAG)},
      {NCRYPT_USE_CONTEXT_PROPERTY, STRING(key->dialog.context)},
      {NCRYPT_WINDOW_HANDLE_PROPERTY, &key->dialog.window, sizeof(HWND)},
      {NCRYPT_UI_POLICY_PROPERTY, NULL, 0},
      {0},
  };
  return look_up(properties, name, out, room, size);
}

SECURITY_STATUS ksp_get_key_property(KSP_KEY, LPCWSTR name, KSP_OUTPUT, DWORD flags) {
  struct key *key;
  bool is_descriptor = is(name, NCRYPT_SECURITY_DESCR_PROPERTY);
  TRY(key_of(provider, handle, flags, is_descriptor ? DESCRIPTOR_PARTS : NCRYPT_PERSIST_ONLY_FLAG, &key));
  if (is_descriptor) return get_descriptor(flags, out, room, size);
  AcquireSRWLockShared(&key->lock);
  SECURITY_STATUS status = get(key, name, out, room, size, flags);
  ReleaseSRWLockShared(&key->lock);
  return status;
}
