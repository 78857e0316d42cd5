// SPDX-License-Identifier: Apache-2.0

import CommunityModel
import Primitives
import Tenancy
import Testing
import Usage

struct HistoryTests {
    private static let hour: Int64 = 3_600_000

    @Test("a lead time is stored when it is first seen, and later reports do not move it")
    func leadTimes() throws {
        var retailer = try Retailer()
        retailer.teams[2].createdAt = retailer.now.advanced(byMilliseconds: -3 * Self.hour)
        var request = AdoptionFacts.Request(
            "1", of: "legal", to: "hr", createdAt: retailer.now.advanced(byMilliseconds: -Self.hour), decidedAt: nil)
        request.grantedReads = ("legal.audit", ["production/hr.pay"])
        retailer.requests = [request]
        // The other teams are older than the known usage, so their first record is unknown.
        #expect(try retailer.report().newLeadTimes.isEmpty)

        retailer.use("legal.audit", "hr.pay", reading: 1)
        try retailer.keep()
        retailer.now = retailer.now.advanced(byMilliseconds: 5 * Self.hour)
        let report = try retailer.report()
        #expect(report[.firstRecord].value == 3 * 3_600 && report[.firstRead].value == 3_600)
        #expect(report.newLeadTimes.isEmpty)
    }

    @Test("a request that extends an access in use has no lead time")
    func extending() throws {
        var retailer = try Retailer()
        retailer.use("fraud.scorer", "shop.orders", reading: 1, daysAgo: 3)
        retailer.requests = [.init("1", of: "fraud", to: "shop", createdAt: Retailer.today.start, decidedAt: nil)]
        retailer.requests[0].grantedReads = ("fraud.scorer", ["production/shop.orders"])
        #expect(try retailer.report()[.firstRead].value == nil)
    }

    @Test("a month keeps its last figures")
    func months() throws {
        var retailer = try Retailer()
        try retailer.keep()
        let late = try retailer.report().runningMonth
        retailer.now = retailer.now.advanced(byMilliseconds: 31 * Day.milliseconds)
        retailer.use("hr.payroll", "hr.pay", writing: 1)
        var overdue = late
        overdue.figures = [:]
        try retailer.decide { draft, _ in try draft.adoption.note(overdue, []) }
        let months = try retailer.report().months
        #expect(months.map { $0[.stage] } == [4, 1] && months.map { $0[.links] } == [3, 0])
    }

    @Test(
        "a goal is held against the straight line from its baseline to its target",
        arguments: [
            (0, 3, GoalProgress.State.onCourse), (50, 8, .onCourse), (50, 7, .behind), (10, 13, .reached),
            (100, 12, .behind), (101, 12, .missed),
        ])
    func course(dayCount: Int, value: Int, state: GoalProgress.State) throws {
        var retailer = try Retailer()
        let due = Retailer.today.advanced(by: 100)
        let goal = try retailer.decide {
            try $0.adoption.setGoal(for: .links, target: 13, due: due, purpose: "", from: 3, by: $1)
        }
        #expect(GoalProgress(goal, at: Int64(value), on: Retailer.today.advanced(by: dayCount)).state == state)
    }

    @Test("a lead time has to fall, and has no state without facts")
    func falling() throws {
        var retailer = try Retailer()
        let (half, due) = (Retailer.today.advanced(by: 5), Retailer.today.advanced(by: 10))
        let goal = try retailer.decide {
            try $0.adoption.setGoal(for: .firstRead, target: 100, due: due, purpose: "", from: 300, by: $1)
        }
        let values: [Int64?] = [201, 200, 100, nil]
        #expect(values.map { GoalProgress(goal, at: $0, on: half).state } == [.behind, .onCourse, .reached, .unknown])
    }

    @Test("setting the same goal again keeps its baseline, and only a platform administrator sets one")
    func setting() throws {
        var retailer = try Retailer()
        let (due, member) = (Retailer.today.advanced(by: 10), try retailer.member(of: "shop", as: .admin))
        func set(_ target: Int64, from value: Int64, due: Day = due, by account: Account? = nil) throws -> Goal {
            try retailer.decide {
                try $0.adoption.setGoal(
                    for: .stage, target: target, due: due, purpose: "", from: value, by: account ?? $1)
            }
        }
        #expect(try [set(5, from: 1), set(5, from: 2), set(4, from: 3)].map(\.baseline) == [1, 1, 3])
        #expect(throws: TenancyRefusal.self) { try set(6, from: 1) }
        #expect(throws: TenancyRefusal.self) { try set(5, from: 1, due: Retailer.today.advanced(by: -1)) }
        #expect(throws: TenancyRefusal.forbidden(needs: "a platform administrator")) { try set(5, from: 1, by: member) }
    }
}
