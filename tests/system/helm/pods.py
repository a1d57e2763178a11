#!/usr/bin/python3
"""Runs pods in podman, which can't play StatefulSets itself. The API server must admit each pod. There are no services and no network policies.

pods.py start KIND/OWNER POD   waits for the pod's secrets, and starts it at a new address. Its containers are called POD.CONTAINER
pods.py probe POD              runs its readiness probe
"""
import base64
import json
import os
import re
import shutil
import subprocess
import sys
import time
from pathlib import Path
from typing import Any

Object = dict[str, Any]
STATE = Path(os.environ["ENGINE"])
IMAGE = os.environ["IMAGE"]


def run(*words: str, text: str | None = None) -> str:
    return subprocess.run(words, input=text, stdout=subprocess.PIPE, text=True, check=True).stdout.strip()


def get(name: str) -> Object:
    return json.loads(run("kubectl", "get", name, "--ignore-not-found", "--output=json") or "{}")


def admit(owner: str, name: str) -> Object:
    spec = get(owner)["spec"]
    pod = spec["template"] | {"apiVersion": "v1", "kind": "Pod"}
    pod["metadata"]["name"] = name
    pod["spec"]["subdomain"] = spec.get("serviceName", "none")
    for claim in (template["metadata"]["name"] for template in spec.get("volumeClaimTemplates", [])):
        pod["spec"]["volumes"].append({"name": claim, "persistentVolumeClaim": {"claimName": f"{claim}-{name}"}})
    return json.loads(run("kubectl", "create", "--dry-run=server", "--validate=false", "--output=json", "--filename=-", text=json.dumps(pod)))


def files_of(volume: Object) -> dict[str, bytes]:
    if "configMap" in volume:
        return {file: text.encode() for file, text in get(f"configmap/{volume['configMap']['name']}")["data"].items()}
    while "secret" in volume:
        if (secret := get(f"secret/{volume['secret']['secretName']}")) or volume["secret"].get("optional"):
            return {file: base64.b64decode(data) for file, data in secret.get("data", {}).items()}
        time.sleep(1)
    return {}


def prepare(volume: Object, pod: Object) -> Path:
    claim = volume.get("persistentVolumeClaim")
    folder = STATE / "claims" / claim["claimName"] if claim else STATE / "pods" / pod["metadata"]["name"] / volume["name"]
    folder.mkdir(parents=True, exist_ok=True)
    os.chown(folder, 0, pod["spec"]["securityContext"]["fsGroup"])
    folder.chmod(0o2775)
    for name, content in files_of(volume).items():
        (folder / name).write_bytes(content)
        (folder / name).chmod((volume.get("secret") or volume["configMap"])["defaultMode"])
    return folder


def options_of(container: Object, pod: Object, volumes: dict[str, Path]) -> list[str]:
    def expand(text: str) -> str:
        return re.sub(r"\$\((\w+)\)", lambda found: variables[found[1]], text)

    name, security = pod["metadata"]["name"], pod["spec"]["securityContext"] | container["securityContext"]
    fields = {"status.podIP": pod["status"]["podIP"], "metadata.name": name}
    variables: dict[str, str] = {}
    for one in container.get("env", []):
        variables[one["name"]] = expand(one["value"]) if "value" in one else fields[one["valueFrom"]["fieldRef"]["fieldPath"]]
    options = [f"--name={name}.{container['name']}", f"--network=container:{name}", f"--user={security['runAsUser']}:{security['runAsGroup']}"]
    options += [f"--read-only={security['readOnlyRootFilesystem']}", "--read-only-tmpfs=false", "--cap-drop=ALL", "--security-opt=no-new-privileges"]
    options += [f"--env={key}={value}" for key, value in variables.items()]
    for mount in container["volumeMounts"]:
        options.append(f"--volume={volumes[mount['name']] / mount.get('subPath', '')}:{mount['mountPath']}:{'ro' if mount.get('readOnly') else 'rw'}")
    if "command" in container:
        options.append(f"--entrypoint={json.dumps([expand(word) for word in container['command']])}")
    # The image of etcd can't be pulled here.
    if container["image"] != IMAGE:
        options.append(f"--volume={shutil.which('etcd')}:/usr/local/bin/etcd:ro")
    return [*options, IMAGE, *container.get("args", [])]


def start(owner: str, name: str) -> None:
    pod = admit(owner, name)
    shutil.rmtree(STATE / "pods" / name, ignore_errors=True)
    volumes = {volume["name"]: prepare(volume, pod) for volume in pod["spec"]["volumes"]}
    domain = f"{pod['metadata']['namespace']}.svc.cluster.local"
    network = [f"--dns={os.environ['DNS']}", f"--dns-search={domain}", "--dns-search=cluster.local", "--dns-option=ndots:5"]
    run("podman", "run", "--detach", f"--name={name}", f"--hostname={name}", *network, IMAGE, "sleep", "infinity")
    pod["status"]["podIP"] = run("podman", "inspect", "--format={{.NetworkSettings.IPAddress}}", name)
    (STATE / "pods" / name / "pod.json").write_text(json.dumps(pod))
    (STATE / "hosts" / name).write_text(f"{pod['status']['podIP']} {name}.{pod['spec']['subdomain']}.{domain}\n")
    run("kill", "-HUP", (STATE / "dns.pid").read_text().strip())
    for kind, how in (("initContainers", "--rm"), ("containers", "--detach")):
        for container in pod["spec"].get(kind, []):
            run("podman", "run", how, *options_of(container, pod, volumes))


def probe(name: str) -> None:
    pod = json.loads((STATE / "pods" / name / "pod.json").read_text())
    container = pod["spec"]["containers"][0]
    check = container["readinessProbe"]
    if "exec" in check:
        words = ["podman", "exec", f"{name}.{container['name']}", *check["exec"]["command"]]
    else:
        words = ["curl", "-fsS", f"http://{pod['status']['podIP']}:{check['httpGet']['port']}{check['httpGet']['path']}"]
    os.execvp("timeout", ["timeout", str(check["timeoutSeconds"]), *words])


start(*sys.argv[2:]) if sys.argv[1] == "start" else probe(sys.argv[2])
