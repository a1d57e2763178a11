"""The two ways in which the lab waits."""

import time
from collections.abc import Callable
from typing import TypeVar

T = TypeVar("T")


def within(seconds: float, find: Callable[[], T]) -> T:
    """Checks a deadline of the product. The last attempt begins after the deadline, so a slow test can't cause a failure."""
    end, pause = time.monotonic() + seconds, 0.5
    while True:
        is_last = time.monotonic() >= end
        if (found := find()) or is_last:
            return found
        time.sleep(max(0, min(pause, end - time.monotonic())))
        pause = min(pause * 1.5, 4)  # leaves the cores to the machines


def wait_for(what: str, find: Callable[[], T | None], seconds: float = 180) -> T:
    """Waits for background work for which the manual promises no time."""
    found = within(seconds, find)
    assert found, f"waited {seconds} s for {what}"
    return found
