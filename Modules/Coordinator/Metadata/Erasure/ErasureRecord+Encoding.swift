// SPDX-License-Identifier: Apache-2.0

internal import Primitives

extension ErasureRecord {
    func write(into fields: inout FieldWriter) {
        switch self {
        case .orderSet(let order): order.write(into: &fields)
        case .progressSet(let id, let progress):
            fields.text(1, id)
            progress.write(into: &fields)
        case .orderRemoved(let id): fields.text(1, id)
        }
    }
}

extension ErasureOrder {
    fileprivate func write(into fields: inout FieldWriter) {
        fields.text(1, id)
        fields.elements(2, scopes) { scope, fields in
            fields.id(1, high: scope.id.high, low: scope.id.low)
            fields.text(2, scope.name)
            fields.integersUnlessEmpty(3, scope.ends)
            fields.texts(4, scope.lettersOf)
            if let field = scope.subjectField { fields.text(5, field) }
            fields.flag(6, scope.isDerived == true)
            fields.flag(7, scope.knownEnds != nil)
            fields.integersUnlessEmpty(8, scope.knownEnds ?? [])
            if let source = scope.source {
                fields.id(9, high: source.id.high, low: source.id.low)
                fields.flag(10, source.sharesOffsets)
            }
            if let keys = scope.erasedKeys { fields.bytes(11, ErasedKey.bytes(of: keys).array) }
        }
        fields.text(3, subjectField)
        fields.integer(4, subjectCount)
        if let subjects { fields.bytes(5, SubjectHash.bytes(of: [subjects.key] + subjects.hashes).array) }
        fields.text(6, reference)
        fields.text(7, orderedBy)
        fields.integer(8, orderedAt.rawValue)
        if let origin {
            fields.text(9, origin.link)
            fields.text(10, origin.id)
        }
        fields.flag(11, subjects?.decodes == true)
        if let rootTime { fields.integer(12, rootTime.rawValue) }
        if let hashes = subjects?.digestHashes { fields.bytes(13, SubjectHash.bytes(of: hashes).array) }
        if let hashes = subjects?.lowercaseHashes { fields.bytes(14, SubjectHash.bytes(of: hashes).array) }
        if let stampSecrets { fields.bytes(15, SubjectHash.bytes(of: stampSecrets).array) }
    }

    init(reading fields: FieldReader) throws(DecodeError) {
        let scopes = try fields.elements(2) { fields throws(DecodeError) in
            var scope = ErasureScope(
                name: try fields.text(2), id: try fields.topicID(1), ends: try fields.integers(3),
                lettersOf: try fields.texts(4))
            scope.subjectField = try fields.optionalText(5)
            scope.isDerived = fields.has(6) ? true : nil
            if fields.has(7) { scope.knownEnds = try fields.integers(8) as [Offset] }
            if fields.has(9) { scope.source = .init(try fields.topicID(9), sharesOffsets: fields.has(10)) }
            if fields.has(11) { scope.erasedKeys = ErasedKey.list(in: SharedBytes(try fields.bytes(11))) }
            return scope
        }
        guard !scopes.isEmpty else { throw fields.invalid(2, 0) }
        self.init(
            id: try fields.text(1), scopes: scopes, subjectField: try fields.text(3),
            subjects: fields.has(5) ? try HashedSubjects(reading: fields) : nil)
        subjectCount = try fields.integer(4, default: nil)
        (reference, orderedBy) = (try fields.text(6), try fields.text(7))
        orderedAt = Timestamp(try fields.integer(8, default: nil))
        if fields.has(12) { rootTime = Timestamp(try fields.integer(12)) }
        stampSecrets = try fields.numbers(15)
        if fields.has(9) { origin = Origin(link: try fields.text(9), id: try fields.text(10)) }
    }
}

extension HashedSubjects {
    fileprivate init(reading fields: FieldReader) throws(DecodeError) {
        let bytes = try fields.bytes(5)
        guard let numbers = SubjectHash.numbers(in: SharedBytes(bytes)), let key = numbers.first else {
            throw fields.invalid(5, Int64(bytes.count))
        }
        let digestHashes = try fields.numbers(13)
        self.init(key: key, hashes: Array(numbers.dropFirst()), decodes: fields.has(11), digestHashes: digestHashes)
        lowercaseHashes = try fields.numbers(14)
    }
}

extension ErasureProgress {
    fileprivate func write(into fields: inout FieldWriter) {
        fields.text(2, stage.rawValue)
        fields.integer(3, round)
        fields.flag(4, hasFound)
        fields.elements(5, accounts) { account, fields in
            fields.integerUnlessZero(1, account.broker.rawValue)
            fields.partitions(2, account.replicas)
            fields.partitions(3, account.tiers)
            fields.flag(4, account.isSwept)
            if let obstacle = account.obstacle { fields.text(5, obstacle) }
        }
        fields.elements(6, places) { place, fields in
            fields.text(1, place.cluster)
            fields.text(2, place.kind.rawValue)
            fields.text(3, place.topic)
            fields.integerUnlessZero(4, place.broker.rawValue)
            fields.integerUnlessZero(5, place.erasedCount)
            fields.integerUnlessZero(6, place.scannedCount)
            if let count = place.unreadCount { fields.integer(7, count) }
        }
        fields.elements(7, copies) { LinkRecord.copySet($0).write(into: &$1) }
        fields.elements(8, confirmations) { confirmation, fields in
            fields.text(1, confirmation.cluster)
            fields.text(2, confirmation.link)
            fields.text(3, confirmation.id)
            fields.text(4, confirmation.certificateHash)
        }
        fields.texts(9, limits)
        if let finishedAt { fields.integer(10, finishedAt.rawValue) }
        if !certificate.isEmpty { fields.text(11, certificate) }
        fields.elements(12, findings) { finding, fields in
            fields.text(1, finding.cluster)
            fields.text(2, finding.topic)
            fields.bytes(3, finding.subjects.bitmap)
        }
        fields.flag(13, hasDecodedMatch)
        fields.flag(14, hasDecoded)
        if let deletedVersionCount { fields.integer(15, deletedVersionCount) }
        fields.elements(16, gaps) { gap, fields in
            fields.text(1, gap.kind.rawValue)
            fields.text(2, gap.name)
            fields.text(3, gap.problem)
            fields.text(4, gap.remedy)
        }
        fields.flag(17, isJudged)
    }

    init(reading fields: FieldReader) throws(DecodeError) {
        self.init()
        (stage, round, hasFound) = (try fields.word(2), try fields.integer(3, default: nil), fields.has(4))
        accounts = try fields.elements(5) { fields throws(DecodeError) in
            var account = Account(of: NodeID(try fields.integer(1)))
            (account.replicas, account.tiers) = (try fields.partitions(2), try fields.partitions(3))
            (account.isSwept, account.obstacle) = (fields.has(4), try fields.optionalText(5))
            return account
        }
        places = try fields.elements(6) { fields throws(DecodeError) in
            var place = ErasedPlace(
                try fields.word(2), of: try fields.text(3), on: NodeID(try fields.integer(4)), in: try fields.text(1))
            (place.erasedCount, place.scannedCount) = (try fields.integer(5), try fields.integer(6))
            if fields.has(7) { place.unreadCount = try fields.integer(7) as Int64 }
            return place
        }
        copies = try fields.elements(7, TopicCopy.init(reading:))
        confirmations = try fields.elements(8) { fields throws(DecodeError) in
            Confirmation(
                cluster: try fields.text(1), link: try fields.text(2), id: try fields.text(3),
                certificateHash: try fields.text(4))
        }
        limits = try fields.texts(9)
        if fields.has(10) { finishedAt = Timestamp(try fields.integer(10)) }
        certificate = try fields.optionalText(11) ?? ""
        findings = try fields.elements(12) { fields throws(DecodeError) in
            ErasureFinding(SubjectSet(bitmap: try fields.bytes(3)), in: try fields.text(2), of: try fields.text(1))
        }
        (hasDecodedMatch, hasDecoded, isJudged) = (fields.has(13), fields.has(14), fields.has(17))
        if fields.has(15) { deletedVersionCount = try fields.integer(15) as Int64 }
        gaps = try fields.elements(16) { fields throws(DecodeError) in
            ErasureGap(try fields.word(1), try fields.text(2), try fields.text(3), remedy: try fields.text(4))
        }
    }
}

extension FieldWriter {
    /// An element for each topic, with its id and the indexes, both ascending.
    fileprivate mutating func partitions(_ number: UInt32, _ ids: Set<PartitionID>) {
        elements(number, Dictionary(grouping: ids, by: \.topic).sorted { $0.key < $1.key }) { topic, fields in
            fields.id(1, high: topic.key.high, low: topic.key.low)
            fields.integers(2, topic.value.map(\.index).sorted())
        }
    }
}

extension FieldReader {
    fileprivate func numbers(_ number: UInt32) throws(DecodeError) -> [UInt128]? {
        has(number) ? SubjectHash.numbers(in: SharedBytes(try bytes(number))) : nil
    }

    fileprivate func partitions(_ number: UInt32) throws(DecodeError) -> Set<PartitionID> {
        let topics = try elements(number) { fields throws(DecodeError) -> [PartitionID] in
            let (topic, indexes): (TopicID, [PartitionIndex]) = (try fields.topicID(1), try fields.integers(2))
            return indexes.map { PartitionID(topic: topic, index: $0) }
        }
        return Set(topics.joined())
    }
}
