# SPDX-License-Identifier: Apache-2.0
"""An identity provider for tests: signs tokens with OpenSSL and writes its key set to a file."""

import base64
import json
import ssl
import subprocess
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

from harness import needs
from harness.waiting import PATIENCE


def base64url(content):
    return base64.urlsafe_b64encode(content).rstrip(b"=").decode()


def openssl(*arguments, input=None):
    needs.program("openssl")
    return subprocess.run(["openssl", *arguments], input=input, capture_output=True, check=True).stdout


class Provider:
    def __init__(self, folder, name="provider"):
        self.name = name
        self.key = folder / f"{name}.pem"
        self.key_set = folder / f"{name}.json"
        openssl("genrsa", "-out", str(self.key), "2048")
        self.publish()

    @property
    def url(self):
        return self.key_set.as_uri()

    def publish(self, *names):
        """Writes the key set: its one key under each of these names."""
        modulus = openssl("rsa", "-in", str(self.key), "-noout", "-modulus").decode().strip().partition("=")[2]
        key = {"kty": "RSA", "use": "sig", "alg": "RS256", "e": "AQAB", "n": base64url(bytes.fromhex(modulus))}
        self.key_set.write_text(json.dumps({"keys": [key | {"kid": name} for name in names or [self.name]]}))

    def token(self, user, seconds=2 * PATIENCE, key_name=None, **claims):
        header = {"alg": "RS256", "typ": "JWT", "kid": key_name or self.name}
        claims = {"sub": user, "iss": "https://id.example", "aud": "kafka", "exp": time.time() + seconds} | claims
        return self.sign(header, claims)

    def sign(self, header, claims):
        signed = ".".join(base64url(json.dumps(part).encode()) for part in (header, claims))
        signature = openssl("dgst", "-sha256", "-sign", str(self.key), input=signed.encode())
        return f"{signed}.{base64url(signature)}"


class HTTPSServer:
    """Answers with `handler` on a port of this machine, under a new self-signed `certificate`."""

    def __init__(self, handler: type[BaseHTTPRequestHandler], folder: Path, name: str) -> None:
        self.certificate, key = folder / f"{name}.pem", folder / f"{name}.key"
        openssl("req", "-x509", "-newkey", "rsa:2048", "-nodes", "-keyout", str(key), "-out", str(self.certificate),
                "-days", "2", "-subj", f"/CN={name}", "-addext", "subjectAltName=IP:127.0.0.1")
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(self.certificate, key)
        self.server = ThreadingHTTPServer(("127.0.0.1", 0), handler)
        self.server.socket = context.wrap_socket(self.server.socket, server_side=True)
        self.url = f"https://127.0.0.1:{self.server.server_port}"
        threading.Thread(target=self.server.serve_forever, daemon=True).start()

    def close(self):
        self.server.shutdown()
        self.server.server_close()


class KeyServer(HTTPSServer):
    """Serves a provider's key set by HTTPS at /keys, and redirects to it at /moved. It answers 503 while `is_down`."""

    def __init__(self, provider, folder):
        self.is_down, server = False, self

        class Handler(BaseHTTPRequestHandler):
            def do_GET(self):
                if server.is_down:
                    return self.send_error(503)
                self.send_response(200 if self.path == "/keys" else 302)
                self.send_header("location", "/keys")
                self.end_headers()
                self.wfile.write(provider.key_set.read_bytes() if self.path == "/keys" else b"")

            def log_message(self, *_):
                pass

        super().__init__(Handler, folder, "server")
