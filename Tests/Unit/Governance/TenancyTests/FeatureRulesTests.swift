// SPDX-License-Identifier: Apache-2.0

import Primitives
import Tenancy
import TestRows
import Testing

@Suite("decisions in which features take part")
struct FeatureRulesTests {
    @Test("a process without the features cannot derive ACLs, list sinks, or delete a topic or an application")
    func withoutFeatures() throws {
        let world = try TenancyWorld.provisioned()
        let root = try world.account(.platformAdmin)
        var draft = Draft(RowsWithoutFeatures(base: world.rows), at: Timestamp(2_000))
        #expect(throws: FeaturesUnknown.self) {
            try draft.access.derivedAccess(in: AccessScope(environment: "production"))
        }
        #expect(throws: FeaturesUnknown.self) { try draft.sinks.plans(in: "production") }
        #expect(throws: FeaturesUnknown.self) { try draft.topics.delete("web.clicks", in: "production", by: root) }
        #expect(throws: FeaturesUnknown.self) { try draft.applications.delete("pay.bill", in: "production", by: root) }
    }
}
