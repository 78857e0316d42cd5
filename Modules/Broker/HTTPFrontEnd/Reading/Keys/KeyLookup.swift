// SPDX-License-Identifier: Apache-2.0

internal import HTTPRouting
internal import KafkaFrontEnd
internal import KafkaProtocol
internal import Metadata
internal import MyelinClient
internal import Primitives
internal import RecordBatch
internal import RecordText
internal import SchemaRegistry
internal import Settings
internal import Shard
internal import Text
internal import Transport

/// Answers a request for the latest value of a key.
///
/// It asks the leaders where their logs end, waits until the index has come so far, and fetches the record as the
/// caller. So the answer has every record that was committed before the request, whatever has become of the index.
struct KeyLookup {
    /// The headers that tell which record the value is from.
    static let headerNames = ["myelin-partition", "myelin-offset", "myelin-timestamp"]

    /// A smaller value leaves with the head of its answer, and the limit of connections bounds the sum of those.
    private static let smallByteCountMax = 64 << 10

    let gate: ReaderGate
    let leaders: Leaders
    let indexes: KeyIndexes
    let decoders: RecordDecoders
    /// Holds the fetched batch, and then the value until the caller has taken it.
    let share: MemoryBudget.Share

    func answer(for key: RequestedKey) async throws -> HTTPAnswer {
        var response = try await response(for: key)
        guard response.body.count > Self.smallByteCountMax else { return HTTPAnswer(response) }
        guard share.grow(to: response.body.count) else { throw TopicReader.noMemory }
        let body = exchange(&response.body, with: [])
        return HTTPAnswer(response) { [share] write in
            defer { withExtendedLifetime(share) {} }
            try await EventStream.send(body, by: write)
        }
    }

    private func response(for key: RequestedKey) async throws -> HTTPResponse {
        try await gate.admit(retrying: leaders) { admission, deadline in
            guard admission.view.terms.settings.compacts else {
                throw ReaderRefusal(409, "\(gate.topic) is not compacted. Use SQL.")
            }
            let (record, partition) = try await latestRecord(of: key, admission, until: deadline)
            let start = ContinuousClock.now
            defer { admission.quota?.charge(.now - start, at: leaders.loop.now) }
            var response = try await value(of: record, admission)
            let numbers = [Int64(partition), record.offset.rawValue, record.timestamp.rawValue]
            for (name, number) in zip(Self.headerNames, numbers) { response.headers[name] = String(number) }
            return response
        }
    }

    // MARK: Finding

    private func latestRecord(
        of key: RequestedKey, _ admission: ReaderAdmission, until deadline: Instant
    ) async throws -> (Record, partition: Int) {
        var left: Int64 { max(1, deadline.milliseconds(since: leaders.loop.now)) }
        let index = indexes.index(of: admission.view, leaders)
        var gone: KeyTable.Entry?
        while leaders.loop.now < deadline {
            let ends = try await leaders.offsets(
                at: .latest, in: admission.view.topic, as: Leaders.broker, withinMilliseconds: left)
            try await index.reach(ends, withinMilliseconds: left)
            let finding = try index.find(key)
            guard let (name, entry) = finding.match, !entry.isTombstone, entry != gone else {
                throw try await absence(of: key, finding, in: index, admission, withinMilliseconds: left)
            }
            // Compaction has removed the record if a later one has just come. Otherwise it has expired or was erased.
            guard let record = try await fetch(entry, admission, withinMilliseconds: left) else {
                gone = entry
                continue
            }
            if record.value != nil, try await self.name(of: record, admission.view)?.bytes == name.bytes {
                return (record, entry.partition)
            }
            guard !admission.isMasked else { throw hiddenKeys }
            // Two keys have one hash, or the record is not the one that the index has read.
            index.stop(KeyIndex.outdated)
            break
        }
        throw KeyIndex.outdated
    }

    private var hiddenKeys: ReaderRefusal {
        ReaderRefusal(
            403, "Your grant masks the keys of \(gate.topic). This one is hidden or missing, or its record is withheld."
        )
    }

    private static let loading = ReaderRefusal(
        503, "The aggregate has not written all its first totals yet, as \(TopicSetting.isAggregateLoading.name) says.")

    /// A masked reader must not learn whether a key that it may not see exists, neither by the status nor by the time.
    private func absence(
        of key: RequestedKey, _ finding: KeyIndex.Finding, in index: KeyIndex, _ admission: ReaderAdmission,
        withinMilliseconds milliseconds: Int64
    ) async throws -> ReaderRefusal {
        let mayHaveFields = finding.forms.contains { if case .fields = $0 { true } else { $0 == .binary } }
        guard !admission.isMasked || admission.seesBareKeys && !mayHaveFields else {
            if let decoy = index.decoy(for: key),
                let record = try await fetch(decoy, admission, withinMilliseconds: milliseconds)
            {
                _ = try await name(of: record, admission.view)
            }
            return hiddenKeys
        }
        if finding.match == nil, let similar = finding.similar {
            let spelling = String(decoding: similar.bytes.array, as: UTF8.self)
            return ReaderRefusal(400, "The topic has keys of several forms. Did you mean \(spelling)?")
        }
        let doubt = finding.match == nil ? key.doubt(among: finding.forms, format: admission.view.terms.keyFormat) : nil
        guard !admission.view.terms.isMirror else {
            return doubt ?? ReaderRefusal(409, "The topic is a mirror, and has no value for this key. Ask its source.")
        }
        guard !admission.view.terms.isLoading else { return doubt ?? Self.loading }
        return doubt ?? ReaderRefusal(404, "The topic has no value for this key.")
    }

    /// Fetches the entry's batch as the caller. Returns nil if the log no longer has the record.
    private func fetch(
        _ entry: KeyTable.Entry, _ admission: ReaderAdmission, withinMilliseconds milliseconds: Int64
    ) async throws -> Record? {
        let (topic, index) = (admission.view.topic, entry.partition)
        guard index < topic.partitions.count else { throw ReaderRefusal(unavailable: index, because: "it is new") }
        let position = ReadPosition(offset: entry.offset, epoch: .none)
        // The first batch comes whatever the limit, and the leader waits only if that is in the object store.
        var request = FetchRequest(after: [(topic.partition(index), position)], in: topic.id, byteCountMax: 1)
        request.topics[0].partitions[0].currentLeaderEpoch = topic.partitions[index].leaderEpoch.rawValue
        let answers: [FetchResponse.PartitionData] = try await withCheckedThrowingContinuation { done in
            leaders.fetch(
                request, from: topic.partitions[index].leader, as: admission.client, withinMilliseconds: milliseconds
            ) { [share] result in
                let byteCount = (try? result.get())?.first?.records.byteCount ?? 0
                done.resume(with: share.grow(to: byteCount) ? result : .failure(TopicReader.noMemory))
            }
        }
        switch answers.first.map({ PartitionStep($0, after: PartitionCursor(entry.offset)) }) {
        case .batches(let batches, let next)? where next.offset > entry.offset:
            guard let batch = batches.first else { return nil }
            var records = try Records(batch, of: index, using: Decompressor())
            while let record = try records.next(of: index), record.offset <= entry.offset {
                if record.offset == entry.offset { return record }
            }
            return nil
        case .outOfRange?: return nil
        case .failed(let cause)?:
            // A masked reader waits at a batch with a tombstone whose key it may not see.
            let advice = admission.isMasked ? ", which can come from your masks. See docs/reference/masking.md" : ""
            throw ReaderRefusal(503, "The key's record cannot be read at the moment: \(cause)\(advice).")
        default: throw ReaderRefusal(503, "The key's record has not arrived from the disk or the object store yet.")
        }
    }

    /// The name of the record's key, as the caller has got it.
    private func name(of record: Record, _ view: TopicView) async throws -> KeyName? {
        let decoder = decoders.take(.readable, of: view, for: nil)
        defer { decoders.putBack(decoder) }
        return try await KeyName(of: record, in: view.terms, decodedBy: decoder.session)
    }

    // MARK: The value

    private static func undecoded(_ failure: DecodingFailure) -> ReaderRefusal {
        ReaderRefusal(422, "The key's value \(failure.reason). Read it with a Kafka client.")
    }

    private func value(of record: Record, _ admission: ReaderAdmission) async throws -> HTTPResponse {
        func json(_ bytes: some Sequence<UInt8>) -> HTTPResponse {
            HTTPResponse(status: 200, contentType: "application/json", body: Array(bytes) + [UInt8(ascii: "\n")])
        }
        let decoder = decoders.take(.readable, of: admission.view, for: admission)
        defer { decoders.putBack(decoder) }
        let found = try await decoder.session.decodeValue(
            of: FoundRecord(topic: gate.topic, partition: PartitionIndex(0), record: record))
        if let text = found.decodedValue?.json.text(within: WorkBudget(.record)) { return json(text.utf8) }
        if let failure = found.decodedValue == nil ? found.valueFailure : .tooLarge {
            throw Self.undecoded(failure)
        }
        let value = record.value ?? .empty
        // Plain JSON stays as it was written, with all the digits of its numbers.
        let budget = WorkBudget(.record)
        if (try? JSONValue(parsing: value, dialect: .lenient, budget: budget)) != nil { return json(value.array) }
        guard budget.refusal == nil else { throw Self.undecoded(.tooLarge) }
        guard KeyName.isText(value) else {
            return HTTPResponse(status: 200, contentType: "application/octet-stream", body: value.array)
        }
        return json(JSONValue.string(String(decoding: value.array, as: UTF8.self)).text.utf8)
    }
}
