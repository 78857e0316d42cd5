// SPDX-License-Identifier: Apache-2.0

internal import ConnectModel
internal import MyelinClient
internal import PortalService
internal import Primitives
internal import RegistryClient
internal import SchemaRegistry
internal import Tenancy

/// The formats that a topic's newest records and its subjects show. A member is nil if there is no evidence.
struct TopicFormats: Sendable {
    /// The last offsets may be tombstones and the markers of transactions.
    private static let sampleLength: Int64 = 20

    let key, value: ConnectorFormat?

    init(of topic: String, in environment: ClusterEnvironment) async throws {
        var sample: [ConsumerRecord] = []
        let ranges = try await ScanBounds(of: topic, RecordQuery(), in: environment).ranges
        if let (partition, offsets) = ranges.max(by: { $0.offsets.length < $1.offsets.length }) {
            let start = offsets.lowerBound + max(0, offsets.length - Self.sampleLength)
            try await environment.read(partition, start..<offsets.upperBound) { sample += $0 }
        }
        let hasRegistry = try await environment.schemas.hasRegistry()
        func format(_ part: RecordPart, _ bytes: SharedBytes?) async throws -> ConnectorFormat? {
            let versions =
                hasRegistry ? try await environment.schemas.registry.versions(of: part.subject(of: topic), last: 1) : []
            let registered = versions.last.map { ConnectorFormat($0.definition.format) }
            return bytes.map { ConnectorFormat(of: $0.array, registered: registered) } ?? registered
        }
        key = try await format(.key, sample.compactMap(\.key).last)
        value = try await format(.value, sample.compactMap(\.value).last)
    }
}

extension ConnectorFormat {
    fileprivate init(_ format: SchemaFormat) {
        switch format {
        case .avro: self = .avro
        case .json: self = .jsonSchema
        case .protobuf: self = .protobuf
        }
    }
}
