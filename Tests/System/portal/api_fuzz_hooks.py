# SPDX-License-Identifier: Apache-2.0
"""What schemathesis loads when test_portal_api.py runs it."""

import os
import unicodedata
from typing import Any
from urllib.parse import quote

import schemathesis

RECEIVER = os.environ["WEBHOOK_RECEIVER"]


def without_marks(value: Any) -> Any:
    """`maxLength` counts code points, and the portal counts a letter with its combining marks once. With a symbol in
    place of each mark, a text that is too long for the document is too long for the portal."""
    if isinstance(value, dict):
        return {name: without_marks(each) for name, each in value.items()}
    if isinstance(value, list):
        return [without_marks(each) for each in value]
    if isinstance(value, str):
        return "".join("§" if unicodedata.category(each).startswith("M") else each for each in value)
    return value


@schemathesis.hook
def before_call(context: Any, case: Any, **options: Any) -> None:
    is_valid = case.meta is not None and case.meta.generation.mode.is_positive
    if not is_valid and isinstance(case.body, dict) and (plain := without_marks(case.body)) != case.body:
        case.body = plain
    # The portal takes an empty flag as false, and does not refuse it.
    if not is_valid and case.query and "" in case.query.values():
        case.query = {name: "empty" if value == "" else value for name, value in case.query.items()}
    # The portal calls the `url` of a webhook, a subscription or a worker, so no generated address may arrive there.
    if isinstance(case.body, dict) and isinstance(url := case.body.get("url"), str):
        path = quote(url[:50], safe="", errors="replace")
        case.body = case.body | {"url": f"{RECEIVER}/{path}" if is_valid else "no address"}
    elif isinstance(case.body, str | bytes) and case.path.endswith(
            ("/webhooks", "/{webhook}", "/connect", "/subscriptions", "/{subscription}")):
        case.body = []
