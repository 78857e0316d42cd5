# SPDX-License-Identifier: Apache-2.0
"""What schemathesis loads when test_portal_api.py runs it."""

import os
from typing import Any
from urllib.parse import quote

import schemathesis

RECEIVER = os.environ["WEBHOOK_RECEIVER"]


@schemathesis.hook
def before_call(context: Any, case: Any, **options: Any) -> None:
    """The portal calls the `url` of a webhook or a worker, so no generated address may arrive there."""
    if isinstance(case.body, dict) and isinstance(url := case.body.get("url"), str):
        is_valid = case.meta.generation.mode.is_positive
        path = quote(url[:50], safe="", errors="replace")
        case.body = case.body | {"url": f"{RECEIVER}/{path}" if is_valid else "no address"}
    elif case.path.endswith(("/webhooks", "/connect")) and isinstance(case.body, str | bytes):
        case.body = []
