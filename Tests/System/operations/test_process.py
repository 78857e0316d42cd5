# SPDX-License-Identifier: Apache-2.0
"""The process as scripts see it: command line, settings, exit status, streams, folders."""

import http.client
import json
import os
import re
import select
import shutil
import signal
import socket
import subprocess
import time
import urllib.request
from contextlib import closing
from pathlib import Path

import pytest

from harness import needs
from harness.node import BINARIES, PATIENT, ROOT, Node, free_ports
from harness.process import assert_refused, limited, run
from harness.producer import Producer
from harness.protocol import wire
from harness.records import consume, create, produce
from harness.waiting import PATIENCE


def ports():
    kafka, rpc, admin = free_ports(3)
    return ["--kafka-port", kafka, "--rpc-port", rpc, "--admin-port", admin]


# MARK: Help

def test_help_and_version():
    helped = run("--help")
    assert helped.returncode == 0 and helped.stderr == ""
    for flag in ("--data", "--temporary", "--kafka-port", "--rpc-port", "--admin-port", "--config", "--set"):
        assert flag in helped.stdout
    version = run("--version")
    assert version.returncode == 0 and version.stderr == ""
    assert version.stdout.startswith("myelin ") and len(version.stdout.splitlines()) == 1


# MARK: Start and stop

def test_ready_is_printed_once_and_nothing_else(own_node, topic):
    node = own_node()
    create(node, topic)
    produce(node, topic, ["x"])
    assert node.stop() == 0
    assert node.output == ["ready\n"]


def test_every_listener_answers_when_ready_is_printed(own_node):
    node = own_node()
    for port in (node.kafka_port, node.rpc_port, node.admin_port):
        socket.create_connection(("127.0.0.1", port), timeout=PATIENCE).close()


@pytest.mark.parametrize("number", [signal.SIGTERM, signal.SIGINT])
def test_a_signal_stops_the_node_in_order(own_node, topic, number):
    node = own_node()
    create(node, topic)
    assert produce(node, topic, ["a"]) == [0]
    node.process.send_signal(number)
    assert node.process.wait(PATIENCE) == 0
    node.start()
    assert produce(node, topic, ["b"]) == [1]
    assert [message.value() for message in consume(node, topic, 2)] == [b"a", b"b"]


def test_a_signal_before_ready_stops_in_order_if_clients_have_been_served(own_node, topic):
    """The broker serves while the portal starts."""
    node = own_node()
    create(node, topic)
    node.stop()
    node.process = subprocess.Popen(node.command(), stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True, env=node.environment)
    assert any("is ready" in line for line in node.process.stderr)
    assert node.stop() == 0
    assert (node.data / "clean.shutdown").exists()


def test_an_orderly_stop_does_not_wait_for_clients_that_wait(node, own_node, topic):
    """A long poll, an idle connection and half a request are no reason to stay."""
    def begin_poll(connection, milliseconds):
        fetch = wire.int32(-1) + wire.int32(milliseconds) + wire.int32(1 << 20) + wire.int32(1 << 20) + wire.int8(0)
        fetch += wire.array([wire.string(topic) + wire.array([wire.int32(0) + wire.int64(0) + wire.int32(1 << 20)])])
        connection.send(connection.request(wire.FETCH, 4, fetch))

    stopping = own_node(settings=PATIENT)
    create(stopping, topic)
    create(node, topic)
    with wire.Connection(stopping.kafka_port) as waiting, wire.Connection(stopping.kafka_port) as idle, \
            wire.Connection(stopping.kafka_port) as half, wire.Connection(node.kafka_port) as elsewhere:
        # The poll at the other node would run out first. A node holds none for more than a minute.
        begin_poll(elsewhere, 50_000)
        begin_poll(waiting, 60_000)
        half.send(wire.int32(500) + b"\0" * 20)
        assert idle.ask(wire.API_VERSIONS, 0, b"").int16() == 0
        assert stopping.stop() == 0
        assert select.select([elsewhere.socket], [], [], 0)[0] == []


def without_data_folder(home, *arguments):
    node = Node(arguments=arguments, environment={"TMPDIR": str(home), "HOME": str(home), "XDG_DATA_HOME": ""})
    command = [part for part in node.command() if part not in ("--data", str(node.data))]
    node.command = lambda: command
    return closing(node)


def test_without_a_data_folder_the_data_is_kept_in_the_home_folder(tmp_path):
    with without_data_folder(tmp_path) as node:
        node.start().myelin("topic", "create", "kept")
        assert "kept" in node.restart().myelin("topic", "list").stdout
        assert (tmp_path / ".local/share/myelin/standalone/meta.properties").exists()


def test_a_temporary_node_removes_its_data_and_never_a_named_folder(tmp_path):
    with without_data_folder(tmp_path, "--temporary") as node:
        node.start()
        (folder,) = tmp_path.iterdir()
        assert (folder / "meta.properties").exists()
        assert node.stop() == 0
        assert list(tmp_path.iterdir()) == []
    assert_refused(run("--temporary", "--data", tmp_path, *ports()), "--temporary", "never deleted")


def test_the_login_port_that_a_node_chose_stays_after_a_restart(own_node):
    node = own_node(arguments=["--login-port", "0"])
    port = (node.data / "portal" / "login.port").read_text()
    node.stop()
    node.start()
    assert f"127.0.0.1:{port}" in node.says("is ready")


def test_a_login_port_beside_a_sasl_listener_is_refused(tmp_path):
    kafka, login, rpc, admin = free_ports(4)
    flags = ["--rpc-port", rpc, "--admin-port", admin, "--set", f"listeners=SASL_PLAINTEXT://127.0.0.1:{kafka}"]
    assert_refused(run("--data", tmp_path, "--login-port", login, *flags), "--login-port", f"SASL listener on port {kafka}")


def test_a_node_without_its_portal_serves_records_and_schemas(own_node, topic):
    node = own_node(arguments=["--no-portal"])
    create(node, topic)
    assert produce(node, topic, ["x"]) == [0]
    with urllib.request.urlopen(f"{node.registry}/subjects", timeout=PATIENCE) as answer:
        assert json.load(answer) == []
    with pytest.raises(ConnectionRefusedError):
        socket.create_connection(("127.0.0.1", node.portal_port), timeout=PATIENCE)
    assert not (node.data / "portal").exists()


def test_a_declaration_is_refused_without_the_portal():
    declaration = ROOT / "docs/examples/testing/portal.yaml"
    assert_refused(run(*ports(), "--no-portal", "--apply", declaration), "--apply", "--no-portal")


def test_a_port_of_zero_takes_any_free_one(own_node):
    node = Node()
    node.kafka_port = 0
    try:
        node.start()
        node.kafka_port = int(re.search(r"kafka=127\.0\.0\.1:(\d+)", node.says("kafka="))[1])
        create(node, "any")
        assert produce(node, "any", ["x"]) == [0]
    finally:
        node.close()


def test_the_log_of_a_first_start_tells_of_one_registration(own_node):
    node = own_node()
    assert node.stop() == 0
    assert not any("registered again" in line for line in node.errors)


def test_the_tool_is_told_when_it_takes_the_port_of_kafka_clients(node, monkeypatch):
    monkeypatch.setattr(node, "rpc_port", node.kafka_port)
    refused = node.myelin("topic", "list", check=False)
    assert refused.returncode != 0
    assert f"{node.cluster} is the port of Kafka clients" in refused.stderr


# MARK: Open files


def write_to_all(node, topics, partitions):
    producer = Producer({"bootstrap.servers": node.bootstrap})
    for topic in topics:
        for partition in range(partitions):
            producer.produce(topic, b"x", partition=partition)
    assert producer.flush(PATIENCE) == 0


@pytest.mark.long
def test_a_low_soft_limit_of_open_files_does_not_bound_partitions(own_node):
    needs.open_files(4_096)
    node, topics = own_node(wrapper=limited("-Sn", 1_024)), ["a", "b", "c"]
    assert "descriptors=1024" not in node.says(" is ready ")
    for topic in topics:
        create(node, topic, partitions=400)
    write_to_all(node, topics, 400)
    node.restart()
    write_to_all(node, topics, 400)


# MARK: Refusals

def test_a_second_process_on_the_same_data_is_refused(node, topic):
    assert_refused(run("--data", node.data, *ports()), "data folder")
    # The first one is not troubled.
    create(node, topic)
    assert produce(node, topic, ["x"]) == [0]


def test_a_lock_left_by_a_killed_process_does_not_matter(own_node):
    node = own_node()
    node.restart(kill=True)


@pytest.mark.parametrize("which", ["kafka", "rpc", "admin"])
def test_a_port_in_use_is_refused(tmp_path, which):
    with socket.socket() as taken:
        taken.bind(("127.0.0.1", 0))
        taken.listen()
        port = taken.getsockname()[1]
        arguments = ports()
        arguments[arguments.index(f"--{which}-port") + 1] = port
        assert_refused(run("--data", tmp_path / "data", *arguments), str(port))


@pytest.mark.parametrize("arguments, words", [
    (["--no-such-flag"], ["--no-such-flag"]),
    (["--kafka-port", "70000"], ["70000"]),
    (["--kafka-port", "abc"], ["abc"]),
    (["--set", "no.such.setting=1"], ["no.such.setting"]),
    (["--set", "log.retention.ms"], ["log.retention.ms"]),
    (["--set", "=1"], ["=1"]),
    (["--set", "log.retention.ms=soon"], ["log.retention.ms", "soon"]),
    (["--set", "num.partitions=0"], ["num.partitions"]),
    (["--set", "myelin.disk.mechanism=magic"], ["myelin.disk.mechanism", "magic"]),
    (["--set", "log.format=xml"], ["log.format", "xml"]),
    (["--kafka-port", "1", "--set", "listeners=PLAINTEXT://:2"], ["--kafka-port", "listeners"]),
    (["--config", "/no/such/file.yaml"], ["/no/such/file.yaml"]),
    (["unexpected"], ["unexpected"]),
])
def test_a_bad_command_line_is_refused_and_nothing_written(tmp_path, arguments, words):
    assert_refused(run("--data", tmp_path / "data", *arguments), *words)
    assert not (tmp_path / "data").exists()


@pytest.mark.parametrize("text, words", [
    ("log.retention.ms: soon\n", ["log.retention.ms", "soon"]),
    ("no:\n  such:\n    setting: 1\n", ["no.such.setting"]),
    ("- a\n- b\n", ["mapping"]),
    ("a: [1\n", ["--config"]),
    ("num.partitions: &x 1\nb: *x\n", ["node.yaml:2", "'b'"]),
])
def test_a_bad_configuration_file_is_refused_and_nothing_written(tmp_path, text, words):
    path = tmp_path / "node.yaml"
    path.write_text(text)
    assert_refused(run("--data", tmp_path / "data", "--config", path), *words)
    assert not (tmp_path / "data").exists()


def test_bad_environment_variables_are_refused(tmp_path):
    data = ["--data", tmp_path / "data"]
    assert_refused(run(*data, environment={"MYELIN_LOG_RETENTION_MS": "soon"}), "soon")
    assert not (tmp_path / "data").exists()


def test_a_variable_that_names_no_setting_is_told_of_and_does_no_harm(own_node):
    """Kubernetes makes MYELIN_SERVICE_HOST and the like; our tools have variables of their own."""
    tools = {"MYELIN_CLUSTER": "127.0.0.1:9190", "MYELIN_BINARIES": "/usr/bin"}
    node = own_node(environment={"MYELIN_SERVICE_HOST": "10.0.0.1", **tools})
    assert " warning " in node.says("MYELIN_SERVICE_HOST")
    assert not any(name in line for name in tools for line in node.errors)


def test_a_file_in_place_of_the_folder_is_refused(tmp_path):
    path = tmp_path / "data"
    path.write_text("mine")
    assert_refused(run("--data", path, *ports()), str(path))
    assert_refused(run("--data", path / "below", *ports()), str(path))
    assert path.read_text() == "mine"


def test_a_folder_that_takes_no_writes_is_refused(tmp_path):
    if os.geteuid() != 0:
        folder = tmp_path / "data"
        folder.mkdir(mode=0o500)
        return assert_refused(run("--data", folder, *ports()), str(folder))
    folder = tmp_path / "mounted"
    folder.mkdir()
    needs.mounts()
    subprocess.run(["mount", "-t", "tmpfs", "-o", "ro,size=1m", "tmpfs", folder], check=True)
    try:
        assert_refused(run("--data", folder, *ports()), str(folder))
    finally:
        subprocess.run(["umount", folder], check=True)


@pytest.mark.parametrize("properties, words", [
    ("version=1\ncluster.id=AAAAAAAAAAAAAAAAAAAAAA\nnode.id=1\n", ["Kafka"]),
    ("product=myelin\nversion=99\n", ["99"]),
    ("product=myelin\nversion=1\n", ["cluster.id"]),
])
def test_a_folder_of_somebody_else_is_refused_and_left_alone(tmp_path, properties, words):
    (tmp_path / "meta.properties").write_text(properties)
    (tmp_path / "orders-0").mkdir()
    assert_refused(run("--data", tmp_path, *ports()), *words)
    assert (tmp_path / "meta.properties").read_text() == properties
    assert [path.name for path in (tmp_path / "orders-0").iterdir()] == []


def test_partitions_without_an_owner_are_left_alone(tmp_path):
    (tmp_path / "orders-0").mkdir()
    (tmp_path / "orders-0" / "00000000000000000000.log").write_bytes(b"precious")
    assert_refused(run("--data", tmp_path, *ports()), "orders-0")
    assert (tmp_path / "orders-0" / "00000000000000000000.log").read_bytes() == b"precious"


def test_a_folder_of_another_node_is_refused(own_node):
    node = own_node()
    assert node.stop() == 0
    assert_refused(run("--data", node.data, *ports(), "--set", "node.id=7"), "node 1")


# MARK: Settings

def partitions_by_default(node):
    produce(node, "counted", ["x"])
    (found,) = [t for t in json.loads(node.kcat("-L", "-J").stdout)["topics"] if t["topic"] == "counted"]
    return len(found["partitions"])


@pytest.mark.long
def test_flags_win_over_the_environment_and_that_over_the_file(tmp_path):
    path = tmp_path / "node.yaml"
    path.write_text("num:\n  partitions: 2\n")
    layers = [
        (dict(arguments=["--config", str(path)]), 2),
        (dict(arguments=["--config", str(path)], environment={"MYELIN_NUM_PARTITIONS": "3"}), 3),
        (dict(arguments=["--config", str(path)], environment={"MYELIN_NUM_PARTITIONS": "3"},
              settings={"num.partitions": 4}), 4),
    ]
    for options, expected in layers:
        with closing(Node(**options)) as node:
            assert partitions_by_default(node.start()) == expected


def test_logs_can_be_json(own_node):
    node = own_node(settings={"log.format": "json"})
    assert node.stop() == 0
    lines = [json.loads(line) for line in node.errors]
    assert lines and all(isinstance(line, dict) for line in lines)


def test_shards_follow_the_processors_that_the_process_may_use(own_node):
    node = own_node(wrapper=["taskset", "-c", str(min(os.sched_getaffinity(0)))], settings={"log.format": "json"})
    line = json.loads(node.says("shards and buffers are chosen"))
    assert (line["processors"], line["shards"]) == ("1", "1")
    assert json.loads(node.myelin("config", "explain", "num.network.threads", "--broker", "1", "-o", "json").stdout)["value"] == "1"


def test_the_log_and_the_metrics_name_the_build(own_node):
    text = run("--version").stdout.strip()
    version = text.removeprefix("myelin ")
    node = own_node()
    with urllib.request.urlopen(f"http://127.0.0.1:{node.admin_port}/metrics", timeout=PATIENCE) as answer:
        assert f'myelin_build_info{{version="{version}",commit="{version.partition("+")[2] or "unknown"}"' in answer.read().decode()
    assert node.stop() == 0
    assert node.errors[0].rstrip().endswith(f": {text}")


def test_a_new_commit_changes_neither_size_nor_time_of_an_executable(tmp_path):
    """SwiftPM would link it again."""
    tool = Path(shutil.copy(BINARIES / "myelin", tmp_path))
    before = tool.stat()
    for commit in ("0123abcd.dirty", "4567cdef"):
        subprocess.run([ROOT / "infra/local/stamp", commit, tool], check=True)
        assert subprocess.check_output([tool, "--version"], text=True).endswith(f"+{commit}\n")
    assert (tool.stat().st_size, tool.stat().st_mtime_ns) == (before.st_size, before.st_mtime_ns)


def test_health_and_metrics_answer(node):
    for path in ("/healthz", "/readyz", "/metrics"):
        with urllib.request.urlopen(f"http://127.0.0.1:{node.admin_port}{path}", timeout=PATIENCE) as answer:
            assert answer.status == 200, path
            assert answer.read(), path


def test_pages_are_read_by_every_method_that_reads(node):
    for path in ("/healthz", "/readyz", "/metrics"):
        for method, status, allow in (
            ("HEAD", 200, None), ("OPTIONS", 200, "GET, HEAD, OPTIONS"), ("POST", 405, "GET, HEAD, OPTIONS"),
        ):
            connection = http.client.HTTPConnection("127.0.0.1", node.admin_port, timeout=PATIENCE)
            connection.request(method, path)
            answer = connection.getresponse()
            assert (answer.status, answer.getheader("Allow")) == (status, allow), (method, path)
            connection.close()


def test_a_service_that_sees_only_processes_knows_when_it_started(own_node):
    """As under ProcSubset=pid of systemd."""
    wrapper = ["unshare", "-m", "sh", "-c", 'mount -t proc -o subset=pid proc /proc && exec "$@"', "sh"]
    needs.mount_namespaces()
    began = time.time()
    node = own_node(wrapper=wrapper)
    with urllib.request.urlopen(f"http://127.0.0.1:{node.admin_port}/metrics", timeout=PATIENCE) as answer:
        (started,) = re.findall(r"^process_start_time_seconds (\S+)$", answer.read().decode(), re.MULTILINE)
    assert began - 1 < float(started) < time.time() + 1


def test_files_of_the_data_folder_are_nobody_elses(own_node, topic):
    """Records can be secrets: no file may be read or written by other users."""
    node = own_node()
    create(node, topic)
    produce(node, topic, ["x"])
    for path in node.data.rglob("*"):
        assert path.stat().st_mode & 0o077 == 0, f"{path} has mode {path.stat().st_mode & 0o777:o}"
