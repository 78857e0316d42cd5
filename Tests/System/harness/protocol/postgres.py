# SPDX-License-Identifier: Apache-2.0
"""Just enough of PostgreSQL's protocol to choose each message, and to say things that no client would."""

import socket
import struct

from harness.waiting import PATIENCE


def message(kind: str, *fields: bytes | str) -> bytes:
    """A text field gets its NUL. The first message of a connection has no kind."""
    body = b"".join(field.encode() + b"\0" if isinstance(field, str) else field for field in fields)
    return kind.encode() + struct.pack(">i", len(body) + 4) + body


SSL_REQUEST, GSS_REQUEST = (message("", struct.pack(">HH", 1234, code)) for code in (5679, 5680))
SYNC, FLUSH = message("S"), message("H")


def startup(user: str, *parameters: str, minor: int = 0) -> bytes:
    return message("", struct.pack(">HH", 3, minor), "user", user, *parameters, "")


def parse(text: str, name: str = "") -> bytes:
    return message("P", name, text, b"\0\0")


def bind(portal: str = "", statement: str = "") -> bytes:
    return message("B", portal, statement, bytes(6))


def execute(portal: str = "", count: int = 0) -> bytes:
    return message("E", portal, struct.pack(">i", count))


class Connection:
    def __init__(self, port: int) -> None:
        self.socket = socket.create_connection(("127.0.0.1", port), PATIENCE)
        self.input = self.socket.makefile("rb")
        #: The body of the last message of each kind.
        self.last: dict[str, bytes] = {}

    def __enter__(self) -> "Connection":
        return self

    def __exit__(self, *_: object) -> None:
        self.input.close()
        self.socket.close()

    def ask(self, *messages: bytes, until: str = "Z") -> str:
        """The kinds of the answers, with an error as `(SQLSTATE)`, and with `.` if the server closes the connection."""
        self.socket.sendall(b"".join(messages))
        kinds = ""
        while header := self.input.read(5):
            kind = chr(header[0])
            self.last[kind] = self.input.read(struct.unpack(">i", header[1:])[0] - 4)
            kinds += f"({self.error['C']})" if kind == "E" else kind
            if kind == until:
                return kinds
        return kinds + "."

    @property
    def error(self) -> dict[str, str]:
        return {field[0]: field[1:] for field in self.last["E"].decode().split("\0") if field}

    def log_in(self, user: str, token: str) -> "Connection":
        assert self.ask(startup(user), message("p", token)).endswith("Z"), self.error
        return self
