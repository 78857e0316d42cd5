# SPDX-License-Identifier: Apache-2.0
"""TLS with real clients: who is served, who is not, and certificates that change while clients are at work."""

import asyncio
import base64
import hashlib
import os
import re
import shutil
import socket
import ssl
import subprocess
import threading
import time
import urllib.error
import urllib.request
from pathlib import Path

import pytest
from aiokafka import AIOKafkaConsumer, AIOKafkaProducer
from aiokafka.errors import KafkaError as AsyncKafkaError
from aiokafka.helpers import create_ssl_context
from confluent_kafka import Consumer, TopicPartition
from confluent_kafka.admin import AdminClient, NewTopic
from kafka import KafkaConsumer, KafkaProducer
from kafka import TopicPartition as PythonPartition
from kafka.errors import KafkaError as PythonKafkaError

from harness import needs
from harness.logins import add_user
from harness.node import Node, free_ports
from harness.process import assert_refused, run
from harness.producer import Producer
from harness.waiting import PATIENCE, PATIENCE_MS, PROMISED, briefly, turns_until, until


@pytest.fixture(scope="module")
def certificates(tmp_path_factory):
    folder = tmp_path_factory.mktemp("certificates")
    subprocess.run([Path(__file__).parents[2] / "Support/make-certificates", folder], check=True)
    return folder


class Secured:
    """A node that demands certificates of clients, and whose files a test may change."""

    def __init__(self, certificates, folder, **settings):
        self.certificates = certificates
        self.port, plain = free_ports(2)
        self.bootstrap = f"127.0.0.1:{self.port}"
        self.keystore, self.revocations = folder / "server.pem", folder / "revoked.crl"
        self.replace(self.keystore, "server.pem")
        self.replace(self.revocations, "none-revoked.crl")
        self.node = Node(settings={
            "listeners": f"SSL://127.0.0.1:{self.port},PLAINTEXT://127.0.0.1:{plain}", "ssl.client.auth": "required",
            "ssl.keystore.location": self.keystore, "ssl.truststore.location": certificates / "ca.pem",
            "myelin.ssl.crl.location": self.revocations, **settings}).start()

    def replace(self, target, name):
        """Puts a file in the place of another at once, as those do who renew certificates."""
        fresh = target.with_suffix(".new")
        shutil.copy(self.certificates / name, fresh)
        os.replace(fresh, target)

    def trust(self, certificate="client.pem", authority="ca.pem"):
        """What Python's own TLS proves itself by."""
        context = ssl.create_default_context(cafile=self.certificates / authority)
        if certificate:
            context.load_cert_chain(self.certificates / certificate)
        return context

    def connect(self, certificate="client.pem"):
        plain = socket.create_connection(("127.0.0.1", self.port), PATIENCE)
        return self.trust(certificate).wrap_socket(plain, server_hostname="localhost")

    def librdkafka(self, certificate="client.pem", authority="ca.pem", **settings):
        files = {"ssl.ca.location": str(self.certificates / authority)}
        if certificate:
            files["ssl.certificate.location"] = str(self.certificates / certificate)
            files["ssl.key.location"] = str(self.certificates / certificate)
        return {"bootstrap.servers": self.bootstrap, "security.protocol": "SSL", "log_level": 0, **files, **settings}


@pytest.fixture(scope="module")
def secured(certificates, tmp_path_factory):
    one = Secured(certificates, tmp_path_factory.mktemp("node"))
    yield one
    one.node.close()


def confluent_kafka(secured, topic, certificate, authority):
    """Writes a record and reads it; None where the client is not let in."""
    settings = secured.librdkafka(certificate, authority)
    refusals = []
    producer = Producer(settings | {"error_cb": refusals.append})
    producer.produce(topic, b"confluent")
    until(lambda: producer.flush(briefly(0.05)) == 0 or refusals, "the client is let in or refused")
    if len(producer):
        producer.purge()
        return None
    consumer = Consumer(settings | {"group.id": topic})
    consumer.assign([TopicPartition(topic, 0, 0)])
    message = consumer.poll(PATIENCE)
    consumer.close()
    return message.value()


def kcat(secured, topic, certificate, authority):
    settings = secured.librdkafka(certificate, authority)
    options = [part for key, value in settings.items() if key not in ("bootstrap.servers", "log_level")
               for part in ("-X", f"{key}={value}")]
    needs.program("kcat")
    command = ["kcat", "-b", secured.bootstrap, "-t", topic, "-p", "0", *options]
    with subprocess.Popen([*command, "-P"], stdin=subprocess.PIPE, stderr=subprocess.PIPE, text=True) as writer:
        writer.stdin.write("kcat")
        writer.stdin.close()
        for line in writer.stderr:
            if "SSL" in line:
                writer.kill()
                return None
    assert writer.returncode == 0
    result = subprocess.run([*command, "-C", "-c1", "-u", "-f", "%s"], capture_output=True, timeout=PATIENCE, check=True)
    return result.stdout


def kafka_python(secured, topic, certificate, authority):
    settings = {"bootstrap_servers": secured.bootstrap, "security_protocol": "SSL",
                "ssl_context": secured.trust(certificate, authority)}
    # It tries again until this time is over.
    milliseconds = PATIENCE_MS if (certificate, authority) == ("client.pem", "ca.pem") else 500
    try:
        producer = KafkaProducer(**settings, bootstrap_timeout_ms=milliseconds)
    except PythonKafkaError:
        return None
    producer.send(topic, b"python", partition=0).get(PATIENCE)
    producer.close()
    consumer = KafkaConsumer(**settings)
    consumer.assign([PythonPartition(topic, 0)])
    consumer.seek_to_beginning()
    value = next(consumer).value
    consumer.close()
    return value


def aio_kafka(secured, topic, certificate, authority):
    async def write_and_read():
        files = {"cafile": secured.certificates / authority}
        if certificate:
            files |= {"certfile": secured.certificates / certificate, "keyfile": secured.certificates / certificate}
        settings = {"bootstrap_servers": secured.bootstrap, "security_protocol": "SSL",
                    "ssl_context": create_ssl_context(**files)}
        producer = AIOKafkaProducer(**settings)
        try:
            await producer.start()
            await producer.send_and_wait(topic, b"aio", partition=0)
        except AsyncKafkaError:
            return None
        finally:
            await producer.stop()
        consumer = AIOKafkaConsumer(topic, auto_offset_reset="earliest", **settings)
        await consumer.start()
        try:
            return (await asyncio.wait_for(consumer.getone(), PATIENCE)).value
        finally:
            await consumer.stop()

    return asyncio.run(write_and_read())


CLIENTS = {confluent_kafka: b"confluent", kcat: b"kcat", kafka_python: b"python", aio_kafka: b"aio"}


@pytest.mark.parametrize("client", CLIENTS, ids=lambda client: client.__name__)
def test_clients_are_served_by_their_certificates(secured, topic, client):
    topic = f"tls-{topic}"
    assert client(secured, topic, "client.pem", "ca.pem") == CLIENTS[client]
    # No certificate, one of another authority, and a client that does not trust the node.
    for certificate, authority in [(None, "ca.pem"), ("stranger.pem", "ca.pem"), ("client.pem", "other-ca.pem")]:
        assert client(secured, topic, certificate, authority) is None


@pytest.mark.long
def test_large_fetches_arrive_whole(secured):
    """Several 10 MB in one answer, with a client that reads slower than the node could send."""
    topic, count, size = "tls-large", 60, 900_000
    values = [hashlib.shake_128(bytes([index])).digest(size) for index in range(count)]
    producer = Producer(secured.librdkafka(**{"linger.ms": 5}))
    for value in values:
        producer.produce(topic, value, partition=0)
    assert producer.flush(PATIENCE) == 0
    consumer = Consumer(secured.librdkafka(**{
        "group.id": topic, "fetch.max.bytes": 100 << 20, "max.partition.fetch.bytes": 100 << 20,
        "fetch.message.max.bytes": 100 << 20, "receive.message.max.bytes": 200 << 20}))
    consumer.assign([TopicPartition(topic, 0, 0)])
    for value in values:
        message = consumer.poll(PATIENCE)
        assert message.error() is None
        assert message.value() == value
    consumer.close()


def test_certificates_change_under_load_without_an_error(secured):
    """Clients write and read, and new ones come, while the certificate of the node changes several times."""
    topic, errors, stop, counts = "tls-renewal", [], threading.Event(), [0, 0]
    admin = AdminClient(secured.librdkafka())
    admin.create_topics([NewTopic(topic, 1, 1)])[topic].result(PATIENCE)

    def write():
        producer = Producer(secured.librdkafka(error_cb=errors.append))
        while not stop.is_set():
            producer.produce(topic, b"x" * 1000, on_delivery=lambda error, _: errors.append(error) if error else None)
            counts[0] += 1
            producer.poll(briefly(0.002))
        assert producer.flush(PATIENCE) == 0

    def read():
        consumer = Consumer(secured.librdkafka(error_cb=errors.append, **{"group.id": topic}))
        consumer.assign([TopicPartition(topic, 0, 0)])
        for _ in turns_until(lambda: stop.is_set() and counts[1] >= counts[0], facts=lambda: counts):
            counts[1] += consumer.poll(briefly(0.1)) is not None
        consumer.close()

    threads = [threading.Thread(target=work) for work in (write, read)]
    for thread in threads:
        thread.start()
    served = set()
    for name in ["renewed.pem", "server.pem", "renewed.pem"]:
        secured.replace(secured.keystore, name)
        expected = ssl.PEM_cert_to_DER_cert((secured.certificates / name).with_suffix(".crt").read_text())

        def is_served():
            with secured.connect() as connection:
                served.add(connection.getpeercert(binary_form=True))
                return connection.getpeercert(binary_form=True) == expected
        until(is_served, f"{name} is served")
    stop.set()
    for thread in threads:
        thread.join(PATIENCE)
    assert errors == []
    assert counts[0] == counts[1] > 100
    assert len(served) == 2


def test_a_connection_ends_with_its_certificate(secured):
    def openssl(*words):
        subprocess.run(["openssl", *words, "-config", "openssl.cnf"], cwd=secured.certificates, check=True, capture_output=True)

    openssl("req", "-new", "-key", "client.key", "-subj", "/CN=brief", "-out", "brief.csr")
    end = time.strftime("%Y%m%d%H%M%SZ", time.gmtime(time.time() + briefly(6)))
    openssl("ca", "-batch", "-notext", "-cert", "ca.pem", "-keyfile", "ca.key", "-enddate", end, "-in", "brief.csr", "-out", "brief.pem")
    with (secured.certificates / "brief.pem").open("a") as file:
        file.write((secured.certificates / "client.key").read_text())
    with secured.connect("brief.pem") as brief, secured.connect() as other:
        # Asks for the versions of all APIs.
        request = bytes.fromhex("0000000a" "0012" "0000" "00000001" "ffff")
        brief.sendall(request)
        assert brief.recv(1)
        while brief.recv(1 << 16):
            pass
        other.sendall(request)
        assert other.recv(1)


def test_a_revoked_certificate_ends_its_connections(secured):
    with secured.connect("revoked.pem") as revoked, secured.connect() as other:
        # Asks for the versions of all APIs, so that both are known to be served.
        request = bytes.fromhex("0000000a" "0012" "0000" "00000001" "ffff")
        for connection in (revoked, other):
            connection.sendall(request)
            assert connection.recv(1)
        secured.replace(secured.revocations, "revoked.crl")
        revoked.settimeout(PROMISED)
        try:
            while revoked.recv(1 << 16):
                pass
        except ssl.SSLError as error:
            assert "revoked" in str(error)
        other.sendall(request)
        assert other.recv(1)
    try:
        with secured.connect("revoked.pem") as again:
            again.sendall(request)
            assert again.recv(1) == b""
    except (ssl.SSLError, ConnectionError):
        pass


def test_metrics_are_for_clients_that_may_describe_the_cluster(certificates, tmp_path):
    secured = Secured(certificates, tmp_path, **{
        "myelin.admin.tls": "true", "authorizer.class.name": "StandardAuthorizer",
        "super.users": "User:CN=orders,OU=shop,O=Example;User:scraper"})

    def read(path, certificate=None, password=None):
        request = urllib.request.Request(f"https://localhost:{secured.node.admin_port}{path}")
        if password:
            request.add_header("Authorization", "Basic " + base64.b64encode(f"scraper:{password}".encode()).decode())
        try:
            with urllib.request.urlopen(request, context=secured.trust(certificate), timeout=PATIENCE) as answer:
                return answer.status, answer.read().decode()
        except urllib.error.HTTPError as error:
            return error.code, ""

    def status(*arguments, **options):
        return read(*arguments, **options)[0]

    try:
        add_user(AdminClient(secured.librdkafka()), "scraper", "secret")
        assert status("/healthz") == status("/readyz") == 200
        assert status("/metrics") == status("/metrics", password="other") == 401
        assert status("/metrics", "node.pem") == 403
        assert status("/metrics", "client.pem") == 200
        code, metrics = read("/metrics", password="secret")
        assert code == 200
        left = re.search(r'^myelin_certificate_left_seconds\{listener="SSL"\} (\S+)$', metrics, re.MULTILINE)
        # It ends with the century.
        assert float(left[1]) > 70 * 365 * 86_400
    finally:
        secured.node.close()


@pytest.mark.parametrize("keystore, more, words", [
    (None, [], "ssl.keystore.location"),
    ("absent.pem", [], "No such file"),
    ("ca.pem", [], "no private key"),
    ("expired.pem", [], "valid from"),
    ("server.crt", ["myelin.ssl.key.location=client.key"], "does not belong"),
    ("server.pem", ["ssl.client.auth=required"], "no trusted authorities"),
    ("server.pem", ["ssl.cipher.suites=RC4-MD5"], "RC4-MD5"),
])
def test_files_that_are_of_no_use_keep_the_node_from_starting(certificates, tmp_path, keystore, more, words):
    settings = ["listeners=SSL://127.0.0.1:0", *more]
    if keystore:
        settings.append(f"ssl.keystore.location={certificates / keystore}")
    flags = [part for one in settings for part in ("--set", one.replace("=client.key", f"={certificates}/client.key"))]
    result = run("--data", str(tmp_path / "data"), "--rpc-port", "0", "--admin-port", "0", *flags)
    assert_refused(result, words)


def test_each_listener_has_its_own_certificate_and_authorities(own_node, certificates, tmp_path):
    inside, outside = free_ports(2)
    shutil.copy(certificates / "stranger.pem", tmp_path / "outside.pem")
    node = own_node(settings={
        "listeners": f"SSL://127.0.0.1:{inside},OUTSIDE://127.0.0.1:{outside}",
        "listener.security.protocol.map": "SSL:SSL,OUTSIDE:SSL", "myelin.rpc.tls": "accepted", "myelin.admin.tls": "true",
        "ssl.keystore.location": certificates / "server.crt", "myelin.ssl.key.location": certificates / "server.key",
        "ssl.truststore.location": certificates / "ca.pem", "ssl.client.auth": "requested",
        "listener.name.outside.ssl.keystore.location": tmp_path / "outside.pem",
        "listener.name.outside.ssl.truststore.location": certificates / "other-ca.pem",
        "listener.name.outside.ssl.client.auth": "required",
        "myelin.rpc.ssl.keystore.location": certificates / "node.pem",
        "myelin.admin.ssl.keystore.location": certificates / "renewed.pem",
        "myelin.registry.ssl.keystore.location": certificates / "server-only.pem",
        "myelin.portal.ssl.keystore.location": certificates / "client.crt",
        "myelin.portal.ssl.key.location": certificates / "client-locked.key", "myelin.portal.ssl.key.password": "secret"})
    names = {ssl.PEM_cert_to_DER_cert(file.read_text()): file.stem for file in certificates.glob("*.crt")}

    def served(port, own=None):
        """With TLS 1.2 a refusal of the client's certificate ends the handshake."""
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.check_hostname, context.verify_mode, context.maximum_version = False, ssl.CERT_NONE, ssl.TLSVersion.TLSv1_2
        if own:
            context.load_cert_chain(certificates / own)
        with socket.create_connection(("127.0.0.1", port), PATIENCE) as plain, context.wrap_socket(plain) as connection:
            return names[connection.getpeercert(binary_form=True)]

    ports = [inside, node.rpc_port, node.admin_port, node.registry_port, node.portal_port]
    assert [served(port) for port in ports] == ["server", "node", "renewed", "server-only", "client"]
    assert served(outside, "stranger.pem") == "stranger"
    for port, own in [(outside, None), (outside, "client.pem"), (inside, "stranger.pem"), (node.rpc_port, "stranger.pem")]:
        with pytest.raises(OSError):
            served(port, own)

    os.replace(shutil.copy(certificates / "renewed.pem", tmp_path / "new.pem"), tmp_path / "outside.pem")
    until(lambda: served(outside, "stranger.pem") == "renewed", "the listener reloads its own certificate")
    assert served(inside) == "server"
