// Turns a Mechanism of Java into the structures of PKCS#11. Mechanism.java says what each shape has in its fields.
#include <string.h>

#include "call.h"
#include "strongroom_jce_library_Mechanism.h"

#define SHAPE(name) strongroom_jce_library_Mechanism_##name

// Written once, when the bridge is loaded.
static struct { jfieldID type, shape, function, mgf, size, first, second; } fields;

bool mechanism_prepare(JNIEnv *env) {
  jclass class = (*env)->FindClass(env, "strongroom/jce/library/Mechanism");
#define FIELD(name, signature) ((fields.name = (*env)->GetFieldID(env, class, #name, signature)) != NULL)
  return class != NULL && FIELD(type, "J") && FIELD(shape, "I") && FIELD(function, "J") && FIELD(mgf, "J") &&
         FIELD(size, "J") && FIELD(first, "[B") && FIELD(second, "[B");
}

static struct bytes keep(struct call *call, const void *value, size_t size) {
  CK_BYTE *kept = call_memory(call, size);
  if (kept != NULL) memcpy(kept, value, size);
  return (struct bytes){kept, size};
}

#define KEEP(type, ...) keep(call, &(type){__VA_ARGS__}, sizeof(type))

static struct bytes counter_block(struct call *call, struct bytes block) {
  CK_AES_CTR_PARAMS parameter = {.ulCounterBits = 128};
  if (block.size == sizeof parameter.cb) memcpy(parameter.cb, block.data, block.size);
  return keep(call, &parameter, sizeof parameter);
}

static struct bytes counter_kdf(struct call *call, CK_ULONG function, CK_ULONG width, struct bytes prefix,
                                struct bytes suffix) {
  CK_PRF_DATA_PARAM parts[3];
  CK_ULONG count = 0;
  struct bytes counter = KEEP(CK_SP800_108_COUNTER_FORMAT, .ulWidthInBits = width);
  if (prefix.size > 0) parts[count++] = (CK_PRF_DATA_PARAM){CK_SP800_108_BYTE_ARRAY, prefix.data, prefix.size};
  parts[count++] = (CK_PRF_DATA_PARAM){CK_SP800_108_ITERATION_VARIABLE, counter.data, counter.size};
  if (suffix.size > 0) parts[count++] = (CK_PRF_DATA_PARAM){CK_SP800_108_BYTE_ARRAY, suffix.data, suffix.size};
  void *kept = keep(call, parts, count * sizeof parts[0]).data;
  return KEEP(CK_SP800_108_KDF_PARAMS, .prfType = function, .ulNumberOfDataParams = count, .pDataParams = kept);
}

static struct bytes parameter_of(struct call *call, jobject mechanism) {
  JNIEnv *env = call->env;
  jint shape = (*env)->GetIntField(env, mechanism, fields.shape);
  if (shape == SHAPE(NONE)) return (struct bytes){0};
  CK_ULONG function = (CK_ULONG)(*env)->GetLongField(env, mechanism, fields.function);
  CK_ULONG mgf = (CK_ULONG)(*env)->GetLongField(env, mechanism, fields.mgf);
  CK_ULONG size = (CK_ULONG)(*env)->GetLongField(env, mechanism, fields.size);
  struct bytes first = call_bytes(call, (*env)->GetObjectField(env, mechanism, fields.first));
  struct bytes second = call_bytes(call, (*env)->GetObjectField(env, mechanism, fields.second));
  switch (shape) {
    case SHAPE(COUNTER):
      return counter_block(call, first);
    case SHAPE(GCM):
      return KEEP(CK_GCM_PARAMS, first.data, first.size, first.size * 8, second.data, second.size, size);
    case SHAPE(PSS):
      return KEEP(CK_RSA_PKCS_PSS_PARAMS, function, mgf, size);
    case SHAPE(OAEP):
      return KEEP(CK_RSA_PKCS_OAEP_PARAMS, function, mgf, CKZ_DATA_SPECIFIED, first.data, first.size);
    case SHAPE(RSA_AES): {
      void *oaep = KEEP(CK_RSA_PKCS_OAEP_PARAMS, function, mgf, CKZ_DATA_SPECIFIED, first.data, first.size).data;
      return KEEP(CK_RSA_AES_KEY_WRAP_PARAMS, size, oaep);
    }
    case SHAPE(ECDH):
      return KEEP(CK_ECDH1_DERIVE_PARAMS, function, second.size, second.data, first.size, first.data);
    case SHAPE(PREHASH):
      return KEEP(CK_EDDSA_PARAMS, .phFlag = CK_TRUE);
    case SHAPE(COUNTER_KDF):
      return counter_kdf(call, function, size, first, second);
    default:
      return first;  // IV
  }
}

CK_MECHANISM call_mechanism(struct call *call, jobject mechanism) {
  struct bytes parameter = parameter_of(call, mechanism);
  CK_ULONG type = (CK_ULONG)(*call->env)->GetLongField(call->env, mechanism, fields.type);
  return (CK_MECHANISM){type, parameter.data, parameter.size};
}
