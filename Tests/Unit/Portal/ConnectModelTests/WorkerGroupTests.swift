// SPDX-License-Identifier: Apache-2.0

import ClusterSecurity
import ConnectModel
import Tenancy
import TestRows
import Testing

@Suite("the ACLs that protect a worker's group")
struct WorkerGroupTests {
    private var world: TenancyWorld

    init() throws {
        world = try .provisioned(features: [ConnectRules()])
        _ = try world.act(as: .developer) {
            try $0.applications.create("cdc", of: "pay", in: "production", as: .debezium, by: $1)
        }
    }

    @Test("no other application joins the group of a registered worker")
    mutating func group() throws {
        _ = try world.act(as: .developer) {
            try $0.applications.create("other", of: "pay", in: "production", as: .connect, by: $1)
        }
        let before = try world.access()
        var worker = ConnectWorker(of: "pay", in: "production", url: "https://connect:8083")
        worker.application = "pay.cdc"
        try world.rows.decide { $0.put(worker) }
        #expect(
            try AccessDrift(of: world.access().rules, from: before).surplus.map(\.description) == [
                "deny all on group workers__pay.cdc to pay.other"
            ])
    }

    @Test("if the registration names no application, each Connect key joins only its own group")
    mutating func groupOfUnnamedWorker() throws {
        for name in ["other", "sink"] {
            _ = try world.act(as: .developer) {
                try $0.applications.create(name, of: "pay", in: "production", as: .connect, by: $1)
            }
        }
        let sink = Connector("sink", of: "pay", in: "production", className: "Sink", direction: .sink)
        try world.rows.decide { $0.put(sink) }
        let before = try world.access()
        try world.rows.decide { $0.put(ConnectWorker(of: "pay", in: "production", url: "https://connect:8083")) }
        #expect(
            try AccessDrift(of: world.access().rules, from: before).surplus.map(\.description).sorted() == [
                "deny all on group workers__pay.cdc to pay.other", "deny all on group workers__pay.cdc to pay.sink",
                "deny all on group workers__pay.other to pay.cdc", "deny all on group workers__pay.other to pay.sink",
            ])
    }
}
