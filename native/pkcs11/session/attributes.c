#include "session/attributes.h"

#include <string.h>

#include "base/log.h"
#include "strongroom_vendor.h"

_Static_assert(__BYTE_ORDER__ == __ORDER_LITTLE_ENDIAN__,
               "the protocol has attribute values in the memory layout of a little-endian machine");

enum { MAX_ATTRIBUTES = 128, MAX_NESTED = 64, MAX_VALUE = 65536 };

static bool is_template(CK_ATTRIBUTE_TYPE type) {
  return type == CKA_WRAP_TEMPLATE || type == CKA_UNWRAP_TEMPLATE || type == CKA_DERIVE_TEMPLATE ||
         type == CKA_ENCAPSULATE_TEMPLATE || type == CKA_DECAPSULATE_TEMPLATE;
}

// Whether the value is one CK_ULONG or a list of them, with another size than in the protocol.
static bool needs_conversion(CK_ATTRIBUTE_TYPE type) {
  static const CK_ATTRIBUTE_TYPE numeric[] = {CKA_CLASS,
                                              CKA_CERTIFICATE_TYPE,
                                              CKA_CERTIFICATE_CATEGORY,
                                              CKA_JAVA_MIDP_SECURITY_DOMAIN,
                                              CKA_NAME_HASH_ALGORITHM,
                                              CKA_KEY_TYPE,
                                              CKA_MODULUS_BITS,
                                              CKA_VALUE_LEN,
                                              CKA_KEY_GEN_MECHANISM,
                                              CKA_PARAMETER_SET,
                                              CKA_ALLOWED_MECHANISMS};
  for (size_t i = 0; sizeof(CK_ULONG) < sizeof(uint64_t) && i < sizeof numeric / sizeof numeric[0]; i++)
    if (numeric[i] == type) return true;
  return false;
}

// A wrong length stays wrong, so the HSM treats it as it does on Linux.
static CK_RV read_numbers(const CK_ATTRIBUTE *from, sr_arena *arena, sr_attribute *to) {
  size_t size = (size_t)from->ulValueLen * sizeof(uint64_t) / sizeof(CK_ULONG);
  uint64_t *numbers = sr_arena_take(arena, size);
  if (numbers == NULL) return sr_refuse(CKR_HOST_MEMORY, "out of memory");
  for (size_t i = 0; i < size / sizeof *numbers; i++) {
    memcpy(&numbers[i], (const uint8_t *)from->pValue + i * sizeof(CK_ULONG), sizeof(CK_ULONG));
    if (numbers[i] == CK_UNAVAILABLE_INFORMATION) numbers[i] = UINT64_MAX;
  }
  to->value = (sr_bytes){(const uint8_t *)numbers, size < MAX_VALUE ? size : MAX_VALUE, true};
  return CKR_OK;
}

static CK_RV read_list(const CK_ATTRIBUTE *from, CK_ULONG count, sr_arena *arena, bool copy, bool may_nest,
                       const sr_attribute **items);

static CK_RV read_value(const CK_ATTRIBUTE *from, sr_arena *arena, bool copy, sr_attribute *to) {
  if (from->ulValueLen > MAX_VALUE)
    return sr_refuse(CKR_ATTRIBUTE_VALUE_INVALID, "attribute 0x%lx is longer than %d bytes", from->type, MAX_VALUE);
  if (from->pValue == NULL && from->ulValueLen > 0)
    return sr_refuse(CKR_ATTRIBUTE_VALUE_INVALID, "attribute 0x%lx: pValue is NULL and ulValueLen is not 0",
                     from->type);
  if (needs_conversion(from->type) && from->ulValueLen > 0) return read_numbers(from, arena, to);
  to->value = (sr_bytes){from->pValue, from->ulValueLen, true};
  if (!copy || from->ulValueLen == 0) return CKR_OK;
  uint8_t *memory = sr_arena_take(arena, from->ulValueLen);
  if (memory == NULL) return sr_refuse(CKR_HOST_MEMORY, "out of memory");
  memcpy(memory, from->pValue, from->ulValueLen);
  to->value.data = memory;
  return CKR_OK;
}

static CK_RV read_nested(const CK_ATTRIBUTE *from, sr_arena *arena, bool copy, sr_attribute *to) {
  if (from->ulValueLen % sizeof(CK_ATTRIBUTE) != 0 || (from->pValue == NULL && from->ulValueLen > 0))
    return sr_refuse(CKR_ATTRIBUTE_VALUE_INVALID, "attribute 0x%lx is not an array of CK_ATTRIBUTE", from->type);
  CK_ULONG count = from->ulValueLen / sizeof(CK_ATTRIBUTE);
  if (count > MAX_NESTED)
    return sr_refuse(CKR_ATTRIBUTE_VALUE_INVALID, "attribute 0x%lx has more than %d parts", from->type, MAX_NESTED);
  to->nested.count = count;
  to->nested.present = true;
  return read_list(from->pValue, count, arena, copy, false, &to->nested.items);
}

static CK_RV read_list(const CK_ATTRIBUTE *from, CK_ULONG count, sr_arena *arena, bool copy, bool may_nest,
                       const sr_attribute **items) {
  sr_attribute *list = sr_arena_take(arena, (count + 1) * sizeof *list);
  if (list == NULL) return sr_refuse(CKR_HOST_MEMORY, "out of memory");
  CK_RV rv = CKR_OK;
  for (CK_ULONG i = 0; i < count && rv == CKR_OK; i++) {
    list[i].type = from[i].type;
    if (!is_template(from[i].type)) rv = read_value(&from[i], arena, copy, &list[i]);
    else if (may_nest) rv = read_nested(&from[i], arena, copy, &list[i]);
    else rv = sr_refuse(CKR_ATTRIBUTE_VALUE_INVALID, "templates can be nested only once");
  }
  *items = list;
  return rv;
}

static CK_RV check(const CK_ATTRIBUTE *from, CK_ULONG count) {
  if (from == NULL && count > 0) return sr_refuse(CKR_ARGUMENTS_BAD, "the template is NULL and its count is not 0");
  if (count > MAX_ATTRIBUTES)
    return sr_refuse(CKR_TEMPLATE_INCONSISTENT, "a template has at most %d attributes", MAX_ATTRIBUTES);
  return CKR_OK;
}

CK_RV sr_template_read(const CK_ATTRIBUTE *from, CK_ULONG count, sr_arena *arena, const sr_attribute **items) {
  CK_RV rv = check(from, count);
  return rv == CKR_OK ? read_list(from, count, arena, false, true, items) : rv;
}

CK_RV sr_template_copy(const CK_ATTRIBUTE *from, CK_ULONG count, sr_arena *arena, const sr_attribute **items) {
  CK_RV rv = check(from, count);
  return rv == CKR_OK ? read_list(from, count, arena, true, true, items) : rv;
}

static bool has_attribute(const CK_ATTRIBUTE *from, CK_ULONG count, CK_ATTRIBUTE_TYPE type) {
  for (CK_ULONG i = 0; i < count; i++)
    if (from[i].type == type) return true;
  return false;
}

CK_RV sr_template_read_new(const struct sr_cluster_config *config, const CK_ATTRIBUTE *from, sr_arena *arena,
                           const sr_attribute **items, size_t *count) {
  static CK_BBOOL yes = CK_TRUE;
  CK_RV rv = check(from, *count);
  // A template with MAX_ATTRIBUTES has at least one attribute twice, so the HSM refuses it anyway.
  if (rv != CKR_OK || !config->default_key_uses || *count == MAX_ATTRIBUTES ||
      has_attribute(from, *count, CKA_SR_DEFAULT_USES))
    return rv == CKR_OK ? read_list(from, *count, arena, false, true, items) : rv;
  CK_ATTRIBUTE longer[MAX_ATTRIBUTES];
  if (*count > 0) memcpy(longer, from, *count * sizeof *from);
  longer[(*count)++] = (CK_ATTRIBUTE){CKA_SR_DEFAULT_USES, &yes, sizeof yes};
  return read_list(longer, *count, arena, false, true, items);
}

// The rules of C_GetAttributeValue (PKCS#11, section 5.7.5): without a buffer, return only the length. If the value
// fits, return it. Otherwise return "unavailable".
static CK_RV fill_value(CK_ATTRIBUTE *to, const sr_bytes *value) {
  size_t numbers = needs_conversion(to->type) ? value->size / sizeof(uint64_t) : 0;
  size_t size = numbers > 0 ? numbers * sizeof(CK_ULONG) : value->size;
  if (to->pValue == NULL) {
    to->ulValueLen = size;
    return CKR_OK;
  }
  if (to->ulValueLen < size) {
    to->ulValueLen = CK_UNAVAILABLE_INFORMATION;
    return sr_refuse(CKR_BUFFER_TOO_SMALL, "attribute 0x%lx needs %zu bytes", to->type, size);
  }
  for (size_t i = 0; i < numbers; i++)
    memcpy((uint8_t *)to->pValue + i * sizeof(CK_ULONG), value->data + i * sizeof(uint64_t), sizeof(CK_ULONG));
  if (numbers == 0 && size > 0) memcpy(to->pValue, value->data, size);
  to->ulValueLen = size;
  return CKR_OK;
}

// For an array of attributes, each element of the caller's array has its own buffer.
static CK_RV fill_nested(CK_ATTRIBUTE *to, const sr_attribute *items, size_t count) {
  CK_ULONG size = count * sizeof(CK_ATTRIBUTE);
  if (to->pValue == NULL) {
    to->ulValueLen = size;
    return CKR_OK;
  }
  if (to->ulValueLen < size) {
    to->ulValueLen = CK_UNAVAILABLE_INFORMATION;
    return sr_refuse(CKR_BUFFER_TOO_SMALL, "attribute 0x%lx needs %lu bytes", to->type, size);
  }
  CK_ATTRIBUTE *elements = to->pValue;
  CK_RV rv = CKR_OK;
  for (size_t i = 0; i < count; i++) {
    elements[i].type = items[i].type;
    CK_RV one = fill_value(&elements[i], &items[i].value);
    if (one != CKR_OK) rv = one;
  }
  to->ulValueLen = size;
  return rv;
}

CK_RV sr_template_fill(CK_ATTRIBUTE *to, CK_ULONG count, const sr_attribute_result *results, size_t result_count) {
  if (result_count != count) return sr_refuse(CKR_DEVICE_ERROR, "the HSM returned a wrong number of attributes");
  CK_RV rv = CKR_OK;
  for (CK_ULONG i = 0; i < count; i++) {
    if (results[i].type != to[i].type)
      return sr_refuse(CKR_DEVICE_ERROR, "the HSM returned other attributes than requested");
    CK_RV one = (CK_RV)results[i].rv;
    if (one != CKR_OK) to[i].ulValueLen = CK_UNAVAILABLE_INFORMATION;
    else if (results[i].nested.present) one = fill_nested(&to[i], results[i].nested.items, results[i].nested.count);
    else one = fill_value(&to[i], &results[i].value);
    // If several attributes fail, the standard allows any of their codes. A small buffer is the error that the caller
    // can correct.
    if (one != CKR_OK && rv != CKR_BUFFER_TOO_SMALL) {
      rv = one;
      if (one != CKR_BUFFER_TOO_SMALL) sr_refuse(one, "attribute 0x%lx can't be read", to[i].type);
    }
  }
  return rv;
}
