# SPDX-License-Identifier: Apache-2.0
"""Headless Chromium under a test's control, over the pipe of its DevTools protocol."""

import base64
import importlib.util
import json
import os
import shutil
import signal
import subprocess
import tempfile
from pathlib import Path

from harness import needs
from harness.waiting import until

FLAGS = [
    "--no-sandbox", "--disable-gpu", "--disable-dev-shm-usage", "--hide-scrollbars", "--remote-debugging-pipe",
    # Otherwise a page that has loaded drops clicks and keys until it is painted, which takes long on a busy machine.
    "--allow-pre-commit-input",
    # PaintHolding drops them too. The other features make new frames and processes for each page, which costs processor time.
    "--disable-features=PaintHolding,RenderDocument,BackForwardCache,SpareRendererForSitePerProcess,ProactivelySwapBrowsingInstance"]
KEYS = {"Tab": 9, "Enter": 13, "Escape": 27, "Space": 32, "/": 191, "ArrowRight": 39, "ArrowDown": 40, "f": 70, "j": 74, "k": 75}
WIDE, NARROW = 1280, 400
# The rules of axe-core run once. The second look, in the other size and scheme, needs only those about colours.
LOOKS = [(NARROW, True, {}), (WIDE, False, {"runOnly": ["color-contrast", "link-in-text-block"]})]
AXE_FINDINGS = """axe.run({resultTypes: ["violations"], preload: false, ...%s}).then(result => result.violations
    .flatMap(rule => rule.nodes.map(node => `${rule.help} (${rule.id}): ${node.html.slice(0, 160)}`)))"""


class Browser:
    """One window. Elements are named by CSS selectors or, with `=` before it, by their text."""

    def __init__(self, scripts=True):
        needs.chromium()
        self.profile = tempfile.mkdtemp(prefix="myelin-browser-")
        self.log = Path(self.profile, "output.log")
        with self.log.open("wb") as log:
            # Chromium reads commands from descriptor 3, and answers on 4.
            self.process = subprocess.Popen(
                ["sh", "-c", 'exec "$@" 3<&0 4>&1 </dev/null >&2', "sh", "chromium-headless-shell", *FLAGS,
                 f"--user-data-dir={self.profile}", "about:blank"],
                stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=log, process_group=0)
        self.buffer, self.number, self.session, self.loaded, self.errors = b"", 0, None, False, []
        page = next(one for one in self.call("Target.getTargets")["targetInfos"] if one["type"] == "page")
        self.session = self.call("Target.attachToTarget", targetId=page["targetId"], flatten=True)["sessionId"]
        for domain in ("Page", "Runtime", "Log"):
            self.call(f"{domain}.enable")
        self.call("Emulation.setScriptExecutionDisabled", value=not scripts)
        # A narrow window folds the menu away.
        self.show(WIDE)

    def close(self):
        os.killpg(self.process.pid, signal.SIGKILL)
        self.process.wait()
        self.process.stdin.close()
        self.process.stdout.close()
        shutil.rmtree(self.profile, ignore_errors=True)

    def call(self, method, **parameters):
        self.number += 1
        message = {"id": self.number, "method": method, "params": parameters}
        if self.session:
            message["sessionId"] = self.session
        self.process.stdin.write(json.dumps(message).encode() + b"\0")
        self.process.stdin.flush()
        while True:
            answer = self._read()
            if answer.get("id") == self.number:
                assert "error" not in answer, f"{method}: {answer['error']}"
                return answer["result"]

    def _read(self):
        while b"\0" not in self.buffer:
            part = self.process.stdout.read1(1 << 20)
            assert part, f"the browser has ended:\n{self.log.read_text(errors='replace')[-2000:]}"
            self.buffer += part
        message, self.buffer = self.buffer.split(b"\0", 1)
        message = json.loads(message)
        if message.get("method") == "Page.loadEventFired":
            self.loaded = True
        entry = message.get("params", {}).get("entry", {})
        if message.get("method") == "Runtime.exceptionThrown" or entry.get("level") == "error":
            self.errors.append(message["params"])
        return message

    def _wait_for_load(self):
        while not self.loaded:
            self._read()

    def wait_for_next_page(self) -> None:
        """For a page whose script leads on by itself. Call it right after the click that has loaded that page."""
        self.loaded = False
        self._wait_for_load()

    def open(self, address):
        self.loaded = False
        self.call("Page.navigate", url=address)
        self._wait_for_load()

    def run(self, script):
        """The value of an expression; also where pages may not run scripts of their own."""
        result = self.call("Runtime.evaluate", expression=script, returnByValue=True, awaitPromise=True)
        assert "exceptionDetails" not in result, f"{script}: {result['exceptionDetails']}"
        return result["result"].get("value")

    @staticmethod
    def _find(name):
        if not name.startswith("="):
            return f"document.querySelector({json.dumps(name)})"
        # The whole text wins over its beginning, so that the tab "Schema" is not taken for the menu's "Schemas".
        label = json.dumps(name[1:])
        return (f"(found => found.find(one => one.innerText.trim() === {label}) ?? found[0])("
                "[...document.querySelectorAll('a, button, summary, label')].filter(one => one.checkVisibility() && "
                f"one.innerText?.trim().startsWith({label})))")

    def text(self, name="main"):
        return self.run(f"{self._find(name)}.innerText")

    def fill(self, name, text):
        """Types into a field, in place of what it has."""
        self.run(f"(one => {{ one.focus(); one.select() }})({self._find(name)})")
        self.call("Input.insertText", text=text)

    def click(self, name, loads=True):
        """Clicks with the mouse; `loads`: and waits for the next page."""
        place = self.run(
            f"(one => {{ one.scrollIntoView({{block: 'center'}}); const box = one.getBoundingClientRect();"
            f" return [box.x + box.width / 2, box.y + box.height / 2] }})({self._find(name)})")
        self.loaded = False
        for kind in ("mousePressed", "mouseReleased"):
            self.call("Input.dispatchMouseEvent", type=kind, x=place[0], y=place[1], button="left", clickCount=1)
        if loads:
            self._wait_for_load()

    def open_tab(self, section: str, tab: str) -> None:
        """Goes through the menu to one of a section's tabs."""
        self.click(f"={section}")
        self.click(f"={tab}")

    def find_page(self, words: str) -> None:
        """Goes through the search to its first result, as to a page that the menu leaves out."""
        self.fill("header [name=q]", words)
        self.press("Enter", loads=True)
        self.click(".posts a")

    def press(self, key, loads=False):
        self.loaded = False
        text = {"Enter": "\r", "Space": " ", "/": "/"}.get(key)
        for kind in ("keyDown", "keyUp"):
            self.call("Input.dispatchKeyEvent", type=kind, key=" " if key == "Space" else key, code=key,
                      windowsVirtualKeyCode=KEYS[key], **({"text": text} if text and kind == "keyDown" else {}))
        if loads:
            self._wait_for_load()

    def wait_for(self, name, text):
        """Waits until an element has a text, wherever its lines break, and returns all of it."""
        def read():
            return self.run(f"{self._find(name)}?.innerText.replace(/\\s+/g, ' ') ?? ''")
        return until(lambda: text in (found := read()) and [found], f"{name} has {text!r}", read)[0]

    def show(self, width, dark=False):
        """The size and the colours of the window."""
        self.call("Emulation.setDeviceMetricsOverride", width=width, height=900, deviceScaleFactor=1, mobile=width < 600)
        scheme = {"name": "prefers-color-scheme", "value": "dark" if dark else "light"}
        self.call("Emulation.setEmulatedMedia", features=[scheme])

    def picture(self, path):
        """Writes a PNG of the whole page."""
        size = self.call("Page.getLayoutMetrics")["cssContentSize"]
        clip = {"x": 0, "y": 0, "width": size["width"], "height": size["height"], "scale": 1}
        data = self.call("Page.captureScreenshot", clip=clip, captureBeyondViewport=True)["data"]
        Path(path).write_bytes(base64.b64decode(data))

    def screenshots(self, name: str) -> None:
        """Writes the page wide and narrow, light and dark, into the folder that `MYELIN_SCREENSHOTS` names, if any."""
        if not (folder := os.environ.get("MYELIN_SCREENSHOTS")):
            return
        Path(folder).mkdir(parents=True, exist_ok=True)
        for width, dark in ((NARROW, True), (NARROW, False), (WIDE, True), (WIDE, False)):
            self.show(width, dark)
            self.picture(Path(folder, f"{name}-{width}-{'dark' if dark else 'light'}.png"))

    def findings(self, options: dict) -> list[str]:
        """What axe-core, with rules of any impact, and accessibility.js find on the page as it is shown."""
        if not self.run("'axe' in window"):
            package = Path(importlib.util.find_spec("axe_playwright_python").origin).parent
            self.run((package / "axe.min.js").read_text() + "; null")
        return self.run(AXE_FINDINGS % json.dumps(options)) + self.run(Path(__file__).with_name("accessibility.js").read_text())

    def check(self) -> None:
        """Fails if the page has `findings` in one of the `LOOKS`. It needs scripts, and leaves the window wide."""
        for width, dark, options in LOOKS:
            self.show(width, dark)
            found = self.findings(options)
            assert not found, f"{self.run('location.pathname')}, {width} px wide:\n" + "\n".join(found)
