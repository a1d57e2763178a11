"""Runs the commands of docs/use/users.md, and checks the output that the page shows."""
import re
from pathlib import Path

from conftest import ROOT, Deployment

# Each command reads the admin's password as if somebody typed it.
TYPE_PASSWORD = 'strongroom() { command strongroom "$@" <"$STRONGROOM_DIR/customer/admin.password"; }\n'


def test_commands_print_what_the_page_shows(deployment: Deployment, tmp_path: Path) -> None:
    page = (ROOT / "docs/use/users.md").read_text()
    create, generate, share, register, sign, delete = re.findall(r"^```sh\n(.*?)^```", page, re.S | re.M)
    shown = re.findall(r"^```text\n(.*?)^```", page, re.S | re.M)
    in_two_terminals = f"""{{
        timeout 300 sh -c 'until [ -s mfa.token ]; do sleep 0.1; done'
        {sign.strip()} --yes >&2
        echo
        echo dana.pub
    }} | {{ {register} }}
    """
    script = TYPE_PASSWORD + "echo NEXT STEP\n".join([create, generate, share, in_two_terminals, delete])

    printed = deployment.run("bash", "-euo", "pipefail", "-c", script, cwd=tmp_path).split("NEXT STEP")

    for expected, output in zip(shown, printed, strict=True):
        for line in expected.splitlines():
            assert line.removesuffix("…") in output
