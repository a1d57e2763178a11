#!/usr/bin/env bash
# run.sh JDK JAR CLASSES [WORD]: runs the tests against two new deployments. `make test` calls it.
# STRONGROOM_JCE_FIRST and STRONGROOM_JCE_SECOND name running deployments to use instead. The second one is restarted.
set -uo pipefail
jdk=$1 jar=$2 classes=$3
strongroom=$(readlink -f "$(dirname "$0")/../../strongroom")
work=$(mktemp -d -t sr-jce-XXXXXX) || exit 1
clean_up() {
    for dir in "$work/first" "$work/second"; do [ ! -d "$dir" ] || "$strongroom" stop --dir "$dir" >/dev/null; done
    rm -rf "$work"
}
trap clean_up EXIT
export STRONGROOM_JCE_FIRST=${STRONGROOM_JCE_FIRST:-$work/first} STRONGROOM_JCE_SECOND=${STRONGROOM_JCE_SECOND:-$work/second}
for dir in "$STRONGROOM_JCE_FIRST" "$STRONGROOM_JCE_SECOND"; do
    [ -d "$dir" ] || "$strongroom" quickstart --dir "$dir" >"$work/quickstart.log" 2>&1 || { cat "$work/quickstart.log"; exit 1; }
done
unset HSM_USER HSM_PASSWORD
cd "$work" || exit 1
timeout 1200 "$jdk/bin/java" -ea -Xcheck:jni -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp "$jar:$classes:/usr/share/java/bcprov.jar" "-Dstrongroom.jce.tmpdir=$work" "-Dtested.jar=$jar" "-Dtested.jdk=$jdk" strongroom.jce.tests.Main "${4:-}"
