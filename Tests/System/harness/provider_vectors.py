# SPDX-License-Identifier: Apache-2.0
"""The shapes of what real identity providers send, from Tests/Vectors/providers. All values in them are made up."""

import json
from pathlib import Path
from string import Template

FOLDER = Path(__file__).parents[2] / "Vectors/providers"


def load(provider):
    return json.loads((FOLDER / f"{provider}.json").read_text())


def filled(shape, **values):
    """A part of a vector with `values` in its placeholders. A string that is only `$name` takes the value's type."""
    match shape:
        case dict():
            return {name: filled(part, **values) for name, part in shape.items()}
        case list():
            return [filled(part, **values) for part in shape]
        case str() if shape.startswith("$") and shape[1:] in values:
            return values[shape[1:]]
        case str():
            return Template(shape).substitute(values)
    return shape
