# SPDX-License-Identifier: Apache-2.0
"""The image and the chart under containerd and a kubelet: one pod of each role, with the chart's probes and limits."""

import base64
import json
import subprocess
from pathlib import Path

from deployment.k8s.control_plane import Object, until
from deployment.qemu import containerd, node
from deployment.qemu.machine import PATIENCE, ROOT, Machine, native
from deployment.qemu.workload import ADMINISTRATOR, DECLARED, PATIENT, QUERY, TOPIC

CHART = ROOT / "infra/helm/myelin"
REPOSITORY, TAG = "registry.example.org/myelin", "test"
ONE_SMALL = {"replicas": 1, "resources": {"requests": {"cpu": "100m", "memory": "128Mi"}}}
VALUES = {
    "image": {"repository": REPOSITORY, "tag": TAG, "pullPolicy": "Never"},
    "admins": ["ann"],
    "controllers": ONE_SMALL | {"storage": {"storageClass": "controller"}, "settings": PATIENT["controllers"]},
    "brokers": ONE_SMALL | {"storage": {"storageClass": "broker"}},
    "portal": ONE_SMALL | {
        "admin": ADMINISTRATOR, "declared": DECLARED, "settings": PATIENT["portals"],
        "volumes": [{"name": "tables", "persistentVolumeClaim": {"claimName": "tables"}}],
        "volumeMounts": [{"name": "tables", "mountPath": "/mnt/tables"}]},
    "lake": ONE_SMALL | {"enabled": True, "url": "file:///mnt/tables"}}
TOOL = ["kubectl", "exec", "-i", "myelin-admin-ann-0", "--", "myelin"]
ROLES = {"controller", "broker", "portal", "lake", "admin-ann"}


def build(binaries: Path, folder: Path) -> Path:
    native(ROOT / "infra/container/image", binaries, folder / "image.tar", "--level", "0")
    return folder / "image.tar"


def boot(guest: Machine, image: Path, binaries: Path) -> None:
    containerd.install(guest, image, f"{REPOSITORY}:{TAG}")
    api = node.start_control_plane(guest.folder / "control-plane", binaries / "myelin")
    node.join(guest, api)
    for name in ("controller", "broker", "tables"):
        node.add_volume(guest, api, name)
    api.call("POST", "/api/v1/namespaces/default/persistentvolumeclaims", {"metadata": {"name": "tables"}, "spec": {
        "storageClassName": "tables", "accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}})


def get(*what: str) -> Object:
    return json.loads(native("kubectl", "get", *what, "--output=json"))


def secret(name: str) -> dict[str, bytes]:
    return {key: base64.b64decode(value) for key, value in get("secret", name)["data"].items()}


def ready_pods() -> dict[str, str]:
    """The UID of each role's pod, or nothing until all have passed their probes. No container may have restarted."""
    ready = {}
    for pod in get("pods")["items"]:
        for container in pod["status"].get("containerStatuses", []):
            assert container["restartCount"] == 0, container
            if container["ready"] and "deletionTimestamp" not in pod["metadata"]:
                ready[pod["metadata"]["labels"]["app.kubernetes.io/component"]] = pod["metadata"]["uid"]
    return ready if ready.keys() == ROLES else {}


def wait_until_ready() -> dict[str, str]:
    return until("a ready pod of each role", ready_pods, PATIENCE)


def helm(guest: Machine, verb: str, *options: str) -> None:
    (guest.folder / "values.yaml").write_text(json.dumps(VALUES))
    native("helm", verb, "myelin", CHART, "-f", guest.folder / "values.yaml", "--wait", f"--timeout={PATIENCE}s", *options)


def produce(value: str) -> None:
    native(*TOOL, "topic", "produce", TOPIC, "--value", value)


def consume() -> list[str]:
    return native(*TOOL, "topic", "consume", TOPIC).split()


def install(guest: Machine) -> None:
    helm(guest, "install")
    wait_until_ready()
    assert "voters" not in secret("myelin-identity"), "the last hook has not removed the initial voters"
    [broker] = json.loads(native(*TOOL, "cluster", "brokers", "--output", "json"))["brokers"]
    assert broker["rack"] == node.ZONE, broker


def write_a_record(_: Machine) -> None:
    produce("first")
    assert consume() == ["first"]


def ask_in_sql(guest: Machine) -> None:
    # The portal answers only if both Landlock and seccomp confine DuckDB.
    subprocess.run([*TOOL, "portal", "login", "--email", ADMINISTRATOR, "--password-file", "-"],
                   input=secret("myelin-portal-admin")["password"], check=True, timeout=PATIENCE)

    def ask() -> bytes:
        return subprocess.run([*TOOL, "sql", QUERY], input=b"", stdout=subprocess.PIPE, timeout=PATIENCE).stdout
    until("the record in the table", lambda: b"first" in ask(), PATIENCE)


def replaced_since(before: dict[str, str]) -> set[str]:
    return {role for role, uid in wait_until_ready().items() if uid != before[role]}


def delete_the_pod_of_the_broker(_: Machine) -> None:
    before = wait_until_ready()
    native("kubectl", "delete", "pod", "myelin-broker-0")
    assert replaced_since(before) == {"broker"}
    produce("second")
    assert consume() == ["first", "second"]


def change_a_setting_of_the_controller(guest: Machine) -> None:
    before = wait_until_ready()
    helm(guest, "upgrade", r"--set=controllers.settings.num\.partitions=2")
    assert replaced_since(before) == {"controller"}
    produce("third")
    assert consume() == ["first", "second", "third"]


STEPS = [install, write_a_record, ask_in_sql, delete_the_pod_of_the_broker, change_a_setting_of_the_controller]
