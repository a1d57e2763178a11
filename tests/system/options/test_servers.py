"""The options of the endpoint, the console, Vault's API and the XKS proxy."""

import json
import ssl
from pathlib import Path
from urllib.parse import parse_qs, urljoin, urlsplit

from botocore.auth import SigV4Auth
from botocore.awsrequest import AWSRequest
from botocore.credentials import Credentials

import certificates
import web
from deployment import free_port
from folders import PROGRAMS, Folder, run
from machines.waiting import wait_for


def trusting(site: Folder) -> ssl.SSLContext:
    return ssl.create_default_context(cafile=site.env["AWS_CA_BUNDLE"])


def test_endpoint_serves_plain_http_on_the_given_port_for_the_given_region(empty: Folder) -> None:
    port = free_port()

    empty.run("endpoint enable --plain-http --region xx-west-2 --port", port)

    url = urlsplit(empty.env["AWS_ENDPOINT_URL"])
    assert (url.scheme, url.port, empty.env["AWS_DEFAULT_REGION"]) == ("http", port, "xx-west-2")
    assert empty.aws("sts").get_caller_identity()["Arn"].endswith(":user/admin")


def test_login_address_is_for_the_given_user(site: Folder) -> None:
    site.run("iam user create viewer")

    def open_address(*options: str) -> str:
        return web.request(site.json("console login", *options)["url"], trusting(site)).body

    assert "Log in as admin" in open_address()
    assert "Log in as viewer" in open_address("--user", "viewer")


def test_console_trusts_the_given_ca_and_requests_the_given_scopes(site: Folder) -> None:
    account = site.json("iam account list")[0]
    trust = {"Statement": {"Effect": "Allow", "Action": "sts:AssumeRole", "Principal": {"AWS": account}}}
    Path("trust.json").write_text(json.dumps(trust))
    site.run("iam role create staff --trust-policy-file trust.json")
    login = urljoin(site.json("console login")["url"], "/login/company")
    with web.serve() as provider:

        def find_scopes(*options: str) -> list[str] | None:
            """Returns what the console asks the provider for, or None if it sends nobody there."""
            site.run("console oidc enable --client-id console --group-role all=staff --issuer", provider.url, *options)
            answer = web.request(login, trusting(site))
            assert answer.status, answer.body
            return parse_qs(urlsplit(answer.location).query).get("scope")

        assert find_scopes() is None
        assert find_scopes("--ca", "web-ca.crt") == ["openid email"]
        assert find_scopes("--ca", "web-ca.crt", "--scopes", "openid groups") == ["openid groups"]


def test_renamed_secret_keeps_its_data_key_under_the_given_id(site: Folder) -> None:
    port = free_port()
    site.run("vault enable --port", port)
    url = f"https://{urlsplit(site.env['AWS_ENDPOINT_URL']).hostname}:{port}"
    site.run("vault secret create 1 --mount db --kms-key", site.create_kms_key())
    token = {"X-Vault-Token": site.json("vault token create db --user admin")["token"]}

    def read(secret: str) -> web.Answer:
        return web.request(f"{url}/v1/db/data/{secret}", trusting(site), token)

    wait_for("the secret", lambda: read("1").status == 200)
    data = json.loads(read("1").body)["data"]["data"]
    assert read("2").status == 404

    site.run("vault secret rename 1 --mount db --new-id 2")

    wait_for("the new path", lambda: read("2").status == 200)
    assert json.loads(read("2").body)["data"]["data"] == data


def test_proxy_admits_only_the_given_clients_and_principals(site: Folder) -> None:
    certificates.create("ca")
    for name in ("proxy", "aws", "stranger"):
        certificates.create(name, "ca")
    generate = "key generate-symmetric aes --label outer --key-length-bytes 32 --attributes encrypt=true decrypt=true"
    run(PROGRAMS / "cloudhsm-cli", *generate.split(), env=site.env)
    listen = f"127.0.0.1:{free_port()}"
    enable = f"xks enable --listen {listen} --certificate proxy.crt --certificate-key proxy.key --hsm-user crypto_user"
    enable += f" --password-file {site.path}/customer/crypto_user.password"
    site.run(enable)
    store = json.loads(site.run("xks key-store create --hsm-key outer"))
    credential = store["XksProxyAuthenticationCredential"]
    keys = Credentials(credential["AccessKeyId"], credential["RawSecretAccessKey"])
    signer = SigV4Auth(keys, "kms-xks-proxy", "eu-central-1")
    web_role, other_role = (f"arn:aws:iam::123456789012:role/{name}" for name in ("web", "other"))

    def status(client: str | None, principal: str = web_role) -> int:
        tls = ssl.create_default_context(cafile="ca.crt")
        if client:
            tls.load_cert_chain(f"{client}.crt", f"{client}.key")
        metadata = {"awsPrincipalArn": principal, "kmsOperation": "CreateKey", "kmsRequestId": "test"}
        body = json.dumps({"requestMetadata": metadata})
        url = f"https://{listen}{store['XksProxyUriPath']}/keys/outer/metadata"
        request = AWSRequest("POST", url, {"Content-Type": "application/json"}, body)
        signer.add_auth(request)
        return web.request(url, tls, dict(request.headers), body).status

    def admits_only(*clients: str | None) -> bool:
        return all((status(client) == 200) == (client in clients) for client in (None, "stranger", "aws"))

    wait_for("all clients", lambda: admits_only(None, "stranger", "aws"))
    site.run(enable, "--client-authority", "ca.crt")
    wait_for("the CA's clients", lambda: admits_only("stranger", "aws"))
    site.run(enable, "--client-name", "aws")
    wait_for("the named client", lambda: admits_only("aws"))

    assert status("aws", other_role) == 200
    site.run("xks key-store create --principal", web_role)
    wait_for("the named principal", lambda: [status("aws", role) for role in (web_role, other_role)] == [200, 403])
