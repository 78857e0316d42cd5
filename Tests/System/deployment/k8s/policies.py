# SPDX-License-Identifier: Apache-2.0
"""What a rendered chart cannot show of a platform's requirements, in a cluster with one pod of each role."""

from deployment.k8s.control_plane import until
from deployment.k8s.reader import PAGE, Reader, values
from deployment.k8s.steps import ROOT
from harness import manual

ONE = {"replicas": 1}
VALUES = {
    "brokers": ONE, "controllers": ONE, "portal": ONE | {"host": "portal.example.org", "ingress": {"enabled": True}},
    "external": {"enabled": True, "domain": "kafka.example.org", "nodePort": 30100}}


def ingress_is_no_node(reader: Reader) -> None:
    for name, text in reader.secret("myelin-ingress-tls").items():
        (reader.folder / name).write_text(text)
    reader.run("openssl verify -CAfile ca.crt -purpose sslserver -verify_hostname portal.example.org tls.crt")
    reader.run("myelin --cluster myelin.myelin.svc:9190 --ca ca.crt --certificate tls-combined.pem topic create stray", status=1)
    until("the denial in the audit log", lambda: "CN=ingress" in reader.tool("audit search --outcome denied"))


def keeps_strict_defaults(reader: Reader) -> None:
    assert "DoNotSchedule" in reader.run("kubectl -n myelin get statefulset myelin-broker -o 'jsonpath={.spec}'")


def run(reader: Reader) -> None:
    reader.run(f"helm package {ROOT}/infra/helm/myelin")
    reader.write_values(values("Install"), VALUES)
    reader.run(manual.commands(PAGE, "Install")[1])
    reader.tool("topic create audited")
    assert "CN=admin-ann" in reader.tool("audit search --resource topic:audited")
    assert "login" in reader.run("kubectl -n myelin exec myelin-broker-0 -- myelin topic create stray", status=1)
    assert "30101" in reader.tool("cluster brokers --output json")
    ingress_is_no_node(reader)
    starts = reader.starts()
    reader.upgrade()
    assert reader.starts() == starts
    keeps_strict_defaults(reader)
