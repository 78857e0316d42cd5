// SPDX-License-Identifier: Apache-2.0

import PortalService
import Tenancy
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
}
