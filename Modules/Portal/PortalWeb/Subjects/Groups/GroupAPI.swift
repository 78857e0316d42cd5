// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Tenancy

struct GroupAPI: SubjectAPI {
    let service: SelfService

    var routes: [Route] { groupRoutes + deadLetterRoutes }

    @RouteList private var groupRoutes: [Route] {
        Route(GroupEndpoints.groups, use: groups)
            .offered(on: GroupPath.list, GroupPath.consumers(of: ":topic"), by: "group list", "group lag")
        Route(GroupEndpoints.group) { call in
            OK(
                GroupBody(
                    try await service.groups.group(call.path("group"), in: call.query(.environment), for: call.account))
            )
        }
        .offered(on: GroupPath.page(":group"), by: "group describe", "group lag")
        Route(GroupEndpoints.history, use: history)
            .offered(on: GroupPath.page(":group"), by: "group history")
        Route(GroupEndpoints.reset, use: reset)
            .offered(on: GroupPath.replay(of: ":group"), by: "group reset-offsets")
        Route(GroupEndpoints.delete) { call in
            try await service.groups.delete(call.path("group"), in: call.query(.environment), by: call.account)
            return Done()
        }
        .offered(on: GroupPath.delete(":group"), by: "group delete")
    }

    private func groups(_ call: Call) async throws -> OK<List<GroupBody>> {
        let (environment, tenant) = (call.query(.environment), call.query(.tenant))
        try await service.groups.refreshGroups(in: environment)
        let groups =
            if let topic = call.query(.groupTopic) {
                try await service.groups.list(ofTopic: topic, in: environment, for: call.account)
            } else {
                try await service.groups.list(in: environment, for: call.account)
            }
        return OK(List(try call.page(of: groups.filter { tenant == nil || $0.tenant == tenant }), GroupBody.init))
    }

    private func history(_ call: Call) async throws -> OK<List<LagSample>> {
        let period = try call.choice(LagPeriod.self, .lagPeriod) ?? .hour
        let group = try await service.groups.group(call.path("group"), in: call.query(.environment), for: call.account)
        let samples = group.status.topics.flatMap { topic in
            period.history(of: topic).samples.map { LagSample(topic: topic.name, time: Moment($0.time), lag: $0.lag) }
        }
        return OK(List(items: samples))
    }

    private func reset(_ call: Call, _ new: NewOffsets) async throws -> OK<MovedOffsets> {
        let isDryRun = new.dryRun ?? false
        let replay = try await service.groups.reset(
            group: call.path("group"), new, in: call.query(.environment), by: call.account)
        return OK(
            MovedOffsets(
                dryRun: isDryRun, repeated: replay.repeatedCount, skipped: replay.skippedCount,
                partitions: replay.moves.map {
                    .init(topic: $0.topic, partition: $0.partition, from: $0.from, to: $0.to)
                }, newGroupType: replay.newGroupType))
    }
}

extension LagPeriod {
    func history(of topic: TopicLag) -> LagHistory {
        switch self {
        case .hour: topic.hour
        case .hours: topic.hours
        case .day: topic.day
        }
    }
}

extension GroupBody {
    fileprivate init(_ group: SeenGroup) {
        let (status, cause) = (group.status, group.status.cause)
        let partitions = status.topics.flatMap { topic in
            topic.partitions.map {
                Partition(
                    topic: topic.name, partition: $0.index, committed: $0.committed, end: $0.end, lag: $0.lag,
                    inFlight: $0.inFlightCount, start: $0.start, lagMilliseconds: $0.lagMilliseconds)
            }
        }
        let members = status.members.map { member in
            let assignment = member.assignment.sorted { $0.key < $1.key }.map { Assignment(topic: $0, partitions: $1) }
            return Member(id: member.id, clientId: member.clientID, host: member.host, assignment: assignment)
        }
        self.init(
            name: status.name, environment: status.environment, tenant: group.tenant, state: status.state,
            type: status.kind.rawValue,
            settings: status.settings.sorted { $0.key < $1.key }.map { Setting(name: $0.key, value: $0.value) },
            members: members,
            partitions: partitions, lag: status.lag, lagMilliseconds: status.lagMilliseconds, cause: cause.label,
            explanation: status.explanation, seenAt: Moment(status.seenAt), isStale: status.isStale ? true : nil)
    }
}
