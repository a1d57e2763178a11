"""Reads the --help of a program, for manual-page and command-reference."""
import os
import re
import subprocess

# Without this variable, the default of --dir would depend on the folders of this machine.
NO_DIR = "/nonexistent"
ENVIRONMENT = {"STRONGROOM_DIR": NO_DIR, **{key: value for key, value in os.environ.items() if key in ("PATH", "DOTNET_ROOT")}}


def read_help(program, command):
    """Returns the lines of each section of a command's help, by the section's heading."""
    text = subprocess.run([program, *command, "--help"], env=ENVIRONMENT, stdin=subprocess.DEVNULL, capture_output=True, encoding="utf-8", check=True).stdout
    sections, lines = {}, []
    for line in text.replace(f" [default: {NO_DIR}]", "").splitlines():
        if heading := re.fullmatch(r"(\w[\w ]*):", line):
            lines = sections[heading[1]] = []
        elif line.strip() and not re.fullmatch(r"  [A-Z][\w ]*:", line):  # not the title of a group of commands
            lines.append(line.strip())
    return sections
