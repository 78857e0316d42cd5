# SPDX-License-Identifier: Apache-2.0
"""Servers on loopback to which a portal delivers: a real SMTP server, and one for webhooks."""

import base64
import email
import email.policy
import hmac
import json
import ssl
import subprocess
import threading
from collections.abc import Callable
from dataclasses import dataclass
from email.message import EmailMessage
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any, Self

from aiosmtpd.controller import Controller
from aiosmtpd.smtp import AuthResult

from harness.node import BINARIES, clean_environment
from harness.ports import free_ports
from harness.waiting import PATIENCE, until

SENDER = "Myelin Zürich <portal@example.com>"
USER, PASSWORD = "portal", "pässword of this test"


def certify(folder: Path) -> ssl.SSLContext:
    """Makes the authority `folder/ca.pem`, and returns the context of a server at 127.0.0.1 that it vouches for."""
    for words in (["init"], ["issue", "mail", "--node", "broker", "--cluster", "mail", "--host", "127.0.0.1"]):
        subprocess.run(
            [BINARIES / "myelin", "certs", *words, "--dir", folder], check=True, capture_output=True,
            env=clean_environment())
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(folder / "mail.pem")
    return context


@dataclass
class Mail:
    recipients: list[str]
    raw: bytes
    message: EmailMessage

    @property
    def subject(self) -> str:
        return str(self.message["subject"])

    @property
    def text(self) -> str:
        return str(self.message.get_content())


class MailServer:
    """aiosmtpd. With `starttls` or `tls` it needs a folder for its certificates, and demands a login."""

    def __init__(self, security: str = "plaintext", folder: Path | None = None) -> None:
        self.mails: list[Mail] = []
        self.password = PASSWORD
        # The reply to each recipient that is refused.
        self.refusals: dict[str, str] = {}
        [port] = free_ports(1)
        self.settings = {
            "myelin.portal.mail.server": f"127.0.0.1:{port}", "myelin.portal.mail.security": security,
            "myelin.portal.mail.from": SENDER}
        options: dict[str, Any] = {}
        if folder:
            self.settings |= {
                "myelin.portal.mail.truststore.location": str(folder / "ca.pem"),
                "myelin.portal.mail.username": USER, "myelin.portal.mail.password": PASSWORD}
            options = {
                "ssl_context" if security == "tls" else "tls_context": certify(folder),
                "authenticator": self.check_login, "auth_required": True, "auth_require_tls": security == "starttls"}
        self.controller = Controller(
            self, hostname="127.0.0.1", port=port, server_hostname="mail.example.com", ready_timeout=PATIENCE, **options)

    def __enter__(self) -> Self:
        self.controller.start()
        return self

    def __exit__(self, *_: object) -> None:
        self.controller.stop()

    def check_login(self, server: Any, session: Any, envelope: Any, mechanism: str, login: Any) -> AuthResult:
        return AuthResult(success=(login.login, login.password) == (USER.encode(), self.password.encode()), handled=False)

    async def handle_RCPT(self, server: Any, session: Any, envelope: Any, address: str, options: Any) -> str:
        if address not in self.refusals:
            envelope.rcpt_tos.append(address)
        return self.refusals.get(address, "250 OK")

    async def handle_DATA(self, server: Any, session: Any, envelope: Any) -> str:
        message = email.message_from_bytes(envelope.content, policy=email.policy.SMTPUTF8)
        self.mails.append(Mail(envelope.rcpt_tos, envelope.content, message))
        return "250 OK"

    def to(self, address: str, subject: str = "") -> list[Mail]:
        return [mail for mail in self.mails if address in mail.recipients and subject in mail.subject]

    def wait_for(self, to: str, subject: str = "") -> Mail:
        """The latest mail to an address whose subject has this text."""
        mails: list[Mail] = until(lambda: self.to(to, subject))
        return mails[-1]


@dataclass
class Post:
    path: str
    headers: dict[str, str]
    raw: bytes

    @property
    def body(self) -> Any:
        return json.loads(self.raw)

    def is_signed_by(self, secret: str) -> bool:
        """As https://www.standardwebhooks.com specifies."""
        signed = f"{self.headers['webhook-id']}.{self.headers['webhook-timestamp']}.".encode() + self.raw
        code = hmac.digest(base64.b64decode(secret.removeprefix("whsec_")), signed, "sha256")
        return self.headers["webhook-signature"] == f"v1,{base64.b64encode(code).decode()}"


class HookServer:
    """Answers `/broken…` with 500, `/slow…` only once `release` is set, and everything else with 204.

    For a path in `answers`, that function gives the status.
    """

    def __init__(self) -> None:
        self.posts: list[Post] = []
        self.release = threading.Event()
        self.answers: dict[str, Callable[[Post], int]] = {}
        hooks = self

        class Handler(BaseHTTPRequestHandler):
            def do_POST(self) -> None:
                headers = {name.lower(): value for name, value in self.headers.items()}
                post = Post(self.path, headers, self.rfile.read(int(headers["content-length"])))
                hooks.posts.append(post)
                if self.path.startswith("/slow"):
                    hooks.release.wait()
                usual = 500 if self.path.startswith("/broken") else 204
                self.send_response(hooks.answers[self.path](post) if self.path in hooks.answers else usual)
                self.end_headers()

            def log_message(self, *_: Any) -> None:
                pass

        self.server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        self.url = f"http://127.0.0.1:{self.server.server_port}"

    def __enter__(self) -> Self:
        threading.Thread(target=self.server.serve_forever, args=[0.05], daemon=True).start()
        return self

    def __exit__(self, *_: object) -> None:
        self.release.set()
        self.server.shutdown()
        self.server.server_close()

    def at(self, path: str) -> list[Post]:
        return [post for post in self.posts if post.path == path]
