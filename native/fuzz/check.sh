#!/usr/bin/env bash
# Fuzzes the library's readers of replies (frame) and of configuration files (json) with libFuzzer, AddressSanitizer and UBSan:
#   fuzz/check.sh                     runs the corpus, measures its branch coverage, fuzzes each reader for 5 seconds of CPU time,
#                                     and checks that three bugs are found that it puts into copies of the sources
#   STRONGROOM_SOAK=1 fuzz/check.sh   the same with an hour for each reader
# New inputs are kept in build/fuzz/found. `make -C native fuzz-keep` adds those to the corpus that raise its coverage.
set -uo pipefail
cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/.." || exit 1
seconds=${STRONGROOM_SOAK:+3600}
seconds=${seconds:-5}
least=95
out=build/fuzz
passed=0
failed=0

# The sources of each reader, and a pattern for those of their functions whose coverage counts.
declare -A sources=([frame]="pkcs11/base/cbor.c pkcs11/base/protocol.g.c" [json]="pkcs11/base/json.c")
declare -A readers=([frame]='(^|:)(sr_get_|sr_read_|get_|sr_is_utf8)' [json]='.')

# The bugs that must be found. Each removes a check from a copy of the source. FUZZER FILE SED-EXPRESSION
planted=(
    "frame cbor.c s/if (left < 1 + extra) return false;//"
    "frame cbor.c s/ || size > r->size - r->offset) return false;/) return false;/"
    "json json.c s/if (p->size - p->at < 4) return fail(p, \"incomplete .*$//"
)

judge() { # judge WHAT COMMAND…: runs the command and counts it as passed or failed; of a failed one it shows the end of the output
    local what=$1
    shift
    if "$@" >"$out/log" 2>&1; then
        passed=$((passed + 1)); echo "passed $what"
    else
        failed=$((failed + 1)); echo "FAIL $what"; tail -n 25 "$out/log"
    fi
}

fuzzer() { # fuzzer OUTPUT FUZZER SOURCE…
    clang -std=c11 -D_GNU_SOURCE -g -O1 -fsanitize=fuzzer,address,undefined -fno-sanitize-recover=undefined -Iinclude -Ipkcs11 "-I$out" -o "$1" "fuzz/$2.c" "${@:3}"
}

fuzz() { # fuzz FUZZER: until it has used $seconds of CPU time, which takes longer on a busy machine
    local spent left=$seconds TIMEFORMAT=%0U
    while [ "$left" -gt 0 ]; do
        { time "$out/$1" "-max_total_time=$left" -print_final_stats=1 "-artifact_prefix=$out/found/$1-" "$out/found/$1" "$out/corpus/$1" 2>&3; } 3>&2 2>"$out/spent" || return 1
        spent=$(<"$out/spent")
        left=$((left - spent - 1))
    done
}

covered() { # covered FUZZER: prints how many branches the corpus covers; fails if that is less than $least %
    local counted=$out/$1.counted
    clang -std=c11 -D_GNU_SOURCE -g -O0 -fprofile-instr-generate -fcoverage-mapping -Iinclude -Ipkcs11 "-I$out" -o "$counted" fuzz/replay.c "fuzz/$1.c" ${sources[$1]} || return 1
    LLVM_PROFILE_FILE=$counted.raw "$counted" "$out/corpus/$1" || return 1
    llvm-profdata merge -o "$counted.profile" "$counted.raw" || return 1
    llvm-cov report "$counted" "-instr-profile=$counted.profile" ${sources[$1]} -show-functions >"$counted.txt" || return 1
    awk -v least=$least -v name="$1" -v readers="${readers[$1]}" '
        NF == 10 && $1 != "TOTAL" && $1 ~ readers { all += $8; missed += $9 }
        END { share = all ? 100 * (all - missed) / all : 0; printf "branches of the %s reader: %d of %d, %.1f %%\n", name, all - missed, all, share; exit share < least }' "$counted.txt" | tee "$counted.share"
    return "${PIPESTATUS[0]}"
}

finds() { # finds FUZZER FILE EXPRESSION: succeeds if the fuzzer, starting from the corpus, finds the planted bug
    local copy=$out/planted others=() source
    mkdir -p "$copy"
    sed "$3" "pkcs11/base/$2" >"$copy/$2"
    ! cmp -s "pkcs11/base/$2" "$copy/$2" || { echo "nothing is planted in $2 by $3"; return 1; }
    for source in ${sources[$1]}; do [ "$source" = "pkcs11/base/$2" ] && others+=("$copy/$2") || others+=("$source"); done
    fuzzer "$copy/$1" "$1" "${others[@]}" || return 1
    ! "$copy/$1" -max_total_time=60 "-artifact_prefix=$copy/" "$copy/new" "$out/corpus/$1"
}

# Copies the corpora, and adds samples of all replies of today's protocol, which may be newer than the corpora.
samples() {
    local generator=../artifacts/bin/ProtocolGenerator/release/ProtocolGenerator.dll
    cp fuzz/corpus/frame/* "$out/corpus/frame/" && cp fuzz/corpus/json/* "$out/corpus/json/" || return 1
    if [ -e "$generator" ]; then dotnet "$generator" .. --samples "$out/corpus/frame"; else dotnet run --project ../tools/ProtocolGenerator -c Release -- .. --samples "$out/corpus/frame"; fi
}

rm -rf "$out/corpus" "$out/planted"
mkdir -p "$out/corpus/frame" "$out/corpus/json" "$out/found/frame" "$out/found/json" "$out/planted/new"
judge "samples of the protocol's replies" samples
# The reader of each reply, by the number that is the first byte of an input.
make -s "$out/readers.h" || exit 1
for name in frame json; do
    judge "the $name fuzzer is built" fuzzer "$out/$name" "$name" ${sources[$name]}
    judge "$name: the corpus" "$out/$name" -runs=0 "$out/corpus/$name"
    judge "$name: $seconds s of fuzzing" fuzz "$name"
    grep -E 'INFO: Seed|stat::number_of_executed_units' "$out/log"
    judge "$name: at least $least % of the reader's branches are covered by the corpus" covered "$name"
    cat "$out/$name.counted.share"
done
for bug in "${planted[@]}"; do
    read -r name file expression <<<"$bug"
    judge "$name: the bug planted in $file ($expression) is found" finds "$name" "$file" "$expression"
done
echo "$passed passed, $failed failed"
[ "$failed" -eq 0 ]
