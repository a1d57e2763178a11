# The key storage provider and its tools. ../windows.mk includes this file.
KSP := $(patsubst %.c,$(OUT)/%.o,$(sort $(wildcard ksp/*.c)))
KSP_TOOLS := $(OUT)/register-ksp.exe $(OUT)/set_cloudhsm_credentials.exe
KSP_TESTS := $(patsubst %.c,$(OUT)/%.o,$(wildcard ksp/tests/*_test.c) ksp/tests/main.c)

all: $(OUT)/cloudhsm_ksp.dll $(KSP_TOOLS)

$(KSP): ../VERSION

$(OUT)/cloudhsm_ksp.dll: $(CORE) $(KSP) ksp/exports.def
	$(CC) $(DLL) -o $@ $^ $(LIBRARIES)

$(KSP_TOOLS): $(OUT)/%.exe: $(OUT)/ksp/tools/%.o
	$(CC) -s -municode -o $@ $^ $(LIBRARIES)

$(OUT)/ksp/%.o: ksp/%.c
	@mkdir -p $(@D)
	$(CC) $(ALL_CFLAGS) -DWIN32_LEAN_AND_MEAN -c -o $@ $<

# For tests/system/windows/ksp.sh.
ksp-tests: all $(OUT)/ksp/ncrypt.dll $(OUT)/ksp/table_test.exe $(OUT)/ksp/register_test.exe

$(OUT)/ksp/ncrypt.dll: $(OUT)/ksp/tests/ncrypt.o $(OUT)/cloudhsm_ksp.dll
	$(CC) $(DLL) -o $@ $^ $(LIBRARIES)

$(OUT)/ksp/table_test.exe: $(KSP_TESTS) $(OUT)/cloudhsm_ksp.dll $(OUT)/cloudhsm_pkcs11.dll
	$(CC) -o $@ $^ $(LIBRARIES)

$(OUT)/ksp/register_test.exe: $(OUT)/ksp/tools/register-ksp.o $(OUT)/ksp/tests/registration.o
	$(CC) -municode -o $@ $^ $(LIBRARIES)

-include $(wildcard $(OUT)/ksp/*.d $(OUT)/ksp/*/*.d)
.PHONY: ksp-tests
