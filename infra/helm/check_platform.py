# SPDX-License-Identifier: Apache-2.0
"""Checks which pods get which keys, and that the values of platform.yaml arrive. Takes the rendered chart on stdin."""

import subprocess
import sys
from typing import Any

import yaml

Object = dict[str, Any]

OBJECTS = {(one["kind"], one["metadata"]["name"]): one for one in yaml.load_all(sys.stdin, yaml.CSafeLoader) if one}
JOBS = {name: one["spec"].get("jobTemplate", one) for (kind, name), one in OBJECTS.items() if kind in ("Job", "CronJob")}
SETS = {name: one for (kind, name), one in OBJECTS.items() if kind in ("StatefulSet", "Deployment")}
PODS = {name: one["spec"]["template"] for name, one in (JOBS | SETS).items()}


def container(name: str) -> Object:
    return PODS[name]["spec"]["containers"][0]


def holders(secret: str) -> set[str]:
    return {name for name, pod in PODS.items() for volume in pod["spec"].get("volumes", []) if repr(secret) in str(volume)}


def issue_command(secret: str) -> str:
    script = container("myelin-prepare")["command"][-1].replace("\\\n", "")
    [issue] = [line for line in script.splitlines() if f"--secret {secret} " in line]
    return issue


def keys() -> None:
    for secret in ("myelin-admin-tls", "myelin-portal-admin"):
        assert "myelin-finish" in holders(secret) and holders(secret) <= JOBS.keys(), holders(secret)
    assert holders("myelin-admin-ann-tls") == {"myelin-admin-ann"}
    assert "--set=super.users=User:CN=admin;User:CN=admin-ann;User:CN=admin-bob" in container("myelin-broker")["args"]
    [shown] = OBJECTS["Ingress", "myelin-portal"]["spec"]["tls"]
    issue = issue_command(shown["secretName"])
    assert "portal.example.org" in issue and "--uri" not in issue, issue


def metadata() -> None:
    for name, pod in PODS.items():
        assert pod["metadata"]["labels"].get("team") == "streams", name
        assert container(name)["image"].endswith("@sha256:" + "0123456789abcdef" * 4), name
        assert all("sizeLimit" in one["emptyDir"] for one in pod["spec"].get("volumes", []) if "emptyDir" in one), name
    for name, job in JOBS.items():
        assert job["metadata"]["annotations"].get("owner") == "platform", name
        assert PODS[name]["metadata"]["annotations"].get("linkerd.io/inject") == "disabled", name
    for (kind, name), one in OBJECTS.items():
        assert kind != "ServiceAccount" or one["metadata"]["annotations"].get("owner") == "platform", name


def affinity() -> None:
    controllers = PODS["myelin-controller"]["spec"]["affinity"]
    rules = controllers["podAntiAffinity"]["requiredDuringSchedulingIgnoredDuringExecution"]
    assert [rule["topologyKey"] for rule in rules] == ["kubernetes.io/hostname", "rack"], rules
    assert PODS["myelin-finish"]["spec"]["affinity"] == {"nodeAffinity": controllers["nodeAffinity"]}


def node_ports() -> None:
    """A broker advertises the port of its own Service."""
    service = OBJECTS["Service", "myelin-broker-2-external"]["spec"]
    assert (service["type"], service["ports"][0]["nodePort"]) == ("NodePort", 30103), service
    script = container("myelin-broker")["command"][2].replace("$(POD_NAME)", "myelin-broker-2").replace("$$", "$")
    said = subprocess.check_output(["/bin/sh", "-c", script, "/bin/echo"], env={"POD_INDEX": "2"}, text=True)
    assert said.endswith(",EXTERNAL://myelin-broker-2.kafka.example.org:30103\n"), said


def sql_port() -> None:
    """Beside an Ingress, SQL has a load balancer of its own, whose name is in the portals' certificate."""
    service = OBJECTS["Service", "myelin-sql"]["spec"]
    assert (service["type"], service["ports"]) == ("LoadBalancer", [{"name": "sql", "port": 9432, "targetPort": "sql"}]), service
    assert service["selector"].items() <= PODS["myelin-portal"]["metadata"]["labels"].items(), service
    assert {"ports": [{"port": "sql"}]} in OBJECTS["NetworkPolicy", "myelin-portal"]["spec"]["ingress"]
    flags = container("myelin-portal")["args"]
    assert "--set=myelin.portal.sql.advertised.host=sql.example.org" in flags, flags
    assert any(flag.startswith("--set=myelin.portal.ssl.keystore.location=/") for flag in flags), flags
    assert "--host 'sql.example.org'" in issue_command("myelin-portal-tls")


for check in (keys, metadata, affinity, node_ports, sql_port):
    check()
