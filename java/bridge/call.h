// One call from Java into a PKCS#11 library. Arguments are copied, because a call waits for the network and must not
// hold up the garbage collector. The copies are cleared at the end of the call.
#ifndef STRONGROOM_BRIDGE_CALL_H
#define STRONGROOM_BRIDGE_CALL_H

#include <jni.h>
#include <stdbool.h>
#include <stddef.h>

#include "strongroom_jce_library_Bridge.h"
#include "strongroom_vendor.h"

#define BRIDGE(type, name, ...)                                                                                       \
  JNIEXPORT type JNICALL Java_strongroom_jce_library_Bridge_##name(JNIEnv *env, jclass class __attribute__((unused)), \
                                                                   __VA_ARGS__)

// A loaded copy of the PKCS#11 library. Java has its address.
struct library {
  CK_FUNCTION_LIST *standard;
  SR_FUNCTION_LIST *vendor;
  CK_SLOT_ID slot;
};

struct call {
  JNIEnv *env;
  const struct library *library;
  struct block *blocks;
  bool out_of_memory;  // from then on, the functions below return NULL, and RUN does nothing
};

struct bytes {
  CK_BYTE *data;
  CK_ULONG size;
};

struct template {
  CK_ATTRIBUTE *attributes;
  CK_ULONG count;
};

// Calls a PKCS#11 function whose arguments were prepared before.
#define RUN(call, function, ...) \
  ((call).out_of_memory ? CKR_HOST_MEMORY : (call).library->standard->function(__VA_ARGS__))

struct call call_begin(JNIEnv *env, jlong library);
// Frees the call's memory, and throws a Refusal unless rv is CKR_OK.
void call_end(struct call *call, CK_RV rv);
// Like call_end. Returns the output as an array if rv is CKR_OK.
jbyteArray call_end_with(struct call *call, CK_RV rv, struct bytes output);
void throw_refusal(JNIEnv *env, CK_RV rv, const char *cause, size_t size);

// These return memory that belongs to the call.
void *call_memory(struct call *call, size_t size);
struct bytes call_bytes(struct call *call, jbyteArray array);  // followed by a zero byte; a null array has no data
struct template call_template(struct call *call, jlongArray types, jobjectArray values);
CK_MECHANISM call_mechanism(struct call *call, jobject mechanism);

jbyteArray new_bytes(JNIEnv *env, const void *data, size_t size);
bool mechanism_prepare(JNIEnv *env);

#endif
