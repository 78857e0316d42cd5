// SPDX-License-Identifier: Apache-2.0

import Foundation
import PortalService
import Tenancy
import TestNode
import Testing

@Suite("the bytes that queries have read", .timeLimit(.minutes(5)))
struct QueryMeterTests {
    @Test("a job stores each query once, under the day on which it ran")
    func days() async throws {
        try await TestPortal.with { portal, ann in
            try await portal.avoidMidnight()
            try await portal.decideOnShop(by: ann)
            let topic = try await portal.store.change {
                try $0.topics.create(TopicPlan(name: "clicks"), of: "web", in: "production", by: ann)
            }
            func meter(_ byteCount: Int64) async { await portal.service.lake.meter([(topic, byteCount)], by: ann) }
            await meter(5)
            await meter(7)
            #expect(try await portal.rows(LakeUse.self).isEmpty)
            portal.pass(seconds: 86_400)
            await meter(100)
            try await portal.run(QueryMeterJobs.saving, QueryMeterJobs.saving)
            #expect(try await portal.rows(LakeUse.self).map(\.queriedBytes) == [[12, 100]])
            await meter(1)
            try await portal.run(QueryMeterJobs.saving)
            #expect(try await portal.rows(LakeUse.self).map(\.queriedBytes) == [[12, 101]])
        }
    }

    @Test("the next run stores what a crash has left in the data folder, and no query twice")
    func crash() async throws {
        try await TestPortal.with { portal, ann in
            try await portal.avoidMidnight()
            try await portal.decideOnShop(by: ann)
            let topic = try await portal.store.change {
                try $0.topics.create(TopicPlan(name: "clicks"), of: "web", in: "production", by: ann)
            }
            for byteCount: Int64 in [5, 7] { await portal.service.lake.meter([(topic, byteCount)], by: ann) }
            let (files, root) = (FileManager.default, portal.node.folder)
            // The second run finds what the first would leave if it crashed after its write.
            for run in ["first", "second"] {
                try files.createDirectory(atPath: "\(root)/\(run)", withIntermediateDirectories: true)
                try files.copyItem(atPath: "\(root)/portal/query-bills", toPath: "\(root)/\(run)/query-bills")
                try await TestPortal(on: portal.node, in: run).closing { next in
                    try await next.run(QueryMeterJobs.saving)
                    #expect(try await next.rows(LakeUse.self).map(\.queriedBytes) == [[12]])
                    #expect(try files.contentsOfDirectory(atPath: "\(root)/\(run)/query-bills").isEmpty)
                }
            }
        }
    }
}
