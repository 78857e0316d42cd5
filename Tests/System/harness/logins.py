# SPDX-License-Identifier: Apache-2.0
"""Real clients that prove who they are: each returns whether the cluster lets it in."""

import asyncio
import contextlib
import subprocess
import time

import aiokafka.abc
from aiokafka import AIOKafkaProducer
from aiokafka.errors import KafkaError as AsyncKafkaError
from confluent_kafka import KafkaError, KafkaException
from confluent_kafka.admin import AdminClient, ScramCredentialInfo, ScramMechanism, UserScramCredentialUpsertion
from kafka import KafkaAdminClient
from kafka.errors import KafkaError as PythonKafkaError
from kafka.net.sasl.oauth import AbstractTokenProvider

from harness import needs
from harness.protocol import wire
from harness.waiting import PATIENCE, PATIENCE_MS, briefly, turns_until

TOKEN = "OAUTHBEARER"
SASL_HANDSHAKE, SASL_AUTHENTICATE, AUTHENTICATION_FAILED = 17, 36, 58


def add_user(admin: AdminClient, name: str, secret: str) -> None:
    """Lets the user log in by SCRAM-SHA-256."""
    change = UserScramCredentialUpsertion(name, ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096), secret.encode())
    admin.alter_user_scram_credentials([change])[name].result(PATIENCE)


def present_token(connection: wire.Connection, token: str) -> int | None:
    """The error code of a login; None if the node closes the connection, after which clients try again."""
    assert connection.ask(SASL_HANDSHAKE, 1, wire.string(TOKEN)).int16() == 0
    connection.send(connection.request(SASL_AUTHENTICATE, 1, wire.byte_string(f"n,,\1auth=Bearer {token}\1\1".encode())))
    if (answer := connection.receive()) is None:
        return None
    assert answer.int32() == connection.correlation
    return answer.int16()


def librdkafka_settings(bootstrap, mechanism, user, secret, protocol="SASL_PLAINTEXT"):
    settings = {"bootstrap.servers": bootstrap, "security.protocol": protocol, "sasl.mechanism": mechanism}
    if mechanism == TOKEN:
        return settings | {"oauth_cb": lambda _: (secret, time.time() + 600)}
    return settings | {"sasl.username": user, "sasl.password": secret}


class Librdkafka:
    """A client that stays; `asks` tells whether it is served now."""

    def __init__(self, settings):
        self.refusals = []
        self.client = AdminClient(settings | {"error_cb": self._note, "log_level": 0})

    def _note(self, error):
        if error.code() == KafkaError._AUTHENTICATION:
            self.refusals.append(error)

    def asks(self):
        self.refusals.clear()

        def is_refused():
            self.client.poll(briefly(0.02))
            return self.refusals
        for _ in turns_until(is_refused, "the client is let in or refused"):
            with contextlib.suppress(KafkaException):
                self.client.list_topics(timeout=briefly(0.3))
                return True
        return False


def confluent_kafka(bootstrap, mechanism, user, secret):
    return Librdkafka(librdkafka_settings(bootstrap, mechanism, user, secret)).asks()


def kcat(bootstrap, mechanism, user, secret):
    """Has no tokens of others: it makes unsigned ones, which nobody may accept."""
    proof = (["enable.sasl.oauthbearer.unsecure.jwt=true", f"sasl.oauthbearer.config=principal={user}"]
             if mechanism == TOKEN else [f"sasl.username={user}", f"sasl.password={secret}"])
    settings = ["security.protocol=SASL_PLAINTEXT", f"sasl.mechanism={mechanism}", *proof]
    needs.program("kcat")
    process = subprocess.Popen(
        ["kcat", "-b", bootstrap, "-L", "-m", str(PATIENCE), *(part for one in settings for part in ("-X", one))],
        stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True)
    try:
        for line in process.stderr:
            if "SASL authentication error" in line:
                return False
        assert process.wait(PATIENCE) == 0
        return True
    finally:
        process.kill()
        process.wait()


class TokenSource(AbstractTokenProvider):
    def __init__(self, token):
        self._token = token

    def token(self):
        return self._token


class AsyncTokenSource(aiokafka.abc.AbstractTokenProvider):
    def __init__(self, token):
        self._token = token

    async def token(self):
        return self._token


def python_settings(bootstrap, mechanism, user, secret, source=TokenSource):
    proof = ({"sasl_oauth_token_provider": source(secret)} if mechanism == TOKEN
             else {"sasl_plain_username": user, "sasl_plain_password": secret})
    return {
        "bootstrap_servers": bootstrap, "security_protocol": "SASL_PLAINTEXT", "sasl_mechanism": mechanism, **proof}


def kafka_python(bootstrap, mechanism, user, secret, timeout_ms=PATIENCE_MS):
    """When it is refused, it tries again until the time-out."""
    try:
        client = KafkaAdminClient(**python_settings(bootstrap, mechanism, user, secret), bootstrap_timeout_ms=timeout_ms)
    except PythonKafkaError:
        return False
    client.list_topics()
    client.close()
    return True


def aio_kafka(bootstrap, mechanism, user, secret):
    async def log_in():
        producer = AIOKafkaProducer(**python_settings(bootstrap, mechanism, user, secret, AsyncTokenSource))
        try:
            await producer.start()
            return True
        except AsyncKafkaError:
            return False
        finally:
            await producer.stop()

    return asyncio.run(log_in())


CLIENTS = [confluent_kafka, kcat, kafka_python, aio_kafka]
