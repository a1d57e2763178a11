"""OpenTofu sets up a role for a Kubernetes service account, and boto3 decrypts with its token. Calls of IAM and STS go to a, and those of the KMS to b."""

import json
from base64 import b64encode
from pathlib import Path

import pytest

from machines.lab import REGION, Lab, copy
from machines.machine import ROOT, Machine
from probe.outcomes import Denied
from probe.services import Services
from stories.site import Site

PLUGINS = ROOT / "artifacts/conda/terraform-provider-aws/plugins"
POD = Path(__file__).parents[1] / "clients/pod.py"


class Kubernetes:
    """Only the API server, which issues the tokens."""

    def __init__(self, machine: Machine) -> None:
        self._machine, self.issuer = machine, f"https://{machine.address}:6443"

    def start(self) -> None:
        address = self._machine.address
        options = [
            f"--etcd-servers https://{address}:2379 --etcd-cafile /media/ca.crt --etcd-certfile /media/all.crt --etcd-keyfile /media/all.key",
            f"--bind-address {address} --advertise-address {address} --tls-cert-file /media/all.crt --tls-private-key-file /media/all.key",
            "--endpoint-reconciler-type none --token-auth-file tokens.csv --authorization-mode RBAC --service-cluster-ip-range 10.1.0.0/24",
            f"--service-account-issuer {self.issuer} --service-account-key-file accounts.key --service-account-signing-key-file accounts.key",
        ]
        self._machine.run("openssl genrsa -out accounts.key 2048 && echo story,story,1,system:masters >tokens.csv")
        self._machine.run(f"kube-apiserver {' '.join(options)} >apiserver.log 2>&1 &")

    def create_accounts(self, *names: str) -> None:
        """Also publishes the issuer's keys, and saves them as /media/keys.json."""
        self._machine.wait_until_succeeds(f"{self._curl('readyz')} && {self._curl('api/v1/namespaces/default')}")
        for name in names:
            self._post("api/v1/namespaces/default/serviceaccounts", metadata={"name": name})
        role, everybody = {"kind": "ClusterRole", "name": "system:service-account-issuer-discovery"}, {"kind": "Group", "name": "system:unauthenticated"}
        self._post("apis/rbac.authorization.k8s.io/v1/clusterrolebindings", metadata={"name": "discovery"}, roleRef=role, subjects=[everybody])
        self._machine.wait_until_succeeds(f"curl -sSf --cacert /media/ca.crt {self.issuer}/openid/v1/jwks -o /media/keys.json")

    def issue_token(self, account: str) -> str:
        answer = self._post(f"api/v1/namespaces/default/serviceaccounts/{account}/token", spec={"audiences": ["strongroom"]})
        return str(json.loads(answer)["status"]["token"])

    def _curl(self, path: str) -> str:
        return f"curl -sS --fail-with-body --cacert /media/ca.crt --oauth2-bearer story {self.issuer}/{path}"

    def _post(self, path: str, **body: object) -> str:
        return self._machine.run(f"{self._curl(path)} --json @-", json.dumps(body))


def prepare_workstation(lab: Lab) -> Machine:
    """Debian's boto3 is older than AWS_ENDPOINT_URL, so it gets the addresses from its table of endpoints."""
    machine, hosts = lab["d"], {"sts": f"{lab['a'].address}:2226", "kms": f"{lab['b'].address}:2226"}
    machine.boot()
    copy(lab.client.file("client/endpoint-ca.crt"), machine.disk)
    copy(ROOT / "examples/terraform/workloads/main.tf", machine.disk)
    machine.variables.update({f"AWS_ENDPOINT_URL_{service.upper()}": f"https://{host}" for service, host in hosts.items()})
    machine.variables.update(AWS_ENDPOINT_URL=f"https://{hosts['sts']}", AWS_CA_BUNDLE="/srv/endpoint-ca.crt", AWS_DATA_PATH="/srv/data")
    machine.variables.update(AWS_DEFAULT_REGION=REGION, AWS_STS_REGIONAL_ENDPOINTS="regional", CHECKPOINT_DISABLE="1", TF_INPUT="0", TF_CLI_ARGS="-no-color")
    partition = {
        "partition": "aws",
        "dnsSuffix": "invalid",
        "regions": {REGION: {}},
        "defaults": {"protocols": ["https"], "signatureVersions": ["v4"]},
        "services": {service: {"endpoints": {REGION: {"hostname": host}}} for service, host in hosts.items()},
    }
    (machine.disk / "data").mkdir()
    (machine.disk / "data/endpoints.json").write_text(json.dumps({"version": 3, "partitions": [partition]}))
    return machine


def test_only_the_trusted_service_account_decrypts(lab: Lab) -> None:
    site, a, b = Site(lab), lab["a"], lab["b"]
    promises = site.create_with_kms()
    site.join(b)
    with pytest.raises(Denied, match="IAM API is off"):
        Services(lab, a.address).aws(promises.admin, "iam", "list_roles")
    b.run("strongroom iam enable")
    assert "user/admin" in a.run("strongroom iam show")

    kubernetes, workstation = Kubernetes(site.services), prepare_workstation(lab)
    thumbprint = a.run("openssl x509 -in /media/all.crt -outform der | sha1sum")[:40]
    key, secret = promises.admin.split(":")
    tofu = f"AWS_ACCESS_KEY_ID={key} AWS_SECRET_ACCESS_KEY={secret} TF_VAR_issuer={kubernetes.issuer} TF_VAR_thumbprint={thumbprint} tofu"
    workstation.run(f"{tofu} init -plugin-dir={PLUGINS}")
    kubernetes.start()
    workstation.run(f"{tofu} apply -auto-approve && {tofu} plan -detailed-exitcode")
    state = json.loads((workstation.disk / "terraform.tfstate").read_text())
    encrypted = promises.kms(lab, "b", "encrypt", KeyId=state["outputs"]["key"]["value"], Plaintext="orders")
    (workstation.disk / "ciphertext").write_text(json.dumps({"KeyId": encrypted["KeyId"], "CiphertextBlob": b64encode(encrypted["CiphertextBlob"]).decode()}))

    kubernetes.create_accounts("orders", "other")
    tokens = {account: kubernetes.issue_token(account) for account in ("orders", "other")}
    for account, token in tokens.items():
        (workstation.disk / account).write_text(token)
    pods = {name: f"AWS_ROLE_ARN={state['outputs']['role']['value']} AWS_WEB_IDENTITY_TOKEN_FILE={name} /usr/bin/python3 -B {POD}" for name in tokens}
    put = f"strongroom iam oidc-provider create {kubernetes.issuer} --audience strongroom"
    # A server that has asked the issuer before it published its keys waits five seconds.
    workstation.wait_until_succeeds(pods["orders"])
    a.run(f"{put} --ca /media/ca.crt")
    workstation.assert_refuses(pods["other"], "AccessDenied")
    a.run(f"{put} --keys /media/keys.json")
    b.run(f"{put} --audience other")
    workstation.run(pods["orders"])
    assert "stored" in b.run("strongroom iam oidc-provider list")
    b.run(f"{put} --system-cas")
    assert "stored" not in a.run("strongroom iam oidc-provider list")

    a.run("strongroom trail list --json >trail || [ $? = 2 ]")
    for condition in (
        '.userIdentity.userName == "system:serviceaccount:default:other" and (.errorMessage | test("requires that .*:6443:sub is"))',
        '.userIdentity.type == "WebIdentityUser" and .responseElements.credentials',
        '.eventSource == "iam.amazonaws.com" and .eventName == "CreateRole"',
    ):
        a.run(f"jq -es 'any({condition})' trail")
    created = [instance["attributes"].get("secret") for resource in state["resources"] for instance in resource["instances"]]
    assert not [text for text in (tokens["other"].split(".")[2], *created) if text and text in (a.disk / "trail").read_text()]

    workstation.run(f"{tofu} destroy -auto-approve")
    workstation.assert_refuses(pods["orders"], "InvalidIdentityToken")
