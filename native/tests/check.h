// A small test framework. RUN runs a test case. CHECK reports a condition that is false and continues. CHECK_END prints
// the totals, which ./test adds up.
#ifndef STRONGROOM_CHECK_H
#define STRONGROOM_CHECK_H

#include <stdatomic.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

// ThreadSanitizer reports an error when a forked child initialises its copy of a lock that was held during the fork.
#if !defined(_WIN32) && !defined(__SANITIZE_THREAD__)
#define CAN_FORK
#include <sys/wait.h>
#endif

// Common, so that all files of a test program share them.
__attribute__((common)) _Atomic unsigned check_failed_here, check_tests_passed, check_tests_failed;

#define CHECK(condition)                                                            \
  do {                                                                              \
    if (!(condition)) {                                                             \
      fprintf(stderr, "    %s:%d: not true: %s\n", __FILE__, __LINE__, #condition); \
      atomic_fetch_add(&check_failed_here, 1);                                      \
    }                                                                               \
  } while (0)

#define CHECK_EQUAL(actual, expected)                                                                        \
  do {                                                                                                       \
    uintmax_t check_a = (uintmax_t)(actual), check_e = (uintmax_t)(expected);                                \
    if (check_a != check_e) {                                                                                \
      fprintf(stderr, "    %s:%d: %s is 0x%jx, not 0x%jx\n", __FILE__, __LINE__, #actual, check_a, check_e); \
      atomic_fetch_add(&check_failed_here, 1);                                                               \
    }                                                                                                        \
  } while (0)

#define RUN(test)                                                               \
  do {                                                                          \
    atomic_store(&check_failed_here, 0);                                        \
    test();                                                                     \
    int check_bad = atomic_load(&check_failed_here) != 0;                       \
    printf("%s %s\n", check_bad ? "FAILED" : "passed", #test);                  \
    fflush(stdout);                                                             \
    atomic_fetch_add(check_bad ? &check_tests_failed : &check_tests_passed, 1); \
  } while (0)

// For a test that relies on one of the library's time limits, such as the one after which it leaves a silent HSM. A very
// busy machine can exceed these limits, so only the system tests run it.
#define RUN_IN_REAL_TIME(test)                                            \
  do {                                                                    \
    if (getenv("STRONGROOM_SYSTEM_TESTS") != NULL)                        \
      RUN(test);                                                          \
    else                                                                  \
      printf("left to ./test system: %s needs real time\n", #test);       \
  } while (0)

#define CHECK_END()                                                                                      \
  (printf("%u passed, %u failed\n", atomic_load(&check_tests_passed), atomic_load(&check_tests_failed)), \
   atomic_load(&check_tests_failed) == 0 ? EXIT_SUCCESS : EXIT_FAILURE)

#endif
