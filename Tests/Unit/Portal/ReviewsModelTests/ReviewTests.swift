// SPDX-License-Identifier: Apache-2.0

import ClusterSecurity
import Primitives
import ReviewsModel
import Tenancy
import TestRows
import Testing

@Suite("the decisions of an access review")
struct ReviewTests {
    @Test("only a platform administrator starts a review, and one at a time")
    func starting() throws {
        var world = try TenancyWorld.reviewing()
        #expect(throws: TenancyRefusal.forbidden(needs: "a platform administrator")) {
            try world.act(as: .admin) { try $0.reviews.start(dueAt: nil, by: $1) }
        }
        #expect(throws: TenancyRefusal.conflict(.busy, "review '1970-01-01' is not closed yet")) {
            try world.act(as: .platformAdmin) { try $0.reviews.start(dueAt: nil, by: $1) }
        }
    }

    @Test("the schedule closes an overdue review before it starts the next")
    func schedule() throws {
        var world = try TenancyWorld.provisioned()
        func follow(onDay number: Int64, days: Int = 90) throws -> AccessReview? {
            try world.rows.decide(at: number * day) { try $0.reviews.followSchedule(everyDays: days) }
        }
        #expect(try follow(onDay: 1, days: 0) == nil)
        #expect(try follow(onDay: 1)?.dueAt == Timestamp(31 * day))
        #expect(try follow(onDay: 90) == nil)
        #expect(try follow(onDay: 91)?.state == .closing)
        try world.pass()
        #expect(try follow(onDay: 91) == nil)
        _ = try world.rows.decide { try $0.reviews.finish("latest", jsonHash: "", csvHash: "", counts: .init(of: [])) }
        #expect(try follow(onDay: 91)?.id == "1970-04-02")
    }

    @Test("the owner of the data decides on a grant, and no other person learns of it")
    func rights() throws {
        var world = try TenancyWorld.reviewing()
        let grant = try world.item(of: "web.shop")
        #expect(grant.owner == "pay" && grant.entry.purpose == "Totals")
        #expect(grant.entry.approvedBy == "platformadmin@pay.example")
        for person in [TenancyWorld.Person.stranger, .viewer, .developer] {
            #expect(throws: TenancyRefusal.notFound("item", name: grant.entry.id)) { try world.keep(grant, as: person) }
            #expect(try world.rows.reviews.teams(of: world.review(), for: world.account(person)).isEmpty)
        }
        try world.keep(grant, as: .admin)
        #expect(try world.item(of: "web.shop").entry.decidedBy == "admin@pay.example")
    }

    @Test("nobody keeps their own access, and the platform decides on a team's only administrator")
    func ownAccess() throws {
        var world = try TenancyWorld.reviewing { world in
            try world.act(as: .admin) {
                try $0.teamTokens.create("ci", of: "pay", as: .admin, days: 9, secretHash: "", by: $1)
            }
            try world.act(as: .admin) { try $0.members.setRole(.viewer, of: "group:ops", in: "pay", by: $1) }
            try world.act(as: .admin) { try $0.members.setGroups(["Ops"], of: $1, by: SignInRules()) }
        }
        for holder in ["admin@pay.example", "token:pay.ci", "group:ops"] {
            let item = try world.item(of: holder)
            #expect(
                throws: TenancyRefusal.forbidden(
                    needs: "another administrator, because nobody confirms their own access")
            ) {
                try world.keep(item, as: .admin)
            }
            try world.keep(item, as: .platformAdmin)
        }
        let (sole, review) = (try world.item(of: "stranger@pay.example"), try world.review())
        #expect(sole.owner == AccessReview.platform)
        #expect(
            throws: TenancyRefusal.forbidden(
                needs: "a platform administrator, because nobody decides on their own access")
        ) {
            try world.act(as: .stranger) {
                try $0.reviews.keep(" \(sole.entry.id.uppercased())\n", of: review, comment: nil, by: $1)
            }
        }
        try world.act(as: .stranger) { try $0.members.setRole(.admin, of: "viewer@pay.example", in: "web", by: $1) }
        try world.pass()
        #expect(try world.item(of: "stranger@pay.example").owner == "web")
    }

    @Test("only the platform's only administrator keeps their own access, and the item says so")
    func soleAdministrator() throws {
        var world = try TenancyWorld.reviewing()
        let holder = try world.account(.platformAdmin).email
        func ownRole() throws -> ReviewItem {
            try #require(try world.items(of: holder).first { $0.entry.kind == .platformRole })
        }
        try world.keep(ownRole(), as: .platformAdmin)
        #expect(try ownRole().entry.comment == "Self-confirmed by the only platform administrator.")
        var second = try world.account(.viewer)
        second.isPlatformAdmin = true
        try world.rows.decide { $0.put(second) }
        try world.pass()
        let item = try ownRole()
        #expect(throws: TenancyRefusal.self) { try world.keep(item, as: .platformAdmin) }
    }

    @Test("access that changes needs a new decision, and so does revoked access that returns")
    func changes() throws {
        var world = try TenancyWorld.reviewing()
        let (email, viewer) = ("viewer@pay.example", try world.item(of: "viewer@pay.example"))
        try world.keep(viewer, as: .admin)
        try world.act(as: .admin) { try $0.members.setRole(.admin, of: email, in: "pay", by: $1) }
        #expect(throws: TenancyRefusal.conflict(.outdated, "this access has ended or changed")) {
            try world.keep(viewer, as: .admin)
        }
        try world.pass()
        #expect(try world.items(of: email).map(\.entry.status) == [.notReviewed, .endedElsewhere])
        let raised = try world.item(of: email)
        #expect(raised.entry.right == "admin" && raised.entry.addedAt != nil)

        #expect(try world.act(as: .admin) { try $0.reviews.noteRevocation(of: raised, comment: nil, by: $1) } == nil)
        try world.act(as: .admin) { try $0.members.setRole(nil, of: email, in: "pay", by: $1) }
        let revoked = try world.act(as: .admin) { try $0.reviews.noteRevocation(of: raised, comment: nil, by: $1) }
        #expect(revoked?.status == .revoked)
        try world.act(as: .admin) { try $0.members.setRole(.admin, of: email, in: "pay", by: $1) }
        try world.pass()
        #expect(try world.item(of: email).entry.comment == "admin@pay.example revoked it, but it is in force again.")
    }

    @Test("a revoked grant is pending until its cluster has lost it")
    func pending() throws {
        var world = try TenancyWorld.reviewing()
        let grant = try world.item(of: "web.shop")
        try world.act(as: .admin) { try $0.requests.revoke("done", reason: nil, by: $1) }
        try world.act(as: .admin) { try $0.reviews.noteRevocation(of: grant, comment: nil, by: $1) }
        try world.pass()
        #expect(try world.item(of: "web.shop").entry.status == .revocationPending)
        let access = try #require(try world.rows.first(TopicAccess.self, matching: ["request": "done"]))
        try world.rows.decide { $0.delete(access) }
        try world.pass()
        #expect(try world.item(of: "web.shop").entry.status == .revoked)
    }

    @Test("a cluster that is silent ends no ACL")
    func silentCluster() throws {
        var world = try TenancyWorld.reviewing()
        var cluster = ClusterEvidence(at: Timestamp(2_000))
        let entry = AccessControlEntry(.allow, .read, on: ResourcePattern(.topic, "x"), to: .user("old"))
        let acl = AccessSource.acl(environment: "production", entry: entry)
        for (outside, status) in [([acl], .notReviewed), (nil, .notReviewed), ([], ReviewEntry.Status.endedElsewhere)] {
            cluster.outside = outside
            try world.pass(cluster: cluster)
            #expect(try world.item(of: "User:old").entry.status == status)
        }
    }

    @Test("a pass overwrites no decision that was taken after its snapshot, and none follows the closing")
    func races() throws {
        var world = try TenancyWorld.reviewing()
        let (review, grant) = (try world.review(), try world.item(of: "web.shop"))
        let clusters = ["production": ClusterEvidence.metered(at: 3_000, [])]
        let listed = try AccessInventory(world.rows, clusters: clusters, at: Timestamp(3_000)).access(of: "pay")
        let changes = try world.rows.reviews.changes(
            of: "pay", in: review, toMatch: listed, clusters: clusters, at: Timestamp(3_000))
        #expect(changes.count == 1)
        try world.keep(grant, as: .admin)
        #expect(try world.rows.decide { try $0.reviews.apply(changes, to: review) })
        #expect(try world.item(of: "web.shop").entry.status == .kept)

        try world.act(as: .platformAdmin) { try $0.reviews.close("latest", by: $1) }
        #expect(try !world.rows.decide { try $0.reviews.apply(changes, to: review) })
        #expect(throws: TenancyRefusal.self) { try world.rows.decide { try $0.reviews.undecided("latest") } }
    }

    @Test("an owner's notice becomes a reminder and a warning, and ends with the review")
    func notices() throws {
        var world = try TenancyWorld.reviewing()
        func types(onDay number: Int64) throws -> [NoticeType] {
            try world.pass(at: number * day)
            return try world.rows.notices.list(for: world.account(.admin), at: Timestamp(number * day))
                .filter { $0.key.hasPrefix("review/") }.map(\.type)
        }
        #expect(try [22, 24, 31].flatMap(types) == [.reviewOpen, .reviewDue, .reviewOverdue])
        try world.act(as: .platformAdmin) { try $0.reviews.close("latest", by: $1) }
        #expect(try types(onDay: 32).isEmpty)
    }
}
