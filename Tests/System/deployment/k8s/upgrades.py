# SPDX-License-Identifier: Apache-2.0
"""The section "Upgrading" of kubernetes.md: from the last release, and while a broker is down."""

import signal
from concurrent.futures import ThreadPoolExecutor
from itertools import pairwise

import yaml

from deployment.k8s import steps
from deployment.k8s.container import Image
from deployment.k8s.control_plane import until
from deployment.k8s.pod import Pod
from deployment.k8s.reader import NAMESPACE, PAGE, Reader, Traffic
from harness import manual

RELEASED = steps.ROOT / ".build/released"
ORDER = [f"myelin-{role}-{index}" for role in ("controller", "broker") for index in (2, 1, 0)]


def pods(reader: Reader) -> list[Pod]:
    return [reader.kubelet.newest(name) for name in ORDER]


def stopped(old: list[Pod]) -> list[str]:
    return [pod.name for pod in old if pod.is_deleted.is_set()]


def check_one_at_a_time(reader: Reader, old: list[Pod]) -> None:
    assert len(stopped(old)) == len(old), f"only {stopped(old)} have restarted"
    for first, second in pairwise(old):
        assert reader.kubelet.newest(first.name).ready_at < second.deleted_at, f"{second.name} stopped before {first.name} was back"


def install_the_release(reader: Reader) -> Traffic:
    """By its own manual."""
    page = str(RELEASED / "docs/guides" / PAGE)
    reader.kubelet.images["released"] = Image((RELEASED / ".build/release").resolve(), reader.kubelet.network.files, RELEASED)
    reader.run(f"helm package {RELEASED}/infra/helm/myelin --app-version released")
    reader.write_values(yaml.safe_load(manual.blocks(page, "Install", "yaml")[0]), steps.ANY_USER, steps.STORE)
    for command in manual.commands(page, "Install")[1:] + manual.commands(page, "Clients"):
        reader.run(command)
    return Traffic(reader.folder / "shop.conf")


def upgrade_the_release(reader: Reader) -> None:
    old = pods(reader)
    reader.run(f"helm package {steps.ROOT}/infra/helm/myelin")
    reader.follow("Upgrading")
    check_one_at_a_time(reader, old)
    assert {pod.image for pod in reader.nodes()} == {reader.kubelet.image}
    for secret in reader.api.call("GET", f"/api/v1{NAMESPACE}/secrets?labelSelector=app.kubernetes.io/instance")["items"]:
        assert "Prune=false" in secret["metadata"]["annotations"]["argocd.argoproj.io/sync-options"]


def conclude(reader: Reader, traffic: Traffic) -> None:
    reader.wait_until_it_passes("doctor")
    steps.sign_in(reader)
    traffic.stop()
    traffic.compare({})


def from_the_release(reader: Reader) -> None:
    traffic = install_the_release(reader)
    upgrade_the_release(reader)
    conclude(reader, traffic)


def bad_settings(reader: Reader) -> None:
    reader.upgrade_is_refused({"brokers": {"settings": {"log.retention.ms": "soon"}}}, "log.retention.ms")


def pending_broker(reader: Reader) -> None:
    """Values that no node can satisfy cost one broker. The next upgrade stops no other, and a rollback repairs it."""
    good, old = reader.values, pods(reader)
    for change in ({"brokers": {"nodeSelector": {"disk": "none"}}}, {"settings": {"log.retention.hours": 100}}):
        reader.write_values(change, {"upgrade": {"podTimeout": "40s"}})
        said = reader.run(manual.commands(PAGE, "Upgrading")[0], status=1)
        assert "no further pod is restarted: myelin-broker-2 does not run" in said, said
        assert stopped(old) == ["myelin-broker-2"]
    reader.values = good
    reader.run("helm rollback myelin 1 -n myelin --wait --timeout 1h")
    assert stopped(old) == ["myelin-broker-2"]


def failure_during_the_restarts(reader: Reader) -> None:
    """Broker 0 gets the new settings first because it is down. It then hangs, when the controllers' turn has begun."""
    def log() -> str:
        return reader.kubelet.newest("myelin-finish").containers["finish"].log.read_text()

    *others, broken = pods(reader)
    broken.cut_power()
    reader.write_values({"settings": {"log.retention.hours": 200}})
    with ThreadPoolExecutor() as background:
        upgrade = background.submit(reader.run, manual.commands(PAGE, "Upgrading")[0])
        assert others[0].is_deleted.wait(900), upgrade.result()
        repaired = reader.kubelet.newest(broken.name)
        repaired.send(signal.SIGSTOP)
        try:
            until("the Job to wait for broker 0 alone", lambda: log().endswith("waiting: myelin-broker-0 is not in sync\n")
                  and f"restarting {others[0].name}" in log())
            assert "disruption budget" in reader.run(
                f"kubectl drain {others[-1].spec['nodeName']} --pod-selector app.kubernetes.io/component=broker "
                "--delete-emptydir-data --dry-run=server --timeout 10s", status=1)
            assert repaired.address in reader.run("getent hosts myelin.myelin.svc")
            assert repaired.address not in reader.run("getent hosts myelin-registry.myelin.svc").split()
            assert stopped(others) == [others[0].name]
        finally:
            repaired.send(signal.SIGCONT)
        upgrade.result()
    check_one_at_a_time(reader, [broken, *others])


def while_a_broker_is_down(reader: Reader) -> None:
    traffic = steps.install(reader)
    for step in (bad_settings, pending_broker, failure_during_the_restarts):
        steps.announce(step)
        step(reader)
    conclude(reader, traffic)
