// SPDX-License-Identifier: Apache-2.0

internal import Primitives

extension TierState {
    /// Fields 3 to 10 of a folder's record.
    func write(into fields: inout FieldWriter) {
        switch self {
        case .live(let topic): fields.id(3, high: topic.high, low: topic.low)
        case .retired(let retirement):
            fields.integer(4, retirement.time.rawValue)
            fields.integerUnlessZero(5, retirement.leaderEpoch.rawValue)
            guard let remains = retirement.remains else { return }
            fields.text(6, remains.name)
            fields.integer(7, remains.partitionCount)
            fields.integer(8, remains.replicationFactor)
            fields.elements(9, remains.configs.sorted { $0.key < $1.key }) { config, fields in
                fields.text(1, config.key)
                fields.text(2, config.value)
            }
            fields.id(10, high: remains.id.high, low: remains.id.low)
        }
    }

    init(reading fields: FieldReader) throws(DecodeError) {
        guard !fields.has(3) else {
            self = .live(try fields.topicID(3))
            return
        }
        self = .retired(
            TierRetirement(
                time: Timestamp(try fields.integer(4, default: nil)), leaderEpoch: LeaderEpoch(try fields.integer(5)),
                remains: fields.has(6) ? try TopicRemains(reading: fields) : nil))
    }
}

extension TopicRemains {
    fileprivate init(reading fields: FieldReader) throws(DecodeError) {
        let configs = try fields.elements(9) { fields throws(DecodeError) in (try fields.text(1), try fields.text(2)) }
        self.init(
            name: try fields.text(6), id: try fields.topicID(10), partitionCount: try fields.integer(7, default: nil),
            replicationFactor: try fields.integer(8, default: nil), configs: Dictionary(configs) { $1 })
    }
}

extension TierPointer {
    /// Fields 3 to 13 of a commit's record.
    func write(into fields: inout FieldWriter) {
        fields.integerUnlessZero(3, epoch.rawValue)
        fields.integer(4, sequence)
        fields.integer(5, manifestByteCount)
        fields.integerUnlessZero(6, start.rawValue)
        fields.integerUnlessZero(7, end.rawValue)
        fields.integerUnlessZero(8, lastEpoch.rawValue)
        fields.integerUnlessZero(9, byteCount)
        if newestTime != .none { fields.integer(10, newestTime.rawValue) }
        fields.flag(11, isAdopted)
        if let manifestNonce { fields.integer(12, Int64(bitPattern: manifestNonce)) }
        if let manifestChecksum { fields.integer(13, Int32(bitPattern: manifestChecksum)) }
    }

    init(reading fields: FieldReader) throws(DecodeError) {
        self.init(
            epoch: LeaderEpoch(try fields.integer(3)), sequence: try fields.integer(4, default: nil),
            manifestByteCount: try fields.integer(5, default: nil), start: Offset(try fields.integer(6)),
            end: Offset(try fields.integer(7)), lastEpoch: LeaderEpoch(try fields.integer(8)),
            byteCount: try fields.integer(9),
            newestTime: Timestamp(try fields.integer(10, default: Timestamp.none.rawValue)), isAdopted: fields.has(11))
        if fields.has(12) { manifestNonce = UInt64(bitPattern: try fields.integer(12)) }
        if fields.has(13) { manifestChecksum = UInt32(bitPattern: try fields.integer(13)) }
    }
}
