// SPDX-License-Identifier: Apache-2.0

package import KafkaProtocol
package import Primitives

/// A topic of a Metadata response, encoded in one version.
package struct EncodedTopic: EncodableStructure, Equatable, Sendable {
    fileprivate let bytes: [UInt8]
    fileprivate let firstErrorCode: Int16

    package init(_ topic: MetadataResponse.MetadataResponseTopic, version: Int16) {
        var writer = ByteWriter(capacity: 64)
        topic.encode(into: &writer, version: version)
        var alone = MetadataResponse()
        alone.topics = [topic]
        (bytes, firstErrorCode) = (writer.bytes, alone.firstErrorCode)
    }

    package func encode(into writer: inout ByteWriter, version: Int16) { writer.writeBytes(bytes) }
}

/// A Metadata response whose topics are already encoded.
package struct EncodedMetadata: ThrottledResponse {
    package static var apiKey: APIKey { .metadata }
    package static var validVersions: ClosedRange<Int16> { MetadataResponse.validVersions }

    /// All other fields. Its own topics are left out.
    package var rest = MetadataResponse()
    package var topics: [EncodedTopic] = []

    package init() {}

    package init(decoding reader: inout ByteReader, version: Int16) throws(DecodeError) {
        rest = try MetadataResponse(decoding: &reader, version: version)
        topics = exchange(&rest.topics, with: []).map { EncodedTopic($0, version: version) }
    }

    package var throttleTimeMs: Int32 {
        get { rest.throttleTimeMs }
        set { rest.throttleTimeMs = newValue }
    }

    package var firstErrorCode: Int16 { topics.first { $0.firstErrorCode != 0 }?.firstErrorCode ?? rest.errorCode }

    package mutating func add(_ other: Self) { topics += other.topics }

    /// A test compares this with `MetadataResponse` in every version.
    package func encode(into writer: inout ByteWriter, version: Int16) {
        let flexible = Self.apiKey.isFlexible(version)
        if version >= 3 { writer.writeInt32(rest.throttleTimeMs) }
        writer.writeArray(rest.brokers, flexible: flexible, version: version)
        if version >= 2 { writer.writeNullableString(rest.clusterID, flexible: flexible) }
        if version >= 1 { writer.writeInt32(rest.controllerID) }
        writer.writeArray(topics, flexible: flexible, version: version)
        if version >= 8 && version <= 10 { writer.writeInt32(rest.clusterAuthorizedOperations) }
        if version >= 13 { writer.writeInt16(rest.errorCode) }
        if flexible { writer.writeUInt8(0) }
    }
}
