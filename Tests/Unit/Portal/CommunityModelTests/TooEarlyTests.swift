// SPDX-License-Identifier: Apache-2.0

import CommunityModel
import Ledger
import Primitives
import Tenancy
import Testing
import Usage

struct TooEarlyTests {
    private func report(afterMinutes minutes: Int64) throws -> AdoptionReport {
        var retailer = try Retailer()
        retailer.meteredSince = retailer.now.advanced(byMilliseconds: -minutes * 60_000)
        retailer.teams[1].createdAt = retailer.now.advanced(byMilliseconds: -12_000)
        let due = Retailer.today.advanced(by: 10)
        try retailer.decide {
            try $0.adoption.setGoal(for: .stage, target: 3, due: due, purpose: "", from: nil, by: $1)
        }
        return try retailer.report()
    }

    @Test("two minutes give counts, but no stage, score, lead time, reached goal or cost a year")
    func minutes() throws {
        let report = try report(afterMinutes: 2)
        #expect(report.period.milliseconds == 120_000 && report.period.isTooEarly)
        #expect(AdoptionFigure.allCases.filter { report[$0].isTooEarly } == [.stage, .firstRecord, .firstRead])
        #expect(report[.stage].value == nil && report[.firstRecord].value == nil && report[.links].value == 3)
        #expect(report.runningMonth[.stage] == nil && report.runningMonth.readiness == nil)
        #expect(report.goals.map(\.state) == [.unknown])
        #expect(report.portfolio.running.costPerYear == nil && report.usagePeriod.perYear(88) == nil)
    }

    @Test("a week gives them, and its cost is not taken for that of 30 days")
    func week() throws {
        let report = try report(afterMinutes: 7 * 24 * 60)
        #expect(report.runningMonth[.stage] == 4 && report[.firstRecord].value == 12)
        #expect(report.goals.map(\.state) == [.reached])
        // 42, 20, 20 and 2 cents in 7 days.
        #expect(report.portfolio.running.map(\.costPerYear) == [2_190, 1_042, 1_042, 104])
    }

    @Test("on a cluster with a past, young teams have no stage")
    func youngTeams() throws {
        var retailer = try Retailer()
        for index in retailer.teams.indices { retailer.teams[index].createdAt = Retailer.today.start }
        let report = try retailer.report()
        #expect(report[.stage].isTooEarly && !report.usagePeriod.isTooEarly)
    }

    @Test("a use case is observed since its application was created, and is in no sum before a week has passed")
    func youngApplication() throws {
        var retailer = try Retailer()
        let before = try retailer.report().portfolio.running.costPerYear
        try retailer.decide { try $0.applications.create("audit", of: "legal", in: Retailer.environment, by: $1) }
        try retailer.declare("legal.holds", .pilot, hope: 1, ["audit"])
        retailer.use("legal.audit", "hr.pay", reading: 10)
        retailer.now = retailer.now.advanced(byMilliseconds: 120_000)
        let running = try retailer.report().portfolio.running
        #expect(running.last?.period.milliseconds == 120_000 && running.last?.costPerYear == nil)
        #expect(before == 1_037 && running.costPerYear == before)

        retailer.now = retailer.now.advanced(byMilliseconds: 10 * Day.milliseconds - 120_000)
        #expect(try retailer.report().portfolio.running.last?.costPerYear == 1_460)
    }
}
