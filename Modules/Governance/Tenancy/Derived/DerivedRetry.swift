// SPDX-License-Identifier: Apache-2.0

internal import Primitives

/// Records of one input partition that have become dead letters, and that their query is to process again.
///
/// A worker reads them from the input, so that present masks and erasures apply. It deletes the row afterwards.
public struct DerivedRetry: Row, Hashable {
    public static let kind = "derived-retry"

    /// Those of the `DerivedTopic`.
    var environment, topic: String
    /// The revision and the time of the request, which order a partition's retries and tell them apart.
    var revision: Int
    var requestedAt: Timestamp
    public var partition: Int32
    /// Ascending.
    public var offsets: [Int64]

    public var id: String { "\(environment)/\(topic)/\(partition)/\(name)" }
    public var name: String { "\(revision).\(requestedAt.rawValue)" }
}

extension DerivedTopics {
    /// Oldest first.
    public func retries(of derived: DerivedTopic) throws -> [DerivedRetry] {
        try all(DerivedRetry.self, where: "topic", is: derived.topic).filter { $0.environment == derived.environment }
            .sorted { $0.revision < $1.revision }
    }

    /// The query that retries the dead letters of a topic; nil if they are not those of a query.
    ///
    /// - Throws: `TenancyRefusal` if they are, and it cannot retry them. They never return to the shared input.
    package func retrier(ofLettersIn letters: OwnedTopic) throws -> DerivedTopic? {
        guard letters.name.hasSuffix(DerivedTopic.deadLetterSuffix) else { return nil }
        let output = String(letters.name.dropLast(DerivedTopic.deadLetterSuffix.count))
        guard let derived = try find(DerivedTopic.self, DerivedTopic.id(letters.environment, output)) else {
            guard try rows.derivedLineage.lineage(of: output, in: letters.environment) != nil else { return nil }
            throw TenancyRefusal.conflict(
                .wrongState, "only the query of '\(output)' could retry it, and that was deleted")
        }
        guard derived.definition.aggregate == nil else {
            throw TenancyRefusal.conflict(
                .wrongState,
                "the query is an aggregate, which would count a record again for each retry. To count the dead "
                    + "letters' records, replay '\(output)'")
        }
        let input = try topic(derived.definition.input.topic, withID: nil, in: derived.environment)
        guard input?.settings["cleanup.policy"]?.contains("compact") != true else {
            throw TenancyRefusal.conflict(
                .wrongState,
                "the query's input is compacted, so a retry could overwrite a later value of the key. "
                    + "Replay '\(output)' from the time of its first dead letter")
        }
        return derived
    }
}

extension DerivedTopics<Draft> {
    private static var retryCountMax: Int { 1_000 }

    /// - Parameter offsets: By input partition.
    package mutating func retry(_ offsets: [Int32: Set<Int64>], in seen: DerivedTopic, by account: Account) throws {
        var derived = try named(seen.name, of: seen.tenant, in: seen.environment, for: account, as: .developer)
        guard !offsets.isEmpty else { return }
        guard try retries(of: derived).count + offsets.count <= Self.retryCountMax else {
            throw TenancyRefusal.conflict(
                .limitReached, "the query of '\(derived.topic)' has yet to retry earlier letters: let it run first")
        }
        // Workers take up a new revision at once, and then wait for what the lookups have gained.
        derived.revision += 1
        put(derived)
        for (partition, own) in offsets {
            put(
                DerivedRetry(
                    environment: derived.environment, topic: derived.topic, revision: derived.revision,
                    requestedAt: now, partition: partition, offsets: own.sorted()))
        }
    }
}
