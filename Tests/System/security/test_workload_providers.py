# SPDX-License-Identifier: Apache-2.0
"""The manual's recipes work with what the providers of workloads send. Only addresses and paths differ from the manual."""

import base64
import json
import shlex
import ssl
import time
from collections.abc import Callable
from contextlib import ExitStack, closing
from http.server import BaseHTTPRequestHandler
from pathlib import Path
from typing import Any

import pytest
import yaml
from confluent_kafka import KafkaError

from harness import links, logins, manual
from harness.links import Site
from harness.node import Node
from harness.portal.api import Account, Portal
from harness.ports import free_ports
from harness.protocol import wire
from harness.provider_vectors import filled, load
from harness.token_node import TokenNode
from harness.tokens import HTTPSServer, Provider, base64url, openssl
from harness.waiting import PATIENCE, until

TOPIC, WRITTEN, DENIED, REFUSED = "shop.invoices", 0, KafkaError.TOPIC_AUTHORIZATION_FAILED, None


class Recipe:
    def __init__(self, heading: str) -> None:
        (block,) = manual.blocks("workload-providers.md", heading, "yaml")
        self.settings = yaml.load(block, yaml.BaseLoader)
        self.commands = [shlex.split(command)[1:] for command in manual.commands("workload-providers.md", heading)]

    def value(self, setting: str) -> str:
        """Without the issuer's name."""
        return self.settings[setting].partition("=")[2]


def claims(vector: dict[str, Any], **values: str) -> dict[str, Any]:
    now = int(time.time())
    return filled(vector["access_token"]["claims"], now=now, later=now + int(2 * PATIENCE), **values)


class Issuer(HTTPSServer):
    """Serves a vector's metadata and keys, and with `bearer` only to the holder of that token."""

    def __init__(self, name: str, folder: Path, bearer: str | None = None) -> None:
        self.vector, self.signer, documents = load(name), Provider(folder), {}

        class Handler(BaseHTTPRequestHandler):
            def do_GET(self) -> None:
                if bearer and self.headers["authorization"] != f"Bearer {bearer}":
                    return self.send_error(401)
                self.send_response(200)
                self.end_headers()
                self.wfile.write(json.dumps(documents[self.path]).encode())

            def log_message(self, *_: object) -> None:
                pass

        super().__init__(Handler, folder, "server")
        discovery = filled(self.vector["discovery"], issuer=self.url, origin=self.url)
        keys = filled(self.vector["keys"], n=json.loads(self.signer.key_set.read_text())["keys"][0]["n"])
        documents |= {"/.well-known/openid-configuration": discovery, discovery["jwks_uri"].removeprefix(self.url): {"keys": keys}}

    def token(self, **values: str) -> str:
        return self.signer.sign(self.vector["access_token"]["header"], claims(self.vector, **values))


class Spire:
    """Makes certificates and tokens of SPIRE's shapes. Each certificate is a file with its key."""

    def __init__(self, folder: Path) -> None:
        self.vector, self.folder = load("spire"), folder

    def issue(self, name: str, shape: dict[str, Any], by: Path | None = None) -> Path:
        file, key = self.folder / f"{name}.pem", self.folder / f"{name}.key"
        openssl("req", "-x509", "-newkey", "ec", "-pkeyopt", f"ec_paramgen_curve:{self.vector['curve']}", "-nodes", "-days", "1",
                "-keyout", str(key), "-out", str(file), "-subj", shape["subject"],
                *(["-CA", str(by), "-CAkey", str(by.with_suffix(".key"))] if by else []),
                *(word for extension in shape["extensions"] for word in ("-addext", extension)))
        return file

    def authority(self, serial: str, upstream: Path | None = None) -> Path:
        return self.issue(serial, filled(self.vector["authority"], serial=serial), upstream)

    def certificate(self, workload: str, authority: Path, is_intermediate: bool) -> Path:
        file = self.issue(f"{workload}-{authority.stem}", filled(self.vector["certificate"], workload=workload), authority)
        file.write_text(file.read_text() + (authority.read_text() if is_intermediate else ""))
        return file

    def bundle(self, authority: Path, signer: Path) -> str:
        def point(holder: Path) -> list[str]:
            public = openssl("pkey", "-in", str(holder.with_suffix(".key")), "-pubout", "-outform", "DER")
            return [base64url(public[-96:-48]), base64url(public[-48:])]
        values = dict(zip(("authority_x", "authority_y", "x", "y"), point(authority) + point(signer), strict=True))
        encoded = base64.b64encode(ssl.PEM_cert_to_DER_cert(authority.read_text())).decode()
        return json.dumps({"keys": filled(self.vector["keys"], authority=encoded, **values)})

    def token(self, signer: Path, **values: str) -> str:
        parts = self.vector["access_token"]["header"], claims(self.vector, **values)
        signed = ".".join(base64url(json.dumps(part).encode()) for part in parts)
        signature = openssl("dgst", "-sha384", "-sign", str(signer.with_suffix(".key")), input=signed.encode())
        # OpenSSL writes the two numbers in DER, and a token has them side by side.
        numbers = openssl("asn1parse", "-inform", "DER", input=signature).decode().splitlines()[1:]
        return f"{signed}.{base64url(b''.join(int(line.rpartition(':')[2], 16).to_bytes(48) for line in numbers))}"


def write(connection: wire.Connection) -> int:
    return wire.produce(connection, TOPIC, wire.batch([wire.record(b"{}")]))[0]


def write_with_token(node: TokenNode, token: str) -> int | None:
    with wire.Connection(node.port) as connection:
        code = logins.present_token(connection, token)
        assert code in (0, logins.AUTHENTICATION_FAILED)
        return REFUSED if code else write(connection)


def follow(recipe: Recipe, node: Node, attempt: Callable[[], int | None], unbound: int | None) -> None:
    """A workload logs in, gets a right, loses it, and leaves."""
    bind, allow, unbind = recipe.commands
    links.create(node, TOPIC)
    assert attempt() == unbound
    for command, outcome in ((bind, DENIED), (allow, WRITTEN), (["acl", "remove", *allow[2:], "--yes"], DENIED), (allow, WRITTEN)):
        node.myelin(*command)
        assert attempt() == outcome, command
    node.myelin(*unbind)
    assert attempt() == unbound
    node.myelin(*bind)


@pytest.mark.without_portal
@pytest.mark.long
def test_a_pod_writes_with_the_right_of_its_namespace(tmp_path: Path) -> None:
    recipe = Recipe("Kubernetes service accounts")
    (tmp_path / "token").write_text("made-up")
    with ExitStack() as stack:
        server = stack.enter_context(closing(Issuer("kubernetes", tmp_path, (tmp_path / "token").read_text())))
        node = stack.enter_context(closing(TokenNode(recipe.settings | {
            "myelin.oauth.jwks.urls": recipe.settings["myelin.oauth.jwks.urls"].replace("https://kubernetes.default.svc", server.url),
            "myelin.oauth.jwks.truststores": f"k8s={server.certificate}", "myelin.oauth.jwks.token.files": f"k8s={tmp_path / 'token'}"})))
        issuer = recipe.value("myelin.oauth.issuers")

        def attempt(namespace: str = "shop", audience: str = "myelin") -> int | None:
            return write_with_token(node, server.token(issuer=issuer, audience=audience, namespace=namespace))
        follow(recipe, node.start(), attempt, unbound=REFUSED)
        assert [attempt(), attempt(namespace="pay"), attempt(audience=issuer)] == [WRITTEN, REFUSED, REFUSED]


@pytest.mark.without_portal
def test_a_token_of_spire_is_checked_with_its_bundle(tmp_path: Path) -> None:
    recipe, spire, bundle = Recipe("SPIRE tokens"), Spire(tmp_path), tmp_path / "bundle.json"
    authority, signer = spire.authority("1001"), spire.authority("1002")
    bundle.write_text(spire.bundle(authority, signer))
    with closing(TokenNode(recipe.settings | {"myelin.oauth.jwks.urls": f"spire={bundle.as_uri()}"})) as node:
        def attempt(key: Path = signer) -> int | None:
            return write_with_token(
                node, spire.token(key, issuer=recipe.value("myelin.oauth.issuers"), audience="myelin", workload="billing"))
        follow(recipe, node.start(), attempt, unbound=REFUSED)
        assert [attempt(), attempt(authority)] == [WRITTEN, REFUSED]


@pytest.mark.without_portal
@pytest.mark.parametrize("has_upstream", [False, True])
def test_the_binding_of_a_spiffe_id_outlasts_the_ca(tmp_path: Path, has_upstream: bool) -> None:
    recipe, spire, bundle = Recipe("SPIRE certificates"), Spire(tmp_path), tmp_path / "bundle.pem"
    root = spire.issue("root", {"subject": "/O=Shop/CN=Shop Root", "extensions": []}) if has_upstream else None
    today, tomorrow = (spire.authority(serial, root) for serial in ("1001", "1002"))
    billing, renewed, other = (
        spire.certificate(workload, authority, has_upstream) for workload, authority in (("billing", today), ("billing", tomorrow), ("web", today)))
    bundle.write_text((root or today).read_text())
    with closing(Site(secure=True)) as site:
        (port,) = free_ports(1)
        site.settings |= recipe.settings | {"listener.name.spiffe.ssl.truststore.location": bundle}
        for name in ("listeners", "advertised.listeners"):
            site.settings[name] = recipe.settings["listeners"].replace(":9092", site.bootstrap).replace(":9095", f"127.0.0.1:{port}")

        def attempt(certificate: Path = billing) -> int:
            context = ssl.create_default_context(cafile=site.folder / "ca.pem")
            context.verify_flags &= ~ssl.VERIFY_X509_STRICT
            context.load_cert_chain(certificate, certificate.with_suffix(".key"))
            with wire.Connection(port) as connection:
                connection.socket = context.wrap_socket(connection.socket, server_hostname="localhost")
                return write(connection)
        follow(recipe, site.start(), attempt, unbound=DENIED)
        if not has_upstream:
            (new := tmp_path / "new.pem").write_text(today.read_text() + tomorrow.read_text())
            new.replace(bundle)
            assert "SPIFFE" not in site.myelin("doctor", check=False).stdout

        def is_trusted() -> bool:
            try:
                return attempt(renewed) == WRITTEN
            except (AssertionError, OSError):
                return False
        until(is_trusted, "a certificate of the next CA writes")
        assert [attempt(), attempt(other)] == [WRITTEN, DENIED]


@pytest.mark.long
def test_a_workflow_of_github_acts_for_its_team(tmp_path: Path) -> None:
    recipe = Recipe("GitHub Actions")
    with ExitStack() as stack:
        server = stack.enter_context(closing(Issuer("github-actions", tmp_path)))
        portal = stack.enter_context(closing(Portal(**{
            name: value.replace("https://token.actions.githubusercontent.com", server.url) for name, value in recipe.settings.items()
        } | {"myelin.portal.pipeline.truststore.location": server.certificate})))
        admin, (bind, revoke) = portal.administrator, recipe.commands
        assert admin.post("tenants", {"name": "payments"}).ok
        login = {"MYELIN_PORTAL": portal.address, "MYELIN_TOKEN": admin.session.headers["authorization"].split()[1]}
        tokens = {form: server.token(issuer=server.url, audience=portal.address, subject=subject)
                  for form, subject in server.vector["subjects"].items()}

        def admitted() -> list[str]:
            return [form for form, token in tokens.items() if Account(portal.address).with_token(token).get("me").status_code != 401]
        assert server.vector["subjects"]["with_ids"] in Account(portal.address).with_token(tokens["with_ids"]).get("me").json()["detail"]
        portal.node.myelin(*bind, environment=login)
        assert admitted() == ["with_ids"]
        portal.node.myelin("app", "create", "payments.ledger", environment=login | {"MYELIN_TOKEN": tokens["with_ids"]})
        portal.node.myelin(*revoke, environment=login)
        assert admitted() == []
        portal.node.myelin(*bind[:-1], server.vector["subjects"]["before_july_2026"], environment=login)
        assert admitted() == ["before_july_2026"]
