// SPDX-License-Identifier: Apache-2.0

import CommunityModel
import Ledger
import Tenancy
import Testing
import Usage

struct PortfolioTests {
    private let environments = [Retailer.environment]

    private func costs(of retailer: Retailer) throws -> [String: Int64] {
        Dictionary(uniqueKeysWithValues: try retailer.report().portfolio.all.map { ($0.declared.name, $0.cost) })
    }

    @Test("ideas are ranked by their value for a month of work")
    func ranking() throws {
        var retailer = try Retailer()
        try retailer.declare("hr.big", .idea, hope: 2_400, effort: .large)
        try retailer.declare("hr.quick", .idea, hope: 500, effort: .small)
        try retailer.declare("hr.unsized", .idea, hope: 900)
        try retailer.declare("hr.vague", .idea, hope: 0)
        let ideas = try retailer.report().portfolio.ideas
        #expect(ideas.map(\.declared.name) == ["hr.quick", "hr.unsized", "hr.big", "hr.vague"])
        #expect(ideas.map(\.hopePerMonthOfWork) == [500, 300, 200, 0] && ideas.map(\.rank) == [1, 2, 3, 4])
    }

    @Test("the shares of an application add up to its cost")
    func shares() throws {
        var retailer = try Retailer()
        try retailer.declare("shop.prices", .production, hope: 1, ["pricing"])
        let costs = try costs(of: retailer)
        #expect([costs["shop.checkout"], costs["shop.offers"], costs["shop.prices"]] == [42, 1, 1])
    }

    @Test("an idea or an ended use case bears a cost only if no running one does")
    func bearers() throws {
        var retailer = try Retailer()
        try retailer.declare("fraud.dream", .idea, hope: 1, ["scorer"])
        try retailer.declare("hr.old", .ended, hope: 1, ["payroll"])
        let costs = try costs(of: retailer)
        #expect([costs["fraud.cards"], costs["fraud.dream"], costs["hr.old"]] == [20, 0, 4])
    }

    @Test("a use case reads products, and only their team learns of drafts")
    func products() throws {
        var retailer = try Retailer()
        (retailer.products[0].isDraft, retailer.products[0].isPublished) = (true, false)
        let (owner, reader) = (try retailer.member(of: "shop"), try retailer.member(of: "fraud"))
        let running = try retailer.report().portfolio.running
        func read(as account: Account) throws -> [[String]] {
            let onlooker = try Onlooker(account, in: retailer.rows)
            return running.map { $0.products(for: onlooker) }
        }
        #expect(running.map(\.declared.name) == ["shop.checkout", "fraud.cards", "stock.refill", "shop.offers"])
        #expect(try read(as: owner) == [["stock.inventory"], ["shop.sales"], ["shop.sales"], ["stock.inventory"]])
        #expect(try read(as: reader) == [["stock.inventory"], [], [], ["stock.inventory"]])
    }

    @Test("the traffic of an earlier tenant of the name is not that of its successor")
    func namesake() throws {
        var retailer = try Retailer()
        for index in retailer.flows.indices where retailer.flows[index].user == "fraud" {
            retailer.flows[index].user = "fraud~1"
        }
        let cards = try #require(try retailer.report().portfolio.all.first { $0.declared.name == "fraud.cards" })
        #expect(cards.cost == 0 && !cards.hasTraffic)
    }

    @Test("a use case that has moved keeps the traffic of its former applications for two weeks, but not their cost")
    func moved() throws {
        var retailer = try Retailer()
        try retailer.decide {
            try $0.applications.move("fraud.scorer", in: Retailer.environment, to: "legal", using: [], id: "m", by: $1)
        }
        try retailer.decide { try $0.useCases.move("fraud.cards", to: "legal", environments: environments, by: $1) }
        let cards = try #require(try retailer.report().portfolio.all.first { $0.declared.name == "fraud.cards" })
        #expect(cards.hasTraffic && cards.cost == 0 && cards.applications.flatMap(\.entries).isEmpty)
        #expect(cards.declared.predecessors(at: Retailer.today.advanced(by: 15).start).isEmpty)
    }

    @Test("a use case takes names as people type them, and only its own tenant's applications")
    func input() throws {
        var retailer = try Retailer()
        func update(_ edit: UseCaseEdit) throws -> UseCase {
            try retailer.decide { try $0.useCases.update("shop.offers", edit, environments: environments, by: $1) }
        }
        let typed = try update(.init(description: " Two\r\nlines ", applications: [" Till", "shop.till", "pricing"]))
        #expect(typed.description == "Two lines" && typed.applications == ["shop.pricing", "shop.till"])
        #expect(typed.stage == .pilot && typed.value?.amountPerYear == 50)
        #expect(try update(.init(value: .init(.make, amountPerYear: 0))).value == nil)
        for edit in [UseCaseEdit(applications: ["fraud.scorer"]), .init(value: .init(.make, amountPerYear: -1))] {
            #expect(throws: TenancyRefusal.self) { try update(edit) }
        }
    }

    @Test("developers of its tenant change a use case, and it ends with that tenant")
    func rights() throws {
        var retailer = try Retailer()
        try retailer.declare("legal.holds", .idea, hope: 1)
        for account in [try retailer.member(of: "legal"), try retailer.member(of: "shop", as: .admin)] {
            #expect(throws: TenancyRefusal.forbidden(needs: "the role 'developer' in tenant 'legal'")) {
                try retailer.decide { draft, _ in try draft.useCases.delete("legal.holds", by: account) }
            }
        }
        try retailer.decide { try $0.tenants.delete("legal", by: $1) }
        #expect(retailer.rows.find(UseCase.self, "legal.holds") == nil)
    }
}
