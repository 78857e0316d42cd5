# SPDX-License-Identifier: Apache-2.0
"""An installer tells a node where things are and who runs it. Every safe value is built in, so it sets no safety switch."""

import re
import shlex
import shutil
import subprocess
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import pytest
import yaml

from deployment.container import IMAGE, ROOT
from deployment.deploy_folder import HOSTS, Folder
from harness import needs

INFRA = ROOT / "infra"
HELM, KUBECTL = ROOT / ".build/helm/bin/helm", ROOT / ".build/kubernetes-python/bin/kubectl"
EXAMPLES = sorted(path.stem for path in (INFRA / "systemd").glob("*.yaml"))
# What only the site knows. A setting that protects data or access does not belong here: change its default instead.
SITE_DATA = {
    "names and places of nodes": r"node.id|broker.rack|rack.subnets|bootstrap.name|controller.quorum.(voters|bootstrap.servers)",
    "addresses": r"(advertised.)?listeners|listener.security.protocol.map|(rpc|admin|registry|portal|portal.sql).(port|host)"
                 r"|(rpc|portal.sql).advertised.host|portal.(address|cluster|environment)",
    "folders": r"log.dirs|journal.dir",
    "certificates and keys": r"(.*\.)?ssl.(keystore|truststore|key|crl).location|snapshot.key.file",
    "buckets": r"(store|lake).url|store.(region|endpoint|encryption|kms.key.id)",
    "administrators": r"super.users|portal.admins",
    "identity providers": r"oauth.(issuers|audiences|groups.claims|jwks.*)|portal.oidc.(issuer|client.*|admin.groups)"
                          r"|sasl.oauthbearer.(jwks.endpoint.url|expected.*)",
    "the format that the site's log collector reads": r"log.format",
    "the tool's own variables": r"cluster|ca|certificate|user|portal",
}
Names = Iterator[str]


def is_site_data(name: str) -> bool:
    """Takes the name of a setting or of its variable."""
    bare = re.sub(r"^myelin\.(image\.)?", "", name.lower().replace("_", "."))
    return any(re.fullmatch(pattern, bare) for pattern in SITE_DATA.values())


def in_manifests(*command: str | Path) -> Names:
    needs.need(Path(command[0]).exists(), f"{command[0]} is not installed")

    def walk(value: Any) -> Names:
        if isinstance(value, dict):
            yield from (key for key in value if key.startswith("MYELIN_"))
            if str(value.get("name")).startswith("MYELIN_"):
                yield value["name"]
            value = list(value.values())
        if isinstance(value, list):
            for one in value:
                yield from walk(one)
        elif isinstance(value, str):
            yield from re.findall(r"--set[= ]([a-z0-9.]+)=", value)

    return walk(list(yaml.load_all(subprocess.check_output(command, text=True), yaml.CSafeLoader)))


def deploy_init(folder: Path) -> Names:
    made = Folder(folder)
    made.init(HOSTS.replace(", myelin.portal.registration: false", "") + "bootstrap: events.example.org\n")
    for text in made.files("hosts/*/*.yaml").values():
        yield from yaml.safe_load(text)


def helm(folder: Path) -> Names:
    def without_settings(values: Any) -> Any:
        """Those are the operator's own."""
        if not isinstance(values, dict):
            return values
        return {key: without_settings(one) for key, one in values.items() if key not in ("settings", "env")}

    # Helm reports every symbolic link that it follows.
    chart = shutil.copytree(INFRA / "helm/myelin", folder / "chart")
    for values in ({}, yaml.safe_load((INFRA / "helm/all-switches.yaml").read_text())):
        (folder / "values.yaml").write_text(yaml.safe_dump(without_settings(values)))
        yield from in_manifests(
            HELM, "template", "myelin", chart, "--kube-version=1.28.0", "--set=image.repository=myelin", f"--values={folder}/values.yaml")


def kustomize(_: Path) -> Names:
    for overlay in (INFRA / "kubernetes/overlays").iterdir():
        yield from in_manifests(KUBECTL, "kustomize", overlay)


def machines(_: Path) -> Names:
    """The examples, and whatever the playbook, the units and the package's scripts pass to a node."""
    for example in EXAMPLES:
        yield from yaml.safe_load((INFRA / f"systemd/{example}.yaml").read_text())
    files = [*(INFRA / "ansible").rglob("*.yaml"), *(INFRA / "systemd").rglob("*.service"), *(INFRA / "systemd").rglob("*.conf")]
    for file in [*files, INFRA / "package/postinst"]:
        yield from re.findall(r"\b(?:MYELIN_[A-Z_]+)(?=[=:])|(?<=--set[= ])[a-z0-9.]+", file.read_text())


def image(_: Path) -> Names:
    yield from (pair.partition("=")[0] for pair in shlex.split(IMAGE["ENV"]))
    yield from re.findall(r"--set\W+([a-z0-9.]+)", IMAGE["CMD"] + (INFRA / "container/kafka/command").read_text())


@pytest.mark.parametrize("installer", [deploy_init, helm, kustomize, machines, image])
def test_an_installer_sets_only_site_data(installer: Callable[[Path], Names], tmp_path: Path) -> None:
    names = set(installer(tmp_path))
    assert names and sorted(name for name in names if not is_site_data(name)) == []


@pytest.mark.parametrize("name", [
    "authorizer.class.name", "MYELIN_RPC_TLS", "myelin.admin.tls", "myelin.audit.enable", "MYELIN_IMAGE_SQL_SANDBOX",
    "myelin.portal.registration", "default.replication.factor", "MYELIN_MIN_INSYNC_REPLICAS", "ssl.client.auth"])
def test_a_safety_switch_is_no_site_data(name: str) -> None:
    assert not is_site_data(name)


@pytest.mark.parametrize("example", EXAMPLES)
def test_an_example_for_systemd_is_secure_and_passes_its_check(example: str, tmp_path: Path) -> None:
    folder, text = Folder(tmp_path), (INFRA / f"systemd/{example}.yaml").read_text()
    assert "PLAINTEXT" not in text
    role = {"standalone": "broker", "lake": "portal"}.get(example, example)
    hosts = ",".join(f"{name}.example.org" for name in ("b1", "c1", "l1", "portal", "myelin"))
    for words in (["init"], ["issue", "node", "--node", role, "--cluster", "production", "--host", hosts]):
        assert folder.run("myelin", "certs", *words, "--dir", ".").returncode == 0
    text = re.sub(r"/etc/myelin/(?!ca\.)\S+\.pem", "node.pem", text).replace("/etc/myelin/", "")
    (tmp_path / "node.yaml").write_text(text)
    done = folder.run(f"myelin-{example}", "--config", "node.yaml", "--data", "data", "--check")
    assert done.returncode == 0 and "valid until" in done.stdout, done.stderr
