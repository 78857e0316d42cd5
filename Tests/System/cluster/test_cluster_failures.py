# SPDX-License-Identifier: Apache-2.0
"""Half of the controllers away, and nodes that must not join: what goes on, and how the rest is refused."""

import json
import re
import shutil
import subprocess
import threading
import time
from contextlib import closing
from pathlib import Path

import pytest
from confluent_kafka import KafkaException
from confluent_kafka.admin import AdminClient, NewTopic

from harness import needs
from harness.clocks import preloading
from harness.cluster import Cluster
from harness.cluster_records import produce, stored
from harness.node import BINARIES, clean_environment, free_ports
from harness.protocol import cluster_wire
from harness.waiting import PATIENCE, briefly, turns_until, until

# For tests that outlast a session. A second process with a broker's id gives up after two of them, or 15 s.
SESSION_SECONDS = 7
SHORT_SESSION = {"broker.session.timeout.ms": SESSION_SECONDS * 1000}


def launch(role, config, environment=None):
    # By way of env: the first process that libfaketime is loaded into loses its arguments in Swift.
    return subprocess.Popen(
        ["/usr/bin/env", BINARIES / f"myelin-{role}", "--config", config], stdout=subprocess.PIPE, stderr=subprocess.PIPE,
        text=True, env=clean_environment(environment))


def refusal(role, config, environment=None):
    """Starts a node that must not run, and returns what it says until it ends."""
    with launch(role, config, environment) as process:
        try:
            output, errors = process.communicate(timeout=PATIENCE)
        finally:
            process.kill()
    assert process.returncode != 0 and "ready" not in output, errors[-500:]
    return errors


def config_of(node, folder, **changes):
    """A copy of a node's settings with other ports and what is named, keys with dots for underscores."""
    settings = dict(line.split(": ", 1) for line in Path(node["config"]).read_text().splitlines())
    settings = {key: json.loads(value) for key, value in settings.items()}
    path = folder / "config.yaml"
    path.write_text("".join(f"{key}: {json.dumps(str(value))}\n" for key, value in {**settings, **changes}.items()))
    return path


def refusal_of_twin(broker, folder, data):
    """What a second process with the id of a running broker says, on other ports and with the folder `data`."""
    kafka, rpc, admin, registry = free_ports(4)
    path = config_of(broker, folder, **{"log.dirs": data, "myelin.registry.port": registry})
    text = path.read_text()
    for old, new in ((broker["kafka"], kafka), (broker["rpc"], rpc), (broker["admin"], admin)):
        text = re.sub(rf"\b{old.rpartition(':')[2]}\b", str(new), text)
    path.write_text(text)
    return refusal("broker", path)


# MARK: Controllers

def test_without_a_majority_of_controllers_records_flow_and_admin_says_why_not(own_cluster, topic):
    cluster = own_cluster(controllers=3, settings=SHORT_SESSION)
    cluster.create(topic, 3)
    produce(cluster, topic, 30)
    first, second = cluster.nodes("controller")[:2]
    for node in (first, second):
        cluster.kill("controller", node["id"])
    time.sleep(SESSION_SECONDS + 1)
    more = produce(cluster, topic, 60, **{"enable.idempotence": False})
    assert len(more) == 60 and stored(cluster, topic) == more
    admin = AdminClient({"bootstrap.servers": cluster.bootstrap})
    (future,) = admin.create_topics([NewTopic(f"{topic}-refused", 1, 3)], operation_timeout=briefly(5)).values()
    with pytest.raises(KafkaException):
        future.result(PATIENCE)
    told = cluster.myelin("topic", "create", f"{topic}-refused", "--partitions", "1", check=False)
    assert told.returncode != 0 and "controller" in told.stderr, told.stderr
    quorum = json.loads(cluster.myelin("cluster", "controllers", "--output", "json", check=False).stdout)
    assert quorum["controllerId"] == -1
    addresses = {one["nodeId"]: one["endpoints"][0] for one in quorum["controllers"]}
    assert {number: f"{one['host']}:{one['port']}" for number, one in addresses.items()} == {
        one["id"]: one["rpc"] for one in cluster.nodes("controller")}
    cluster.begin("controller", first["id"])
    until(cluster.active_controller, "a controller is active")
    cluster.create(f"{topic}-after", 3)


@pytest.mark.long
def test_everything_comes_back_after_all_nodes_were_killed(cluster, topic):
    cluster.create(topic, 6)
    told = produce(cluster, topic, 600)
    for role in ("broker", "controller"):
        cluster.tool("kill", role, "all")
    cluster.tool("up")
    cluster.until_in_sync(topic)
    assert stored(cluster, topic) == told


# MARK: Who must not join

@pytest.fixture(scope="module")
def shared_pair():
    with closing(Cluster(brokers=2, controllers=1, settings=SHORT_SESSION)) as cluster:
        yield cluster.start()


@pytest.fixture
def pair(shared_pair):
    """Two brokers and a controller; a test may stop broker 2, which runs again afterwards."""
    yield shared_pair
    if shared_pair.node("broker", 2)["state"] != "ready":
        shared_pair.begin("broker", 2)


@pytest.mark.long
def test_a_broker_of_another_cluster_is_refused(pair, own_cluster):
    ours, theirs = pair, own_cluster(brokers=1, controllers=1)
    stranger, ours_controller = theirs.node("broker", 1), ours.node("controller", 1)
    theirs.stop("broker", 1)
    path = config_of(stranger, theirs.directory, **{
        "controller.quorum.bootstrap.servers": ours_controller["rpc"], "node.id": "1"})
    line = refusal("broker", path)
    assert ours.metadata().cluster_id in line and "check controller.quorum.bootstrap.servers" in line, line


def test_a_copied_data_folder_is_refused(pair, tmp_path):
    original = pair.node("broker", 2)
    pair.stop("broker", 2)
    shutil.copytree(original["data"], tmp_path / "copy")
    pair.begin("broker", 2)
    assert "another process is broker 2 and alive" in refusal_of_twin(original, tmp_path, tmp_path / "copy")
    assert pair.node("broker", 2)["state"] == "ready"


@pytest.mark.parametrize("controllers", [1, 3])
def test_a_copied_folder_of_a_controller_is_refused(request, tmp_path, controllers):
    cluster = request.getfixturevalue("pair" if controllers == 1 else "cluster")
    original = cluster.node("controller", 1)
    shutil.copytree(original["data"], tmp_path / "copy", ignore=shutil.ignore_patterns(".lock"))
    rpc, admin = free_ports(2)
    path = config_of(original, tmp_path, **{
        "log.dirs": tmp_path / "copy", "myelin.rpc.port": rpc, "myelin.admin.port": admin})
    line = refusal("controller", path)
    assert "is a copy of the data folder" in line and original["rpc"] in line, line
    assert cluster.node("controller", 1)["state"] == "ready"


@pytest.mark.long
def test_a_voter_is_found_at_its_new_address(own_cluster, tmp_path, topic):
    cluster = own_cluster(brokers=1, controllers=3)
    voter = cluster.node("controller", next(one for one in (1, 2) if one != cluster.active_controller()))
    cluster.stop("controller", voter["id"])
    rpc, admin = free_ports(2)
    cluster.myelin("cluster", "controllers", "move", str(voter["id"]), f"127.0.0.1:{rpc}", "--yes")
    path = config_of(voter, tmp_path, **{"myelin.rpc.port": rpc, "myelin.admin.port": admin})
    with subprocess.Popen([BINARIES / "myelin-controller", "--config", path], stdout=subprocess.PIPE,
                          stderr=subprocess.DEVNULL, env=clean_environment()) as moved:
        try:
            assert b"ready" in moved.stdout.readline()
            third = ({1, 2, 3} - {voter["id"], cluster.active_controller()}).pop()
            cluster.kill("controller", third)
            cluster.create(topic, 1, 1)
        finally:
            moved.kill()


@pytest.mark.long
def test_an_empty_folder_in_the_place_of_a_broker_that_runs_is_refused(pair, tmp_path):
    assert "another process is broker 2 and alive" in refusal_of_twin(pair.node("broker", 2), tmp_path, tmp_path / "empty")
    assert pair.node("broker", 2)["state"] == "ready"


@pytest.mark.long
def test_a_broker_with_an_older_folder_does_not_take_the_place_of_a_newer_one(own_cluster, topic, tmp_path):
    """A folder that was put back from before: what was acknowledged since then must not go with it."""
    cluster = own_cluster()
    cluster.create(topic, 3)
    produce(cluster, topic, 30)
    number = 1
    node = cluster.node("broker", number)
    cluster.stop("broker", number)
    shutil.copytree(node["data"], tmp_path / "old")
    cluster.begin("broker", number)
    cluster.until_in_sync(topic)
    told = produce(cluster, topic, 300)
    cluster.kill("broker", number)
    shutil.rmtree(node["data"])
    shutil.copytree(tmp_path / "old", node["data"])
    cluster.tool("start", "broker", str(number), check=False)
    until(
        lambda: all(one.leader > 0 for one in cluster.partitions(topic).values()), "the others lead")
    found = stored(cluster, topic)
    assert {number: found.get(number) for number in told} == told


@pytest.mark.parametrize("victims", [[1], [1, 2, 3]])
@pytest.mark.long
def test_a_broker_serves_clients_only_as_a_member(cluster, topic, victims):
    """Before, what it knows is of the time before its start: it would send clients to leaders and coordinators that are
    none, or tell them that there are no brokers, and librdkafka 2.16 then gives up every connection for good."""
    cluster.create(topic, 3)
    for number in victims:
        cluster.kill("broker", number)
    for number in victims:
        cluster.begin("broker", number, wait=False)
    asked = {number: 0 for number in victims}
    addresses = {number: cluster.address(number) for number in victims}
    # Without a pause, to meet the first moment in which each one answers.
    for _ in turns_until(lambda: min(asked.values()) >= 20, facts=lambda: asked):
        for number, address in addresses.items():
            try:
                with cluster_wire.connect(address, briefly(5)) as connection:
                    known = cluster_wire.metadata(connection, [topic]).brokers
            except OSError:
                continue
            assert number in known, f"broker {number} told a client of {sorted(known)}"
            asked[number] += 1
    cluster.begin("broker", "all")
    cluster.until_in_sync(topic)


def shifted(by):
    """An environment in which the wall clock, and no other, is wrong."""
    return preloading(needs.faketime()) | {"FAKETIME": by, "FAKETIME_DONT_FAKE_MONOTONIC": "1"}


@pytest.mark.long
def test_a_controller_with_a_wrong_clock_is_refused_by_the_others(cluster, topic):
    """Were it active, it would refuse every broker whose clock is right."""
    cluster.create(topic)
    for by in ("+1h", "-1h"):
        cluster.stop("controller", 3)
        # It keeps trying, because its clock may be set.
        with launch("controller", cluster.node("controller", 3)["config"], shifted(by)) as process:
            deadline = threading.Timer(PATIENCE, process.kill)
            deadline.start()
            try:
                said = next((line for line in process.stderr if "clock of controller 3" in line), "")
            finally:
                deadline.cancel()
                process.kill()
        assert "clock of controller 3" in said and ("ahead of" if by == "+1h" else "behind") in said, said
        assert "Set the clock" in said
        cluster.create(f"{topic}{by.replace('+', '-after-')}")
    # It waits until the controller is ready, which takes a leader.
    cluster.begin("controller", 3)


@pytest.mark.parametrize("shift", ["+1h", "-1h"])
@pytest.mark.long
def test_a_broker_with_a_wrong_clock_is_refused(pair, shift):
    """A record's time, retention and every log line would be wrong by as much."""
    environment = shifted(shift)
    node = pair.node("broker", 2)
    pair.stop("broker", 2)
    line = refusal("broker", node["config"], environment=environment)
    assert "clock" in line, line


def test_a_lost_disk_is_filled_again_by_the_others(cluster, topic):
    cluster.create(topic, 3, **{"min.insync.replicas": "2"})
    told = produce(cluster, topic, 300)
    node = cluster.node("broker", 1)
    cluster.kill("broker", 1)
    shutil.rmtree(node["data"])
    cluster.begin("broker", 1)
    cluster.until_in_sync(topic)
    for number in (2, 3):
        cluster.kill("broker", number)
        until(lambda: all(
            number not in one.isr for one in cluster.partitions(topic).values()), "broker 1 goes on")
        assert stored(cluster, topic) == told
        cluster.begin("broker", number)
        cluster.until_in_sync(topic)


@pytest.mark.long
def test_a_process_that_has_ended_is_not_waited_for(own_cluster, topic):
    """With time-outs of minutes, so that nothing else can bring the next leader."""
    cluster = own_cluster(controllers=3, settings={"broker.session.timeout.ms": 600_000})
    cluster.create(topic, 3)
    for node in cluster.nodes("controller"):
        cluster.stop("controller", node["id"])
        with open(node["config"], "a") as config:
            config.write('controller.quorum.election.timeout.ms: "600000"\n')
            # Spreads the first attempts to be elected: after a split vote the time-out counts.
            config.write('myelin.quorum.heartbeat.interval.ms: "2000"\n')
        cluster.begin("controller", node["id"])
    controller, broker = cluster.active_controller(), cluster.leader(topic)
    cluster.kill("controller", controller)
    cluster.kill("broker", broker)
    until(lambda: cluster.leader(topic) != broker, "another broker leads")
    assert cluster.active_controller() != controller
