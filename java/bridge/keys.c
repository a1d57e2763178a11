// Creating, finding, reading and destroying keys.
#include <string.h>

#include "call.h"

// The longest attribute that Java reads is the public key of ML-DSA-87.
enum { MAX_ATTRIBUTE = 4 << 10, MAX_WRAPPED_KEY = 32 << 10 };

static jlongArray end_with_handles(struct call *call, CK_RV rv, const CK_OBJECT_HANDLE *handles, CK_ULONG count) {
  JNIEnv *env = call->env;
  jlongArray array = rv == CKR_OK ? (*env)->NewLongArray(env, (jsize)count) : NULL;
  if (array != NULL) (*env)->SetLongArrayRegion(env, array, 0, (jsize)count, (const jlong *)handles);
  call_end(call, rv);
  return array;
}

BRIDGE(jlong, generate, jlong library, jlong session, jobject mechanism, jlongArray types, jobjectArray values) {
  struct call call = call_begin(env, library);
  CK_MECHANISM how = call_mechanism(&call, mechanism);
  struct template t = call_template(&call, types, values);
  CK_OBJECT_HANDLE key = 0;
  call_end(&call, RUN(call, C_GenerateKey, session, &how, t.attributes, t.count, &key));
  return (jlong)key;
}

BRIDGE(jlongArray, generatePair, jlong library, jlong session, jobject mechanism, jlongArray public_types,
       jobjectArray public_values, jlongArray private_types, jobjectArray private_values) {
  struct call call = call_begin(env, library);
  CK_MECHANISM how = call_mechanism(&call, mechanism);
  struct template public = call_template(&call, public_types, public_values);
  struct template private = call_template(&call, private_types, private_values);
  CK_OBJECT_HANDLE keys[2];
  CK_RV rv = RUN(call, C_GenerateKeyPair, session, &how, public.attributes, public.count, private.attributes,
                 private.count, &keys[0], &keys[1]);
  return end_with_handles(&call, rv, keys, 2);
}

BRIDGE(jlong, create, jlong library, jlong session, jlongArray types, jobjectArray values) {
  struct call call = call_begin(env, library);
  struct template t = call_template(&call, types, values);
  CK_OBJECT_HANDLE key = 0;
  call_end(&call, RUN(call, C_CreateObject, session, t.attributes, t.count, &key));
  return (jlong)key;
}

BRIDGE(jlong, copy, jlong library, jlong session, jlong original, jlongArray types, jobjectArray values) {
  struct call call = call_begin(env, library);
  struct template t = call_template(&call, types, values);
  CK_OBJECT_HANDLE key = 0;
  call_end(&call, RUN(call, C_CopyObject, session, original, t.attributes, t.count, &key));
  return (jlong)key;
}

BRIDGE(jlong, derive, jlong library, jlong session, jobject mechanism, jlong base, jlongArray types,
       jobjectArray values) {
  struct call call = call_begin(env, library);
  CK_MECHANISM how = call_mechanism(&call, mechanism);
  struct template t = call_template(&call, types, values);
  CK_OBJECT_HANDLE key = 0;
  call_end(&call, RUN(call, C_DeriveKey, session, &how, base, t.attributes, t.count, &key));
  return (jlong)key;
}

BRIDGE(jbyteArray, wrap, jlong library, jlong session, jobject mechanism, jlong wrapping, jlong key) {
  struct call call = call_begin(env, library);
  CK_MECHANISM how = call_mechanism(&call, mechanism);
  struct bytes out = {call_memory(&call, MAX_WRAPPED_KEY), MAX_WRAPPED_KEY};
  CK_RV rv = RUN(call, C_WrapKey, session, &how, wrapping, key, out.data, &out.size);
  return call_end_with(&call, rv, out);
}

BRIDGE(jlong, unwrap, jlong library, jlong session, jobject mechanism, jlong unwrapping, jbyteArray wrapped,
       jlongArray types, jobjectArray values) {
  struct call call = call_begin(env, library);
  CK_MECHANISM how = call_mechanism(&call, mechanism);
  struct bytes in = call_bytes(&call, wrapped);
  struct template t = call_template(&call, types, values);
  CK_OBJECT_HANDLE key = 0;
  call_end(&call, RUN(call, C_UnwrapKey, session, &how, unwrapping, in.data, in.size, t.attributes, t.count, &key));
  return (jlong)key;
}

BRIDGE(void, change, jlong library, jlong session, jlong key, jlongArray types, jobjectArray values) {
  struct call call = call_begin(env, library);
  struct template t = call_template(&call, types, values);
  call_end(&call, RUN(call, C_SetAttributeValue, session, key, t.attributes, t.count));
}

BRIDGE(void, destroy, jlong library, jlong session, jlong key) {
  struct call call = call_begin(env, library);
  call_end(&call, RUN(call, C_DestroyObject, session, key));
}

BRIDGE(jlongArray, find, jlong library, jlong session, jlongArray types, jobjectArray values) {
  struct call call = call_begin(env, library);
  struct template t = call_template(&call, types, values);
  CK_RV rv = RUN(call, C_FindObjectsInit, session, t.attributes, t.count);
  bool began = rv == CKR_OK;
  CK_OBJECT_HANDLE *found = NULL;
  CK_ULONG count = 0, room = 0, more = 1;
  while (rv == CKR_OK && more > 0) {
    if (count == room) {
      room = room * 4 + 64;
      CK_OBJECT_HANDLE *larger = call_memory(&call, room * sizeof *found);
      if (larger != NULL && count > 0) memcpy(larger, found, count * sizeof *found);
      found = larger;
    }
    rv = RUN(call, C_FindObjects, session, found + count, room - count, &more);
    if (rv == CKR_OK) count += more;
  }
  if (began) call.library->standard->C_FindObjectsFinal(session);
  return end_with_handles(&call, rv, found, count);
}

BRIDGE(void, read, jlong library, jlong session, jlong key, jlongArray types, jobjectArray values) {
  struct call call = call_begin(env, library);
  struct template t = call_template(&call, types, values);
  for (CK_ULONG i = 0; t.attributes != NULL && i < t.count; i++)
    t.attributes[i] = (CK_ATTRIBUTE){t.attributes[i].type, call_memory(&call, MAX_ATTRIBUTE), MAX_ATTRIBUTE};
  CK_RV rv = RUN(call, C_GetAttributeValue, session, key, t.attributes, t.count);
  if (rv == CKR_ATTRIBUTE_TYPE_INVALID || rv == CKR_ATTRIBUTE_SENSITIVE) rv = CKR_OK;
  for (CK_ULONG i = 0; rv == CKR_OK && i < t.count && !(*env)->ExceptionCheck(env); i++) {
    if (t.attributes[i].ulValueLen == CK_UNAVAILABLE_INFORMATION) continue;
    jbyteArray value = new_bytes(env, t.attributes[i].pValue, t.attributes[i].ulValueLen);
    if (value == NULL) break;
    (*env)->SetObjectArrayElement(env, values, (jsize)i, value);
    (*env)->DeleteLocalRef(env, value);
  }
  call_end(&call, rv);
}
