"""Builds the snapshots before the other suites need them. The build runs the first commands of the page "Three machines"."""

from snapshots import Snapshots


def test_three_machines_are_built(snapshots: Snapshots) -> None:
    assert {"first", "old", "new", "reelected", "full"} == {image.name for image in snapshots.full.parent.iterdir()}


def test_one_machine_is_built(snapshots: Snapshots) -> None:
    assert "former" in snapshots.promises(snapshots.single).withdrawn
