"""A call whose answer was lost is repeated, and takes effect once."""
from pathlib import Path

from conftest import ROOT, Deployment


def test_parts_and_a_change_of_the_pin_take_effect_once(deployment: Deployment, tmp_path: Path) -> None:
    module, source = Path(deployment.variables["STRONGROOM_PKCS11_MODULE"]), Path(__file__).with_name("lost_answers.c")
    deployment.run("gcc", "-Wall", "-Wextra", "-Werror", f"-I{ROOT}/native/include", source, module, f"-Wl,-rpath,{module.parent}", "-o", tmp_path / "lose")
    deployment.as_admin("user", "create", "--username", "loser", "--role", "crypto-user", "--password", "first-password")

    assert deployment.run(tmp_path / "lose", "loser:first-password", "loser:second-password") == "ok\n"
