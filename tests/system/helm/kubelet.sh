# Runs the containers that the API server describes as plain processes: with their user, variables, volumes and probes.
# Each pod has its own root folder and process ids. All pods share the loopback device, and each start gets a new address on it.
declare -A job_of
pods_started=0

of_pod() { jq -r "$2" "$work/pods/$1.json"; }

# create_pod NAME KIND/OWNER
create_pod() {
    local address=192.0.2.$((++pods_started)) others
    mkdir -p "$work/pods"
    api "/apis/apps/v1/namespaces/$NAMESPACE/$2" | jq --arg name "$1" '.spec as $owner | .spec.template
        | .metadata.name = $name | .spec.subdomain = $owner.serviceName
        | .spec.volumes += [$owner.volumeClaimTemplates[]?.metadata | {name, persistentVolumeClaim: {claimName: .name}}]' |
        api "/api/v1/namespaces/$NAMESPACE/pods?dryRun=All" --json @- >"$work/admitted" || fail "The pod $1 is refused: $(cat "$work/admitted")"
    jq --arg address "$address" '.status.podIP = $address' "$work/admitted" >"$work/pods/$1.json"
    ip address replace "$address/32" dev lo
    # The pods have hard links to this file, so it must not be replaced.
    others=$(grep -sv " $1\." "$work/hosts" || echo "127.0.0.1 localhost")
    printf '%s\n' "$others" "$address $1.$(of_pod "$1" .spec.subdomain).$NAMESPACE.svc.cluster.local" >"$work/hosts"
    (umask 022 && mount_volumes "$1" && chmod 644 "$work/hosts" && ln -f "$work/hosts" "$work/pods/$1/etc/hosts")
}

mount_volumes() {
    local path kind source mode folder file content group
    group=$(of_pod "$1" .spec.securityContext.fsGroup)
    while read -r path kind source mode; do
        folder=$work/pods/$1$path
        [ "$kind" = persistentVolumeClaim ] || rm -rf "$folder"
        case $kind in
            persistentVolumeClaim) install -d -g "$group" -m 2775 "$folder" ;;
            emptyDir) install -d -g "$group" -m 2777 "$folder" ;;
            *)
                api "/api/v1/namespaces/$NAMESPACE/${kind,,}s/$source" |
                    jq -r 'if .kind == "ConfigMap" then .data[] |= @base64 else . end | .data | to_entries[] | "\(.key) \(.value)"' |
                    while read -r file content; do
                        base64 -d <<<"$content" | install -D -g "$group" -m "$(printf %o "$mode")" /dev/stdin "$folder/$file"
                    done
                ;;
        esac
    done < <(of_pod "$1" '.spec | .containers[0].volumeMounts[] as $mount | .volumes[] | select(.name == $mount.name) | del(.name)
        | to_entries[] | "\($mount.mountPath) \(.key) \(.value | .secretName // .name) \(.value.defaultMode)"')
}

# container_words POD FILTER: prints a command that sets the container's user and variables, followed by the words that the filter selects.
container_words() {
    jq -r --slurpfile image "$repository/packaging/container.json" '
        def expand($set): gsub("\\$\\((?<name>\\w+)\\)"; $set[.name]);
        . as $pod | $image[0] as $image | .spec.containers[0]
        | (reduce .env[] as $one ({}; . as $set
            | .[$one.name] = ($one.value // ($pod | getpath($one.valueFrom.fieldRef.fieldPath / ".")) | expand($set)))) as $set
        | "setpriv", ($pod.spec.securityContext | "--reuid=\(.runAsUser)", "--regid=\(.runAsGroup)"), "--clear-groups", "--no-new-privs",
          "env", "-i", "-C", $image.WorkingDir, $image.Env[], "PATH=/programs:/usr/bin", ($set | to_entries[] | "\(.key)=\(.value)"),
          ('"$2"' | expand($set))' "$work/pods/$1.json"
}

start_pod() {
    local words
    container_words "$1" empty >"$work/pods/$1.exec"
    mapfile -t words < <(container_words "$1" '((.command // $image.Entrypoint) + .args)[]')
    unshare --mount --pid --fork "$here/container" "$work/pods/$1" "$repository" "${words[@]}" >>"$work/pods/$1.log" 2>&1 &
    job_of[$1]=$!
    at_end stop_pod "$1" KILL
    eventually pgrep --parent $! --uid "$(of_pod "$1" .spec.securityContext.runAsUser)"
}

# stop_pod POD SIGNAL: returns the container's exit status.
stop_pod() {
    local job=${job_of[$1]:-}
    unset "job_of[$1]"
    [ -n "$job" ] && kill "-$2" "$(pgrep --parent "$job")" && wait "$job"
}

exec_in() { # POD COMMAND…
    local words
    mapfile -t words <"$work/pods/$1.exec"
    (umask 022 && nsenter --target "$(pgrep --parent "${job_of[$1]}")" --mount --pid --root --wd "${words[@]}" "${@:2}")
}

is_ready() {
    local words
    mapfile -t words < <(of_pod "$1" '.status.podIP as $address | .spec.containers[0].readinessProbe
        | .exec.command // ["curl", "--silent", "--fail", "--max-time", .timeoutSeconds, "http://\($address):\(.httpGet.port)\(.httpGet.path)"] | .[]')
    exec_in "$1" "${words[@]}"
}
