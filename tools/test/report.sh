# Counts the tests in a suite's output, and prints the results. Sourced by ./test.

passed=0 failed=0 skipped=0 unchanged=0 without_time=()

# Prints the numbers of passed, failed and skipped tests. It adds up xunit's summaries and the lines `N passed, N failed`. A suite that
# prints neither is one test. Exit code 77 says that the suite can't run on this machine.
count_tests() { # LOG EXIT-CODE
    sed -E 's/\x1b\[[0-9;]*m//g' "$1" | awk -v code="$2" '
        /Total: [0-9]+, Errors: [0-9]+, Failed: [0-9]+/ {
            gsub(",", "")
            for (i = 1; i < NF; i++) value[$i] = $(i + 1)
            passed += value["Total:"] - value["Failed:"] - value["Skipped:"] - value["Run:"]
            failed += value["Errors:"] + value["Failed:"]
            skipped += value["Skipped:"]
            counted = 1
        }
        /Total: 0$/ { counted = 1 }
        /^[0-9]+ passed, [0-9]+ failed$/ { passed += $1; failed += $3; counted = 1 }
        END {
            if (code == 77) skipped++
            else if (code != 0 && !failed) failed = 1
            else if (!counted) passed = 1
            else if (passed + failed + skipped == 0) failed = 1
            print passed + 0, failed + 0, skipped + 0
        }'
}

# A script goes on after a failed check, and later checks often fail only as a result. So the first failure explains most.
print_cause() { # LOG
    if grep -q '^== ' "$1" && grep -q '^FAIL ' "$1"; then
        echo "the lines before the first failure in $1:"
        grep -m 1 -B 30 '^FAIL ' "$1"
    else
        echo "the last lines of $1:"
        tail -n 30 "$1"
    fi
}

# Prints the line of a suite that has ended, and returns whether it passed. In CI, a skipped test fails.
report() { # NAME EXIT-CODE SECONDS
    local log=$logs/$1.log good bad left_out
    read -r good bad left_out < <(count_tests "$log" "$2")
    if [ -n "${CI:-}" ]; then bad=$((bad + left_out)); else skipped=$((skipped + left_out)); fi
    passed=$((passed + good)) failed=$((failed + bad))
    printf '%-26s %5d passed, %d failed  (%d s%s)\n' "$1" "$good" "$bad" "$3" "$(print_processor_time "$1")"
    {
        [ "$left_out" -eq 0 ] || grep -A 1 -E '\[SKIP\]|^skipped: ' "$log"
        if [ "$bad" -ne 0 ]; then
            grep -E '(\[FAIL\]|: error |^(FAIL|not ok)|not true: |ERROR:|\*\*\*)' "$log" | sort -u | head -n 40
            print_cause "$log"
        fi
    } | sed 's/^/    /'
    [ $((bad + left_out)) -ne 0 ] || remember_pass "$1"
    [ "$bad" -eq 0 ]
}

report_not_run() { # NAME BUILD
    printf '%-26s not run, because the build "%s" failed\n' "$1" "$2"
}

report_unchanged() { # NAME
    printf '%-26s not run, because it has passed with the same inputs\n' "$1"
    unchanged=$((unchanged + 1))
}

report_no_time() { # NAME
    printf '%-26s not run, because this machine is too slow for the whole sample\n' "$1"
    without_time+=("$1")
}

print_totals() {
    say "took $SECONDS s"
    [ "$skipped" -eq 0 ] || say "$skipped skipped"
    [ "$unchanged" -eq 0 ] || say "suites not run: $unchanged. To run all, repeat ./test without changing a file"
    [ ${#without_time[@]} -eq 0 ] || say "suites not run: ${#without_time[@]}. To run them: ./test system ${without_time[*]}"
    echo "$passed passed, $failed failed"
    [ "$failed" -eq 0 ] && [ "$passed" -gt 0 ]
}
