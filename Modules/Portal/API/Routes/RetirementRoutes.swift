// SPDX-License-Identifier: Apache-2.0

internal import HTTPTypes
internal import Primitives
internal import Tenancy
internal import Text

extension PortalAPI {
    var retirementRoutes: [Route] {
        [
            Route(
                .get, "idle", "Topics, groups, applications and subjects that no client uses", .account,
                query: [.environment, .tenant, .idleDays, .idleSeconds] + .paging, use: idleThings),
            Route(
                .get, "retirements", "Retirements of topics, and the archives that are left of them", .account,
                query: [.tenant] + .paging, use: retirements),
            Route(
                .get, "topics/{topic}/retirement", "The latest retirement of a topic", .viewer, query: [.environment],
                use: retirement),
            Route(
                .post, "topics/{topic}/retirement", "Begin to retire a topic", .admin, query: [.environment],
                use: retireTopic),
            Route(
                .post, "topics/{topic}/retirement/advance", "Begin the next step of a retirement now", .admin,
                query: [.seenStep, .environment], use: advanceRetirement),
            retirementRoute("keep", "End a retirement, and give all access back", PortalService.keepTopic),
            retirementRoute("restore", "Make a retired topic again from its archive", PortalService.restoreTopic),
            Route(
                .delete, "topics/{topic}/archive", "Delete the archive of a retired topic for good", .admin,
                query: [.environment], use: deleteArchive),
        ]
    }

    private func idleThings(_ call: Call) async throws -> OK<List<IdleItem>> {
        let days = try call.number(.idleDays, in: 0...3_650)
        let seconds = try call.number(.idleSeconds, in: 0...86_400)
        let things = try await service.idleThings(
            of: call.query(.tenant), in: call.query(.environment),
            forSeconds: Int64((days ?? (seconds == nil ? 30 : 0)) * 86_400 + (seconds ?? 0)), for: call.account)
        return OK(List(try call.page(of: things), IdleItem.init))
    }

    private func retirements(_ call: Call) async throws -> OK<List<RetirementItem>> {
        let retirements = try await service.retirements(of: call.query(.tenant), for: call.account)
        return OK(List(try call.page(of: retirements), RetirementItem.init))
    }

    private func retirement(_ call: Call) async throws -> OK<LatestRetirement> {
        let found = try await service.retirement(
            of: call.path("topic"), in: call.query(.environment), for: call.account)
        return OK(LatestRetirement(retirement: found.map(RetirementItem.init)))
    }

    private func retireTopic(_ call: Call, _ new: NewRetirement) async throws -> Created<RetirementItem> {
        let retirement = try await call.service.retireTopic(
            call.path("topic"), in: call.query(.environment), schedule: new.schedule, by: call.account)
        return Created(RetirementItem(retirement))
    }

    private func retirementRoute(
        _ verb: String, _ summary: String,
        _ decide: @escaping @Sendable (PortalService) -> @Sendable (String, String?, Account) async throws -> Retirement
    ) -> Route {
        Route(.post, "topics/{topic}/retirement/\(verb)", summary, .admin, query: [.environment]) { call in
            OK(
                RetirementItem(
                    try await decide(call.service)(call.path("topic"), call.query(.environment), call.account)))
        }
    }

    private func advanceRetirement(_ call: Call) async throws -> OK<RetirementItem> {
        let retirement = try await call.service.advanceRetirement(
            of: call.path("topic"), from: call.choice(Retirement.Step.self, .seenStep), in: call.query(.environment),
            by: call.account)
        return OK(RetirementItem(retirement))
    }

    private func deleteArchive(_ call: Call) async throws -> Done {
        try await call.service.deleteArchive(of: call.path("topic"), in: call.query(.environment), by: call.account)
        return Done()
    }
}

extension Parameter {
    fileprivate static let seenStep = Parameter(
        "from", Retirement.Step.self, meaning: "The step that the caller has seen; any other one is answered with 409")
    fileprivate static let idleDays = Parameter(
        name: "days", meaning: "Only what has been unused for this long; absent: 30, or 0 if `seconds` is given",
        schema: ["type": "integer", "minimum": 0, "maximum": 3_650])
    fileprivate static let idleSeconds = Parameter(
        name: "seconds", meaning: "Added to `days`", schema: ["type": "integer", "minimum": 0, "maximum": 86_400])
}

extension IdleThing.Kind: Choice {}
extension Retirement.Step: Choice {}

private struct IdleItem: APIBody {
    var kind: IdleThing.Kind
    var name, tenant: String
    /// Absent if it was never seen in use.
    var lastUsed: Moment?
    var idleSince: Moment
    var idleSeconds: Int64
    var evidence: String
    /// Removes it. Absent for a topic, which is retired instead.
    var command: String?
    /// Present for a topic that is being retired.
    var step: Retirement.Step?
    static let example = IdleItem(
        kind: .group, name: "reports.totals", tenant: "reports", lastUsed: .example, idleSince: .example,
        idleSeconds: 2_592_000, evidence: "In this time it committed no offset. It has no members.",
        command: "myelin group delete reports.totals", step: .asked)
    static let schemaName = "IdleThing"
}

extension IdleItem {
    fileprivate init(_ thing: IdleThing) {
        self.init(
            kind: thing.kind, name: thing.name, tenant: thing.tenant, lastUsed: thing.lastUsedAt.map(Moment.init),
            idleSince: Moment(thing.idleTime.lowerBound), idleSeconds: thing.idleSeconds, evidence: thing.evidence,
            command: thing.command, step: thing.step)
    }
}

/// How long each step lasts. Absent members take their defaults, which the example shows.
private struct NewRetirement: APIBody {
    var askedSeconds, readOnlySeconds, hiddenSeconds, archiveSeconds: Int64?
    static let example = NewRetirement(Retirement.Schedule())
    static let rules = Dictionary(
        uniqueKeysWithValues: ["askedSeconds", "readOnlySeconds", "hiddenSeconds", "archiveSeconds"].map {
            ($0, JSONValue.positive.adding(["maximum": JSONValue(Retirement.Schedule.secondsMax)]))
        })

    init(_ schedule: Retirement.Schedule) {
        (askedSeconds, readOnlySeconds) = (schedule.askedSeconds, schedule.readOnlySeconds)
        (hiddenSeconds, archiveSeconds) = (schedule.hiddenSeconds, schedule.archiveSeconds)
    }

    var schedule: Retirement.Schedule {
        var schedule = Retirement.Schedule()
        schedule.askedSeconds = askedSeconds ?? schedule.askedSeconds
        schedule.readOnlySeconds = readOnlySeconds ?? schedule.readOnlySeconds
        schedule.hiddenSeconds = hiddenSeconds ?? schedule.hiddenSeconds
        schedule.archiveSeconds = archiveSeconds ?? schedule.archiveSeconds
        return schedule
    }
}

private struct LatestRetirement: APIBody {
    /// Absent if the topic has none.
    var retirement: RetirementItem?
    static let example = LatestRetirement(retirement: .example)
}

private struct RetirementItem: APIBody {
    var id, topic, tenant, environment: String
    var step: Retirement.Step
    /// The step and what follows it, for people.
    var summary: String
    /// `ready` when the step is in force in the cluster.
    var state: ProvisioningState
    var stepBegan: Moment
    /// After a deletion, this is when the archive is deleted too.
    var stepEnds: Moment?
    var schedule: Retirement.Schedule
    /// False where refusals cannot be seen. The read-only and hidden steps then only watch.
    var deniesAccess: Bool
    /// Why the topic was kept.
    var reason: String?
    /// The topic that holds the archive, once it is complete.
    var archive: String?
    var archivedRecords: Int64?
    /// Why the step's work has failed so far.
    var trouble: String?
    var createdBy: String
    var createdAt: Moment
    static let example = RetirementItem(
        id: "fJ2bx7Kq", topic: "payments.orders", tenant: "payments", environment: "production", step: .restored,
        summary: "Topic 'payments.orders' was restored from its archive.", state: .ready, stepBegan: .example,
        stepEnds: .example, schedule: Retirement.Schedule(), deniesAccess: true, reason: "'reports.monthly' read it",
        archive: "_archive.fJ2bx7Kq", archivedRecords: 4_096, trouble: "the cluster does not answer",
        createdBy: "ann@example.com", createdAt: .example)
    static let schemaName = "Retirement"
}

extension RetirementItem {
    fileprivate init(_ row: Retirement) {
        self.init(
            id: row.id, topic: row.topic, tenant: row.tenant, environment: row.environment, step: row.step,
            summary: row.summary, state: row.state, stepBegan: Moment(row.stepBeganAt),
            stepEnds: row.stepEndsAt.map(Moment.init), schedule: row.schedule, deniesAccess: row.deniesAccess,
            reason: row.reason, archive: row.archivedRecordCount == nil ? nil : row.archive,
            archivedRecords: row.archivedRecordCount, trouble: row.trouble?.reason, createdBy: row.createdBy,
            createdAt: Moment(row.createdAt))
    }
}
