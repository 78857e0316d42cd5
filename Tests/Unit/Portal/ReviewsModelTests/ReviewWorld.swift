// SPDX-License-Identifier: Apache-2.0

import Primitives
import ReviewsModel
import Tenancy
import TestRows
import Testing

let day: Int64 = 86_400_000

/// A review of the tenants `pay` and `web`, in which the test plays the job.
extension TenancyWorld {
    static func reviewing(_ prepare: (inout TenancyWorld) throws -> Void = { _ in }) throws -> TenancyWorld {
        var world = try provisioned(features: [ReviewRules()])
        try prepare(&world)
        try world.act(as: .platformAdmin) { try $0.reviews.start(dueAt: nil, by: $1) }
        try world.pass()
        return world
    }

    func review() throws -> AccessReview { try rows.reviews.review("latest") }

    mutating func pass(at now: Int64 = 2_000, cluster: ClusterEvidence? = nil) throws {
        let (review, clusters) = (try review(), cluster.map { ["production": $0] } ?? [:])
        let inventory = AccessInventory(rows, clusters: clusters, at: Timestamp(now))
        let platform = try inventory.platformAccess(among: Person.allCases.map(account))
        for tenant in ["pay", "web", AccessReview.platform] {
            let changes = try rows.reviews.changes(
                of: tenant, in: review,
                toMatch: tenant == AccessReview.platform ? platform : inventory.access(of: tenant),
                clusters: clusters, at: Timestamp(now))
            #expect(try rows.decide(at: now) { try $0.reviews.apply(changes, to: review) })
        }
        try rows.decide(at: now) { draft in
            let passed = try draft.reviews.finishPass(of: review, begunAt: draft.now, clusters: [], itemCount: 0)
            try draft.reviews.remind("pay", of: #require(passed))
        }
        for team in try rows.all(ReviewTeam.self, where: "review", is: review.id) {
            let statuses = try rows.reviews.items(of: team).map(\.entry.status)
            for status in ReviewEntry.Status.allCases {
                #expect(team.counts[status] == statuses.count { $0 == status })
            }
        }
    }

    func items(of holder: String) throws -> [ReviewItem] {
        try rows.all(ReviewItem.self, where: "review", is: review().id).filter { $0.entry.holder == holder }
            .sorted { $0.entry.precedes($1.entry) }
    }

    func item(of holder: String) throws -> ReviewItem { try #require(try items(of: holder).first) }

    mutating func keep(_ item: ReviewItem, as person: Person) throws {
        let review = try review()
        try act(as: person) { try $0.reviews.keep(item.entry.id, of: review, comment: nil, by: $1) }
    }
}
