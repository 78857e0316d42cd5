# SPDX-License-Identifier: Apache-2.0
"""The state of a local cluster's nodes, for programs and for people."""

from typing import Any

from clusters.model import Cluster, Node
from clusters.processes import Processes


def document(cluster: Cluster, processes: Processes) -> dict[str, Any]:
    def node(one: Node) -> dict[str, Any]:
        return {
            "role": one.role, "id": one.id, "state": processes.state(one), "pid": processes.pid(one), "host": one.host,
            "kafka": one.kafka if one.kafka_port else None, "rpc": one.rpc if one.rpc_port else None,
            "admin": f"{one.host}:{one.admin_port}", "portal": cluster.portal_of(one) if one.portal_port else None,
            "sql": f"{one.host}:{one.sql_port}" if one.sql_port else None,
            "rack": one.rack, "namespace": processes.world.namespace(one), "interface": processes.world.interface(one),
            "disk": str(processes.world.disk(one)) if cluster.disk_size else None,
            "data": str(cluster.data(one)), "config": str(cluster.config(one)), "log": str(cluster.log(one)),
        }
    return {
        "directory": str(cluster.directory), "clusterId": cluster.cluster_id,
        "bootstrap": [one.kafka for one in cluster.of("broker")], "rpc": [one.rpc for one in cluster.of("broker")],
        "registry": cluster.registry, "portal": cluster.portal or None, "nodes": [node(one) for one in cluster.nodes],
    }


def table(cluster: Cluster, processes: Processes) -> str:
    rows = [("ROLE", "ID", "STATE", "PID", "KAFKA", "RPC", "METRICS")]
    for one in sorted(cluster.nodes, key=lambda node: (node.role, node.id)):
        rows.append((
            one.role, str(one.id), processes.state(one), str(processes.pid(one) or "–"),
            one.kafka if one.kafka_port else "–", one.rpc if one.rpc_port else "–", f"{one.host}:{one.admin_port}"))
    widths = [max(len(row[column]) for row in rows) for column in range(len(rows[0]))]
    lines = ["  ".join(text.ljust(width) for text, width in zip(row, widths)).rstrip() for row in rows]
    return "\n".join([*lines, "", f"cluster {cluster.cluster_id} in {cluster.directory}; "
                      f"{f'portal {cluster.portal}' if cluster.portal else 'no portal'}"])
