// SPDX-License-Identifier: Apache-2.0

public import Primitives

extension UsageReport {
    /// Uses the lowest version that has the facts: 2 adds the bytes in the object store, and 3 the transfers.
    public func encoded() -> SharedBytes {
        let hasTier = topics.contains { $0.writes.contains { $0.tieredByteCount > 0 } }
        let version: UInt8 = !transfers.isEmpty ? 3 : hasTier ? 2 : 1
        var writer = ByteWriter()
        writer.writeUInt8(version)
        writer.writeCount(broker.rawValue)
        writer.writeInteger(run)
        writer.writeCount(sequence)
        writer.writeCount(time.rawValue)
        writer.writeList(topics) { writer, facts in
            writer.writeText(facts.topic.name)
            writer.writeInteger(facts.topic.generation)
            writer.writeList(facts.writes) { $0.write($1, hasTier: version >= 2) }
            writer.writeList(facts.reads) { $0.write($1) }
            writer.writeList(facts.commits) { writer, commit in
                writer.writeText(commit.group)
                writer.writeText(commit.principal)
            }
        }
        if version >= 3 { writer.writeList(transfers) { $0.write($1) } }
        return writer.shared
    }

    /// Tells from the version alone, which is much cheaper than decoding.
    public static func hasTransfers(encodedAs bytes: SharedBytes) -> Bool {
        var reader = ByteReader(bytes)
        guard let version = try? reader.readUInt8() else { return false }
        return version >= 3
    }

    public init(decoding bytes: SharedBytes) throws(DecodeError) {
        var reader = ByteReader(bytes)
        let version = try reader.readUInt8()
        guard (1...3).contains(version) else { throw DecodeError(.invalidValue(Int64(version)), at: 0) }
        let hasTier = version >= 2
        broker = NodeID(try reader.readCount())
        run = try reader.readInteger()
        sequence = try reader.readCount()
        time = Timestamp(try reader.readCount())
        topics = try reader.readList { reader throws(DecodeError) in
            TopicFacts(
                MeteredTopic(name: try reader.readText(), generation: try reader.readInteger()),
                writes: try reader.readList { reader throws(DecodeError) in try reader.readWriteFact(hasTier: hasTier)
                },
                reads: try reader.readList { reader throws(DecodeError) in try reader.readReadFact() },
                commits: try reader.readList { reader throws(DecodeError) in
                    CommitFact(group: try reader.readText(), principal: try reader.readText())
                })
        }
        if version >= 3 {
            transfers = try reader.readList { reader throws(DecodeError) in try reader.readTransferFact() }
        }
        try reader.finish()
    }
}

extension ByteWriter {
    fileprivate mutating func write(_ fact: WriteFact, hasTier: Bool) {
        writeUInt8(fact.kind.rawValue)
        writeCount(fact.partition.rawValue)
        writeCount(fact.leaderEpoch.rawValue)
        write(fact.offsets)
        writeList(fact.shares) { writer, share in
            writer.writeText(share.principal)
            writer.write(share.traffic)
        }
        writeCount(fact.followers.count)
        writeCount(fact.followers.crossRackCount)
        writeCount(fact.storedByteHours)
        writeCount(fact.partitionSeconds)
        if hasTier { writeCount(fact.tieredByteCount) }
    }

    fileprivate mutating func write(_ fact: ReadFact) {
        writeCount(fact.partition.rawValue)
        writeText(fact.principal)
        write(fact.traffic)
        writeCount(fact.crossRackByteCount)
        write(fact.offsets)
    }

    fileprivate mutating func write(_ fact: TransferFact) {
        writeText(fact.topic.name)
        writeInteger(fact.topic.generation)
        writeText(fact.principal)
        for value in fact.transfers.values { writeCount(value) }
    }
}

extension ByteReader {
    fileprivate mutating func readWriteFact(hasTier: Bool) throws(DecodeError) -> WriteFact {
        let code = try readUInt8()
        guard let kind = WriteFact.Kind(rawValue: code) else {
            throw DecodeError(.invalidValue(Int64(code)), at: position - 1)
        }
        var fact = WriteFact(
            kind, partition: PartitionIndex(try readCount()), leaderEpoch: LeaderEpoch(try readCount()),
            offsets: try readRange(),
            shares: try readList { reader throws(DecodeError) in
                WriteFact.Share(try reader.readText(), try reader.readTraffic())
            })
        fact.followers = Followers(count: try readCount(), crossRackCount: try readCount())
        fact.storedByteHours = try readCount()
        fact.partitionSeconds = try readCount()
        if hasTier { fact.tieredByteCount = try readCount() }
        return fact
    }

    fileprivate mutating func readReadFact() throws(DecodeError) -> ReadFact {
        var fact = ReadFact(partition: PartitionIndex(try readCount()), principal: try readText())
        fact.traffic = try readTraffic()
        fact.crossRackByteCount = try readCount()
        fact.offsets = try readOffsetSet()
        return fact
    }

    fileprivate mutating func readTransferFact() throws(DecodeError) -> TransferFact {
        let topic = MeteredTopic(name: try readText(), generation: try readInteger())
        let principal = try readText()
        var values: [Int64] = []
        for _ in 0..<Transfers.valueCount { values.append(try readCount()) }
        return TransferFact(topic, principal: principal, Transfers { values[$0] })
    }
}
