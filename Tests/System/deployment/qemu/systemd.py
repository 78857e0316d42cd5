# SPDX-License-Identifier: Apache-2.0
"""The package under systemd: one node of each role, with the shipped units and the settings of `deploy init`."""

import json
import tempfile
from pathlib import Path

from deployment.k8s.control_plane import until
from deployment.qemu.machine import PATIENCE, ROOT, Machine, native
from deployment.qemu.workload import ADMINISTRATOR, DECLARED, PATIENT, QUERY, TOPIC

HOST = "guest.example.org"
LAKE = "/var/lib/myelin-lake/production"
HOSTS = {
    "name": "production", "administrator": ADMINISTRATOR, "initial": DECLARED,
    "controllers": [HOST], "brokers": [HOST], "portals": [HOST], "lakes": [HOST],
    "settings": {"controllers": PATIENT["controllers"], "portals": PATIENT["portals"] | {"myelin.lake.url": f"file://{LAKE}"}}}
ADMIN_PORTS = {"myelin-controller": 9645, "myelin-broker@1": 9644, "myelin-portal": 9646, "myelin-lake": 9647}
UNITS = " ".join(ADMIN_PORTS)


def build(binaries: Path, folder: Path) -> Path:
    native("env", "ARCHIVE_LEVEL=1", "DPKG_DEB_COMPRESSOR_LEVEL=1", ROOT / "infra/package/build", binaries, folder)
    [package] = folder.glob("*.deb")
    return package


def boot(guest: Machine, package: Path, _: Path) -> None:
    # Decompression is slow in the guest, and so are the checksums that apt-get would compute.
    with tempfile.TemporaryDirectory() as content:
        native("dpkg-deb", "--raw-extract", package, content)
        native("dpkg-deb", "-Znone", "--build", content, guest.root / "srv/myelin.deb")
    guest.write("root/hosts.yaml", json.dumps(HOSTS))
    guest.boot()
    assert guest.run("ls /sys/class/net") == "lo"


def show(guest: Machine, name: str, units: str = UNITS) -> list[str]:
    return guest.run(f"systemctl show --value --property={name} {units}").split()


def expect(guest: Machine, **properties: str) -> None:
    for name, value in properties.items():
        found = show(guest, name)
        assert found == [value] * len(ADMIN_PORTS), f"{name} of {UNITS}: {found}"


def wait_until_ready(guest: Machine) -> None:
    for unit, port in ADMIN_PORTS.items():
        guest.wait_for(f"systemctl is-active {unit} && curl -sS --fail-with-body --cacert /etc/myelin/ca.pem https://{HOST}:{port}/readyz")


def produce(guest: Machine, value: str) -> None:
    guest.run(f"echo {value} | kcat -F shop.conf -P -t {TOPIC}")


def consume(guest: Machine) -> list[str]:
    return guest.run(f"kcat -F shop.conf -C -t {TOPIC} -e -q -m 60").split()


def install(guest: Machine) -> None:
    guest.run("dpkg --install /srv/myelin.deb")
    expect(guest, LoadState="loaded", ActiveState="inactive")


def start(guest: Machine) -> None:
    """Takes the playbook's steps, because Ansible is too slow on an emulated processor."""
    guest.run(f"""
        myelin deploy init --hosts hosts.yaml --out production
        install -m 640 -g myelin production/hosts/{HOST}/* production/first-start.env /etc/myelin
        (cd /etc/myelin && mv broker-* controller* private/ && ln -s private/* .)
        install -d -o myelin {LAKE} /var/lib/myelin-store/production
        id=$(sed -n 's/^ *myelin_cluster_id: //p' production/inventory.yaml | xargs)
        runuser -u myelin -- myelin-controller format --cluster-id="$id" --node-id 1 --data /var/lib/myelin/controller
        systemctl enable --now myelin-controller myelin-broker@1
        rm /etc/myelin/first-start.env
        systemctl enable --now myelin-portal myelin-lake""")
    wait_until_ready(guest)
    expect(guest, NRestarts="0")


def write_a_record(guest: Machine) -> None:
    guest.run(f"""
        myelin portal register --setup-code "$(myelin portal setup-code)" --email {ADMINISTRATOR} --password-file production/admin/portal-password
        myelin apply --file production/admin/initial.yaml
        myelin app create shop.web --form librdkafka --file shop.conf""")
    produce(guest, "first")
    assert consume(guest) == ["first"]


def ask_in_sql(guest: Machine) -> None:
    # The portal answers only if both Landlock and seccomp confine DuckDB.
    guest.wait_for(f"myelin sql '{QUERY}' | grep first")


def hide_records_and_keys_from_portal_and_worker(guest: Machine) -> None:
    [broker] = show(guest, "MainPID", "myelin-broker@1")
    user = guest.run("echo --setuid=$(id -u myelin) --setgid=$(id -g myelin)")
    hidden = ["/var/lib/myelin/broker-1", "/var/lib/myelin/controller", "/var/lib/myelin-store/production",
              f"/proc/{broker}/root/var/lib/myelin/broker-1", "/etc/myelin/broker-1.pem", "/etc/myelin/controller.yaml"]
    guest.run(f"ls -L {' '.join(hidden)}")
    for role in ("portal", "lake"):
        [process] = show(guest, "MainPID", f"myelin-{role}")
        look = f"nsenter --target {process} --user --mount {user} ls -L"
        guest.run(f"{look} /var/lib/myelin/{role}")
        assert [path for path in hidden if guest.succeeds(f"{look} {path}")] == [], role


def restart_after_sigkill(guest: Machine) -> None:
    guest.run(f"kill -9 {' '.join(show(guest, 'MainPID'))}")
    until("systemd to restart every node", lambda: "0" not in show(guest, "NRestarts"), PATIENCE)
    wait_until_ready(guest)
    expect(guest, NRestarts="1")
    produce(guest, "second")
    assert consume(guest) == ["first", "second"]


def reinstall_without_a_restart(guest: Machine) -> None:
    processes = show(guest, "MainPID")
    # As after each installation on Ubuntu, needrestart may restart the services whose files have been replaced.
    output = guest.run("dpkg --install /srv/myelin.deb; DEBIAN_FRONTEND=noninteractive needrestart -l -r a 2>&1")
    assert all(f"{unit}.service" in output for unit in ADMIN_PORTS), f"needrestart has not noticed every node:\n{output}"
    assert show(guest, "MainPID") == processes, output
    # The running nodes must find DuckDB, although their own executables have been replaced.
    produce(guest, "third")
    guest.wait_for(f"myelin sql '{QUERY}' | grep third")


def stop_cleanly(guest: Machine) -> None:
    guest.run(f"systemctl stop {UNITS}")
    expect(guest, ActiveState="inactive", Result="success", ExecMainStatus="0")
    assert not guest.succeeds("pgrep --uid myelin")


STEPS = [
    install, start, write_a_record, ask_in_sql, hide_records_and_keys_from_portal_and_worker, restart_after_sigkill,
    reinstall_without_a_restart, stop_cleanly]
