// SPDX-License-Identifier: Apache-2.0

internal import FoundationEssentials
internal import HTTPTypes
internal import Hummingbird
internal import NIOCore
internal import PortalAPI
internal import PortalService
internal import RecordFrames
internal import RecordSearch
internal import Tenancy

struct RecordAPI: SubjectAPI {
    let service: SelfService

    @RouteList var routes: [Route] {
        Route(RecordEndpoints.records, use: records)
            .offered(on: RecordPath.list(of: ":topic"), by: "record search", "topic consume")
        Route(RecordEndpoints.download) { call in
            try await RecordFile(
                of: call.path("topic"), in: call.query(.environment),
                matching: RecordQuery(query: call.request.uri.query),
                as: call.choice(RecordFileFormat.self, .recordFileFormat) ?? .jsonl,
                form: call.choice(RecordForm.self, .recordForm), from: service.records, for: call.account,
                host: call.host)
        }
        .offered(on: RecordPath.download(of: ":topic"), by: "record search")
        Route(RecordEndpoints.frames, use: frames)
            .offered(by: "topic consume", gap: "Pages show a few records at a time.")
        Route(RecordEndpoints.record) { call in
            let record = try await service.records.record(
                of: call.path("topic"), in: call.query(.environment),
                partition: RecordQuery.number(call.path("partition"), "partition"),
                offset: RecordQuery.number(call.path("offset"), "offset"), for: call.account, from: call.host)
            return OK(RecordView(record, in: try call.choice(RecordForm.self, .recordForm)))
        }
        .offered(on: RecordPath.page(of: ":topic", ":partition", ":offset"), by: "record show")
        Route(RecordEndpoints.send) { call, new in
            Created(
                try await service.records.send(
                    new, to: call.path("topic"), in: call.query(.environment), by: call.account))
        }
        .offered(on: RecordPath.new(in: ":topic"), by: "record send")
        Route(RecordEndpoints.copy) { call, wish in
            OK(
                try await service.transfers.copy(
                    RecordQuery(query: call.request.uri.query), of: call.path("topic"), wish,
                    in: call.query(.environment), by: call.account, from: call.host))
        }
        .offered(on: RecordPath.copy(of: ":topic"), by: "topic copy")
        Route(RecordEndpoints.resend) { call, edit in
            let place = try LetterPlace(
                partition: RecordQuery.number(call.path("partition"), "partition"),
                offset: RecordQuery.number(call.path("offset"), "offset"))
            return Created(
                try await service.transfers.resend(
                    place, of: call.path("topic"), edit, in: call.query(.environment), by: call.account, from: call.host
                ))
        }
        .offered(on: RecordPath.edit(of: ":topic", ":partition", ":offset"), by: "record resend")
        Route(RecordEndpoints.trace, use: trace).offered(on: RecordPath.trace(of: ":topic"), by: "record trace")
        Route(RecordEndpoints.sendBatch) { call, batch in
            let topic = try call.path("topic")
            return OK(try await service.batches.send(batch, to: topic, in: call.query(.environment), by: call.account))
        }
        .taking(RecordFrames.mediaType) { call in
            AuditedRequests.note(fields: [("records", "")])
            return OK(
                try await service.batches.send(
                    frames: call.body, to: call.path("topic"), in: call.query(.environment), by: call.account))
        }
        .offered(by: "topic produce", gap: "A page sends one record at a time.")
    }

    private func frames(_ call: Call) async throws -> RecordFramesReply {
        var query = RecordQuery()
        query.isWhole = true
        query.count = min(try call.number(.frameCount, in: 1...Int.max) ?? .max, BulkRead.recordCountMax)
        query.bulk = try BulkRead(
            ranges: call.query(.offsetRanges) ?? "",
            byteCountMax: call.number(.frameBytes, in: 1...RecordEndpoints.frameByteCountMax) ?? 1 << 20,
            isPlain: call.choice(RecordForm.self, .recordForm) == .plain)
        let found = try await service.records.records(
            of: call.path("topic"), in: call.query(.environment), matching: query, for: call.account, from: call.host)
        return RecordFramesReply(page: found.page)
    }

    private func trace(_ call: Call) async throws -> OK<RecordTrace> {
        let period = try RecordQuery(query: call.request.uri.query)
        let (topics, gaps) = try await service.lineage.search(
            for: call.query(.tracedID) ?? "", around: call.path("topic"), in: call.query(.environment),
            from: period.from, to: period.to,
            depth: call.number(.lineageDepth, in: 1...LineageService.lineageDepthMax) ?? 2, for: call.account,
            host: call.host)
        let views = topics.map { topic in
            RecordTrace.Topic(
                name: topic.name, distance: topic.distance, records: topic.records.map { RecordView($0, in: .plain) },
                gap: topic.gap)
        }
        return OK(RecordTrace(topics: views, gaps: gaps))
    }

    private func records(_ call: Call) async throws -> OK<RecordList> {
        var query = try RecordQuery(query: call.request.uri.query)
        query.count = try call.number(.limit, in: 1...500) ?? query.count
        query.byteCountMax = try call.number(.maxBytes, in: 1_000...16_000_000)
        query.isWhole = try call.flag(.wholeRecords)
        let form = try call.choice(RecordForm.self, .recordForm)
        let found = try await service.records.records(
            of: call.path("topic"), in: call.query(.environment), matching: query, for: call.account, from: call.host)
        let warnings = found.warnings + [found.flaw?.sentence].compactMap(\.self)
        return OK(
            RecordList(
                items: found.records.map { RecordView($0, in: form) }, next: found.next, end: found.end,
                scanned: found.scannedCount, remaining: found.remainingCount,
                warnings: warnings.isEmpty ? nil : warnings, hasOmissions: found.omissions.isEmpty ? nil : true))
    }
}

private struct RecordFramesReply: Reply {
    static let kinds = [ReplyKind(status: .ok, body: nil, mediaType: RecordFrames.mediaType)]

    let page: [UInt8]

    func response() -> Response {
        Response(
            status: .ok, headers: [.contentType: RecordFrames.mediaType, .cacheControl: "no-store"],
            body: ResponseBody(byteBuffer: ByteBuffer(bytes: page)))
    }
}

/// Records as JSON lines or CSV. After a failure, the body lacks its last chunk, so no client takes it for whole.
struct RecordFile: Reply {
    static let kinds = ["application/jsonl", "text/csv"].map { ReplyKind(status: .ok, body: nil, mediaType: $0) }

    private let headers: HTTPFields
    private let body: ResponseBody

    init(
        of topic: String, in environment: String?, matching query: RecordQuery, as format: RecordFileFormat,
        form: RecordForm? = nil, from service: RecordService, for account: Account, host: String
    ) async throws {
        var query = query
        query.isTabular = format == .csv
        let export = try await service.download(of: topic, in: environment, matching: query, for: account, from: host)
        headers = [
            .contentType: format == .csv ? "text/csv; charset=utf-8" : "application/jsonl", .cacheControl: "no-store",
            .contentDisposition: "attachment; filename=\"\(topic).\(format.rawValue)\"",
        ]
        let line: @Sendable (SeenRecord) throws -> String = { record in
            let view = RecordView(record, in: form)
            let members = String(decoding: try view.json().dropLast(), as: UTF8.self)
            return "\(members),\"exact\":\(record.exactParts(besideKey: view.key, value: view.value))}\n"
        }
        body = ResponseBody { writer in
            switch format {
            case .csv: try await export.writeCSV { try await writer.write(ByteBuffer(string: $0)) }
            case .jsonl: try await export.write(lines: line) { try await writer.write(ByteBuffer(string: $0)) }
            }
            try await writer.finish(nil)
        }
    }

    func response() -> Response { Response(status: .ok, headers: headers, body: body) }
}

extension RecordView {
    init(_ record: SeenRecord, in form: RecordForm? = nil) {
        let plain = form == .plain ? record : nil
        self.init(
            partition: record.partition, offset: record.offset, timestamp: Moment(record.timestamp),
            key: plain?.exportedKey ?? record.key, value: plain?.exportedValue ?? record.value)
        (headers, format, isCut) = (record.joinedHeaders, record.format, record.isCut ? true : nil)
        clearTextField = record.clearTextField
        encryptedFields = record.encryptedFields.isEmpty ? nil : record.encryptedFields
        encryptedKeyFields = record.encryptedKeyFields.isEmpty ? nil : record.encryptedKeyFields
    }
}

extension ConditionFlaw {
    var sentence: String { "The condition '\(condition)' \(message)." }
}
