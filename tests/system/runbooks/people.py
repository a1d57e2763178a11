#!/usr/bin/python3
"""people.py COMMANDS runs shell commands on a terminal, and answers their prompts as the admins and the holders of shares would.
When a command waits for approvals, the admins approve the request whose code it has printed.

The secrets are in the folder `secrets`. NAME.new is the successor of the secret NAME. The terminal's text goes to standard error.
$IS_DRILL is the answer to the question of `restore` (default: n)."""
import itertools
import os
import pty
import re
import select
import subprocess
import sys
import termios
from pathlib import Path

SILENCE_SECONDS = int(os.environ.get("STORY_PATIENCE", "300"))
# A command that exits instead of waiting has its advice in the next line.
WAITING = re.compile(r"The request \d+ \(code ([0-9-]+)[^\n]*waits for 2 admins( and for the identity CAs)?\. \w")
holders = itertools.cycle(["share-1-ana.txt", "share-2-ben.txt"])


def path(name, is_new=False):
    successor = Path("secrets", name + ".new")
    return successor if is_new and successor.exists() else Path("secrets", name)


def last_line(file):
    return file.read_text("utf-8").strip().splitlines()[-1]


def approve(token):
    for admin in ("alice", "bob"):
        subprocess.run(["strongroom", "approve", token, "--yes", "--as", admin, "--key", f"vault/admins/{admin}.key"], check=True, stdout=sys.stderr)
    return ""


def approve_request(code, needs_cas):
    cas = ["--ceremony", "vault/roots", "--ca-folder", "vault/ca", "--ceremony-passphrase-file", path("roots")] if needs_cas else []
    for admin, options in (("alice", cas), ("bob", [])):
        subprocess.run(["strongroom", "approve", "--key", f"vault/admins/{admin}.key", "--request", code, *options], check=True, stdout=sys.stderr)


ANSWERS = {
    r"Set up the cluster\? \[y/N\] ?": lambda: "y",
    r"Remove it as lost\? \[y/N\] ?": lambda: "y",
    r"Is this a drill.*\[yes/no\] ?": lambda: os.environ.get("IS_DRILL", "n"),
    r"When (\S+) is signed, press Enter: ": approve,
    r"New password of (\w+).*: ": lambda user: last_line(path(user, True)),
    r"Password of (\w+).*: ": lambda user: last_line(path(user)),
    r"Passphrase of the identity CAs: |Enter pass phrase for .*:": lambda: last_line(path("roots")),
    r"New passphrase of the identity CAs.*: ": lambda: last_line(path("roots", True)),
    r"New passphrase: |The same again: ": lambda: last_line(path("hsm", True)),
    r"Present passphrase: |Passphrase(?: of hsm-.*)?: ": lambda: last_line(path("hsm")),
    r"Share (?:\d of|of) (.*): ": lambda purpose: last_line(path("shares", "new set" in purpose) / next(holders)),
}


def read(source, copy):
    """Copies new text, and approves the requests that wait. Returns False at the end of the text."""
    try:
        data = os.read(source, 65536)
    except OSError:  # A terminal reports its end as an error.
        return False
    copy.buffer.write(data)
    copy.flush()
    ended, _, last_lines[source] = (last_lines[source] + data.decode(errors="replace")).rpartition("\n")
    for code, needs_cas in WAITING.findall(ended):
        approve_request(code, needs_cas)
    return bool(data)


def answer_prompt():
    line = last_lines[terminal]
    for prompt, answer in ANSWERS.items():
        if found := re.search(f"(?:{prompt})$", line):
            if re.search("[Pp]assword|[Pp]assphrase|Share|The same", found[0]) and termios.tcgetattr(terminal)[3] & termios.ECHO:
                sys.exit(f"The terminal would show the answer to: {line}")
            os.write(terminal, answer(*found.groups()).encode() + b"\r")
            last_lines[terminal] = ""
            return


output, output_of_child = os.pipe()
child, terminal = pty.fork()
if child == 0:
    os.dup2(output_of_child, 1)
    os.execvpe("bash", ["bash", "-euo", "pipefail", "-c", sys.argv[1]], {**os.environ, "TERM": "dumb"})
os.close(output_of_child)

copies = {output: sys.stdout, terminal: sys.stderr}
last_lines = dict.fromkeys(copies, "")
while copies:
    ready = select.select(list(copies), [], [], SILENCE_SECONDS)[0]
    if not ready:
        sys.exit(f"Nothing happened after: {last_lines[terminal]}")
    for source in ready:
        if not read(source, copies[source]):
            del copies[source]
    if terminal in copies:
        answer_prompt()
sys.exit(os.waitstatus_to_exitcode(os.waitpid(child, 0)[1]))
