# SPDX-License-Identifier: Apache-2.0
"""Stand-ins for managed Kafka services: a proxy before a Myelin node, and a token endpoint. Both are on loopback.

The profiles follow the vendors' manuals and the logs that their users have published. They are not the services.
"""

import base64
import json
import socket
import socketserver
import struct
import threading
import time
from dataclasses import dataclass, field
from http.server import BaseHTTPRequestHandler
from pathlib import Path
from urllib.parse import parse_qs

from harness.links import Site
from harness.protocol import wire
from harness.protocol.wire import API_VERSIONS, FETCH, METADATA, array, byte_string, int16, int32, int64, string
from harness.tokens import HTTPSServer
from harness.waiting import PATIENCE

SASL_HANDSHAKE, DESCRIBE_ACLS, DESCRIBE_CONFIGS, SASL_AUTHENTICATE, DESCRIBE_QUOTAS, DESCRIBE_USERS = 17, 29, 32, 36, 48, 50
CLUSTER_AUTHORIZATION_FAILED, SASL_AUTHENTICATION_FAILED = 31, 58
SECRET = "made-up-secret"
_DENIED = int32(0) + int16(CLUSTER_AUTHORIZATION_FAILED)
# The one version that is offered of an API that is refused, and the refusal.
REFUSALS = {
    DESCRIBE_ACLS: (1, _DENIED + string(None) + array([])), DESCRIBE_QUOTAS: (0, _DENIED + string(None) + int32(-1)),
    DESCRIBE_USERS: (0, b"\0" + _DENIED + b"\0\1\0")}


@dataclass
class Profile:
    mechanism: str
    versions: dict[int, tuple[int, int]] | None = None
    """The APIs that are served; None for all that the node has."""
    refused: set[int] = field(default_factory=set)
    hides_cluster: bool = False
    """Whether Metadata has no cluster id and no replicas."""
    extensions: set[str] = field(default_factory=set)
    level: int | None = None
    """The metadata level of a Myelin cluster that supports level 14."""


EVENT_HUBS = Profile("PLAIN", hides_cluster=True, versions={
    0: (3, 7), FETCH: (4, 6), 2: (0, 8), METADATA: (0, 5), 8: (0, 8), 9: (0, 8), 10: (0, 4), 15: (0, 0), 16: (0, 0),
    API_VERSIONS: (0, 3)})
# For a principal that may read its topics and groups, and nothing of the cluster.
CONFLUENT_CLOUD = Profile("OAUTHBEARER", refused=set(REFUSALS), extensions={"logicalCluster=lkc-1", "identityPoolId=pool-1"})


class TokenEndpoint(HTTPSServer):
    """Gives the client `link` tokens for the scope `kafka read`, which last for `seconds`."""

    def __init__(self, folder: Path) -> None:
        self.expiries: dict[str, float] = {}
        self.is_down, self.seconds = False, 2 * PATIENCE
        endpoint = self

        class Handler(BaseHTTPRequestHandler):
            def do_POST(self) -> None:
                form = parse_qs(self.rfile.read(int(self.headers["content-length"])).decode())
                proof = base64.b64decode(self.headers["authorization"].removeprefix("Basic ")).decode()
                status, answer = 401, {"error": "invalid_client", "error_description": proof}
                if endpoint.is_down:
                    status = 502
                elif proof == f"link:{SECRET}" and form == {"grant_type": ["client_credentials"], "scope": ["kafka read"]}:
                    token = f"{SECRET}.{time.monotonic_ns()}"
                    endpoint.expiries[token] = time.monotonic() + endpoint.seconds
                    status, answer = 200, {"access_token": token, "expires_in": endpoint.seconds}
                body = json.dumps(answer).encode()
                self.send_response_only(status)
                self.send_header("content-length", str(len(body)))
                self.end_headers()
                self.wfile.write(body)

            def log_message(self, *_: object) -> None:
                pass

        super().__init__(Handler, folder, "tokens")


class ScriptedSource(socketserver.ThreadingTCPServer):
    """Takes the connections of the site's links. It does the login itself, and passes on what the profile serves."""

    daemon_threads = True

    def __init__(self, site: Site, profile: Profile, tokens: TokenEndpoint | None = None) -> None:
        super().__init__(("127.0.0.1", 0), _Session)
        self.site, self.profile, self.tokens, self.inner = site, profile, tokens, site.proxy.target
        self.throttle_ms = self.throttled_count = self.replaced_count = 0
        self.accepted_tokens: set[str] = set()
        self.replacements: dict[int, tuple[bytes, bytes]] = {}
        """By API, bytes of the node's answers and what the link gets instead."""
        self.violations: list[str] = []
        """What the link did that the service would not accept."""
        with wire.Connection(self.inner) as node:
            answer = node.ask(API_VERSIONS, 0, b"")
        assert answer.int16() == 0
        served = {answer.int16(): (answer.int16(), answer.int16()) for _ in range(answer.int32())}
        self.versions = (profile.versions or served) | {key: (REFUSALS[key][0],) * 2 for key in profile.refused} | {
            SASL_HANDSHAKE: (0, 1), SASL_AUTHENTICATE: (0, 1)}
        site.proxy.target = self.server_address[1]
        threading.Thread(target=self.serve_forever, args=(0.02,), daemon=True).start()

    def close(self) -> None:
        self.site.proxy.target = self.inner
        self.shutdown()
        self.socket.close()


class _Session(socketserver.StreamRequestHandler):
    server: ScriptedSource
    ends_at = throttled_until = 0.0

    def handle(self) -> None:
        try:
            with socket.create_connection(("127.0.0.1", self.server.inner)) as self.node, self.node.makefile("rb") as self.answers:
                while size := self.rfile.read(4):
                    frame = self.rfile.read(int.from_bytes(size))
                    if (body := self.answer(frame)) is None:
                        return
                    self.wfile.write(byte_string(frame[4:8] + body))
        except OSError:
            pass  # The link or the node has gone.

    def answer(self, frame: bytes) -> bytes | None:
        """The response after its correlation id; None closes the connection."""
        source, request = self.server, wire.Answer(frame)
        key, version, _, _ = request.int16(), request.int16(), request.int32(), request.string()
        lowest, highest = source.versions.get(key, (0, -1))
        if not lowest <= version <= highest:
            source.violations.append(f"API {key} in version {version}")
            return None
        if key == API_VERSIONS:
            listed = [struct.pack(">hhhb", api, *versions, 0) for api, versions in source.versions.items()]
            return int16(0) + wire.compact_array(listed) + int32(0) + _features(source.profile.level)
        if key == SASL_HANDSHAKE:
            return int16(0 if request.string() == source.profile.mechanism else 33) + array([string(source.profile.mechanism)])
        if key == SASL_AUTHENTICATE:
            return self.log_in(request.take(request.int32()).decode())
        if _has_passed(self.ends_at):
            return None
        if not _has_passed(self.throttled_until):
            source.violations.append(f"API {key} within a throttle time")
        return REFUSALS[key][1] if key in source.profile.refused else self.relay(key, version, frame)

    def log_in(self, message: str) -> bytes:
        source, lifetime = self.server, 0.0
        if source.profile.mechanism == "PLAIN":
            is_valid = message == f"\0$ConnectionString\0Endpoint=sb://shop.example/;SharedAccessKey={SECRET}="
        else:
            _, bearer, *extensions = message.rstrip("\1").split("\1")
            token = bearer.removeprefix("auth=Bearer ")
            lifetime = (source.tokens.expiries if source.tokens else {}).get(token, 0) - time.monotonic()
            is_valid = lifetime > 0 and set(extensions) == source.profile.extensions
            source.accepted_tokens |= {token} if is_valid else set()
        if not is_valid:
            return int16(SASL_AUTHENTICATION_FAILED) + string(message) + int32(0) + int64(0)
        self.ends_at = time.monotonic() + (lifetime or float("inf"))
        return int16(0) + string(None) + int32(0) + int64(int(lifetime * 1000))

    def relay(self, key: int, version: int, frame: bytes) -> bytes | None:
        self.node.sendall(byte_string(frame))
        if not (body := self.answers.read(int.from_bytes(self.answers.read(4)))[4:]):
            return None
        if key == METADATA and self.server.profile.hides_cluster:
            return _without_cluster(wire.Answer(body), version)
        if key == FETCH and (milliseconds := self.server.throttle_ms):
            self.throttled_until = time.monotonic() + milliseconds / 1000
            self.server.throttled_count += 1
            # From version 12 on the header's tagged fields come first.
            start = int(version >= 12)
            return body[:start] + int32(milliseconds) + body[start + 4:]
        if (replacement := self.server.replacements.get(key)) and replacement[0] in body:
            self.server.replaced_count += 1
            return body.replace(*replacement)
        return body


def _features(level: int | None) -> bytes:
    """The tagged fields of ApiVersions: the supported and the finalized features."""
    def tagged(tag: int, first: int, second: int) -> bytes:
        features = wire.compact_array([wire.compact_string("myelin.metadata") + int16(first) + int16(second) + b"\0"])
        return bytes([tag, len(features)]) + features

    return b"\0" if level is None else b"\2" + tagged(0, 1, 14) + tagged(2, level, level)


def _has_passed(moment: float) -> bool:
    return moment <= time.monotonic()


def _without_cluster(metadata: wire.Answer, version: int) -> bytes:
    """Rewrites Metadata 4 or 5."""
    def partition() -> bytes:
        head, list_count = metadata.take(10), 3 if version >= 5 else 2
        for _ in range(list_count):
            metadata.take(4 * metadata.int32())
        return head + array([]) * list_count

    def topic() -> bytes:
        head = metadata.take(2) + string(metadata.string()) + metadata.take(1)
        return head + array([partition() for _ in range(metadata.int32())])

    def broker() -> bytes:
        return metadata.take(4) + string(metadata.string()) + metadata.take(4) + string(metadata.string())

    head = metadata.take(4) + array([broker() for _ in range(metadata.int32())])
    metadata.string()
    return head + string(None) + metadata.take(4) + array([topic() for _ in range(metadata.int32())])
