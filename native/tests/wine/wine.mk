# The library's tests as Windows programs, except for those about fork, ELF symbols, Unix sockets, Unix permissions, look-ups and /proc.
LINUX_ONLY := $(patsubst %,tests/%_test.c,batches follow fork library local log lookup stress)
WINE_TESTS := $(patsubst %.c,$(OUT)/%.exe,$(filter-out $(LINUX_ONLY),$(wildcard tests/*_test.c tests/wine/*_test.c)))
WINE_SHARED := $(patsubst %.c,$(OUT)/%.o,$(filter-out %_test.c,$(wildcard tests/*.c tests/wine/*.c)) tests/mock/reset.c)

$(OUT)/tests/%.o: tests/%.c
	@mkdir -p $(@D)
	$(CC) $(ALL_CFLAGS) -O0 -Itests -Itests/wine -include tests/wine/posix.h -c -o $@ $<

$(WINE_TESTS): %.exe: %.o $(WINE_SHARED) $(CORE) $(OUT)/pkcs11/base/default_config.o
	$(CC) -s -Wl,--stack,8388608 -o $@ $^ $(LIBRARIES)

$(OUT)/live.exe: $(patsubst %.c,$(OUT)/%.o,$(wildcard tests/live/*.c) tests/wine/posix.c)
	$(CC) -s -Wl,--stack,8388608 -o $@ $^ $(LIBRARIES)

tests: $(WINE_TESTS) $(OUT)/live.exe
-include $(wildcard $(OUT)/tests/*.d $(OUT)/tests/*/*.d)
