// SPDX-License-Identifier: Apache-2.0

package enum GroupEndpoints {
    package static let groups = Endpoint<NoContent, List<GroupBody>>(
        .get, "groups", "The consumer groups of the caller's tenants, or of a topic, with their lag", .account,
        query: [.groupTopic, .tenant, .environment] + .paging)
    package static let group = Endpoint<NoContent, GroupBody>(
        .get, "groups/{group}", "A consumer group: its members, its lag by partition, and the likely cause", .viewer,
        query: [.environment])
    package static let history = Endpoint<NoContent, List<LagSample>>(
        .get, "groups/{group}/history", "A group's lag in the last hours or day, as this portal has seen it", .viewer,
        query: [.lagPeriod, .environment])
    package static let reset = Endpoint<NewOffsets, MovedOffsets>(
        .post(retry: .atMostOnce), "groups/{group}/reset",
        "Move the offsets of a group that has no members, to replay or skip", .developer, query: [.environment])
    package static let moveToDeadLetters = Endpoint<DeadLetterMove, DeadLetterMove>(
        .post(retry: .atMostOnce), "groups/{group}/dead-letters",
        "Write a stopped group's next record to a dead-letter topic, and then skip it", .developer,
        query: [.environment])
    package static let delete = Endpoint<NoContent, NoContent>(
        .delete, "groups/{group}", "Delete a group that has no members, with its offsets", .developer,
        query: [.environment])
    package static let deadLetters = Endpoint<NoContent, List<DeadLetterView>>(
        .get, "topics/{topic}/dead-letters", "The records of a dead-letter topic with their reasons, newest first",
        .viewer, query: [.letterCursor, .environment])
    package static let resend = Endpoint<LettersToResend, ResentLetters>(
        .post(retry: .atMostOnce), "topics/{topic}/dead-letters/resend",
        "Send dead letters to their original topics, each only once", .developer, query: [.environment])
}

/// How far back a history of lag goes.
package enum LagPeriod: String, Choice { case hour, hours, day }

extension Parameter {
    package static let groupTopic = Parameter(
        name: "topic", meaning: "Only the groups that read this topic, each with its lag in this topic alone")
    package static let lagPeriod = Parameter(
        "period", LagPeriod.self,
        meaning: "An hour or three hours in steps of a minute, or a day in steps of 15; absent: an hour")
    package static let letterCursor = Parameter(
        name: "cursor", meaning: "`next` of the part before; absent: the newest letters")
}
