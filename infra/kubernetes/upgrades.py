# SPDX-License-Identifier: Apache-2.0
"""Checks that today's chart and overlays can be applied over those of the last release. Needs the repository's history."""

import re
import shutil
import subprocess
import sys
import tempfile
from collections import defaultdict
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import yaml

Object = dict[str, Any]
Facts = dict[str, object]

RELEASE = "acf3b4a9"
# The release's installers set these, and today's nodes have them built in.
BUILT_IN = re.compile(
    r"(rpc.tls|admin.tls|authorizer.class.name|default.replication.factor|min.insync.replicas|reserve.application.names"
    r"|portal.registration|portal.first.admin|portal-admin|sql.sandbox)(=.*)?$", re.IGNORECASE)
# The overlay that takes the place of a released one. The release's 'production' had no security, and has no successor.
SUCCESSORS = {"production-secure": "production", "production": None}
ROOT = Path(__file__).resolve().parents[2]
# The fields of a spec that Kubernetes does not let change, or that clients and running pods rely on.
FIELDS = ("selector", "podSelector", "serviceName", "podManagementPolicy", "volumeClaimTemplates", "replicas", "clusterIP",
          "type", "maxUnavailable")
# What the name of a generated ConfigMap ends in.
HASH = re.compile(r"(myelin-(?:\w+-)?(?:settings|identity|defaults))-\w{10}\b")
# The image's tag, which an upgrade is meant to change.
TAG = re.compile(r"(?<=myelin:)\d+\.\d+\.\d+")


def port_facts(owner: Object) -> Iterator[tuple[str, object]]:
    """A release may add a port."""
    for port in owner.get("ports", []):
        yield f"port {port.get('name')}", port


def pod_facts(pod: Object) -> Iterator[tuple[str, object]]:
    [node] = pod["containers"]
    if "serviceAccountName" in pod:
        yield "account", pod["serviceAccountName"]
    yield "user", pod["securityContext"]["runAsUser"]
    for index, one in enumerate(pod.get("initContainers", [])):
        yield f"init container {index}", (one["name"], one["image"], one["volumeMounts"])
    for field in ("name", "image", "envFrom", "resources"):
        yield field, node.get(field)
    yield from port_facts(node)
    for argument in node["command"] + node.get("args", []):
        yield argument, True
    for variable in node["env"]:
        yield variable["name"], variable
    for mount in node["volumeMounts"]:
        yield mount["mountPath"], mount
    for volume in pod["volumes"]:
        yield f"volume {volume['name']}", "emptyDir" in volume or volume
    for field in ("affinity", "topologySpreadConstraints", "nodeSelector", "tolerations"):
        yield field, pod.get(field)


def object_facts(document: Object) -> Iterator[tuple[str, object]]:
    spec = document.get("spec", {})
    yield "exists", True
    yield "role", document.get("roleRef")
    for subject in document.get("subjects", []):
        yield subject["name"], subject
    if spec.get("publishNotReadyAddresses"):
        yield "publishNotReadyAddresses", True
    for field in FIELDS:
        yield field, spec.get(field)
    yield from port_facts(spec)
    for field in ("ingress", "egress"):
        peers = defaultdict(list)
        for rule in spec.get(field, []):
            for port in rule.get("ports", ["any"]):
                peers[f"{field} {port}"].append(yaml.safe_dump(rule | {"ports": None}))
        yield from ((name, sorted(rules)) for name, rules in peers.items())
    if not document["metadata"]["name"].endswith("-dashboard"):
        yield from document.get("data", {}).items()
    if "template" in spec:
        yield from pod_facts(spec["template"]["spec"])


def facts(*command: str | Path) -> Facts:
    text = TAG.sub("any", HASH.sub(r"\1", subprocess.check_output(command, text=True)))
    return {f"{one['kind']} {one['metadata'].get('namespace', '')}/{one['metadata']['name']}, {name}": value
            for one in yaml.load_all(text, yaml.CSafeLoader) if one for name, value in object_facts(one)}


def changes(subject: str, old: Facts, new: Facts) -> list[str]:
    return [f"{subject}: {name} was {value}, and is {new.get(name)}" for name, value in old.items()
            if new.get(name) != value and (name in new or not BUILT_IN.search(name.rpartition(", ")[2]))]


def overlays(released: Path, work: Path) -> Iterator[str]:
    """Users edit the overlays, so the released ones must also fit today's base and components."""
    def render(folder: Path) -> Facts:
        return facts(ROOT / ".build/kubernetes-python/bin/kubectl", "kustomize", folder)

    today = shutil.copytree(ROOT / "infra/kubernetes", work / "kubernetes")
    shutil.copytree(released / "kubernetes/overlays", today / "released-overlays")
    for overlay in sorted((released / "kubernetes/overlays").iterdir()):
        old = render(overlay)
        yield from changes(f"the released {overlay.name}", old, render(today / "released-overlays" / overlay.name))
        if successor := SUCCESSORS.get(overlay.name, overlay.name):
            yield from changes(successor, old, render(today / "overlays" / successor))


def charts(released: Path, work: Path) -> Iterator[str]:
    def render(chart: Path, *values: str | Path) -> Facts:
        return facts(ROOT / ".build/helm/bin/helm", "template", "myelin", chart, "--kube-version=1.28.0", "--is-upgrade",
                     "--no-hooks", "--set=image.repository=myelin,image.tag=any", *values)

    before = shutil.copytree(released / "helm/myelin", work / "released-chart")
    today = shutil.copytree(ROOT / "infra/helm/myelin", work / "chart")
    # With --reuse-values, Helm takes the old chart's defaults in place of the new one's.
    reusing = shutil.copytree(today, work / "reuse-values")
    shutil.copy(before / "values.yaml", reusing)
    for values in ([], [f"--values={released}/helm/all-switches.yaml"]):
        old = render(before, *values)
        for chart in (today, reusing):
            yield from changes(chart.name, old, render(chart, *values))


def main() -> None:
    with tempfile.TemporaryDirectory() as folder:
        work = Path(folder)
        archive = subprocess.check_output(["git", "archive", RELEASE, "infra"], cwd=ROOT)
        subprocess.run(["tar", "-x", "-C", work], input=archive, check=True)
        if problems := [*charts(work / "infra", work), *overlays(work / "infra", work)]:
            sys.exit("\n".join(problems))
    print(f"the chart and the overlays keep the names, selectors, volumes and settings of {RELEASE}")


main()
