# SPDX-License-Identifier: Apache-2.0
"""Checks the workers of connect.yaml: who reaches whom, and which keys they get. Takes the rendered chart on stdin."""

import sys

import kubernetes_validate
import yaml

OBJECTS = {(one["kind"], one["metadata"]["name"]): one for one in yaml.load_all(sys.stdin, yaml.CSafeLoader) if one}
PODS = {name: one["spec"]["template"] for (_, name), one in OBJECTS.items() if "template" in one.get("spec", {})}


def open_ports(source: str, target: str) -> set[str]:
    labels = PODS[source]["metadata"]["labels"].items()
    return {
        port["port"] for rule in OBJECTS["NetworkPolicy", target]["spec"]["ingress"] for port in rule["ports"]
        if "from" not in rule or any(peer["podSelector"]["matchLabels"].items() <= labels for peer in rule["from"])}


for worker in ("myelin-connect-shop", "myelin-connect-risk"):
    assert {name for name in PODS if open_ports(name, worker)} == {"myelin-portal"}
    assert open_ports(worker, "myelin-broker") == {"kafka", "registry", "metrics"}
    assert open_ports(worker, "myelin-controller") == open_ports(worker, "myelin-portal") == {"metrics"}
    assert [one["secret"]["secretName"] for one in PODS[worker]["spec"]["volumes"] if "secret" in one] == [worker]
    assert worker in OBJECTS["Role", "myelin-setup"]["rules"][1]["resourceNames"]

for kind in ("Deployment", "Service", "NetworkPolicy"):
    kubernetes_validate.validate(OBJECTS[kind, "myelin-connect-risk"], "1.28", strict=True)
assert "offset.flush.interval.ms=1000000" in PODS["myelin-connect-risk"]["spec"]["containers"][0]["args"]
assert not any(text in str(PODS["myelin-connect-shop"]) for text in ("risk", "example.org/connect:1"))
assert {"name": "WORKERS", "value": "risk=eu shop="} in PODS["myelin-finish"]["spec"]["containers"][0]["env"]
print("only the portal reaches a Connect worker")
