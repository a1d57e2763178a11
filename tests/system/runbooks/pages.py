#!/usr/bin/python3
"""pages.py HEADING NUMBER prints a code block of a runbook's entry. Without arguments, it lists all blocks, and at least one for each entry."""
import re
import sys
from pathlib import Path

pages = Path(__file__).resolve().parents[3] / "docs" / "operate"
entries = {
    entry.partition("\n")[0]: re.findall(r"^ *```\w*\n(.*?)^ *```$", entry, re.M | re.S)
    for page in ("routine.md", "cluster-key.md", "incidents.md", "repair.md")
    for entry in (pages / page).read_text("utf-8").split("\n## ")[1:]
    if page != "repair.md" or "tests/system/runbooks" in entry
}
if sys.argv[1:]:
    print(entries[sys.argv[1]][int(sys.argv[2]) - 1], end="")
else:
    for heading, blocks in entries.items():
        for number in range(max(1, len(blocks))):
            print(heading, number + 1)
