# SPDX-License-Identifier: Apache-2.0
"""What a new user does in the portal's pages, up to running the program that they show."""

import os
import subprocess
import sys

from harness import needs
from harness.portal.api import PASSWORD
from harness.waiting import PATIENCE


def register(browser, portal, name):
    browser.open(portal.address)
    # A portal without accounts opens with the registration.
    if browser.run("location.pathname") == "/sign-in":
        browser.click("=Create an account")
    browser.fill("#name", name)
    browser.fill("#email", f"{name.lower()}@example.com")
    browser.fill("#password", PASSWORD)
    browser.click("=Create account")
    assert "Your first record, in three steps" in browser.text()


def sign_in(browser, portal, email):
    """With the keyboard alone."""
    browser.open(f"{portal.address}/sign-in")
    browser.press("Tab")
    assert browser.run("document.activeElement.innerText") == "Skip to content"
    browser.fill("#email", email)
    browser.press("Tab")
    browser.call("Input.insertText", text=PASSWORD)
    browser.press("Enter", loads=True)


def start(browser, team, topic, application):
    browser.click("=Begin")
    browser.fill("#team", team)
    browser.fill("#topic", topic)
    browser.fill("#application", application)


def snippet(browser, language, use="write"):
    """The program that the page shows when a language is chosen."""
    browser.click(f"#{use} label[for$='-{language}']", loads=False)
    return browser.run(f"[...document.querySelectorAll('#{use} pre')].find(one => one.checkVisibility()).textContent")


def run(program, language, folder, **environment):
    is_command = language in ("curl", "kcat")
    needs.program(language if is_command else sys.executable)
    command = ["bash", "-c", program] if is_command else [sys.executable, "-c", program]
    return subprocess.run(
        command, capture_output=True, text=True, timeout=PATIENCE, cwd=folder, env={**os.environ, **environment})
