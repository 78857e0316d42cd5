# SPDX-License-Identifier: Apache-2.0
"""A browser in which people take turns at a portal."""

import json

from harness.portal.api import PASSWORD
from harness.portal.browser import WIDE, Browser
from harness.waiting import until


class Visitor(Browser):
    def __init__(self, address=None, scripts=True):
        super().__init__(scripts)
        self.address = address
        self.show(WIDE)

    def sign_in(self, account, password=PASSWORD):
        """At the account's portal."""
        self.address = account.address
        self.call("Network.clearBrowserCookies")
        self.visit("sign-in")
        self.fill("#email", account.email)
        self.fill("#password", password)
        self.press("Enter", loads=True)

    def continue_as(self, name: str) -> None:
        """Clicks on a person of the demo, on the sign-in page or in the menu."""
        self.click(f"[name=person][value='{name}@fernhill.example']")

    def visit(self, path):
        self.open(f"{self.address}/{path}")

    def reload_until(self, path, text):
        """Jobs compute many figures, and on a busy machine they rest for long between two rounds."""
        until(lambda: self.visit(path) or text in self.text() or text in self.run("document.body.textContent"))

    def choose(self, name, value):
        self.run(f"document.querySelector({json.dumps(name)}).value = {json.dumps(value)}")

    def examine(self, name):
        self.check()
        self.screenshots(name)
