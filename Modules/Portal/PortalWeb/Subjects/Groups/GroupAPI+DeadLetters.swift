// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Tenancy

extension GroupAPI {
    @RouteList var deadLetterRoutes: [Route] {
        Route(GroupEndpoints.deadLetters) { call in
            let (letters, next) = try await service.groups.deadLetters(
                in: call.path("topic"), in: call.query(.environment), before: call.query(.letterCursor),
                for: call.account, from: call.host)
            return OK(List(items: letters.map(DeadLetterView.init), next: next))
        }
        .offered(on: GroupPath.deadLetters(in: ":topic"), by: "dead-letter list")
        Route(GroupEndpoints.resend, use: resend)
            .offered(on: GroupPath.deadLetters(in: ":topic"), by: "dead-letter resend")
        Route(GroupEndpoints.moveToDeadLetters) { call, move in
            OK(
                try await service.transfers.moveToDeadLetters(
                    group: call.path("group"), move, in: call.query(.environment), by: call.account, from: call.host))
        }
        .offered(on: GroupPath.deadLetter(of: ":group"), by: "dead-letter move")
    }

    private func resend(_ call: Call, _ body: LettersToResend) async throws -> OK<ResentLetters> {
        func reference(_ place: LetterPlace) -> LetterReference {
            .init(partition: place.partition, offset: place.offset)
        }
        let outcome = try await service.groups.resend(
            body.letters.map { LetterPlace(partition: $0.partition, offset: $0.offset) }, of: call.path("topic"),
            in: call.query(.environment), by: call.account)
        return OK(
            ResentLetters(
                sent: outcome.sent.map(reference), skipped: outcome.skipped.map(reference),
                failed: outcome.failed.map { .init(partition: $0.partition, offset: $0.offset, reason: $1) }))
    }
}

extension DeadLetterView {
    fileprivate init(_ seen: SeenLetter) {
        let (record, letter) = (seen.record, seen.record.deadLetter)
        self.init(
            partition: record.partition, offset: record.offset, timestamp: Moment(record.timestamp), key: record.key,
            value: record.value)
        (convention, originalTopic) = (letter?.convention.rawValue, letter?.topic)
        (originalPartition, originalOffset) = (letter?.partition, letter?.offset)
        (error, reason, consumer) = (letter?.error, letter?.reason, letter?.consumer)
        (resentAt, canBeSent) = (seen.resending.map { Moment($0.sentAt) }, seen.canBeSent)
    }
}
