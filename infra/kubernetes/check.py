# SPDX-License-Identifier: Apache-2.0
"""Checks rendered manifests on stdin: schemas of Kubernetes, and that whatever one document names another has."""

import re
import sys
from pathlib import Path
from typing import Any

import kubernetes_validate
import yaml

# The oldest one whose StatefulSets number their pods, and the newest one that there are schemas for.
VERSIONS = ("1.28", "1.37")
ROOT = Path(__file__).resolve().parents[2]
SETTINGS_PAGE = ROOT / "docs/reference/generated/settings.md"
TOOL_VARIABLES = {"MYELIN_CLUSTER", "MYELIN_CA", "MYELIN_CERTIFICATE", "MYELIN_PORTAL"}
# Of the Prometheus Operator and of cert-manager: Kubernetes has no schemas for them.
OPERATOR_VERSIONS = ("monitoring.coreos.com/v1", "cert-manager.io/v1")


def settings():
    """The names of all settings, and their environment variables."""
    names = re.findall(r"^\| `([a-z0-9.]+)` ", SETTINGS_PAGE.read_text(), re.MULTILINE)
    return {*names} | {*map(variable_of, names)}


def variable_of(name):
    return "MYELIN_" + name.removeprefix("myelin.").replace(".", "_").upper()


def flags(container):
    """The settings among a container's arguments."""
    return dict(word.split("=", 2)[1:] for word in container.get("args", []) if word.startswith("--set="))


def selects(selector, labels):
    return selector.items() <= labels.items()


class Check:
    def __init__(self, documents):
        self.documents = documents
        self.problems = []
        self.settings = settings()

    def expect(self, condition, text):
        if not condition:
            self.problems.append(text)

    def named(self, kind):
        """Leaves out the pods of administrators, which are not nodes."""
        return {one["metadata"]["name"]: one for one in self.documents
                if one["kind"] == kind and not one["metadata"]["name"].startswith("myelin-admin")}

    def all(self, is_for_production: bool) -> list[str]:
        for document in self.documents:
            if document["apiVersion"] not in OPERATOR_VERSIONS:
                self.schemas(document)
        if self.problems:
            return self.problems
        for name, one in self.named("StatefulSet").items():
            self.stateful_set(name, one["spec"])
        for name, one in self.named("Deployment").items():
            self.workload(name, one["spec"])
        self.images()
        self.quorum()
        self.monitoring()
        if "myelin-lake" in self.named("Deployment"):
            self.lake()
            self.lake_racks()
        if is_for_production:
            self.security()
        return self.problems

    def schemas(self, document):
        for version in VERSIONS:
            try:
                kubernetes_validate.validate(document, version, strict=True)
            except kubernetes_validate.ValidationError as error:
                name = f"{document['kind']} {document['metadata']['name']}"
                self.problems.append(f"{name}, Kubernetes {version}: {error.message}")

    def stateful_set(self, name, spec):
        governing = self.named("Service").get(spec["serviceName"])
        self.expect(governing and governing["spec"].get("clusterIP") == "None", f"{name} has no headless service")
        self.expect("affinity" in spec["template"]["spec"], f"{name} may have two nodes on a machine")
        self.workload(name, spec)

    def workload(self, name, spec):
        labels, pod = spec["template"]["metadata"]["labels"], spec["template"]["spec"]
        self.expect(selects(spec["selector"]["matchLabels"], labels), f"{name} does not select its own pods")
        self.expect(pod["securityContext"]["runAsNonRoot"] is True, f"{name} may run as root")
        self.expect(pod["enableServiceLinks"] is False, f"{name} gets variables of services")
        apart = pod.get("affinity", {}).get("podAntiAffinity", {}).get("requiredDuringSchedulingIgnoredDuringExecution", [])
        for rule in apart + pod["topologySpreadConstraints"]:
            self.expect(selects(rule["labelSelector"]["matchLabels"], labels), f"{name} is not kept apart from itself")
        for kind, selector in (("PodDisruptionBudget", "selector"), ("NetworkPolicy", "podSelector")):
            count = sum(selects(one["spec"][selector]["matchLabels"], labels) for one in self.named(kind).values()
                        if "egress" not in one["spec"])
            self.expect(count == 1, f"{name} has {count} documents of kind {kind}")
        volumes = {claim["metadata"]["name"] for claim in spec.get("volumeClaimTemplates", [])}
        volumes |= {volume["name"] for volume in pod.get("volumes", [])}
        for container in pod.get("initContainers", []) + pod["containers"]:
            self.container(f"{name}/{container['name']}", container, volumes)
        for container in pod["containers"]:
            self.probes(f"{name}/{container['name']}", container)
        self.ports(labels, {port["name"] for container in pod["containers"] for port in container["ports"]})

    def container(self, where, container, volumes):
        context = container["securityContext"]
        is_confined = context["readOnlyRootFilesystem"] and not context["allowPrivilegeEscalation"]
        self.expect(is_confined and context["capabilities"]["drop"] == ["ALL"], f"{where} is not confined")
        self.expect("memory" in container["resources"]["requests"], f"{where} asks for no memory")
        mounts = {mount["name"] for mount in container["volumeMounts"]}
        self.expect(mounts <= volumes, f"{where} mounts what is not there")
        maps = {name: one.get("data", {}) for name, one in self.named("ConfigMap").items()}
        given = {variable["name"] for variable in container.get("env", [])}
        for source in container.get("envFrom", []):
            name = source["configMapRef"]["name"]
            self.expect(name in maps or source["configMapRef"].get("optional"), f"{where} reads {name}, which is not there")
            given |= maps.get(name, {}).keys()
        for variable in container.get("env", []):
            key = variable.get("valueFrom", {}).get("configMapKeyRef")
            self.expect(not key or key["key"] in maps.get(key["name"], {}), f"{where}: {variable['name']} has no value")
        for variable in sorted(given - self.settings - TOOL_VARIABLES):
            self.expect(not variable.startswith("MYELIN_"), f"{where}: {variable} names no setting")
        for name in {re.sub(r"^listener\.name\.[^.]+\.", "", name) for name in flags(container)} - self.settings:
            self.problems.append(f"{where}: --set={name} names no setting")

    def probes(self, where, container):
        ports = {port["name"] for port in container["ports"]}
        for probe in ("startupProbe", "livenessProbe", "readinessProbe"):
            self.expect(probe in container, f"{where} has no {probe}")
            self.expect(container[probe]["httpGet"]["port"] in ports, f"{where} {probe} asks a port it does not name")

    def ports(self, labels, ports):
        for name, service in self.named("Service").items():
            if selects(service["spec"]["selector"], labels):
                targets = {port["targetPort"] for port in service["spec"]["ports"]}
                self.expect(targets <= ports, f"service {name} leads to ports that are not there")
        for name, policy in self.named("NetworkPolicy").items():
            if "ingress" in policy["spec"] and selects(policy["spec"]["podSelector"]["matchLabels"], labels):
                allowed = {port["port"] for rule in policy["spec"]["ingress"] for port in rule["ports"]}
                self.expect(allowed == ports, f"network policy {name} allows {allowed}, and there are {ports}")

    def images(self) -> None:
        """An overlay's image must reach every container. Kubernetes would pull any other from Docker Hub."""
        pods = [one["spec"]["template"]["spec"] for one in self.documents if "template" in one.get("spec", {})]
        images = {container["image"] for pod in pods for container in pod.get("initContainers", []) + pod["containers"]}
        self.expect(len(images) == 1 and ":" in min(images), f"there is not one image with a tag, but {sorted(images)}")

    def quorum(self):
        spec = self.named("StatefulSet")["myelin-controller"]["spec"]
        data = {name: value for one in self.named("ConfigMap").values() for name, value in one.get("data", {}).items()}
        given = flags(spec["template"]["spec"]["containers"][0])
        # The chart's names have the namespace, and those of the overlays do not.
        host = given.get("myelin.rpc.advertised.host", "$(POD_NAME).myelin-controller")
        hosts = [host.replace("$(POD_NAME)", f"myelin-controller-{index}") + ":9191" for index in range(spec["replicas"])]
        servers = given.get("controller.quorum.bootstrap.servers") or data["MYELIN_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS"]
        self.expect(servers == ",".join(hosts), "the bootstrap servers are not the controllers")
        # Only the first start of a cluster has any.
        voters = ",".join(f"{index}@{host}" for index, host in enumerate(hosts))
        self.expect(data.get("MYELIN_CONTROLLER_QUORUM_VOTERS", voters) == voters, "the voters are not the controllers")

    def security(self) -> None:
        """Every node has a certificate, and nothing takes away the TLS and the ACLs that come with it."""
        switches = {"MYELIN_RPC_TLS", "MYELIN_ADMIN_TLS", "MYELIN_AUTHORIZER_CLASS_NAME"}
        for name, one in (self.named("StatefulSet") | self.named("Deployment")).items():
            container = one["spec"]["template"]["spec"]["containers"][0]
            given = self.given(container)
            is_secure = "MYELIN_SSL_KEYSTORE_LOCATION" in given and not switches & given.keys() and "PLAINTEXT" not in str(given)
            self.expect(is_secure, f"{name} is not secure")
            schemes = {value["httpGet"].get("scheme") for field, value in container.items() if field.endswith("Probe")}
            self.expect(schemes == {"HTTPS"}, f"{name} is probed without TLS")

    def given(self, container: dict[str, Any]) -> dict[str, object]:
        """A container's variables, and its flags under the names of variables."""
        given: dict[str, object] = {}
        for source in container.get("envFrom", []):
            given |= self.named("ConfigMap").get(source["configMapRef"]["name"], {}).get("data", {})
        given |= {variable["name"]: variable.get("value") for variable in container["env"]}
        return given | {variable_of(name): value for name, value in flags(container).items()}

    def lake(self) -> None:
        """Portals read the tables that the workers write, of the same clusters and with the same login."""
        def shared(name: str) -> dict[str, object]:
            pod = self.named("Deployment")[name]["spec"]["template"]["spec"]
            container = pod["containers"][0]
            prefixes = ("MYELIN_LAKE_URL", "MYELIN_STORE_", "MYELIN_PORTAL_CLUSTER", "MYELIN_PORTAL_ENVIRONMENT", "AWS_")
            return {name: value for name, value in self.given(container).items() if name.startswith(prefixes)} | {
                "account": pod.get("serviceAccountName"),
                "mounts": [mount["mountPath"] for mount in container["volumeMounts"] if mount["name"] != "rack"]}

        worker, portal = shared("myelin-lake"), shared("myelin-portal")
        self.expect("MYELIN_LAKE_URL" in worker and worker == portal, f"lake workers have {worker}, and portals {portal}")

    def lake_racks(self) -> None:
        """Where brokers read their zone, lake workers do too."""
        pod = self.named("Deployment")["myelin-lake"]["spec"]["template"]["spec"]
        words = pod["containers"][0]["command"] + pod["containers"][0].get("args", [])
        for name, binding in self.named("ClusterRoleBinding").items():
            if name.endswith("-zones"):
                accounts = {one["name"] for one in binding["subjects"] if "namespace" in one}
                self.expect(pod.get("serviceAccountName") in accounts, "lake workers may not read their zone")
                self.expect("--config=/etc/myelin/rack/settings.yaml" in words, "lake workers have no rack")

    def monitoring(self):
        """Each node is scraped once, under the job that the alerts look for."""
        for name, service in self.named("Service").items():
            labels = service["metadata"].get("labels", {})
            self.expect(labels.get("app.kubernetes.io/name") == "myelin", f"no ServiceMonitor would select {name}")
        nodes = sorted(self.named("StatefulSet") | self.named("Deployment"))
        scraped = [
            service for monitor in self.named("ServiceMonitor").values() for service, one in self.named("Service").items()
            if selects(monitor["spec"]["selector"]["matchLabels"], one["metadata"]["labels"])
            for port in one["spec"]["ports"] for endpoint in monitor["spec"]["endpoints"] if port["name"] == endpoint["port"]
            if all(re.fullmatch(rule["regex"], service) for rule in endpoint["relabelings"] if rule.get("action") == "keep")]
        self.expect(not self.named("ServiceMonitor") or sorted(scraped) == nodes, f"the services {scraped} are scraped")


def main(overlay):
    check = Check([document for document in yaml.safe_load_all(sys.stdin) if document])
    problems = check.all(is_for_production=overlay != "trial")
    for problem in problems:
        print(f"{overlay}: {problem}", file=sys.stderr)
    if not problems:
        versions = " and ".join(VERSIONS)
        print(f"{overlay}: {len(check.documents)} documents are good for Kubernetes {versions}")
    return 1 if problems else 0


sys.exit(main(*sys.argv[1:]))
