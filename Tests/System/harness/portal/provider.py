# SPDX-License-Identifier: Apache-2.0
"""An OpenID Connect provider on the loopback interface, through which people sign in to a portal."""

import base64
import hashlib
import itertools
import json
from http.server import BaseHTTPRequestHandler
from urllib.parse import parse_qs, urlsplit

import requests

from harness.tokens import HTTPSServer, Provider, base64url

CLIENT, SECRET = "portal", "the portal's secret"
numbers = itertools.count()


class SignInProvider(HTTPSServer):
    """An OpenID Connect provider: `confirm` plays the page on which somebody signs in there."""

    def __init__(self, folder):
        self.keys = Provider(folder, "sign-in")
        self.codes, self.user_info, self.refusal = {}, {}, None
        # The claims for each refresh token that is still good, which a test may change.
        self.refresh_tokens: dict[str, dict[str, object]] = {}
        provider = self

        class Handler(BaseHTTPRequestHandler):
            def do_GET(self):
                pages = {
                    "/.well-known/openid-configuration": {
                        "issuer": provider.url, "authorization_endpoint": f"{provider.url}/authorize",
                        "token_endpoint": f"{provider.url}/token", "jwks_uri": f"{provider.url}/keys",
                        "userinfo_endpoint": f"{provider.url}/userinfo", "scopes_supported": ["openid", "email", "offline_access"]},
                    "/userinfo": provider.user_info.get(self.headers.get("authorization")),
                    "/keys": json.loads(provider.keys.key_set.read_text())}
                self.answer(200, pages[self.path])

            def do_POST(self):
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
        assert answer.status_code == 303, answer.text
        return browser

    def confirm(self, url, user_info=None, **claims):
        """Where the browser goes on after the sign-in. Unless the test names a `sub`, each address has its own."""
        asked = {name: values[0] for name, values in parse_qs(urlsplit(url).query).items()}
        assert url.startswith(f"{self.url}/authorize?") and asked["response_type"] == "code"
        assert asked["client_id"] == CLIENT and asked["code_challenge_method"] == "S256"
        assert {"openid", "email"} <= set(asked["scope"].split())
        code = f"code-{next(numbers)}"
        claims = {"sub": str(claims.get("email")).lower(), **claims}
        self.user_info[f"Bearer {code}"] = {"sub": claims["sub"], **(user_info or {})}
        self.codes[code] = asked, {"nonce": asked["nonce"], "aud": CLIENT, "iss": self.url, "email_verified": True, **claims}
        return f"{asked['redirect_uri']}?code={code}&state={asked['state']}"

    def token(self, headers, form):
        """A code is good for one token, and only for the browser that began. A refresh token is replaced at each use."""
        login = base64.b64decode(headers["authorization"].removeprefix("Basic ")).decode()
        assert login == f"{CLIENT}:the%20portal%27s%20secret"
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
        return 200, self.tokens(claims, is_offline="offline_access" in asked["scope"].split()) | {"access_token": form["code"]}

    def tokens(self, claims: dict[str, object], is_offline: bool) -> dict[str, str]:
        answer = {"id_token": self.keys.token("", **claims), "token_type": "Bearer"}
        if is_offline:
            answer["refresh_token"] = f"refresh-{next(numbers)}"
            self.refresh_tokens[answer["refresh_token"]] = claims
        return answer
