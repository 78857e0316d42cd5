// SPDX-License-Identifier: Apache-2.0

internal import Tenancy
internal import Text

package enum RetirementEndpoints {
    package static let idleThings = Endpoint<NoContent, List<IdleItem>>(
        .get, "idle", "Topics, groups, applications and subjects that no client uses", .account,
        query: [.environment, .tenant, .idleDays, .idleSeconds] + .paging)
    package static let retirements = Endpoint<NoContent, List<RetirementItem>>(
        .get, "retirements", "Retirements of topics, and the archives that are left of them", .account,
        query: [.tenant] + .paging)
    package static let retirement = Endpoint<NoContent, LatestRetirement>(
        .get, "topics/{topic}/retirement", "The latest retirement of a topic", .viewer, query: [.environment])
    package static let retireTopic = Endpoint<NewRetirement, RetirementItem>(
        .post(retry: .resumed), "topics/{topic}/retirement", "Begin to retire a topic", .admin, query: [.environment])
    package static let advanceRetirement = Endpoint<Decision, RetirementItem>(
        .post(retry: .resumed), "topics/{topic}/retirement/advance", "Begin the next step of a retirement now", .admin,
        query: [.seenStep, .environment])
    package static let keepTopic = Endpoint<NoContent, RetirementItem>(
        .post(retry: .resumed), "topics/{topic}/retirement/keep", "End a retirement, and give all access back", .admin,
        query: [.environment])
    package static let restoreTopic = Endpoint<NoContent, RetirementItem>(
        .post(retry: .resumed), "topics/{topic}/retirement/restore", "Restore a retired topic from its archive", .admin,
        query: [.environment])
    package static let deleteArchive = Endpoint<NoContent, NoContent>(
        .delete, "topics/{topic}/archive", "Permanently delete the archive of a retired topic", .admin,
        query: [.environment])
}

extension Parameter {
    package static let seenStep = Parameter(
        "from", Retirement.Step.self, meaning: "The step that the caller has seen; any other one is answered with 409")
    package static let idleDays = Parameter(
        name: "days", meaning: "Only what has been unused for this long; absent: 30, or 0 if `seconds` is given",
        schema: ["type": "integer", "minimum": 0, "maximum": 3_650])
    package static let idleSeconds = Parameter(
        name: "seconds", meaning: "Added to `days`", schema: ["type": "integer", "minimum": 0, "maximum": 86_400])
}
