// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import MyelinClient
internal import Primitives
internal import RecordBatch
package import Tenancy
internal import WireProtocol

/// Where a dead letter is in its topic.
package struct LetterPlace: Hashable, Sendable {
    package var partition: Int32
    package var offset: Int64

    package init(partition: Int32, offset: Int64) { (self.partition, self.offset) = (partition, offset) }

    /// - Parameter text: `partition:offset`.
    package init(_ text: Substring) throws {
        let parts = text.split(separator: ":")
        guard parts.count == 2, let partition = Int32(parts[0]), let offset = Int64(parts[1]), offset >= 0 else {
            throw TenancyRefusal.invalid(field: "letters", "has to list places as partition:offset", validValue: "0:17")
        }
        self.init(partition: partition, offset: offset)
    }
}

/// What became of a request to send dead letters again.
package struct ResendOutcome: Sendable {
    package var sent: [LetterPlace] = []
    /// Those that an earlier request has sent, or is sending.
    package var skipped: [LetterPlace] = []
    package var failed: [(place: LetterPlace, reason: String)] = []
}

extension GroupService {
    /// Writes dead letters to their original topics, each at most once. If the account may not send one, none is sent.
    /// The letters of a derived topic go to its query instead.
    package func resend(
        _ places: [LetterPlace], of name: String, in environment: String? = nil, by account: Account
    ) async throws -> ResendOutcome {
        try await resend(places, of: name, in: environment, edited: nil, by: account)
    }

    /// - Parameter edited: What is sent in place of the one letter.
    func resend(_ places: [LetterPlace], of name: String, in environment: String?, edited: Record?, by account: Account)
        async throws -> ResendOutcome
    {
        let topic = try await recordService.currentEntry(of: name, in: environment, for: account).topic
        try await store.read { _ = try $0.topics.ownedTopic(name, in: topic.environment, for: account, as: .developer) }
        let environment = try self.environment(environment)
        let letters = try await letters(at: places, of: name, in: environment)
        if let derived = try await store.read({ try $0.derived.retrier(ofLettersIn: topic) }) {
            guard edited == nil else {
                throw TenancyRefusal.conflict(
                    .wrongState, "a query reads the record of its dead letter again, so edit the query or that record")
            }
            return try await retry(letters, of: topic, in: derived, by: account)
        }
        let origins = Set(letters.map(\.letter.topic)).sorted()
        // The rights must be for the topics that are written, not for earlier ones of their names.
        try await provisioner.refresh(origins, in: environment)
        var targets: [String: ResendTarget] = [:]
        for origin in origins {
            if let refusal = try await refusal(toResendFrom: topic, to: origin, for: account) { throw refusal }
            let live = try await environment.topics.describe(origin, readers: false)
            let row = try await store.read { try $0.find(OwnedTopic.self, OwnedTopic.id(topic.environment, origin)) }
            targets[origin] = ResendTarget(
                partitionCount: live.partitionCount, isCompacted: live.isCompacted, topic: row)
        }
        try await requireNoErasure(of: letters, in: name, of: environment)
        let logs = try await environment.groups.logs(of: name)
        let isReserved = try await store.change { draft in
            try letters.map { try draft.groups.beginResending($0.record.resendingID(in: topic), by: account) }
        }
        let reserved = zip(letters, isReserved).filter(\.1).map(\.0)
        let errors = await environment.groups.send(
            reserved.map {
                $0.letter.original(in: $0.record, edited: edited, for: targets[$0.letter.topic] ?? ResendTarget())
            })
        try await store.change { draft in
            for (each, error) in zip(reserved, errors) where error?.provesNothingStored ?? true {
                try draft.groups.endResending(each.record.resendingID(in: topic), isStored: error == nil)
            }
        }
        // The records are sent by now, so a failure to look must not fail the request.
        let returned = (try? await environment.groups.resentMarks(in: name, after: logs)) ?? []
        var outcome = ResendOutcome(skipped: zip(letters, isReserved).filter { !$0.1 }.map(\.0.record.place))
        for (each, error) in zip(reserved, errors) {
            if let error {
                outcome.failed.append((each.record.place, error.withoutRecords))
            } else if returned.contains(each.record.resentMark) {
                outcome.failed.append((each.record.place, "it failed again, and came back as a new dead letter"))
            } else {
                outcome.sent.append(each.record.place)
            }
        }
        return outcome
    }

    /// Why the account may not send dead letters of `source` to the topic `name`; nil if it may.
    func refusal(toResendFrom source: OwnedTopic, to name: String, for account: Account) async throws -> TenancyRefusal?
    {
        guard name != source.name else {
            return .conflict(.wrongState, "the letter names its own topic as the original one")
        }
        do {
            let (retrier, origin) = try await store.read { rows in
                _ = try rows.topics.ownedTopic(source.name, in: source.environment, for: account, as: .developer)
                let origin = try rows.find(OwnedTopic.self, OwnedTopic.id(source.environment, name))
                return (try rows.derived.retrier(ofLettersIn: source), origin)
            }
            // A query's retry writes nothing to the original topic.
            guard retrier == nil else { return nil }
            guard let origin else { return .conflict(.wrongState, "its original topic '\(name)' does not exist") }
            try await recordService.requireSender(to: origin, account)
            return nil
        } catch let refusal as TenancyRefusal {
            return refusal
        }
    }

    /// Refuses letters that could be about a person who was erased from their original topic since they were written.
    private func requireNoErasure(
        of letters: [(record: ConsumerRecord, letter: DeadLetter)], in name: String, of environment: ClusterEnvironment
    ) async throws {
        let origins = Set(letters.map(\.letter.topic)).sorted()
        let areUnmarked = letters.contains { ![.myelin, .share].contains($0.letter.convention) }
        let orders = try await environment.admin.erasures(sparingLettersOf: origins, in: name, areUnmarked: areUnmarked)
        for order in orders {
            guard
                let (record, letter) = letters.first(where: {
                    order.topics.contains($0.letter.topic) && $0.record.timestamp <= order.orderedAt
                })
            else { continue }
            let (shortfall, remedy) = Self.shortfall(of: order, in: name)
            throw TenancyRefusal.conflict(
                .protected,
                "letter \(record.place.partition):\(record.place.offset) is older than erasure \(order.id) of "
                    + "'\(letter.topic)', which \(shortfall), so it could bring an erased person back. \(remedy)")
        }
    }

    private static func shortfall(of order: Admin.ErasureDescription, in name: String) -> (String, remedy: String) {
        guard order.topics.contains(name) else {
            return (
                "has not reached '\(name)'",
                "Run 'myelin erase repeat \(order.id)', or erase the people with a privacy request"
            )
        }
        guard order.stage != .erasing, order.stage != .scanning else {
            return ("is still reading '\(name)'", "Try again when it has finished")
        }
        return (
            "could not read all letters in '\(name)'",
            "Its certificate says why. Register the missing schemas or trim those letters, and repeat the erasure"
        )
    }

    /// The letters at `places`, each once and in the order of their offsets.
    private func letters(
        at places: [LetterPlace], of topic: String, in environment: ClusterEnvironment
    ) async throws -> [(record: ConsumerRecord, letter: DeadLetter)] {
        guard (1...Self.letterCountMax).contains(places.count) else {
            throw TenancyRefusal.invalid(
                field: "letters", "has to name 1 to \(Self.letterCountMax) letters", validValue: "")
        }
        let logs = try await environment.groups.logs(of: topic)
        let sorted = Set(places).sorted { ($0.partition, $0.offset) < ($1.partition, $1.offset) }
        var runs: [(partition: Int32, offsets: Range<Offset>)] = []
        for place in sorted where place.offset >= 0 && logs[place.partition]?.contains(Offset(place.offset)) == true {
            var start = Offset(place.offset)
            if let run = runs.last, run.partition == place.partition, run.offsets.upperBound == start {
                start = runs.removeLast().offsets.lowerBound
            }
            runs.append((place.partition, start..<Offset(place.offset + 1)))
        }
        let records = try await environment.groups.records(of: topic, in: runs)
        let found = Set(records.map(\.place))
        if let missing = sorted.first(where: { !found.contains($0) }) {
            throw TenancyRefusal.invalid(
                field: "letters", "names \(missing.partition):\(missing.offset), where the topic has no record",
                validValue: "")
        }
        return try records.compactMap { record in
            let letter = DeadLetter(record.record)
            if let obstacle = letter.obstacleToResending(hasValue: record.value != nil) { throw obstacle }
            return letter.map { (record, $0) }
        }
    }
}

extension DeadLetter? {
    /// Why nobody can send a record of a dead-letter topic again.
    func obstacleToResending(hasValue: Bool) -> TenancyRefusal? {
        guard let self else { return .conflict(.wrongState, "no header names its original topic") }
        // Brokers copy key and value only if the share group asks for it. An empty record would delete a key.
        return self.convention == .share && !hasValue
            ? .conflict(.wrongState, "the letter has no copy of the record") : nil
    }
}

extension ConsumerRecord {
    var place: LetterPlace { LetterPlace(partition: partition.partition.rawValue, offset: offset.rawValue) }

    func resendingID(in topic: OwnedTopic) -> String {
        Resending.id(topic, partition: place.partition, offset: place.offset)
    }
}

extension ClientError {
    /// The cause in words that quote no record, since a broker's message about an invalid record can.
    fileprivate var withoutRecords: String {
        guard provesNothingStored else {
            return "the cluster did not confirm it, so it may or may not have been stored"
        }
        guard case .refused(let code) = reason else { return message }
        return code == "INVALID_RECORD"
            ? "the original topic refuses it as invalid" : "the cluster refuses it with \(code)"
    }
}
