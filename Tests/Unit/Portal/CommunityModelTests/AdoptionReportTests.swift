// SPDX-License-Identifier: Apache-2.0

import CommunityModel
import Ledger
import Primitives
import Tenancy
import Testing
import Usage

struct AdoptionReportTests {
    /// The figures that differ after `change`, with their new values.
    private func changes(after change: (inout Retailer) throws -> Void) throws -> [String: String] {
        var retailer = try Retailer()
        let before = try retailer.report().sheet
        try change(&retailer)
        let after = try retailer.report().sheet
        let changed = Set(before.keys).union(after.keys).filter { before[$0] != after[$0] }
        return Dictionary(uniqueKeysWithValues: changed.map { ($0, after[$0] ?? "gone") })
    }

    @Test("a small organisation has exactly the figures that follow by hand from its traffic")
    func byHand() throws {
        let expected: [String: String] = [
            "stage": "4", "stage of shop": "5", "stage of fraud": "4", "stage of stock": "4", "stage of hr": "1",
            "stage of legal": "0",
            "links": "3", "shop to fraud": "5 GiB", "shop to stock": "3 GiB", "stock to shop": "1 GiB",
            // The till costs 40 cents, and the 4 cents of pricing are shared.
            "cost of shop.checkout": "42", "cost of shop.offers": "2", "cost of fraud.cards": "20",
            "cost of stock.refill": "20",
            "active-teams": "4", "products": "2", "product-reads": "100", "use-cases": "3", "value": "1550",
            "owned-topics": "100",
            "check product-reads": "3 of 3", "check complete-products": "2 of 2", "check reused-products": "2 of 2",
            "check described-topics": "2 of 2", "check serving-applications": "4 of 5",
            "check live-use-cases": "4 of 4", "check valued-use-cases": "4 of 4", "check delivering-teams": "3 of 4",
            "check pattern-teams": "0 of 4", "check schema-topics": "2 of 2", "check validated-topics": "1 of 2",
            "check objective-topics": "1 of 2", "check self-made-topics": "3 of 3", "check active-teams": "4 of 5",
            "check quota-teams": "0 of 4", "check placed-use-cases": "3 of 3", "check used-topics": "3 of 3",
            "check replicated-topics": "2 of 2", "check in-sync-topics": "2 of 2", "check keyed-topics": "3 of 3",
            "check owned-topics": "3 of 3", "check allocated-teams": "3 of 4", "check reachable-teams": "4 of 4",
        ]
        let report = try Retailer().report()
        #expect(report.sheet == expected)
        #expect(report.runningMonth.cost == 88)
        #expect(report.next == "1 more team has to reach stage 5, nervous system.")
        let steps: [String?] = [
            "Win two other teams as readers of a published product.",
            "Bring a use case to the stage production, and name its applications.",
            "Write or read a record with an application of the team.", nil,
            "Win a second team as reader of a published product.",
        ]
        #expect(report.standings.map(\.next) == steps)
    }

    @Test("a score is the share of the checks with facts, and a category without facts has none")
    func scores() throws {
        let readiness = try Retailer().report().readiness
        let scores: [Double?] = [1, 1, 0.5, 1, 2.0 / 3, 1, nil, 2.0 / 3, nil]
        #expect(readiness.map(\.score) == scores)
        #expect(readiness.allSatisfy { (3...5).contains($0.checks.count) })
        #expect(Set(readiness.flatMap(\.checks).map(\.name)).count == readiness.flatMap(\.checks).count)
    }

    @Test("a product whose owner leaves changes one check")
    func ownerLeaves() throws {
        let changed = try changes { $0.products[0].missingFactors = ["manageable"] }
        #expect(changed == ["check complete-products": "1 of 2"])
    }

    @Test("without validation, the teams that use the topic fall to stage 2, and links and costs stay")
    func validationOff() throws {
        let changed = try changes { $0.topics["shop.orders"]?.settings?.isValidated = false }
        let expected = [
            "stage": "2", "stage of shop": "2", "stage of fraud": "2", "stage of stock": "2",
            "check validated-topics": "0 of 2",
        ]
        #expect(changed == expected)
    }

    @Test("a reader that has stopped counts for 30 days, and then takes its link, its cost and a stage along")
    func readerStops() throws {
        func stop(daysAgo: Int) throws -> [String: String] {
            try changes {
                $0.flows.removeAll { $0.flow.principal == "stock.counter" && $0.flow.topic == "shop.orders" }
                $0.use("stock.counter", "shop.orders", reading: 3, daysAgo: daysAgo)
            }
        }
        #expect(try stop(daysAgo: 29).isEmpty)
        let expected = [
            "shop to stock": "gone", "links": "2", "cost of stock.refill": "8", "stage of shop": "4",
            "stage of stock": "2", "check product-reads": "2 of 2",
        ]
        #expect(try stop(daysAgo: 30) == expected)
    }

    @Test("a draft changes no figure")
    func draft() throws {
        let changed = try changes {
            $0.products.append(.init("shop.secret", of: "shop", in: Retailer.environment, topics: ["shop.orders"]))
            ($0.products[2].isDraft, $0.products[2].isPublished) = (true, false)
        }
        #expect(changed.isEmpty)
    }

    @Test("a deleted tenant leaves the network")
    func deletedTenant() throws {
        var retailer = try Retailer()
        retailer.teams.removeAll { $0.name == "stock" }
        #expect(try retailer.report().network.links == [.init(from: "shop", to: "fraud", byteCount: 5 << 30)])
    }

    @Test("traffic in a test environment is not production")
    func rehearsal() throws {
        var retailer = try Retailer()
        retailer.flows.removeAll { $0.user == "fraud" }
        retailer.use("fraud.scorer", "shop.orders", reading: 5, in: "eu-test2")
        #expect(try retailer.report().standings[0].stage == .pilot)
        #expect(["production", "eu-west", "latest"].allSatisfy(AdoptionFacts.isProduction))
        #expect(!["Staging", "pre-prod", "dev"].contains(where: AdoptionFacts.isProduction))
    }

    @Test("an organisation without traffic is at stage 0")
    func silence() throws {
        var retailer = try Retailer()
        retailer.flows = []
        let report = try retailer.report()
        #expect(report.stage == .notStarted && report.network.teams.isEmpty && report[.productReads].value == nil)
    }

    @Test("only the teams at its two ends learn who reads a topic")
    func privacy() throws {
        var retailer = try Retailer()
        let reads = try retailer.report()[.productReads].evidence
        func seen(by team: String) throws -> [String] {
            let account = try retailer.member(of: team)
            return reads.filter(try Onlooker(account, in: retailer.rows).sees).map { "\($0.name) \($0.note)" }
        }
        #expect(try seen(by: "hr").isEmpty)
        #expect(try seen(by: "fraud") == ["shop.orders read by fraud"])
        #expect(try seen(by: "shop").count == 3)
    }

    @Test("questions and requests are judged")
    func people() throws {
        let changed = try changes { retailer in
            func ago(_ days: Int64) -> Timestamp { retailer.now.advanced(byMilliseconds: -days * Day.milliseconds) }
            retailer.questions = [
                .init("1", title: "Why?", hasReply: true, hasAcceptedAnswer: true),
                .init("2", title: "How?", hasReply: false, hasAcceptedAnswer: false),
            ]
            retailer.requests = [
                .init("quick", of: "fraud", to: "shop", createdAt: ago(5), decidedAt: ago(4)),
                .init("slow", of: "fraud", to: "shop", createdAt: ago(5), decidedAt: ago(2)),
                .init("late", of: "hr", to: "", createdAt: ago(3), decidedAt: nil),
                .init("young", of: "hr", to: "shop", createdAt: ago(1), decidedAt: nil),
                .init("old", of: "hr", to: "shop", createdAt: ago(60), decidedAt: ago(40)),
            ]
        }
        let expected = [
            "answered-questions": "50", "check answered-questions": "1 of 2", "check accepted-answers": "1 of 1",
            "check posting-teams": "0 of 4", "check quick-decisions": "1 of 3",
        ]
        #expect(changed == expected)
    }
}
