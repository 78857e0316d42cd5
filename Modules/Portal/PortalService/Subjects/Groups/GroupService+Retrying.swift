// SPDX-License-Identifier: Apache-2.0

internal import MyelinClient
internal import Primitives
internal import Tenancy

extension GroupService {
    /// Has a query process the records of its dead letters again, each at most once. No other reader notices it.
    func retry(
        _ letters: [(record: ConsumerRecord, letter: DeadLetter)], of topic: OwnedTopic, in derived: DerivedTopic,
        by account: Account
    ) async throws -> ResendOutcome {
        let input = derived.definition.input.topic
        let logs = try await environment(derived.environment).groups.logs(of: input)
        return try await store.change { draft in
            var outcome = ResendOutcome()
            var offsets: [Int32: Set<Int64>] = [:]
            for (record, letter) in letters {
                let id = record.resendingID(in: topic)
                guard letter.topic == input, let partition = letter.partition, let offset = letter.offset,
                    letter.error != "WithheldRecords"
                else {
                    outcome.failed.append(
                        (record.place, "it does not stand for one record of '\(input)': replay the query"))
                    continue
                }
                if let log = logs[partition], !log.contains(Offset(offset)) {
                    outcome.failed.append((record.place, "'\(input)' no longer has its record"))
                } else if try draft.groups.beginResending(id, by: account) {
                    try draft.groups.endResending(id, isStored: true)
                    offsets[partition, default: []].insert(offset)
                    outcome.sent.append(record.place)
                } else {
                    outcome.skipped.append(record.place)
                }
            }
            try draft.derived.retry(offsets, in: derived, by: account)
            return outcome
        }
    }
}
