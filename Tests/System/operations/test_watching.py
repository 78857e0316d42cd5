# SPDX-License-Identifier: Apache-2.0
"""What an operator sees: a real Prometheus scrapes a real cluster, and the dashboard and the alerts ask it."""

import json
import re
import shutil
import subprocess
import tempfile
import urllib.error
import urllib.parse
import urllib.request
from pathlib import Path

import pytest
import yaml
from confluent_kafka import Consumer

from harness import needs
from harness.cluster_records import produce
from harness.node import ROOT, free_ports
from harness.waiting import PATIENCE, briefly, until

DASHBOARD = ROOT / "infra" / "grafana" / "myelin-overview.json"
CONFIGURATION = ROOT / "infra" / "prometheus" / "prometheus.yml"
ALERTS = ROOT / "infra" / "prometheus" / "alerts.yml"
# Nothing is refused, cut, failed, tiered or mirrored while these tests run, and the cluster has neither a portal nor TLS.
QUIET = (
    "rejected", "_cut_", "myelin_store_", "myelin_tier_", "myelin_mirror_", "myelin_link_", 'error!="NONE"', "myelin_portal_",
    "myelin_tls_")


class Prometheus:
    """Runs the scrape configuration of infra/prometheus, with a cluster's addresses and every second."""

    def __init__(self, cluster):
        needs.program("prometheus", "promtool")
        self.directory = Path(tempfile.mkdtemp(prefix="myelin-prometheus-"))
        configuration = yaml.safe_load(CONFIGURATION.read_text())
        configuration["global"] = {"scrape_interval": "1s", "evaluation_interval": "1s"}
        configuration["rule_files"] = [str(CONFIGURATION.parent / name) for name in configuration["rule_files"]]
        for job in configuration["scrape_configs"]:
            role = job["job_name"].removeprefix("myelin-")
            job["static_configs"][0]["targets"] = [node["admin"] for node in cluster.nodes(role)]
        (self.directory / "prometheus.yml").write_text(yaml.safe_dump(configuration))
        (port,) = free_ports(1)
        self.address = f"127.0.0.1:{port}"
        self.process = subprocess.Popen(
            ["prometheus", f"--config.file={self.directory}/prometheus.yml", f"--web.listen-address={self.address}",
             f"--storage.tsdb.path={self.directory}/data"],
            stdout=subprocess.DEVNULL, stderr=(self.directory / "log").open("w"))

    def close(self):
        self.process.terminate()
        self.process.wait(PATIENCE)
        shutil.rmtree(self.directory)

    def ask(self, expression):
        """The series of an instant query; nothing while Prometheus is not up yet. A query that is refused raises."""
        query = urllib.parse.urlencode({"query": expression})
        try:
            with urllib.request.urlopen(f"http://{self.address}/api/v1/query?{query}", timeout=PATIENCE) as answer:
                return json.load(answer)["data"]["result"]
        except urllib.error.HTTPError as error:
            assert error.code == 503, f"{expression}: {error.read().decode()}"
        except urllib.error.URLError:
            assert self.process.poll() is None, (self.directory / "log").read_text()
        return []

    def value(self, expression):
        """Of the only series."""
        found = self.ask(expression)
        assert len(found) <= 1, f"{expression} has {len(found)} series"
        return float(found[0]["value"][1]) if found else None

    def alerts(self):
        """Names of the alerts whose condition holds, however briefly."""
        return {one["metric"]["alertname"] for one in self.ask("ALERTS")}


@pytest.fixture
def prometheus(cluster):
    one = Prometheus(cluster)
    yield one
    one.close()


def queries():
    """Title of the panel → what it asks, as Grafana would send it."""
    found = {}
    for panel in json.loads(DASHBOARD.read_text())["panels"]:
        for target in panel.get("targets", []):
            expression = target["expr"].replace("$cluster", ".*").replace("$instance", ".*").replace("$__rate_interval", "10s")
            found.setdefault(panel["title"], []).append(expression)
    return found


def exported(node):
    with urllib.request.urlopen(f"http://{node['admin']}/metrics", timeout=PATIENCE) as answer:
        return answer.read().decode()


def test_alerts_ask_for_metrics_that_there_are(cluster):
    text = exported(cluster.node("broker", 1)) + exported(cluster.node("controller", 1))
    there = set(re.findall(r"^# TYPE (\S+)", text, re.MULTILINE))
    rules = [rule for group in yaml.safe_load(ALERTS.read_text())["groups"] for rule in group["rules"]]
    asked = {name for rule in rules for name in re.findall(r"myelin_\w+", rule["expr"])}
    # No portal or lake worker runs here. A unit test compares this page with the catalogue of their metrics.
    page = (ALERTS.parents[2] / "docs/reference/generated/metrics.md").read_text()
    assert {name.removesuffix("_bucket") for name in asked} <= there | set(re.findall(r"`(myelin_(?:portal|lake|derived)_\w+)", page))


def test_the_active_controller_tells_of_the_quorum(cluster):
    active = cluster.active_controller()
    for node in cluster.nodes("controller"):
        numbers = cluster.metrics(node)
        assert numbers["myelin_controller_voters"] == 3
        assert any(name.startswith("myelin_build_info{version=") for name in numbers)
        told = {name for name in numbers if name.startswith("myelin_controller_voter_silence_seconds")}
        expected = {1, 2, 3} if node["id"] == active else set()
        assert told == {f'myelin_controller_voter_silence_seconds{{voter="{voter}"}}' for voter in expected}
        check = subprocess.run(["promtool", "check", "metrics"], input=exported(node), capture_output=True, text=True)
        assert (check.returncode, check.stdout + check.stderr) == (0, "")


@pytest.mark.long
def test_every_panel_has_data_and_no_alert_is_raised(cluster, prometheus, topic):
    cluster.create(topic, 3)
    consumer = Consumer({
        "bootstrap.servers": cluster.bootstrap, "group.id": f"{topic}-readers", "auto.offset.reset": "earliest"})
    consumer.subscribe([topic])

    def is_lively(expression):
        """Keeps clients at work until there is something to see."""
        produce(cluster, topic, 100)
        if consumer.consume(100, briefly(1)):
            consumer.commit(asynchronous=False)
        return prometheus.ask(expression)
    for title, expressions in queries().items():
        for expression in expressions:
            if any(word in expression for word in QUIET):
                prometheus.ask(expression)
            else:
                until(lambda: is_lively(expression), f"{title} has data: {expression}")
    consumer.close()
    # Slow machines are told of, and disks that others fill.
    assert prometheus.alerts() <= {"MyelinDiskSlow", "MyelinDiskFillsUp", "MyelinProduceSlow"}


def test_a_dead_broker_is_seen(cluster, prometheus, topic):
    cluster.create(topic, 3, **{"min.insync.replicas": "3"})
    cluster.create(f"{topic}-alone", 3, replicas=1)
    panels = {title: expressions[0] for title, expressions in queries().items()}
    first_row = ["Offline partitions", "Below min ISR", "Under-replicated", "Active controllers", "Fenced brokers"]

    def shown():
        return [prometheus.value(panels[title]) for title in first_row]
    until(lambda: shown() == [0, 0, 0, 1, 0], "all is well")
    # Other tests may have left topics of one replica in the shared cluster.
    alone = sum(list(one.replicas) == [3] for name in cluster.metadata().topics for one in cluster.partitions(name).values())
    assert alone >= 1
    cluster.kill("broker", 3)
    # The only replica of a partition was there; __consumer_offsets may have been made meanwhile, with more.
    until(
        lambda: (one := shown())[0] == alone and one[1] >= 3 and one[2] >= 3 and one[3:] == [1, 1], "the first row tells of it")
    expected = {
        "MyelinNodeDown", "MyelinBrokerFenced", "MyelinPartitionsOffline", "MyelinPartitionsBelowMinISR",
        "MyelinPartitionsUnderReplicated"}
    until(lambda: expected <= prometheus.alerts(), "the alerts know it")
    cluster.begin("broker", 3)
    until(lambda: shown() == [0, 0, 0, 1, 0], "all is well again")


@pytest.mark.long
def test_lost_controllers_are_seen(cluster, prometheus, topic):
    active = cluster.active_controller()
    lost, _ = [number for number in (1, 2, 3) if number != active]
    cluster.kill("controller", lost)
    cluster.create(topic)
    for name in ("silence_seconds", "lag_records"):
        worst = f"topk(1, myelin_controller_voter_{name})"

        def is_told():
            found = prometheus.ask(worst)
            return found and found[0]["metric"]["voter"] == str(lost) and float(found[0]["value"][1]) > 0
        until(is_told, f"{name} names the lost controller")
    cluster.kill("controller", active)
    until(lambda: prometheus.value("max(myelin_controller_leader_id)") == -1, "nobody decides")
    until(lambda: "MyelinNoActiveController" in prometheus.alerts(), "the alert knows it")


def warnings():
    """Every line that a node writes at warning or above, with … for what differs."""
    literal = r'"(?:\\.|[^"\\])*"'
    call = re.compile(rf"\b(?:log|logger)\.(?:warning|error|critical)\(\s*({literal}(?:\s*\+\s*{literal})*)")
    folders = ("Modules/Broker", "Modules/Node", "Modules/Coordinator", "Modules/Process/Composition", "Modules/Process/BrokerProcess")
    assert all((ROOT / folder).is_dir() for folder in folders)
    sources = [source for folder in folders for source in (ROOT / folder).rglob("*.swift")]
    for source in sources:
        # Strings within interpolations would end the line too early.
        for match in call.finditer(source.read_text().replace('?? ""', "")):
            text = "".join(re.findall(r'"((?:\\.|[^"\\])*)"', match[1]))
            yield re.sub(r"\\\((?:[^()]|\([^()]*\))*\)", "…", text)


def test_every_line_that_warns_is_explained():
    page = (ROOT / "docs/reference/troubleshooting.md").read_text()
    lines = set(warnings())
    assert len(lines) > 30
    assert not [line for line in lines if f"`{line}`" not in page], "docs/reference/troubleshooting.md lacks these"
