// SPDX-License-Identifier: Apache-2.0

internal import KafkaProtocol
internal import Primitives
internal import Shard

/// A response whose records stay outside its encoding, and count against the client's quota for fetches.
protocol RecordsResponse: ProtocolResponse {
    var throttleTimeMs: Int32 { get set }
    func encodeLayout(into writer: inout ByteWriter, version: Int16, cuts: inout [RecordsCut])
}

extension FetchResponse: RecordsResponse {}
extension ShareFetchResponse: RecordsResponse {}

/// Encodes the response frames of a shard, one after the other, into one buffer.
struct ResponseEncoder {
    /// The largest buffer that is kept for the next response.
    private static let keptByteCountMax = 1 << 20

    private var writer = ByteWriter(capacity: 64 << 10)

    /// The size of the latest encoding.
    var byteCount: Int { writer.count }

    /// Nil if the response is larger than a frame's size prefix can express.
    mutating func encode(_ response: some ProtocolResponse, for request: RequestContext) -> KafkaConnection.Answer? {
        beginFrame(request)
        response.encode(into: &writer, version: request.version)
        guard writer.count <= Int(Int32.max) else { return nil }
        endFrame(recordByteCount: 0)
        return .bytes(writer.bytes)
    }

    /// Encodes all of `response` but its records.
    mutating func layOut(
        _ response: some RecordsResponse, _ records: [FetchedRecords], for request: RequestContext
    ) -> KafkaConnection.Answer {
        beginFrame(request)
        var cuts: [RecordsCut] = []
        response.encodeLayout(into: &writer, version: request.version, cuts: &cuts)
        endFrame(recordByteCount: cuts.reduce(0) { $0 + $1.byteCount })
        return cuts.isEmpty ? .bytes(writer.bytes) : .records(writer.bytes, cuts: cuts, records: records)
    }

    private mutating func beginFrame(_ request: RequestContext) {
        // Drop the buffer after a large response, so that later ones do not reserve as much memory.
        if writer.count > Self.keptByteCountMax { self = ResponseEncoder() } else { writer.reset() }
        writer.writeInt32(0)
        ResponseHeader(correlationID: request.correlationID).encode(
            into: &writer, headerVersion: request.api.responseHeaderVersion(for: request.version))
    }

    private mutating func endFrame(recordByteCount: Int) {
        let payload = writer.count - 4 + recordByteCount
        precondition(payload <= Int(Int32.max), "a response of \(payload) bytes")
        writer.overwriteInteger(Int32(payload), at: 0)
    }
}
