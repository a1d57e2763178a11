#!/usr/bin/env bash
# Runs the quick C# tests, and reports for each project which lines they cover. Code that runs in another process is not measured.
set -uo pipefail
root=$(readlink -f "$(dirname "$0")/../..")
cd "$root" || exit 1
. tools/build.sh
out=$root/artifacts/coverage
rm -rf "$out" && mkdir -p "$out" || exit 1

# The architecture tests are left out, because they would reject Coverlet's instrumentation.
say "building and running the tests; their output is in $out/tests.log"
Coverage=true RunAnalyzers=false sdk test --solution Strongroom.slnx --results-directory "$out/results" --no-ansi \
    --coverlet --coverlet-output-format cobertura --coverlet-include '[Strongroom.*]*' --coverlet-include '[strongroom*]*' \
    --coverlet-include '[cloudhsm-cli]*' --coverlet-exclude-by-file '**/*.g.cs' --coverlet-exclude-by-file '**/tests/**' \
    --coverlet-single-hit --filter-not-namespace Strongroom.Architecture.Tests >"$out/tests.log" 2>&1
code=$?
sdk tool exec --yes --allow-roll-forward dotnet-reportgenerator-globaltool@5.6.0 -- "-reports:$out/results/**/*.xml" "-targetdir:$out" \
    '-reporttypes:Html;TextSummary;Cobertura' >"$out/report.log" || fail "no report was written; see the logs in $out"

grep -E '^[^ ]+ +[0-9.]+%$' "$out/Summary.txt" | awk '{ printf "%-26s %6s of the lines\n", $1, $2 }'
say "the full report is in $out/index.html"
[ "$code" -eq 0 ] || grep -E '^failed |: error ' "$out/tests.log" | head -n 40
awk -v code="$code" '/^  succeeded: / { passed = $2 } /^  failed: / { failed = $2 }
    END { printf "%d passed, %d failed\n", passed, failed || !code ? failed : 1 }' "$out/tests.log"
exit "$code"
