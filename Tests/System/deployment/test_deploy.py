# SPDX-License-Identifier: Apache-2.0
"""`myelin deploy init`, and `--check` on what it writes. Tests/System/deployment/machines starts such a cluster."""

import shutil

import pytest
import yaml

from deployment.deploy_folder import HOSTS, Folder


@pytest.fixture
def folder(tmp_path):
    return Folder(tmp_path)


@pytest.fixture(scope="module")
def made(tmp_path_factory):
    """A folder that tests only read, beside a revocation of its broker 1 and another authority of the same name."""
    folder = Folder(tmp_path_factory.mktemp("deploy"))
    folder.init()
    shutil.copytree(folder.out / "certs", folder.path / "revoked")
    for words in (["revoke", "broker-1", "--dir", "revoked", "--offline"], ["init", "--dir", "other", "--name", "Myelin production"]):
        assert folder.run("myelin", "certs", *words).returncode == 0
    return folder


def ids(report):
    return {(node["role"], node["host"]): node["nodeId"] for node in report["nodes"]}


def changed_defaults(report: str) -> set[str]:
    return {line.split()[2] for line in report.splitlines() if line.startswith("changed default: ")}


# MARK: deploy init

def test_every_node_is_secure_and_passes_its_check(made):
    files = list(made.out.glob("hosts/*/*.yaml"))
    assert len(files) == 8
    for file in files:
        settings = yaml.safe_load(file.read_text())
        assert settings["myelin.ssl.crl.location"] == "/etc/myelin/ca.crl"
        assert "controller.quorum.voters" not in settings
        done = made.check(file.stem, host=file.parent.name)
        assert done.returncode == 0 and "valid until" in done.stdout, done.stderr
        built_in = ["myelin.rpc.tls", "myelin.admin.tls"] + ([] if file.stem in ("portal", "lake") else ["authorizer.class.name"])
        assert set(built_in) <= changed_defaults(done.stdout)


def test_check_names_only_the_changed_defaults_that_a_node_takes(made: Folder) -> None:
    assert "min.insync.replicas" in changed_defaults(made.check("controller").stdout)
    given = ["myelin.rpc.tls=required", "myelin.admin.tls=true", "min.insync.replicas=2"]
    assert changed_defaults(made.check("controller", *given).stdout) == {
        "authorizer.class.name", "default.replication.factor", "myelin.store.takeover.grace.ms"}


def test_a_lake_worker_gets_only_what_it_shares_with_the_portals(made):
    settings = yaml.safe_load((made.out / "hosts/m2.example.org/lake.yaml").read_text())
    assert settings["myelin.lake.url"] == "s3://lake/production" and "myelin.portal.registration" not in settings


def test_secrets_stay_with_their_owners(made):
    assert {path.name for path in [made.out, *made.out.rglob("*")] if path.stat().st_mode & 0o077} <= {"ca.pem", "ca.crl"}
    assert {path.name for path in (made.out / "hosts/m3.example.org").iterdir()} == {
        "ca.pem", "ca.crl", "controller.yaml", "controller-3.pem"}
    profile, = yaml.safe_load((made.path / "myelin/config.yaml").read_text())["profiles"]
    assert profile["certificate"] == str(made.out / "certs/admin.pem")
    assert profile["cluster"] == "m1.example.org:9190,m2.example.org:9190,[2001:db8::3]:9190"


def test_a_changed_list_keeps_the_authority_and_the_ids(folder):
    first, files = folder.init(), folder.files()
    assert folder.init()["issued"] == [] and folder.files() == files

    grown = HOSTS.replace("brokers:\n", "brokers:\n  - m0.example.org\n").replace("kafka.example", "events.example")
    second = folder.init(grown)
    assert second["clusterId"] == first["clusterId"] and second["issued"] == ["broker-4", "broker-2"]
    assert ids(second) == ids(first) | {("broker", "m0.example.org"): 4}
    assert all(folder.files()[name] == files[name] for name in ("certs/ca.key", "certs/ca.pem", "admin/snapshot.key"))

    files = folder.files()
    assert "broker-4 on m0.example.org" in folder.attempt(HOSTS).stderr and folder.files() == files
    shutil.copy(folder.out / "certs/broker-4.pem", folder.path / "former.pem")
    assert ids(folder.init(grown.replace("m0.", "m5."), "--remove"))["broker", "m5.example.org"] == 5
    assert not (folder.out / "hosts/m0.example.org").exists()
    assert "certificate revoked" in folder.check("broker-1", "ssl.keystore.location=former.pem").stderr
    assert len(list((folder.out / "admin/to-revoke").iterdir())) == 1


def test_a_replaced_certificate_can_be_revoked(folder):
    folder.init()
    shutil.copy(folder.out / "certs/broker-1.pem", folder.path / "former.pem")
    folder.init(HOSTS, "--renew")
    folder.run("myelin", "certs", "revoke", "broker-1", "--replaced", "--dir", "out/certs", "--offline")
    assert folder.init()["issued"] == []
    assert "certificate revoked" in folder.check("broker-1", "ssl.keystore.location=former.pem").stderr


def test_certificates_are_renewed_when_they_end_or_are_revoked(folder):
    everything = folder.init()["issued"]
    folder.run("myelin", "certs", "revoke", "admin", "--dir", "out/certs", "--offline")
    assert folder.init()["issued"] == ["admin"]
    assert folder.init(days_ahead=300)["issued"] == []
    assert folder.init(days_ahead=340)["issued"] == everything
    assert folder.check("broker-1", days_ahead=400).returncode == 0


@pytest.mark.parametrize("lost", ["identity.yaml", "certs/ca.pem", "certs/ca.key", "certs/ca.crl"])
def test_a_lost_file_is_not_replaced_by_a_new_one(folder, lost):
    folder.init()
    (folder.out / lost).unlink()
    files, done = folder.files(), folder.attempt(HOSTS)
    assert done.returncode == 1 and lost in done.stderr and folder.files() == files


def test_a_list_from_windows_gives_the_same_settings(folder, made):
    folder.init(HOSTS.replace("m2.", "M2.").replace("brokers", "Brokers").replace("\n", "\r\n\r\n").encode("utf-16"))
    assert folder.files("[bclp]*.yaml") == made.files("[bclp]*.yaml")


@pytest.mark.parametrize("old, new, message", [
    ("portals: [", "portal: [", "hosts.yaml:8: 'portal' is not a field"),
    ("m3.example.org", "m3.example.org:9191", "hosts.yaml:3: 'm3.example.org:9191' is not a valid host"),
    ("m3.example.org", "../m3", "not a valid host"),
    ("m3.example.org", "M1.example.org", "m1.example.org is a controller already"),
    ("administrator: ann@example.org", "", "a portal needs 'administrator'"),
    ("rack: a}\n  - {", "id: 7}\n  - {id: 7, ", "would both be broker 7"),
    ("rack: a", "settings: {log.retention.msec: 1}", "log.retention.ms"),
    ("rack: a", "settings: {myelin.rpc.tls: off}", "myelin.rpc.tls cannot be changed"),
    ("lakes:", "initial: {topic: [a]}\nlakes:", "did you mean 'topics'"),
    ("portals: [m1.example.org]", "", "a lake worker needs a portal"),
    ("portals: {", "lakes: {", "need the same myelin.lake.url"),
    ("rack: a", "settings: {myelin.store.url: s3://lake/}", "must not lie within each other"),
])
def test_a_mistake_is_named_and_nothing_is_written(folder, old, new, message):
    done = folder.attempt(HOSTS.replace(old, new))
    assert done.returncode == 2 and message in done.stderr, done.stderr
    assert not folder.out.exists()


def test_all_wrong_settings_are_named_at_once(folder: Folder) -> None:
    done = folder.attempt(HOSTS + "  all: {num.partitions: many, log.retention.mss: 1, config.providers: file}\n")
    assert done.returncode == 2
    for fault in "'many' is not an int", "'log.retention.mss'", "config.providers is refused":
        assert done.stderr.count(fault) == 1, done.stderr


def test_the_controllers_get_the_brokers_defaults_for_topics(folder: Folder) -> None:
    done = folder.attempt(HOSTS + "  brokers: {default.replication.factor: 2, num.partitions: 12, num.io.threads: 8}\n")
    assert "from 3 to 2" in done.stderr and "num.io.threads has no effect" in done.stderr, done.stderr
    given = yaml.safe_load((folder.out / "hosts/m1.example.org/controller.yaml").read_text())
    assert [str(given[name]) for name in ("default.replication.factor", "num.partitions")] == ["2", "12"]


def test_another_clusters_folder_or_profile_is_left_alone(folder):
    folder.run("myelin", "config", "profile", "add", "staging", "elsewhere.example.org")
    assert "is for another cluster" in folder.attempt(HOSTS.replace("production", "staging")).stderr
    folder.init()
    assert "belongs to the cluster 'production'" in folder.attempt(HOSTS.replace("production", "test")).stderr


# MARK: --check

@pytest.mark.parametrize("name, setting, message", [
    ("broker-1", "log.retention.ms=soon", "log.retention.ms"),
    ("broker-1", "myelin.ssl.key.location=other/ca.key", "does not belong to"),
    ("broker-1", "ssl.keystore.location=absent.pem", "absent.pem cannot be read"),
    ("broker-1", "ssl.keystore.location=out/certs/portal-1.pem", "myelin://CLUSTER/broker"),
    ("broker-1", "myelin.ssl.crl.location=revoked/ca.crl", "certificate revoked"),
    ("broker-1", "advertised.listeners=SASL_SSL://kafka.example.org:9093", "does not name kafka.example.org"),
    ("broker-1", "myelin.rpc.advertised.host=192.0.2.1", "does not name 192.0.2.1"),
    ("broker-1", "listeners=INSIDE://:9093", "INSIDE has no protocol"),
    ("broker-1", "myelin.admin.port=9190", "both have port 9190"),
    ("broker-1", "myelin.store.url=https://example.org", "myelin.store.url must be"),
    ("broker-1", "listener.name.sasl_ssl.ssl.keystore.location=out/certs/broker-2.pem", "does not name m1.example.org"),
    ("broker-1", "listener.name.outside.ssl.keystore.location=absent.pem", "OUTSIDE is not in listeners"),
    ("broker-1", "myelin.registry.ssl.keystore.location=absent.pem", "absent.pem cannot be read"),
    ("broker-1", "myelin.rpc.ssl.keystore.location=out/certs/portal-1.pem", "myelin://CLUSTER/broker"),
    ("controller", "myelin.admin.ssl.keystore.location=absent.pem", "absent.pem cannot be read"),
    ("controller", "myelin.rpc.advertised.host=m2.example.org", "does not name m2.example.org"),
    ("portal", "myelin.portal.ssl.keystore.location=other/ca.pem", "no private key"),
    ("broker-1", "myelin.ssl.crl.location=other/ca.crl", "that no authority in ssl.truststore.location has signed"),
    *((name, "ssl.truststore.location=other/ca.pem myelin.ssl.crl.location=other/ca.crl", "would refuse the certificate")
      for name in ("broker-1", "controller", "portal")),
])
def test_check_names_the_fault(made, name, setting, message):
    done = made.check(name, *setting.split())
    assert done.returncode == 2 and message in done.stderr and "valid" not in done.stdout, done.stderr


@pytest.mark.parametrize("name", ["broker-1", "controller", "portal"])
def test_check_finds_an_expired_certificate(made, name):
    done = made.check(name, days_ahead=400)
    assert done.returncode == 2 and "not now" in done.stderr, done.stderr


def test_check_of_a_standalone_node(made):
    def check(*settings):
        return made.run("myelin-standalone", "--data", "data", "--check", *(f"--set={one}" for one in settings))

    assert check().stdout.endswith("the settings are valid\n")
    assert "ssl.keystore.location" in check("listeners=SSL://127.0.0.1:0").stderr
    tls = ["listeners=SSL://m1.example.org:0", "ssl.keystore.location=out/certs/broker-1.pem"]
    assert "not checked" in check(*tls).stdout and not (made.path / "data").exists()


def test_a_broker_that_no_node_could_reach_does_not_start(made):
    done = made.run(
        "myelin-broker", "--config", made.settings("broker-1"), "--data", "data", "--set=myelin.rpc.advertised.host=127.0.0.1",
        "--set=controller.quorum.bootstrap.servers=127.0.0.1:1")
    assert done.returncode == 2 and "does not name 127.0.0.1" in done.stderr and not (made.path / "data").exists()


@pytest.mark.long
def test_a_node_whose_clients_may_skip_the_name_starts_with_a_warning(made, own_node):
    node = own_node(settings={
        "listeners": "PLAINTEXT://127.0.0.1:0,SSL://127.0.0.1:0", "ssl.keystore.location": made.out / "certs/broker-1.pem"})
    assert node.stop() == 0 and any("does not name 127.0.0.1" in line for line in node.errors)


@pytest.mark.parametrize(("worker", "rack"), [("m1.example.org", "a"), ("{host: m2.example.org, rack: b}", "b")])
def test_a_lake_worker_has_its_own_rack_or_that_of_its_machine(folder: Folder, worker: str, rack: str) -> None:
    folder.init(HOSTS.replace("lakes: [m2.example.org]", f"lakes: [{worker}]"))
    [settings] = folder.files("lake.yaml").values()
    assert f"broker.rack: {rack}" in settings.decode().splitlines()
