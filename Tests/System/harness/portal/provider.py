# SPDX-License-Identifier: Apache-2.0
"""An OpenID Connect provider on the loopback interface, through which people sign in to a portal."""

import base64
import hashlib
import itertools
import json
from http.server import BaseHTTPRequestHandler
from urllib.parse import parse_qs, quote, urlsplit

import requests

from harness.node import Node
from harness.tokens import HTTPSServer, Provider, base64url

CLIENT, SECRET = "portal", "the portal's secret"
numbers = itertools.count()


class SignInProvider(HTTPSServer):
    """An OpenID Connect provider: `confirm` plays the page on which somebody signs in there."""

    client, secret = CLIENT, SECRET

    def __init__(self, folder):
        self.keys = Provider(folder, "sign-in")
        self.codes, self.user_info, self.refusal = {}, {}, None
        # The claims for each refresh token that is still good, which a test may change.
        self.refresh_tokens: dict[str, dict[str, object]] = {}
        provider = self

        class Handler(BaseHTTPRequestHandler):
            def do_GET(self):
                discovery = provider.discovery
                pages = {
                    f"{discovery['issuer'].removesuffix('/')}/.well-known/openid-configuration": discovery,
                    discovery["userinfo_endpoint"]: provider.user_info.get(self.headers.get("authorization")),
                    discovery["jwks_uri"]: provider.key_set}
                self.answer(200, pages[provider.url + self.path])

            def do_POST(self):
                assert provider.url + self.path == provider.discovery["token_endpoint"]
                form = parse_qs(self.rfile.read(int(self.headers["content-length"])).decode())
                self.answer(*provider.token(self.headers, {name: values[0] for name, values in form.items()}))

            def answer(self, status, body):
                self.send_response(status)
                self.end_headers()
                self.wfile.write(json.dumps(body).encode())

            def log_message(self, *_):
                pass

        super().__init__(Handler, folder, "provider")

    @property
    def discovery(self):
        return {
            "issuer": self.url, "authorization_endpoint": f"{self.url}/authorize", "token_endpoint": f"{self.url}/token",
            "jwks_uri": f"{self.url}/keys", "userinfo_endpoint": f"{self.url}/userinfo",
            "scopes_supported": ["openid", "email", "offline_access"]}

    @property
    def key_set(self):
        return json.loads(self.keys.key_set.read_text())

    @property
    def settings(self) -> dict[str, object]:
        """What a portal needs to use this provider."""
        return {
            "myelin.portal.oidc.issuer": self.url, "myelin.portal.oidc.client.id": CLIENT,
            "myelin.portal.oidc.client.secret": SECRET, "myelin.portal.oidc.truststore.location": self.certificate}

    def sign_in(self, address: str, email: str, **claims: object) -> requests.Session:
        """A browser in which this person has signed in to the portal at `address`."""
        browser = requests.Session()
        browser.trust_env = False
        url = browser.get(f"{address}/sign-in/provider", allow_redirects=False).headers["location"]
        answer = browser.get(self.confirm(url, email=email, **claims), allow_redirects=False)
        assert answer.status_code == 303, answer.text.rpartition("<main")[2]
        return browser

    def confirm(self, url, user_info=None, **claims):
        """Where the browser goes on after the sign-in. Unless the test names a `sub`, each address has its own."""
        asked = {name: values[0] for name, values in parse_qs(urlsplit(url).query).items()}
        assert url.startswith(f"{self.discovery['authorization_endpoint']}?") and asked["response_type"] == "code"
        assert asked["client_id"] == self.client and asked["code_challenge_method"] == "S256"
        assert {"openid", "email"} <= set(asked["scope"].split())
        code = f"code-{next(numbers)}"
        claims = {"sub": str(claims.get("email")).lower(), **claims}
        self.user_info[f"Bearer {code}"] = {"sub": claims["sub"], **(user_info or {})}
        self.codes[code] = asked, {"nonce": asked["nonce"], "aud": CLIENT, "iss": self.url, "email_verified": True, **claims}
        return f"{asked['redirect_uri']}?code={code}&state={asked['state']}"

    def token(self, headers, form):
        """A code is good for one token, and only for the browser that began. A refresh token is replaced at each use."""
        login = base64.b64decode(headers["authorization"].removeprefix("Basic ")).decode()
        assert login == f"{quote(self.client)}:{quote(self.secret)}"
        if form["grant_type"] == "refresh_token":
            claims = self.refresh_tokens.pop(form["refresh_token"], None)
            return (200, self.tokens(claims, is_offline=True)) if claims else (400, {"error": "invalid_grant"})
        assert form["grant_type"] == "authorization_code"
        asked, claims = self.codes.pop(form["code"])
        if self.refusal or "client_id" in form:
            return 400, self.refusal or {"error": "invalid_request", "error_description": "Two client credentials."}
        challenge = base64url(hashlib.sha256(form["code_verifier"].encode()).digest())
        if challenge != asked["code_challenge"] or form["redirect_uri"] != asked["redirect_uri"]:
            return 400, {"error": "invalid_grant"}
        return 200, {"access_token": form["code"]} | self.tokens(claims, is_offline="offline_access" in asked["scope"].split())

    def tokens(self, claims: dict[str, object], is_offline: bool) -> dict[str, str]:
        answer = self.signed(claims) | {"token_type": "Bearer"}
        if is_offline:
            answer["refresh_token"] = f"refresh-{next(numbers)}"
            self.refresh_tokens[answer["refresh_token"]] = claims
        return answer

    def signed(self, claims: dict[str, object]) -> dict[str, str]:
        """The tokens that tell who has signed in."""
        return {"id_token": self.keys.token("", **claims)}


def make_renewal_due(node: Node, email: str) -> None:
    """Stores the portal's row with a person's refresh token as the portal would find it half an hour later."""
    key = f"provider-session/{email}"
    rows = node.kcat("-C", "-t", "_portal", "-e", "-f", "%k %s\n").stdout.splitlines()
    row = json.loads([line for line in rows if line.startswith(key)][-1].removeprefix(key))
    node.kcat("-P", "-t", "_portal", "-k", key, input=json.dumps(row | {"renewsAt": 0}))
