# SPDX-License-Identifier: Apache-2.0
"""Turns the rendered chart on stdin into the files rendered*.yaml of the plain manifests. Run it through ./render.

It removes what belongs to a Helm release: the release's label, the settings in flags, and the Secrets that Jobs create.
Each folder's differences.yaml then adds what the plain manifests have in their place.
"""

import argparse
import sys
from pathlib import Path
from typing import Any

import yaml

Object = dict[str, Any]

HERE = Path(__file__).resolve().parent
HEADER = "# SPDX-License-Identifier: Apache-2.0\n# Generated from the Helm chart by infra/kubernetes/render. Do not edit.\n"
# Any other object, such as a Job, is the chart's alone.
FOLDERS = {
    "myelin": "base", "myelin-controller": "base", "myelin-broker": "base", "myelin-registry": "base", "myelin-admin": "base",
    "myelin-portal": "portal", "myelin-lake": "lake", "myelin-zones": "racks"}
NAMES = {"myelin.default-zones": "myelin-zones", "admin-shared": "admin"}
RELEASE_KEYS = {"app.kubernetes.io/instance", "namespace", "imagePullPolicy"}


def without_release(value: Any) -> Any:
    if isinstance(value, dict):
        return {key: without_release(one) for key, one in value.items() if key not in RELEASE_KEYS}
    return [without_release(one) for one in value] if isinstance(value, list) else value


def named(entries: list[Object], *names: str) -> list[Object]:
    return [entry for entry in entries if entry["name"] in names]


def racks_patch(nodes: Object) -> Object:
    """Takes the init container that reads the zone out of a workload, because an overlay may do without it."""
    pod = nodes["spec"]["template"]["spec"]
    [node] = pod["containers"]
    [rack] = named(pod["initContainers"], "rack")
    pod["initContainers"].remove(rack)
    return {
        "apiVersion": nodes["apiVersion"], "kind": nodes["kind"], "metadata": {"name": nodes["metadata"]["name"]},
        "spec": {"template": {"spec": {
            # Naming the others keeps their positions, by which an overlay may patch them.
            "initContainers": [*({"name": one["name"]} for one in pod["initContainers"]), rack | {"image": "myelin"}],
            "containers": [
                {"name": node["name"], "args": [node["command"].pop()], "volumeMounts": named(node["volumeMounts"], "rack")}],
            "volumes": named(pod["volumes"], "rack", "account")}}}}


def remove_settings(pod: Object) -> None:
    pod.pop("serviceAccountName", None)
    pod["volumes"] = named(pod["volumes"], "data", "tls", "admin", "tmp")
    for container in pod.get("initContainers", []) + pod["containers"]:
        container["image"] = "myelin"
        container["volumeMounts"] = named(container["volumeMounts"], "data", "tls", "admin", "tmp")
        container.pop("args", None)
        container.pop("env", None)


def probe_without_tls(nodes: Object) -> None:
    """Brokers and controllers get their certificates from the component 'secure', which brings HTTPS back."""
    [node] = nodes["spec"]["template"]["spec"]["containers"]
    for probe in ("startupProbe", "livenessProbe", "readinessProbe"):
        del node[probe]["httpGet"]["scheme"]


def files(chart: str) -> dict[str, list[Object]]:
    for old, new in NAMES.items():
        chart = chart.replace(old, new)
    found: dict[str, list[Object]] = {}
    for document in filter(None, yaml.load_all(chart, yaml.CSafeLoader)):
        kind, name = document["kind"], document["metadata"]["name"]
        if name not in FOLDERS or kind == "ServiceMonitor":
            continue
        document = without_release(document)
        document["metadata"].pop("annotations", None)
        if name == "myelin-admin":
            # Overlays patch every StatefulSet as if it had a volume claim.
            document["kind"] = "Deployment"
            del document["spec"]["serviceName"], document["spec"]["podManagementPolicy"]
        elif kind == "StatefulSet":
            probe_without_tls(document)
            found.setdefault("racks/rendered-patch.yaml", []).append(racks_patch(document))
        elif (kind, name) == ("Deployment", "myelin-lake"):
            found["lake-racks/rendered-patch.yaml"] = [racks_patch(document)]
            del document["spec"]["template"]["spec"]["initContainers"]
        if kind in ("StatefulSet", "Deployment"):
            remove_settings(document["spec"]["template"]["spec"])
        folder = "monitoring" if kind == "PrometheusRule" else FOLDERS[name]
        if (kind, name) == ("ServiceAccount", "myelin-lake"):
            # Every overlay binds this account. Otherwise a smaller one would keep the workers from starting again.
            folder = "racks"
        found.setdefault(f"{folder}/rendered.yaml", []).append(document)
    return found


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--check", action="store_true", help="write nothing, and fail if a file is out of date")
    options = parser.parse_args()
    for name, documents in files(sys.stdin.read()).items():
        text = HEADER + yaml.safe_dump_all(documents, sort_keys=False, allow_unicode=True, width=120)
        if not options.check:
            (HERE / name).write_text(text)
        elif (HERE / name).read_text() != text:
            sys.exit(f"infra/kubernetes/{name} differs from the chart: run infra/kubernetes/render")


main()
