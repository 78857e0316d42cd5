# SPDX-License-Identifier: Apache-2.0
"""Follows the Kustomize sections of kubernetes.md, in a control plane whose namespace myelin is empty."""

import json
import shutil
from pathlib import Path

import yaml

from deployment.k8s.control_plane import until
from deployment.k8s.kubelet import ZONES
from deployment.k8s.reader import Reader
from deployment.k8s.steps import SHARE
from harness import manual

ROOT = Path(__file__).resolve().parents[4]
RELEASE = "acf3b4a9"
OVERLAYS = "infra/kubernetes/overlays"
KUBECTL = "kubectl -n myelin"


def follow(reader: Reader, heading: str) -> None:
    for command in manual.commands("kubernetes.md", heading):
        reader.run(command)


def pod_ids(reader: Reader) -> set[str]:
    """Those of brokers and controllers."""
    return set(reader.run(f"{KUBECTL} get pods -l apps.kubernetes.io/pod-index -o 'jsonpath={{.items[*].metadata.uid}}'").split())


def from_the_release(reader: Reader) -> None:
    """Today's manifests apply over the released ones, and then replace their pods. This cluster has no TLS."""
    def wait_for(field: str) -> None:
        reader.run(f"kubectl -n myelin-trial wait statefulset --all --for='jsonpath={{.status.{field}}}=1' --timeout=5m")

    reader.run(f"git -C {ROOT} archive --prefix=released/ {RELEASE} infra/kubernetes | tar -x")
    reader.run(f"kubectl apply -k released/{OVERLAYS}/trial")
    wait_for("readyReplicas")
    reader.run(f"kubectl apply -k {OVERLAYS}/trial")
    reader.run("kubectl -n myelin-trial rollout status deploy/myelin-admin")
    wait_for("updatedReplicas")
    wait_for("readyReplicas")
    reader.run("kubectl -n myelin-trial delete statefulset,deployment --all --cascade=foreground")


def install(reader: Reader) -> None:
    reader.run(f"sed -i 's/^cluster-id=.*/cluster-id=test/' {OVERLAYS}/production/identity.env")
    reader.run("sed -i '/^MYELIN_SUPER_USERS=/s/$/;User:CN=ann/' infra/kubernetes/secure/security.env")
    follow(reader, "Install with Kustomize")
    follow(reader, "The tool")
    reader.run(f"{KUBECTL} rollout status deploy/myelin-portal")
    listed = json.loads(reader.run(f"{KUBECTL} exec deploy/myelin-admin -- myelin cluster brokers --output json"))
    assert len({broker["rack"] for broker in listed["brokers"]}) == 3
    starts = reader.starts()
    reader.run(f"kubectl apply -k {OVERLAYS}/production-monitored")
    assert reader.starts() == starts


def add_lake_workers(reader: Reader) -> None:
    """A shared folder takes the place of the bucket. No broker or controller restarts."""
    file = reader.folder / OVERLAYS / "production-lake/kustomization.yaml"
    overlay = yaml.safe_load(file.read_text().replace("s3://example-lake/production", "file:///shared"))
    additions = {"volumes": SHARE, "containers/0/volumeMounts": {"name": "shared", "mountPath": "/shared"}}
    patch = [{"op": "add", "path": f"/spec/template/spec/{path}/-", "value": one} for path, one in additions.items()]
    target = {"kind": "Deployment", "name": "myelin-(lake|portal)"}
    overlay["patches"].append({"target": target, "patch": json.dumps(patch)})
    file.write_text(yaml.safe_dump(overlay))
    before = pod_ids(reader)
    reader.run(f"{KUBECTL} create secret generic myelin-lake --from-literal=credentials=")
    reader.run(f"kubectl apply -k {file.parent}")
    reader.run(f"{KUBECTL} rollout status deploy/myelin-{{lake,portal}} --timeout=5m")
    assert pod_ids(reader) == before


def change_with_a_broker_down(reader: Reader) -> None:
    """No other node stops until the broker is back. The change comes with a smaller overlay, which must not take the lake away."""
    # Only the other brokers' nodes are left, and two brokers never share one.
    taken = reader.run(f"{KUBECTL} get pods myelin-broker-{{1,2}} -o 'jsonpath={{.items[*].spec.nodeName}}'").split()
    free = " ".join(set(reader.run("kubectl get nodes -o 'jsonpath={.items[*].metadata.name}'").split()) - set(taken))
    before = pod_ids(reader)
    reader.run(f"kubectl cordon {free}")
    reader.run(f"{KUBECTL} delete pod myelin-broker-0")
    reader.run("echo MYELIN_LOG_RETENTION_HOURS=100 >>infra/kubernetes/secure/security.env")
    reader.run(f"kubectl apply -k {OVERLAYS}/production")
    reader.run(f"{KUBECTL} rollout status deploy/myelin-admin")
    until("the restart to wait", lambda: "myelin-broker-0 does not run" in reader.run(f"{KUBECTL} logs deploy/myelin-admin"))
    assert len(before & pod_ids(reader)) == 5
    reader.run(f"kubectl uncordon {free}")
    follow(reader, "Changes and upgrades")
    assert not before & pod_ids(reader)
    assert "TLS" in reader.run("myelin --cluster myelin.myelin.svc:9190 topic list", status=1)


def restart_lake_workers(reader: Reader) -> None:
    """After the smaller overlay, a new worker may still read the zone of its node."""
    reader.run(f"{KUBECTL} rollout restart deploy/myelin-lake")
    reader.run(f"{KUBECTL} rollout status deploy/myelin-lake --timeout=5m")
    worker = reader.kubelet.newest("myelin-lake")
    settings = yaml.safe_load((worker.volumes["rack"] / "settings.yaml").read_text())
    assert settings == {"broker.rack": ZONES[worker.spec["nodeName"]]}, settings


def query_a_table(reader: Reader) -> None:
    # These portals leave HTTPS to an Ingress, so the tool runs beside one of them.
    tool = (f"{KUBECTL} exec -i {reader.kubelet.newest('myelin-portal').name} -- "
            "env -u MYELIN_CERTIFICATE XDG_CONFIG_HOME=/var/lib/myelin MYELIN_PORTAL=http://127.0.0.1:8080 myelin")
    declared = "{tenants: [shop], topics: [{name: shop.notes, partitions: 1, table: {lagSeconds: 1}}]}"
    code = reader.run(f"{KUBECTL} exec deploy/myelin-admin -- myelin portal setup-code").strip()
    reader.run(f"echo a long enough password | {tool} portal register --setup-code {code} --email ann@example.org --password-file -")
    reader.run(f"echo '{declared}' | {tool} apply --file -")
    reader.run(f"{KUBECTL} exec deploy/myelin-admin -- myelin topic produce shop.notes --value hello")
    until("the record in the table", lambda: "hello" in reader.run(f"{tool} sql 'SELECT _value FROM shop.notes'", None))


def run(reader: Reader) -> None:
    shutil.copytree(ROOT / "infra/kubernetes", reader.folder / "infra/kubernetes")
    from_the_release(reader)
    install(reader)
    add_lake_workers(reader)
    change_with_a_broker_down(reader)
    restart_lake_workers(reader)
    query_a_table(reader)
