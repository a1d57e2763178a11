#!/usr/bin/python3
"""Reads the blocks of commands in the runbooks. A `text` block directly below one shows its output.

pages.py                      lists all blocks, and at least one for each entry
pages.py HEADING NUMBER       prints a block's commands
pages.py HEADING NUMBER FILE  fails if FILE lacks the output that the page shows
"""
import sys
from pathlib import Path

repository = Path(__file__).resolve().parents[3]
sys.path.insert(0, str(repository / "tests/system/lab"))
from machines.transcript import first_missing, read_steps

WHOLE_PAGES = ("routine.md", "cluster-key.md", "incidents.md")
MARKED_PAGES = ("certificates.md", "repair.md")  # Only the entries whose mark names this suite.
MARK_OF_THE_LAB = "./test lab-runbooks"  # It runs the entries that need several machines.
entries = {
    entry.partition("\n")[0]: read_steps(entry)
    for page in WHOLE_PAGES + MARKED_PAGES
    for entry in (repository / "docs/operate" / page).read_text("utf-8").split("\n## ")[1:]
    if (page in WHOLE_PAGES or "tests/system/runbooks" in entry) and MARK_OF_THE_LAB not in entry
}
if sys.argv[1:]:
    commands, shown = entries[sys.argv[1]][int(sys.argv[2]) - 1]
    if not sys.argv[3:]:
        print(commands, end="")
    elif (missing := first_missing(shown, Path(sys.argv[3]).read_text("utf-8"))) is not None:
        sys.exit(f"The page shows a line that the commands did not print: {missing}")
else:
    for heading, blocks in entries.items():
        for number in range(max(1, len(blocks))):
            print(heading, number + 1)
