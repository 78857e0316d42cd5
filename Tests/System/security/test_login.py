# SPDX-License-Identifier: Apache-2.0
"""Clients prove who they are: each mechanism with real clients, and what no client would send."""

import itertools
import re
import time
import urllib.request
from concurrent.futures import ThreadPoolExecutor

import pytest
import requests
from confluent_kafka.admin import (
    AdminClient,
    NewTopic,
    ScramCredentialInfo,
    ScramMechanism,
    UserScramCredentialDeletion,
    UserScramCredentialUpsertion,
)
from kafka.net.sasl import get_sasl_mechanism

from harness.logins import CLIENTS, TOKEN, Librdkafka, kafka_python, kcat, librdkafka_settings, present_token
from harness.node import PATIENT, Node, free_ports
from harness.producer import Producer
from harness.protocol import wire
from harness.tokens import KeyServer, Provider
from harness.waiting import PATIENCE, PROMISED, briefly, turns_for, turns_until, until

pytestmark = pytest.mark.without_portal

SCRAM = {"SCRAM-SHA-256": ScramMechanism.SCRAM_SHA_256, "SCRAM-SHA-512": ScramMechanism.SCRAM_SHA_512}
MECHANISMS = [*SCRAM, "PLAIN", TOKEN]
SASL_HANDSHAKE, SASL_AUTHENTICATE = 17, 36
UNSUPPORTED_MECHANISM, ILLEGAL_STATE, AUTHENTICATION_FAILED = 33, 34, 58
# In every secret, so that one search finds any that is written down.
CANARY = "canary"
numbers = itertools.count()


class Guarded:
    """A node with a listener for everybody and one that asks clients who they are."""

    def __init__(self, provider, environment=None, **settings):
        self.provider = provider
        inside, self.port = free_ports(2)
        self.bootstrap = f"127.0.0.1:{self.port}"
        self.node = Node(settings={
            "listeners": f"PLAINTEXT://127.0.0.1:{inside},CLIENTS://127.0.0.1:{self.port}",
            "listener.security.protocol.map": "PLAINTEXT:PLAINTEXT,CLIENTS:SASL_PLAINTEXT",
            "myelin.sasl.plaintext.secrets": "true", "sasl.oauthbearer.jwks.endpoint.url": provider.url,
            "sasl.oauthbearer.jwks.endpoint.refresh.ms": 1000, "sasl.oauthbearer.clock.skew.seconds": 0,
            "sasl.oauthbearer.expected.issuer": "https://id.example", "sasl.oauthbearer.expected.audience": "kafka",
            **PATIENT, **settings}, environment=environment).start()
        self.admin = AdminClient({"bootstrap.servers": f"127.0.0.1:{inside}"})

    def _alter(self, changes):
        for future in self.admin.alter_user_scram_credentials(changes).values():
            future.result(PATIENCE)

    def add_user(self, mechanism=None):
        """A new user and its password; by default for both mechanisms."""
        user, secret = f"user-{next(numbers)}", f"{CANARY}-{next(numbers)}"
        for number in [SCRAM[mechanism]] if mechanism in SCRAM else SCRAM.values():
            self._alter([UserScramCredentialUpsertion(user, ScramCredentialInfo(number, 4096), secret.encode())])
        return user, secret

    def remove_user(self, user):
        for number in SCRAM.values():
            self._alter([UserScramCredentialDeletion(user, number)])

    def identity(self, mechanism):
        """Name and secret that let a client in."""
        if mechanism != TOKEN:
            return self.add_user(mechanism)
        user = f"user-{next(numbers)}"
        return user, self.provider.token(user)

    def takes(self, token):
        """Whether a client with this token gets in."""
        with wire.Connection(self.port) as connection:
            return present_token(connection, token) == 0

    def metric(self, name):
        """The sum of the lines that begin so."""
        with urllib.request.urlopen(f"http://127.0.0.1:{self.node.admin_port}/metrics") as answer:
            lines = answer.read().decode().splitlines()
        return sum(float(line.rpartition(" ")[2]) for line in lines if line.startswith(name))


@pytest.fixture(scope="module")
def provider(tmp_path_factory):
    return Provider(tmp_path_factory.mktemp("keys"))


@pytest.fixture(scope="module")
def guarded(provider):
    guarded = Guarded(provider, **{"num.network.threads": 2})
    # So that the log has a refused login, whichever tests of this file run.
    with wire.Connection(guarded.port) as connection:
        assert log_in(connection, "PLAIN", f"\0{guarded.add_user()[0]}\0wrong-{CANARY}")[0] != 0
    yield guarded
    written = "".join(guarded.node.errors)
    guarded.node.close()
    assert "user-" in written
    assert CANARY not in written
    # A token begins with these letters. They can also be inside a random id.
    assert not re.search(r"\beyJ", written)


@pytest.fixture(scope="module", autouse=True)
def silent(guarded):
    """A connection that never says anything, from before the first test on."""
    with wire.Connection(guarded.port) as connection:
        yield connection


@pytest.mark.parametrize("mechanism", MECHANISMS)
@pytest.mark.parametrize("client", CLIENTS, ids=lambda client: client.__name__)
def test_clients_with_the_right_secret_get_in(guarded, client, mechanism):
    # kcat signs no tokens.
    assert client(guarded.bootstrap, mechanism, *guarded.identity(mechanism)) == ((client, mechanism) != (kcat, TOKEN))


def test_clients_with_a_wrong_secret_do_not(guarded):
    def lets_in(client, mechanism):
        user, secret = guarded.identity(mechanism)
        wrong = secret[:-20] + "A" * 20 if mechanism == TOKEN else f"wrong-{CANARY}"
        options = {"timeout_ms": briefly(3_000)} if client is kafka_python else {}
        return client(guarded.bootstrap, mechanism, user, wrong, **options)

    with ThreadPoolExecutor(16) as threads:
        tries = {(client.__name__, mechanism): threads.submit(lets_in, client, mechanism)
                 for client in CLIENTS for mechanism in MECHANISMS}
    assert not [name for name, answer in tries.items() if answer.result()]


@pytest.mark.parametrize("mechanism", MECHANISMS[:3])
def test_who_loses_the_password_is_cut_off(guarded, mechanism):
    user, secret = guarded.add_user()
    client = Librdkafka(librdkafka_settings(guarded.bootstrap, mechanism, user, secret))
    assert client.asks()
    with wire.Connection(guarded.port, seconds=PROMISED) as connection:
        converse(connection, mechanism, user, secret)
        connection.ask(wire.METADATA, 1, wire.array([]))
        guarded.remove_user(user)
        assert connection.receive() is None
    assert not client.asks()


def is_served(connection):
    connection.send(connection.request(wire.METADATA, 1, wire.array([])))
    return connection.receive() is not None


def registry_status(guarded, user, secret):
    return requests.get(f"{guarded.node.registry}/subjects", auth=(user, secret), timeout=PATIENCE).status_code


@pytest.mark.parametrize("mechanism", MECHANISMS[:3])
def test_each_of_two_passwords_ends_with_its_own_connections(guarded, mechanism):
    user, old = guarded.add_user()
    new = f"{old}-new"
    with wire.Connection(guarded.port) as first, wire.Connection(guarded.port) as second:
        converse(first, mechanism, user, old)
        guarded.node.myelin("user", "password", user, "--keep-old", "--password-file", "-", input=new)
        converse(second, mechanism, user, new)
        assert is_served(first) and is_served(second)
        assert [registry_status(guarded, user, secret) for secret in (old, new)] == [200, 200]

        guarded.node.myelin("user", "end-password", user)
        assert first.receive() is None
        assert is_served(second)
        assert [registry_status(guarded, user, secret) for secret in (old, new)] == [401, 200]

        guarded.node.myelin("user", "password", user, "--generate")
        assert second.receive() is None
        assert registry_status(guarded, user, new) == 401


def test_users_can_change_their_own_passwords(guarded):
    user, secret = guarded.add_user()
    # The salt is as short as in the tests of confluent-kafka.
    change = UserScramCredentialUpsertion(user, ScramCredentialInfo(SCRAM["SCRAM-SHA-512"], 4096), b"second", b"salt")
    own = Librdkafka(librdkafka_settings(guarded.bootstrap, "SCRAM-SHA-512", user, secret)).client
    own.alter_user_scram_credentials([change])[user].result(PATIENCE)
    guarded.node.myelin("user", "password", user, "--password-file", "-", input="third", environment={
        "MYELIN_USER": user, "MYELIN_PASSWORD": secret, "MYELIN_MECHANISM": "SCRAM-SHA-256"})
    for mechanism in SCRAM:
        with wire.Connection(guarded.port) as connection:
            converse(connection, mechanism, user, "third")


def test_tokens_that_do_not_fit_are_refused(guarded, provider, tmp_path):
    assert guarded.takes(provider.token("ann"))
    assert not guarded.takes(provider.token("ann", seconds=-1))
    assert not guarded.takes(provider.token("ann", aud="other"))
    assert not guarded.takes(provider.token("ann", iss="https://evil.example"))
    assert not guarded.takes(Provider(tmp_path).token("ann"))


def test_keys_are_exchanged_while_the_node_runs(guarded, provider):
    provider.publish("next")
    until(lambda: not guarded.takes(provider.token("ann")), "the old key is dropped")
    assert guarded.takes(provider.token("ann", key_name="next"))
    provider.publish()
    until(lambda: guarded.takes(provider.token("ann")), "the old key is back")


def test_a_token_for_some_audience_is_refused_where_none_is_expected(provider):
    guarded = Guarded(provider, **{"sasl.oauthbearer.expected.audience": ""})
    try:
        assert not guarded.takes(provider.token("ann", aud="company-wiki"))
        guarded.node.says("sasl.oauthbearer.expected.audience is not set")
    finally:
        guarded.node.close()


@pytest.mark.long
def test_keys_come_by_https_from_whom_the_system_trusts(provider, tmp_path):
    server = KeyServer(provider, tmp_path)
    trusted = {"SSL_CERT_FILE": str(server.certificate)}
    try:
        for path, environment, is_read in [("/keys", trusted, True), ("/moved", trusted, False), ("/keys", None, False)]:
            guarded = Guarded(provider, environment, **{"sasl.oauthbearer.jwks.endpoint.url": server.url + path})
            try:
                assert guarded.takes(provider.token("ann")) == is_read
                if not is_read:
                    guarded.node.says("the token signing keys cannot be read")
            finally:
                guarded.node.close()
    finally:
        server.close()


def test_a_session_ends_with_its_token(guarded, provider):
    end = time.time() + briefly(10)
    with wire.Connection(guarded.port) as connection:
        error, _ = log_in(connection, TOKEN, f"n,,\1auth=Bearer {provider.token('ann', exp=end)}\1\1")
        assert error == 0
        connection.ask(wire.METADATA, 1, wire.array([]))
        time.sleep(max(0, end + 0.1 - time.time()))
        connection.send(connection.request(wire.METADATA, 1, wire.array([])))
        assert connection.receive() is None


def test_quotas_of_users_go_by_their_names(guarded, topic):
    (slow, slow_secret), (free, free_secret) = guarded.add_user(), guarded.add_user()
    guarded.node.myelin("quota", "set", "--user", slow, "--produce", "1000")
    for user, secret, is_slow in [(slow, slow_secret, True), (free, free_secret, False)]:
        waits = []
        producer = Producer(librdkafka_settings(guarded.bootstrap, "SCRAM-SHA-256", user, secret) | {
            "throttle_cb": lambda event, waits=waits: waits.append(event.throttle_time)})
        for _ in range(3):
            producer.produce(topic, b"x" * 20_000)
            until(lambda: producer.flush(briefly(0.1)) == 0 or waits, "the record is stored, or the client has to wait")
        if is_slow:
            until(lambda: producer.poll(0) is not None and waits, "the client has to wait")
        assert bool(waits) == is_slow


# What no client would send.


def handshake(connection, mechanism, version=1):
    answer = connection.ask(SASL_HANDSHAKE, version, wire.string(mechanism))
    return answer.int16()


def log_in(connection, mechanism, message):
    """Error code and the rest of the answer."""
    assert handshake(connection, mechanism) == 0
    answer = connection.ask(SASL_AUTHENTICATE, 1, wire.byte_string(message.encode()))
    return answer.int16(), answer.rest


def converse(connection, mechanism, user, secret):
    """A whole exchange, with the messages of kafka-python."""
    assert handshake(connection, mechanism) == 0
    settings = {"sasl_mechanism": mechanism, "sasl_plain_username": user, "sasl_plain_password": secret, "host": ""}
    client = get_sasl_mechanism(mechanism)(**settings)
    while not client.is_done():
        answer = connection.ask(SASL_AUTHENTICATE, 1, wire.byte_string(client.auth_bytes()))
        assert answer.int16() == 0
        answer.string()
        client.receive(answer.take(answer.int32()))


def test_nothing_else_is_answered_before_the_login(guarded):
    with wire.Connection(guarded.port) as connection:
        assert connection.ask(wire.API_VERSIONS, 0, b"").int16() == 0
        assert handshake(connection, "GSSAPI") == UNSUPPORTED_MECHANISM
        assert connection.ask(SASL_AUTHENTICATE, 1, wire.byte_string(b"")).int16() == ILLEGAL_STATE
        connection.send(connection.request(wire.METADATA, 1, wire.array([])))
        assert connection.receive() is None
    with wire.Connection(guarded.port) as connection:
        connection.send(wire.int32((64 << 10) + 1) + bytes(1000))
        assert connection.receive() is None


def test_unknown_users_and_wrong_passwords_are_told_the_same(guarded):
    user, _ = guarded.add_user()
    answers = []
    for name in (user, "nobody"):
        with wire.Connection(guarded.port) as connection:
            answers.append(log_in(connection, "PLAIN", f"\0{name}\0{CANARY}"))
            assert connection.receive() is None
    assert answers[0] == answers[1]
    assert answers[0][0] == AUTHENTICATION_FAILED


def test_a_connection_has_one_try(guarded):
    user, secret = guarded.add_user()
    with wire.Connection(guarded.port) as connection:
        connection.send(b"".join(
            connection.request(key, 1, body) for _ in range(20) for key, body in [
                (SASL_HANDSHAKE, wire.string("PLAIN")),
                (SASL_AUTHENTICATE, wire.byte_string(f"\0{user}\0guess-{CANARY}".encode()))]))
        answers = []
        while (answer := connection.receive()) is not None:
            answer.int32()
            answers.append(answer.int16())
    assert answers[0] == 0
    assert answers.count(AUTHENTICATION_FAILED) == 1


def test_clients_of_the_first_handshake_send_bare_messages(guarded):
    user, secret = guarded.add_user()
    for password, is_right in [(secret, True), (f"wrong-{CANARY}", False)]:
        with wire.Connection(guarded.port) as connection:
            assert handshake(connection, "PLAIN", version=0) == 0
            connection.send(wire.byte_string(f"\0{user}\0{password}".encode()))
            answer = connection.receive()
            assert (answer is not None) == is_right
            if is_right:
                assert answer.rest == b""
                connection.ask(wire.METADATA, 1, wire.array([]))


def test_a_connection_stays_its_first_users(guarded):
    (first, secret), (second, second_secret) = guarded.add_user(), guarded.add_user()
    with wire.Connection(guarded.port) as connection:
        for _ in range(2):
            assert log_in(connection, "PLAIN", f"\0{first}\0{secret}")[0] == 0
        connection.ask(wire.METADATA, 1, wire.array([]))
        assert log_in(connection, "PLAIN", f"\0{second}\0{second_secret}")[0] == AUTHENTICATION_FAILED
        assert connection.receive() is None


def test_a_login_moves_to_another_shard_with_its_connection_and_ends_there(guarded, topic):
    guarded.admin.create_topics([NewTopic(topic, 17, 1)])[topic].result(PATIENCE)
    user, secret = guarded.add_user()
    moves = guarded.metric("myelin_connections_moved_total")
    with wire.Connection(guarded.port) as connection:
        assert log_in(connection, "PLAIN", f"\0{user}\0{secret}")[0] == 0
        # One of the two partitions is on the other shard.
        for partition in [0] * 8 + [16] * 9:
            assert wire.produce(connection, topic, wire.batch([wire.record(b"x")]), partition, acks=1)[0] == 0
        assert guarded.metric("myelin_connections_moved_total") > moves
        guarded.remove_user(user)
        assert connection.receive() is None


@pytest.mark.parametrize("mechanism", MECHANISMS[:3])
def test_a_connection_can_log_in_again(guarded, mechanism):
    user, secret = guarded.add_user()
    with wire.Connection(guarded.port) as connection:
        for _ in range(2):
            converse(connection, mechanism, user, secret)
            assert is_served(connection)


@pytest.mark.long
def test_clients_prove_themselves_again_without_losing_their_connection(provider):
    # librdkafka logs in again when a tenth of the session is left, which has to be enough on a busy machine too.
    guarded = Guarded(provider, **{"connections.max.reauth.ms": 40_000})
    try:
        user, secret = guarded.add_user()
        # Not SCRAM: on a busy machine, librdkafka 2.16 crashes in its second exchange.
        client = Librdkafka(librdkafka_settings(guarded.bootstrap, "PLAIN", user, secret))
        with wire.Connection(guarded.port) as connection:
            error, rest = log_in(connection, "PLAIN", f"\0{user}\0{secret}")
            lifetime = int.from_bytes(rest[-8:], "big")
            assert error == 0
            assert 0 < lifetime <= 40_000

            def logins_beyond_connections():
                logins = guarded.metric('myelin_logins_total{mechanism="PLAIN",outcome="succeeded"}')
                return logins - guarded.metric("myelin_connections_accepted_total")

            # The first request of an admin client may leave a connection in the middle of its login.
            for _ in range(20):
                assert client.asks()
                time.sleep(briefly(0.1))
            before = logins_beyond_connections()

            def has_logged_in_again():
                assert client.asks()
                return logins_beyond_connections() > before
            # The raw connection's session is over after these seconds. The client has to ask often to renew its own in time.
            for _ in itertools.chain(turns_for(41), turns_until(has_logged_in_again)):
                assert client.asks()
                time.sleep(briefly(0.1))
            assert guarded.metric('myelin_frames_rejected_total{reason="not_logged_in"}') == 0
            connection.send(connection.request(wire.METADATA, 1, wire.array([])))
            assert connection.receive() is None
    finally:
        guarded.node.close()


def test_silent_connections_are_closed(silent):
    assert silent.receive() is None
