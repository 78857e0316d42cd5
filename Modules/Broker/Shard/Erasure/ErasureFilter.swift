// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
package import Metadata
package import Primitives
internal import RecordPrivacy
internal import Settings
package import StorageEngine

/// Withholds from readers the records that running orders remove.
///
/// So no replica serves an erased record: not one that waits for its pass, not one that returns after the others have
/// erased, and not one that has just copied the record from a peer.
struct ErasureFilter {
    /// The most bytes in one filtered read, because the shard decompresses them. A larger batch is read alone.
    static let byteCountMax = 256 << 10

    private var topicsByOrder: [String: [TopicID]] = [:]
    private var erasedKeys: [[ErasedKey]?] = []
    private var rules: [TopicID: [(scope: ErasureScope, cutoff: Timestamp, rule: ErasureRule)]] = [:]
    /// Present while there are rules.
    private var codecs: CompactionCodecs?

    var isEmpty: Bool { codecs == nil }

    /// - Returns: The topics of the orders that are no longer applied. Nothing cached of them may be served any more.
    mutating func follow(_ image: MetadataImage, _ registry: SchemaRegistrySlot) -> Set<TopicID> {
        guard image.hasOpenErasures || !isEmpty else { return [] }
        let orders = image.openErasures().filter { $0.progress.stage == .running }.map(\.order)
        let current = Dictionary(uniqueKeysWithValues: orders.map { ($0.id, $0.scopes.map(\.id)) })
        let keys = orders.flatMap { $0.scopes.map(\.erasedKeys) }
        guard current != topicsByOrder || keys != erasedKeys else { return [] }
        let erased = Set(topicsByOrder.filter { current[$0.key] == nil }.flatMap(\.value))
        (topicsByOrder, erasedKeys, rules) = (current, keys, [:])
        for order in orders {
            for scope in order.scopes {
                // A fetch cannot wait for a schema that may never come. The pass has the last word.
                guard let rule = order.rule(for: scope, in: image, registry, isCurrent: true) else { continue }
                rules[scope.id, default: []].append((scope, order.cutoff, rule))
            }
        }
        codecs = orders.isEmpty ? nil : codecs ?? CompactionCodecs()
        return erased
    }

    func checkInvariants(against image: MetadataImage) {
        guard image.hasOpenErasures || !isEmpty else { return }
        let running = image.openErasures().filter { $0.progress.stage == .running }.map(\.order.id).sorted()
        let applied = topicsByOrder.keys.sorted()
        precondition(applied == running, "reads are filtered for the orders \(applied), while \(running) run")
        precondition(isEmpty == running.isEmpty, "the filter's codecs do not fit the running orders \(running)")
    }

    /// Turns what a read from `offset` has found into what the reader may get; nil if no order reaches that far.
    func filter(of id: PartitionID, from offset: Offset) -> ((PartitionRead) -> Result<PartitionRead, ReadFailure>)? {
        let reaching = (rules[id.topic] ?? []).map { $0.rule.limited(to: id.index, of: $0.scope, cutoff: $0.cutoff) }
            .filter { offset < $0.end }
        guard let codecs, !reaching.isEmpty else { return nil }
        return { read in
            guard case .bytes(var bytes) = read.records else { return .success(read) }
            do throws(CompactionFault) {
                for rule in reaching { bytes = try rule.erase(from: bytes, with: codecs) }
            } catch .schemasUnavailable {
                // Every client retries this code.
                return .failure(.offsetNotAvailable)
            } catch {
                // Records that cannot be parsed may be a subject's.
                return .failure(.log(.disk(DiskFault(.read, target: "\(id)", errno: 5))))
            }
            var read = read
            read.records = .bytes(bytes)
            return .success(read)
        }
    }
}

extension ErasureOrder {
    /// The rule for one of the order's topics, without an end; nil once the order has lost its subjects.
    ///
    /// - Parameter isCurrent: Whether a schema that the registry lacks may be taken for unknown, and not for late.
    package func rule(
        for scope: ErasureScope, in image: MetadataImage, _ registry: SchemaRegistrySlot, isCurrent: Bool
    ) -> ErasureRule? {
        guard let subjects else { return nil }
        let header: String? = if case .header(let name) = ErasureSubject.read(subjectField) { name } else { nil }
        let fields = subjectFields(of: scope)
        // An order that compares raw bytes knows only its own field.
        let isRead = subjects.decodes || fields.contains(subjectField)
        let index = isRead ? subjects.index : SubjectIndex(key: subjects.key, hashes: [])
        var rule = ErasureRule(header: header, subjects: index, lettersOf: scope.lettersOf)
        guard subjects.decodes else { return rule }
        rule.decoder = RecordSubjects(
            fields.compactMap(ErasureSubject.read), in: SchemaScope(scope.name, in: image), registry,
            stamps: SubjectStamps(secrets: index.hasDigests ? stampSecrets ?? [] : []),
            isCurrent: isCurrent)
        return rule
    }
}

extension ErasureRule {
    /// The rule for the records of one partition that an order covers.
    package func limited(to index: PartitionIndex, of scope: ErasureScope, cutoff: Timestamp) -> ErasureRule {
        var rule = self
        rule.end = scope.end(of: index)
        rule.keys.erased = scope.erasedKeys?.offsets(in: index) ?? [:]
        if case let known = scope.knownEnd(of: index), known < rule.end { rule.cutoff = (known, cutoff) }
        return rule
    }
}
