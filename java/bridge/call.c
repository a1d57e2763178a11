#include "call.h"

#include <stdint.h>
#include <stdlib.h>
#include <string.h>

_Static_assert(sizeof(CK_ULONG) == sizeof(jlong), "Java passes CK_ULONG as long");

struct block {
  struct block *next;
  size_t size;
  max_align_t data[];
};

JNIEXPORT jint JNICALL JNI_OnLoad(JavaVM *machine, void *reserved) {
  (void)reserved;
  JNIEnv *env;
  if ((*machine)->GetEnv(machine, (void **)&env, JNI_VERSION_1_8) != JNI_OK) return JNI_ERR;
  return mechanism_prepare(env) ? JNI_VERSION_1_8 : JNI_ERR;
}

struct call call_begin(JNIEnv *env, jlong library) {
  return (struct call){.env = env, .library = (const struct library *)(intptr_t)library};
}

void *call_memory(struct call *call, size_t size) {
  struct block *block = call->out_of_memory ? NULL : malloc(sizeof *block + size);
  call->out_of_memory = block == NULL;
  if (block == NULL) return NULL;
  block->next = call->blocks;
  block->size = size;
  call->blocks = block;
  return block->data;
}

struct bytes call_bytes(struct call *call, jbyteArray array) {
  JNIEnv *env = call->env;
  if (array == NULL) return (struct bytes){0};
  jsize size = (*env)->GetArrayLength(env, array);
  CK_BYTE *data = call_memory(call, (size_t)size + 1);
  if (data == NULL) return (struct bytes){0};
  (*env)->GetByteArrayRegion(env, array, 0, size, (jbyte *)data);
  data[size] = 0;
  return (struct bytes){data, (CK_ULONG)size};
}

struct template call_template(struct call *call, jlongArray types, jobjectArray values) {
  JNIEnv *env = call->env;
  jsize count = (*env)->GetArrayLength(env, types);
  CK_ATTRIBUTE *attributes = call_memory(call, (size_t)count * sizeof *attributes);
  for (jsize i = 0; attributes != NULL && i < count; i++) {
    jlong type;
    (*env)->GetLongArrayRegion(env, types, i, 1, &type);
    jbyteArray array = (*env)->GetObjectArrayElement(env, values, i);
    struct bytes value = call_bytes(call, array);
    (*env)->DeleteLocalRef(env, array);
    attributes[i] = (CK_ATTRIBUTE){(CK_ULONG)type, value.data, value.size};
  }
  return (struct template){attributes, (CK_ULONG)count};
}

jbyteArray new_bytes(JNIEnv *env, const void *data, size_t size) {
  jbyteArray array = (*env)->NewByteArray(env, (jsize)size);
  if (array != NULL) (*env)->SetByteArrayRegion(env, array, 0, (jsize)size, data);
  return array;
}

void throw_refusal(JNIEnv *env, CK_RV rv, const char *cause, size_t size) {
  if ((*env)->ExceptionCheck(env)) return;
  jclass class = (*env)->FindClass(env, "strongroom/jce/library/Refusal");
  jmethodID constructor = class != NULL ? (*env)->GetMethodID(env, class, "<init>", "(J[B)V") : NULL;
  jbyteArray text = constructor != NULL ? new_bytes(env, cause, size) : NULL;
  jobject refusal = text != NULL ? (*env)->NewObject(env, class, constructor, (jlong)rv, text) : NULL;
  if (refusal != NULL) (*env)->Throw(env, refusal);
}

void call_end(struct call *call, CK_RV rv) {
  while (call->blocks != NULL) {
    struct block *block = call->blocks;
    call->blocks = block->next;
    explicit_bzero(block->data, block->size);
    free(block);
  }
  if (rv == CKR_OK) return;
  char cause[1024] = "out of memory";
  CK_ULONG size = call->out_of_memory ? strlen(cause) : sizeof cause;
  if (!call->out_of_memory && call->library->vendor->SR_LastCause((CK_UTF8CHAR_PTR)cause, &size) != CKR_OK) size = 0;
  throw_refusal(call->env, rv, cause, size);
}

jbyteArray call_end_with(struct call *call, CK_RV rv, struct bytes output) {
  jbyteArray array = rv == CKR_OK ? new_bytes(call->env, output.data, output.size) : NULL;
  call_end(call, rv);
  return array;
}
