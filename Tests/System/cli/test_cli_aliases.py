# SPDX-License-Identifier: Apache-2.0
"""`show` and `describe` name the same command everywhere, and so do `delete` and `remove`."""

import json
import subprocess
from collections.abc import Iterator
from typing import Any

import pytest

from harness.node import BINARIES
from harness.waiting import PATIENCE

OTHER = {"show": "describe", "describe": "show", "delete": "remove", "remove": "delete"}


def output(*arguments: str) -> str:
    return subprocess.check_output([BINARIES / "myelin", *arguments], text=True, timeout=PATIENCE)


def unpaired(command: dict[str, Any], *path: str) -> Iterator[tuple[str, ...]]:
    """The commands that have one name of a pair, where no command beside them has the other."""
    below = {one["commandName"]: one for one in command.get("subcommands", [])}
    for name, one in below.items():
        if name in OTHER and OTHER[name] not in below:
            yield (*path, name)
        yield from unpaired(one, *path, name)


@pytest.mark.long
def test_each_command_answers_to_the_other_name_of_its_pair() -> None:
    commands = list(unpaired(json.loads(output("--experimental-dump-help"))["command"]))
    assert ("config", "profile", "remove") in commands
    for *group, name in commands:
        assert f"USAGE: myelin {' '.join(group)} {name} " in output(*group, OTHER[name], "--help")
    assert output("help", "topic", "show") == output("help", "topic", "describe")
