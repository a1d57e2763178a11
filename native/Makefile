# make            build/libstrongroom_pkcs11.so, build/provider/cloudhsm.so, the OpenSSL provider, and
#                 build/cloudhsm.so, the OpenSSL engine, if OpenSSL has engines
# make test       its tests against mock servers; with STRONGROOM_SYSTEM_TESTS=1 also those that need real time
# make live       its tests against the HSM that $STRONGROOM_PKCS11_CONFIG names
# make SAN=address,undefined test (or thread)   the same under sanitizers, in build/SAN
# make CC=aarch64-linux-gnu-gcc OPENSSL_ROOT=FOLDER OUT=FOLDER   for another processor or OpenSSL
#                 OPENSSL_ROOT has an unpacked libssl-dev, or the folders include and lib
# make valgrind   those of them that run under valgrind in a minute
# make -f windows.mk   the DLLs for Windows
CC ?= gcc
SAN ?=
OUT := build$(if $(SAN),/$(SAN))
CFLAGS ?= -O2 -g
MACHINE := $(shell $(CC) -dumpmachine)
OBJCOPY := $(shell $(CC) -print-prog-name=objcopy)
OPENSSL_HEADERS := $(if $(OPENSSL_ROOT),-isystem "$(OPENSSL_ROOT)/usr/include" -isystem "$(OPENSSL_ROOT)/usr/include/$(MACHINE)")
OPENSSL_FOLDER := $(if $(OPENSSL_ROOT),$(OPENSSL_ROOT)/usr/lib/$(MACHINE)/,$(dir $(shell $(CC) -print-file-name=libcrypto.a)))
ifneq ($(and $(OPENSSL_ROOT),$(wildcard $(OPENSSL_ROOT)/include/openssl)),)
OPENSSL_HEADERS := -isystem "$(OPENSSL_ROOT)/include"
OPENSSL_FOLDER := $(abspath $(OPENSSL_ROOT))/lib/
# conda-forge's OpenSSL 4 has no static libraries.
ifeq ($(wildcard $(OPENSSL_FOLDER)libcrypto.a),)
SHARED_OPENSSL := -L"$(OPENSSL_FOLDER)" -Wl,-rpath,"$(OPENSSL_FOLDER)" -lssl -lcrypto
endif
endif
include version.mk warnings.mk
# char is signed on x86-64 and unsigned on ARM. With -fsigned-char, the sanitizers and the fuzzer check the code that runs on both.
STRICT := -std=c11 -D_GNU_SOURCE -Wall -Wextra $(WERROR) -Wshadow -Wstrict-prototypes -fvisibility=hidden -fPIC \
  -fsigned-char -fstack-protector-strong -fno-plt -MMD -MP
SANITIZE := $(if $(SAN),-fsanitize=$(SAN) -fno-sanitize-recover=all -fno-omit-frame-pointer -O1)
# The library is the same whatever folder it is built in.
ALL_CFLAGS := $(STRICT) -ffile-prefix-map="$(CURDIR)"=/strongroom/native $(CFLAGS) $(SANITIZE) -Iinclude -Ipkcs11 $(OPENSSL_HEADERS) $(VERSION_FLAGS)

# The layers of the library. Each includes only headers of its own and of those before it; `make layers` checks this.
LAYERS := base transport cluster session api
SOURCES := $(wildcard $(LAYERS:%=pkcs11/%/*.c))
OBJECTS := $(SOURCES:%.c=$(OUT)/%.o) $(OUT)/linux.o
LIBRARY := $(OUT)/libstrongroom_pkcs11.so

# OpenSSL is linked statically and hidden. --exclude-libs removes its symbols from the exports, and -Bsymbolic binds the
# library's calls to its own functions. So the library never uses the application's OpenSSL or another PKCS#11 module.
# nodelete: OpenSSL registers destructors for thread-local data. After dlclose, these would jump to unmapped memory.
LINK := -shared -Wl,--version-script=pkcs11/exports.map -Wl,--exclude-libs,ALL -Wl,-Bsymbolic -Wl,-z,nodelete \
  -Wl,-z,relro,-z,now -Wl,--gc-sections $(if $(SAN),,-Wl,-z,defs)

# libcrypto.a may need further libraries, which the file libcrypto.pc next to it lists. Debian 13's needs zlib and zstd, and
# Ubuntu 26.04's also -l:libjitterentropy.a. All are linked statically, except the parts of glibc.
OPENSSL_NEEDS := $(shell sed -n 's/^Libs.private://p' "$(OPENSSL_FOLDER)pkgconfig/libcrypto.pc" 2>/dev/null)
GLIBC := $(filter -lm -lrt,$(OPENSSL_NEEDS)) -ldl -lpthread
as_archive = $(if $(filter -l:%,$1),$1,$(patsubst -l%,-l:lib%.a,$1))
ARCHIVES := $(if $(SHARED_OPENSSL),,-L"$(OPENSSL_FOLDER)" -l:libssl.a -l:libcrypto.a $(foreach entry,$(filter-out $(GLIBC) -pthread,$(OPENSSL_NEEDS)),$(call as_archive,$(entry))))
OPENSSL := $(ARCHIVES) $(SHARED_OPENSSL) $(GLIBC)

# The engine is linked to the host's libcrypto, which has the same symbol names as the copy inside the core. So the core
# is first linked into one object in which all names are local, except those that the engine calls.
# OpenSSL 4 has no engines, so ENGINE is empty there.
ENGINE := $(if $(shell $(CC) $(OPENSSL_HEADERS) -dM -E -include openssl/opensslconf.h - </dev/null | grep -w OPENSSL_NO_ENGINE),,$(OUT)/cloudhsm.so)
KEYS_OBJECTS := $(patsubst openssl-keys/%.c,$(OUT)/keys_%.o,$(wildcard openssl-keys/*.c))
ENGINE_OBJECTS := $(patsubst openssl-engine/%.c,$(OUT)/engine_%.o,$(wildcard openssl-engine/*.c)) $(KEYS_OBJECTS)
CORE_NAMES := C_* sr_text_* sr_log sr_refuse sr_last_cause sr_rv_name sr_pbkdf2 sr_preload

# The provider is linked to no libcrypto but the core's: it finds the host's when it is loaded (openssl-provider/host.h). So one
# module is right for every OpenSSL from 3.0.
PROVIDER := $(OUT)/provider/cloudhsm.so
PROVIDER_OBJECTS := $(patsubst openssl-provider/%.c,$(OUT)/provider_%.o,$(wildcard openssl-provider/*.c)) $(KEYS_OBJECTS)

all: $(LIBRARY) $(ENGINE) $(PROVIDER)

$(OBJECTS) $(ENGINE_OBJECTS) $(PROVIDER_OBJECTS): ../VERSION

# Objects that were compiled without -Werror can hide warnings. So compiling one removes the file `checked`, and the next
# build with -Werror compiles all of them again. Builds without -Werror accept the objects of both kinds.
COMPILE := $(if $(WERROR),,rm -f $(OUT)/checked && )$(CC) $(ALL_CFLAGS)
$(OBJECTS) $(ENGINE_OBJECTS) $(PROVIDER_OBJECTS): $(if $(WERROR),$(OUT)/checked)

$(OUT)/checked: | $(OUT)
	touch $@

include glibc/glibc.mk

$(LIBRARY): $(OBJECTS) $(if $(SAN),,$(OLD_GLIBC)) pkcs11/exports.map
	$(CC) $(SANITIZE) $(LINK) -o $@ $(OBJECTS) $(ARCHIVES) $(LINK_OLD_GLIBC) $(SHARED_OPENSSL) $(GLIBC)

$(OUT)/core.o: $(filter-out $(OUT)/pkcs11/base/default_config.o,$(OBJECTS))
	$(CC) -r -nostdlib -o $@ $^ $(ARCHIVES)
	$(OBJCOPY) --wildcard $(CORE_NAMES:%=--keep-global-symbol='%') $@

$(OUT)/cloudhsm.so: $(ENGINE_OBJECTS) $(OUT)/core.o $(if $(SAN),,$(OLD_GLIBC)) openssl-engine/exports.map
	$(CC) $(SANITIZE) $(subst pkcs11/exports.map,openssl-engine/exports.map,$(LINK)) -o $@ $(ENGINE_OBJECTS) $(OUT)/core.o $(LINK_OLD_GLIBC) $(SHARED_OPENSSL) -L"$(OPENSSL_FOLDER)" -lcrypto $(GLIBC)

$(PROVIDER): $(PROVIDER_OBJECTS) $(OUT)/core.o $(if $(SAN),,$(OLD_GLIBC)) openssl-provider/exports.map
	mkdir -p $(@D)
	$(CC) $(SANITIZE) $(subst pkcs11/exports.map,openssl-provider/exports.map,$(LINK)) -o $@ $(PROVIDER_OBJECTS) $(OUT)/core.o $(LINK_OLD_GLIBC) $(SHARED_OPENSSL) $(GLIBC)

$(OUT)/keys_%.o: openssl-keys/%.c | $(OUT)
	$(COMPILE) -Iopenssl-keys -c -o $@ $<

$(OUT)/engine_%.o: openssl-engine/%.c | $(OUT)
	$(COMPILE) -DOPENSSL_SUPPRESS_DEPRECATED -Iopenssl-keys -Iopenssl-engine -c -o $@ $<

$(OUT)/provider_%.o: openssl-provider/%.c openssl-provider/host.h | $(OUT)
	$(COMPILE) -Iopenssl-keys -Iopenssl-provider -c -o $@ $<

$(OUT)/pkcs11/%.o: pkcs11/%.c
	@mkdir -p $(@D)
	$(COMPILE) -c -o $@ $<

$(OUT)/%.o: system/%.c | $(OUT)
	$(COMPILE) -c -o $@ $<

$(OUT):
	mkdir -p $@

include tests/tests.mk

clean:
	rm -rf build

.DELETE_ON_ERROR:
.PHONY: all clean test
-include $(wildcard $(OUT)/*.d $(OUT)/pkcs11/*/*.d)
