// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Tenancy
internal import Text

struct RetirementAPI: SubjectAPI {
    let service: SelfService

    var routes: [Route] {
        [
            Route(RetirementEndpoints.idleThings, use: idleThings)
                .offered(on: RetirementPath.idle, RetirementPath.idle(of: ":team"), by: "idle"),
            Route(RetirementEndpoints.retirements, use: retirements)
                .offered(on: RetirementPath.idle, by: "retire list"),
            Route(RetirementEndpoints.retirement, use: retirement)
                .offered(on: TopicPath.page(":topic"), by: "retire show"),
            Route(RetirementEndpoints.retireTopic, use: retireTopic)
                .offered(on: RetirementPath.retire(":topic"), by: "retire start"),
            Route(RetirementEndpoints.advanceRetirement, use: advanceRetirement)
                .offered(on: RetirementPath.advance(":topic"), by: "retire advance"),
            Route(RetirementEndpoints.keepTopic, use: keepTopic)
                .offered(on: RetirementPath.keep(":topic"), by: "retire keep"),
            Route(RetirementEndpoints.restoreTopic, use: restoreTopic)
                .offered(on: RetirementPath.restore(":topic"), by: "retire restore"),
            Route(RetirementEndpoints.deleteArchive, use: deleteArchive)
                .offered(on: RetirementPath.purge(":topic"), by: "retire purge"),
        ]
    }

    private func idleThings(_ call: Call) async throws -> OK<List<IdleItem>> {
        let days = try call.number(.idleDays, in: 0...3_650)
        let seconds = try call.number(.idleSeconds, in: 0...86_400)
        let things = try await service.retirement.idleThings(
            of: call.query(.tenant), in: call.query(.environment),
            forSeconds: Int64((days ?? (seconds == nil ? 30 : 0)) * 86_400 + (seconds ?? 0)), for: call.account)
        return OK(List(try call.page(of: things), IdleItem.init))
    }

    private func retirements(_ call: Call) async throws -> OK<List<RetirementItem>> {
        let retirements = try await service.retirement.list(of: call.query(.tenant), for: call.account)
        return OK(List(try call.page(of: retirements), RetirementItem.init))
    }

    private func retirement(_ call: Call) async throws -> OK<LatestRetirement> {
        let found = try await service.retirement.latest(
            of: call.path("topic"), in: call.query(.environment), for: call.account)
        return OK(LatestRetirement(retirement: found.map(RetirementItem.init)))
    }

    private func retireTopic(_ call: Call, _ new: NewRetirement) async throws -> Created<RetirementItem> {
        let retirement = try await service.retirement.begin(
            call.path("topic"), in: call.query(.environment), schedule: new.schedule, by: call.account)
        return Created(RetirementItem(retirement))
    }

    private func keepTopic(_ call: Call) async throws -> OK<RetirementItem> {
        let retirement = try await service.retirement.keep(
            call.path("topic"), in: call.query(.environment), by: call.account)
        return OK(RetirementItem(retirement))
    }

    private func restoreTopic(_ call: Call) async throws -> OK<RetirementItem> {
        let retirement = try await service.retirement.restore(
            call.path("topic"), in: call.query(.environment), by: call.account)
        return OK(RetirementItem(retirement))
    }

    private func advanceRetirement(_ call: Call, _ decision: Decision) async throws -> OK<RetirementItem> {
        let retirement = try await service.retirement.advance(
            of: call.path("topic"), from: call.choice(Retirement.Step.self, .seenStep), in: call.query(.environment),
            reason: decision.reason,
            by: call.account)
        return OK(RetirementItem(retirement))
    }

    private func deleteArchive(_ call: Call) async throws -> Done {
        try await service.retirement.deleteArchive(
            of: call.path("topic"), in: call.query(.environment), by: call.account)
        return Done()
    }
}

extension IdleItem {
    fileprivate init(_ thing: IdleThing) {
        self.init(
            kind: thing.kind, name: thing.name, tenant: thing.tenant, lastUsed: thing.lastUsedAt.map(Moment.init),
            idleSince: Moment(thing.idleTime.lowerBound), idleSeconds: thing.idleSeconds, evidence: thing.evidence,
            command: thing.command, step: thing.step)
    }
}
