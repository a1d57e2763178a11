"""The current programs open the clients and objects of each format in tests/data/released."""
import json
import subprocess
from pathlib import Path

import pytest
from kmip.core.enums import Operation

from client import Client, aes, name
from deployment import Deployment, eventually

ROOT = Path(__file__).parents[3]


@pytest.mark.parametrize("archive", ["kmip-1", "kmip-2"])
def test_released_objects_have_the_same_content_and_attributes(deployment, archive):
    old = Deployment(deployment.programs, deployment.work / archive / "deployment", deployment.work / archive)
    old.work.mkdir()
    subprocess.run(["tar", "-C", old.work, "-xzf", ROOT / f"tests/data/released/{archive}.tar.gz"], check=True)
    for file in (old.folder / "env", *old.folder.glob("hsms/*/hsm.json"), *old.folder.glob("client/*.json")):
        file.write_text(file.read_text().replace("@DIR@", str(old.folder)).replace("@PROGRAMS@", str(ROOT)))
    made = json.loads((old.folder / "made/objects.json").read_text())
    client = Client(old.host, 5696, old.folder / "made/client")
    try:
        old.run("up")

        # The destroyed object is never listed. It may be deleted by now.
        assert sorted(eventually(client.locate)) == sorted(made)
        for key, one in made.items():
            assert client.locate(name(one["name"])) == [key]
            assert bytes(client.on(key, Operation.GET)).hex() == one["content"]
            assert [bytes(item).hex() for item in client.attributes(key, *one["labels"])] == one["attributes"]
        assert len(client.get(client.create(aes()))) == 32
    finally:
        old.run("stop")
