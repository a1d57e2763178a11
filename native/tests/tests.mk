# Seconds after which a test program counts as hung and is ended.
GUARD := $(if $(STRONGROOM_SOAK),3600,600)

# The tests take longer to build than to run. So their own code is hardly optimised, and gold links OpenSSL if it is installed.
TEST_CFLAGS := $(ALL_CFLAGS) $(if $(SAN),,-Og)
TEST_LIBRARIES := $(OPENSSL) $(if $(SAN),,$(if $(shell command -v $(MACHINE)-ld.gold),-fuse-ld=gold))

# Tests that need nothing but this folder. Each *_test.c is a program, linked with the library's objects, the mock HSM and
# the files of tests/ that are not tests themselves, which the tests share.
TEST_PROGRAMS := $(patsubst tests/%_test.c,$(OUT)/%_test,$(wildcard tests/*_test.c))
MOCK := $(patsubst tests/mock/%.c,$(OUT)/mock_%.o,$(wildcard tests/mock/*.c))
SHARED := $(patsubst tests/%.c,$(OUT)/shared_%.o,$(filter-out %_test.c,$(wildcard tests/*.c)))

$(OUT)/%_test: tests/%_test.c $(SHARED) $(MOCK) $(OBJECTS)
	$(CC) $(filter-out -fvisibility=hidden,$(TEST_CFLAGS)) -Itests -o $@ $< $(SHARED) $(MOCK) $(OBJECTS) $(TEST_LIBRARIES)

# This one loads the built library, as applications do.
$(OUT)/library_test: tests/library_test.c | $(OUT)
	$(CC) $(TEST_CFLAGS) -Itests -o $@ $< -ldl

$(OUT)/mock_%.o: tests/mock/%.c | $(OUT)
	$(CC) $(TEST_CFLAGS) -Itests -c -o $@ $<

$(OUT)/shared_%.o: tests/%.c | $(OUT)
	$(CC) $(TEST_CFLAGS) -Itests -c -o $@ $<

# Runs the inputs in fuzz/corpus again, without a fuzzer.
$(OUT)/fuzz/readers.h: pkcs11/base/protocol.g.h | $(OUT)
	mkdir -p $(OUT)/fuzz
	sed -n 's/^bool sr_read_\([a-z_0-9]*\)(.*/X(\1, SR_FUNCTION_\U\1)/p' $< > $@

$(OUT)/replay_%: fuzz/replay.c fuzz/%.c $(OUT)/fuzz/readers.h $(OBJECTS)
	$(CC) $(filter-out -fvisibility=hidden,$(TEST_CFLAGS)) -I$(OUT)/fuzz -o $@ fuzz/replay.c fuzz/$*.c $(OBJECTS) $(TEST_LIBRARIES)

# Programs that load the built library as applications do, each run beside a mock HSM (tests/hosts).
$(OUT)/with_mock $(OUT)/mock_process: $(OUT)/%: tests/hosts/%.c $(MOCK) $(OBJECTS)
	$(CC) $(filter-out -fvisibility=hidden,$(TEST_CFLAGS)) -Itests -o $@ $< $(MOCK) $(OBJECTS) $(TEST_LIBRARIES)

$(OUT)/ending: tests/hosts/ending.c tests/hosts/module.h | $(OUT)
	$(CC) $(TEST_CFLAGS) -Itests -o $@ $< -ldl -lpthread

$(OUT)/openssl_host: tests/hosts/openssl_host.c tests/hosts/module.h | $(OUT)
	$(CC) $(TEST_CFLAGS) -DOPENSSL_SUPPRESS_DEPRECATED -Itests -o $@ $< $(SHARED_OPENSSL) -lssl -lcrypto -ldl

$(OUT)/engine_host: tests/hosts/engine_host.c tests/known_keys.h | $(OUT)
	$(CC) $(TEST_CFLAGS) -DOPENSSL_SUPPRESS_DEPRECATED -Itests -o $@ $< $(SHARED_OPENSSL) -lcrypto -lpthread

# -MF: provider_host.d belongs to openssl-provider/host.c.
$(OUT)/provider_host: tests/hosts/provider_host.c tests/known_keys.h | $(OUT)
	$(CC) $(TEST_CFLAGS) -MF $@_program.d -Itests -o $@ $< $(SHARED_OPENSSL) -lcrypto -lpthread

HOST_OPENSSL := $(foreach name,libssl.so libcrypto.so,$(shell $(CC) -print-file-name=$(name)))
$(OUT)/other_openssl.so: tests/hosts/other_openssl.sh | $(OUT)
	$< $(CC) $@ $(HOST_OPENSSL)

HOST_PROGRAMS := $(OUT)/mock_process $(OUT)/with_mock $(OUT)/ending $(OUT)/openssl_host $(if $(ENGINE),$(OUT)/engine_host) $(OUT)/provider_host $(OUT)/other_openssl.so
IN_HOST := STRONGROOM_TEST_LIBRARY=$(LIBRARY) STRONGROOM_TEST_ENGINE=$(ENGINE) STRONGROOM_TEST_PROVIDERS=$(dir $(PROVIDER)) timeout $(GUARD) $(OUT)/with_mock

# Not beside another OpenSSL under the sanitizers: their libraries must be loaded first, and so must the other OpenSSL.
hosts: $(LIBRARY) $(ENGINE) $(PROVIDER) $(HOST_PROGRAMS)
	@failed=0; echo "== how applications end"; $(IN_HOST) $(OUT)/ending || failed=1; \
	$(if $(ENGINE),echo "== an application that uses the engine"; $(IN_HOST) $(OUT)/engine_host || failed=1;) \
	echo "== an application that uses the provider"; $(IN_HOST) $(OUT)/provider_host || failed=1; \
	echo "== in an application with an OpenSSL configuration of its own"; \
	for c in no_tls13 no_algorithms; do $(IN_HOST) env OPENSSL_CONF=tests/hosts/$$c.cnf $(OUT)/openssl_host || failed=1; done; \
	$(if $(SAN),,echo "== beside another OpenSSL"; $(IN_HOST) env LD_PRELOAD=$(OUT)/other_openssl.so $(OUT)/ending || failed=1;) exit $$failed

REPLAYS := $(OUT)/replay_frame $(OUT)/replay_json

# Each program has its own target, so that `make -j` runs them beside each other.
RUN_TESTS := $(TEST_PROGRAMS:$(OUT)/%=run-%)
$(RUN_TESTS): run-%: $(OUT)/% $(LIBRARY) $(ENGINE)
	@echo "== $<"; STRONGROOM_TEST_LIBRARY=$(LIBRARY) STRONGROOM_TEST_ENGINE=$(ENGINE) timeout $(GUARD) $<

RUN_REPLAYS := $(REPLAYS:$(OUT)/%=run-%)
$(RUN_REPLAYS): run-replay_%: $(OUT)/replay_%
	@echo "== $<"; timeout $(GUARD) $< fuzz/corpus/$*

layers:
	@allowed=; failed=0; for layer in $(LAYERS); do allowed="$$allowed$${allowed:+|}$$layer"; \
	  grep -n '#include ".*/' pkcs11/$$layer/* | grep -Ev "\"($$allowed)/" && failed=1; done; \
	echo "$$((1 - failed)) passed, $$failed failed"; exit $$failed

# No hosts under ThreadSanitizer: a forked child initialises its copy of a lock that was held at the fork, which is reported as
# an error.
test: layers $(if $(filter thread,$(SAN)),,hosts) $(RUN_TESTS) $(RUN_REPLAYS)

# Only memory that is definitely lost is an error. OpenSSL's tables, and what applications have not freed when they exit, are
# still reachable; the C library's memory of threads that still run is "possibly lost".
VALGRIND := env UNDER_VALGRIND=1 valgrind --quiet --error-exitcode=99 --leak-check=full --show-leak-kinds=definite,indirect --errors-for-leak-kinds=definite,indirect
# How applications end is tested under AddressSanitizer, which finds the same errors but uninitialised reads. Valgrind finds
# those in the other programs, so it runs this one only in the long form.
UNDER_VALGRIND := cbor json parameters sessions objects operations transport
valgrind: $(LIBRARY) $(ENGINE) $(PROVIDER) $(UNDER_VALGRIND:%=$(OUT)/%_test) $(HOST_PROGRAMS)
	@failed=0; for t in $(UNDER_VALGRIND:%=%_test); do echo "== $$t"; timeout $(GUARD) $(VALGRIND) $(OUT)/$$t || failed=1; done; \
	$(if $(STRONGROOM_SOAK),echo "== how applications end"; $(IN_HOST) $(VALGRIND) $(OUT)/ending || failed=1;) \
	$(if $(ENGINE),echo "== an application that uses the engine"; $(IN_HOST) $(VALGRIND) $(OUT)/engine_host || failed=1;) \
	echo "== an application that uses the provider"; $(IN_HOST) $(VALGRIND) $(OUT)/provider_host || failed=1; exit $$failed

# Against a running HSM, with DIR/env sourced.
LIVE := $(patsubst tests/live/%.c,$(OUT)/live_%.o,$(wildcard tests/live/*.c))
$(OUT)/live_%.o: tests/live/%.c | $(OUT)
	$(CC) $(TEST_CFLAGS) -Itests -c -o $@ $<

$(OUT)/live: $(LIVE)
	$(CC) $(SANITIZE) -o $@ $(LIVE) -ldl -lpthread

live: $(LIBRARY) $(OUT)/live
	$(OUT)/live

# Fuzzes the readers of replies and of JSON with libFuzzer (needs clang and llvm); see fuzz/check.sh. fuzz-keep adds the inputs
# that were found to the corpus if they reach code that no other input reaches.
fuzz: | $(OUT)
	fuzz/check.sh

fuzz-keep:
	for t in frame json; do build/fuzz/$$t -merge=1 fuzz/corpus/$$t build/fuzz/found/$$t || exit 1; done

# Builds what the targets above share and runs nothing. After it they can run beside each other.
tests: $(LIBRARY) $(ENGINE) $(PROVIDER) $(TEST_PROGRAMS) $(REPLAYS) $(HOST_PROGRAMS) $(OUT)/live

.PHONY: layers live fuzz fuzz-keep hosts valgrind tests $(RUN_TESTS) $(RUN_REPLAYS)
