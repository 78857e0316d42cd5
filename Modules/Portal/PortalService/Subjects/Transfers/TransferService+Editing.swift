// SPDX-License-Identifier: Apache-2.0

internal import LakeRows
package import PortalAPI
internal import Primitives
internal import RecordBatch
internal import SchemaRegistry
internal import Settings
package import Tenancy

extension TransferService {
    /// Sends one record again, with the present time. A dead letter returns to its original topic, and only once.
    package func resend(
        _ place: LetterPlace, of name: String, _ edit: RecordEdit, in environment: String?, by account: Account,
        from host: String
    ) async throws -> ResentRecord {
        let cluster = try self.environment(environment)
        let first = try await record(at: place, of: name, in: cluster, for: account, from: host)
        if let origin = first.seen.deadLetter?.topic, origin != name, edit.target ?? origin == origin {
            let topic = try await recordService.currentEntry(of: origin, in: cluster.name, for: account).topic
            let edited = edit.changesNothing ? nil : try await edited(first, by: edit, for: [topic], account)
            let outcome = try await groupService.resend(
                [place], of: name, in: cluster.name, edited: edited, by: account)
            if let failure = outcome.failed.first { throw TenancyRefusal.conflict(.upstreamRefused, failure.reason) }
            guard outcome.skipped.isEmpty else {
                throw TenancyRefusal.conflict(.alreadyDone, "the dead letter has been sent again already")
            }
            return ResentRecord(topic: origin)
        }
        var destination = try await destination(edit.target ?? name, from: name, in: cluster, as: .copied, by: account)
        // The destination knows the erasures up to now, so the record has to be read after it.
        let stored = try await record(at: place, of: name, in: cluster, for: account, from: host)
        var item = destination.item(copying: stored.seen) ?? stored
        // A topic that has the copied records of one other topic uses that topic's schemas.
        let origins = try await store.read { [copied = destination.source.origins.filter { $0.kind == .copied }] rows in
            try copied.compactMap { try rows.find(OwnedTopic.self, OwnedTopic.id(cluster.name, $0.topic)) }
        }
        let writing = [destination.topic, destination.source] + (origins.count == 1 ? origins : [])
        item.record = try await edited(stored, by: edit, for: writing, account)
        item.record.timestamp = clock.now
        if item.record.key != stored.record.key {
            let view = try await recordService.currentEntry(of: destination.topic.name, in: cluster.name, for: account)
            item.partition = try await recordService.partition(nil, ofKey: edit.key, in: view, by: account)
        } else if item.record.value == stored.record.value, destination.kind == nil, !destination.facts.isCompacted {
            // The topic's table has this record already.
            item.record.headers.append(RecordHeader(key: Record.repeatHeader, value: SharedBytes("true")))
        }
        let span = try await send(item, to: &destination)?.partitions.first
        return ResentRecord(topic: destination.topic.name, partition: span?.partition, offset: span?.lastOffset)
    }

    func record(
        at place: LetterPlace, of name: String, in cluster: ClusterEnvironment, for account: Account, from host: String
    )
        async throws -> Item
    {
        let seen = try await recordService.record(
            of: name, in: cluster.name, partition: place.partition, offset: place.offset, for: account, from: host,
            keepsBytes: true)
        guard let stored = seen.stored else { preconditionFailure("the scan has not kept the record's bytes") }
        return Item(seen: seen, record: stored)
    }

    /// - Parameter topics: The first that has a schema for a part encodes it.
    private func edited(
        _ item: Item, by edit: RecordEdit, for topics: [OwnedTopic], _ account: Account
    ) async throws -> Record {
        try edit.check(against: item.seen)
        var record = item.record
        var removed = Set(
            edit.headerNames.map { SharedBytes($0) } + [Record.repeatHeader, SharedBytes(DeadLetter.resentHeader)])
        func encoded(_ text: String, _ part: RecordPart) async throws -> SharedBytes {
            var schema: WritingSchema?
            for topic in topics where schema == nil {
                schema = try await recordService.writingSchemas(of: topic, for: account)[part]
            }
            guard schema != nil || part == .key || item.seen.schemaID == nil else {
                throw TenancyRefusal.invalid(
                    field: "value", "needs a schema, and '\(topics[0].name)' has none. Register one there",
                    validValue: "")
            }
            removed.insert(SharedBytes(part == .key ? SchemaTag.keyHeader : SchemaTag.valueHeader))
            return try await recordService.encoded(text, as: part, of: topics[0], by: schema)
        }
        if let key = edit.key { record.key = key.isEmpty ? nil : try await encoded(key, .key) }
        if let value = edit.value { record.value = try await encoded(value, .value) }
        if edit.isTombstone == true { record.value = nil }
        // The masks hide a record that they cannot follow with all its headers, which an edit must not bring to light.
        if edit.changesContent, item.seen.hasMasks, item.seen.headers.isEmpty {
            record.headers.removeAll { !OriginHeader.matches($0.key) }
        }
        record.headers.removeAll { removed.contains($0.key) }
        record.headers += (edit.headers ?? [:]).sorted(by: <).map {
            RecordHeader(key: SharedBytes($0), value: SharedBytes($1))
        }
        return record
    }
}

extension RecordEdit {
    fileprivate var headerNames: [String] { (headers ?? [:]).keys.sorted() + (removedHeaders ?? []) }
    fileprivate var changesContent: Bool { key != nil || value != nil || isTombstone == true }
    fileprivate var changesNothing: Bool { !changesContent && headerNames.isEmpty }

    /// Whether a header tells masks, erasures or tables how to read its record, so that no edit may touch it.
    package static func isReserved(header name: String) -> Bool {
        name.hasPrefix("__") || name.hasPrefix("myelin.") || DeadLetter.isAdded(header: name)
    }

    /// Refuses an edit that would store what only stands for data, or uncover what the masks hide.
    fileprivate func check(against seen: SeenRecord) throws(TenancyRefusal) {
        func refusal(_ field: String, _ rule: String) -> TenancyRefusal { .invalid(field: field, rule, validValue: "") }
        func isMasked(_ text: String?) -> Bool { seen.hasMasks && text?.unicodeScalars.contains("•") == true }
        if value != nil, isTombstone == true { throw refusal("value", "cannot be in a tombstone") }
        if let name = headerNames.first(where: Self.isReserved) {
            throw refusal("headers", "cannot change '\(name)', which belongs to the platform")
        }
        let texts = [("key", key), ("value", value)] + (headers ?? [:]).values.map { ("headers", $0) }
        if let (field, _) = texts.first(where: {
            isMasked($0.1) || isMasked($0.1?.lowercased().replacing("\\u2022", with: "•"))
        }) {
            throw refusal(
                field, "has a •, which stands for a masked value. Type the real value, or leave this part as it was")
        }
        let parts = [
            ("key", key, seen.isKeyBinary, seen.encryptedKeyFields),
            ("value", value, seen.isValueBinary, seen.encryptedFields),
        ]
        for case (let field, let text?, let isBinary, let encrypted) in parts {
            if !encrypted.isEmpty {
                throw refusal(field, "has encrypted fields, and the portal has no key. Leave it as it was")
            }
            if isBinary, text.contains("\\x") {
                throw refusal(field, "is binary, and can only be replaced whole, without \\x")
            }
        }
        guard changesContent else { return }
        if seen.isTooLarge { throw refusal("value", "is too large to edit") }
        // Whether a mask hides one part can depend on the others.
        let rule = "is masked, and cannot be kept beside a changed key or value"
        if key == nil, isMasked(seen.key) { throw refusal("key", "\(rule). Type the real key") }
        if value == nil, isTombstone != true, isMasked(seen.value) { throw refusal("value", "\(rule). Type it whole") }
        let kept = seen.headers.first {
            isMasked($0.value) && !headerNames.contains($0.name) && !Self.isReserved(header: $0.name)
        }
        if let kept { throw refusal("headers", "has '\(kept.name)', which \(rule). Remove it, or type its value") }
    }
}
