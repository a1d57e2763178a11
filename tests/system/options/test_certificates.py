"""The options that choose which certificates and CAs a command changes."""

from pathlib import Path

import certificates
from folders import Folder, find, run


def export(folder: Folder, name: str) -> dict[str, str]:
    """Returns the cluster's certificates by their kinds."""
    folder.run("cluster certificate export --out", name)
    return {file.stem.split("_")[-1]: file.read_text() for file in Path(name).iterdir()}


def test_renewal_can_keep_the_clusters_certificate(partner: Folder) -> None:
    first = export(partner, "first")
    partner.run("certificate renew --keep-cluster-certificate", *partner.admin)
    second = export(partner, "second")
    partner.run("certificate renew", *partner.admin)
    third = export(partner, "third")

    assert first["OwnerHardwareCertificate"] != second["OwnerHardwareCertificate"]
    assert first["CustomerHsmCertificate"] == second["CustomerHsmCertificate"] != third["CustomerHsmCertificate"]


def test_client_ca_replaces_the_given_anchor(partner: Folder) -> None:
    def trust(name: str, *options: str) -> str:
        renew = "cluster client-ca renew --trust-anchor"
        return find(r"trust anchor (\d+)", partner.run(renew, certificates.create(name), *options, *partner.admin))

    def list_trusted() -> list[str]:
        anchors = str(partner.cloudhsm_cli("cluster mtls list-trust-anchors"))
        names = [file.stem for file in Path().glob("*.crt") if file.read_text().splitlines()[-3] in anchors]
        return sorted(names)

    first = trust("first")
    trust("second")
    assert list_trusted() == ["first", "second"]
    trust("third", "--replace-anchor", first)
    assert list_trusted() == ["second", "third"]


def test_change_passphrase_includes_the_given_ca(empty: Folder) -> None:
    Path("old").write_text("the-old-passphrase")
    Path("new").write_text("the-new-passphrase")
    empty.run("ceremony create --out roots --no-passphrase")
    Path("ca").mkdir()
    certificates.create("own").rename("ca/customerCA.crt")
    Path("own.key").rename("ca/customerCA.key")

    # OpenSSL's default encryption takes seconds less than the product's.
    for key in list(Path().glob("*/*.key")):
        key.write_text(run("openssl", "pkcs8", "-topk8", "-in", key, "-passout", "file:old"))
    change = "ceremony change-passphrase --ceremony roots --passphrase-file old --new-passphrase-file new"
    open_key = "openssl pkey -noout -in ca/customerCA.key -passin".split()

    empty.run(change, "--ca-folder", "ca")

    run(*open_key, "file:new")
    run(*open_key, "file:old", code=1)
