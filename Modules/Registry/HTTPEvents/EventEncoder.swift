// SPDX-License-Identifier: Apache-2.0

public import Primitives
internal import RecordBatch
public import SchemaRegistry
public import Text

/// Turns the HTTP requests for one topic into records, by one image of the registry.
///
/// It keeps the schemas that it has parsed. Copies are cheap, and clients with different rights may share them.
///
/// - SeeAlso: docs/reference/http.md
public struct EventEncoder: Sendable {
    private var schemas: TopicSchemas

    /// - Parameter subjects: Says how the topic's subjects are named. Its level has no effect.
    public init(_ subjects: RecordRequirements, image: RegistryImage) { schemas = TopicSchemas(subjects, image: image) }

    /// The records in the order of the request. If the budget runs out, its owner must disregard the result.
    ///
    /// - Returns: Failures only for the REST Proxy API, in which each record succeeds or fails alone.
    public mutating func records(of request: EventRequest, at now: Timestamp, rights: SchemaRights, budget: WorkBudget)
        throws(EventRefusal) -> [Result<EventRecord, EventRefusal>]
    {
        let type = ContentType(request.headers["content-type"])
        let isBinaryEvent =
            request.call == .events && (type.isJSON || type == .other) && CloudEvent.isNamed(in: request.headers)
        guard isBinaryEvent || type != .other && type != .foreignCloudEvent else {
            throw .unsupported(
                "The content type '\(request.headers["content-type"] ?? "")' is not supported. Use application/json.")
        }
        let content = try request.content(budget)
        guard request.call == .events else {
            let values = try JSONBody(content, type, budget).records(failingAlone: true)
            return try Self.collect(values, budget) { value throws(EventRefusal) in
                Result { () throws(EventRefusal) in
                    try ProxyRecord(value.tree(budget)).encoded(at: now, by: &schemas, rights, budget)
                }
            }
        }
        let mapping = try EventMapping(request, at: now, &schemas, rights, budget)
        if isBinaryEvent {
            return try Self.collect([content], budget) { content throws(EventRefusal) in
                .success(try mapping.record(of: CloudEvent(binary: request, body: content)))
            }
        }
        let values = try JSONBody(content, type, in: mapping.dialect, budget).records()
        return try Self.collect(values, budget) { value throws(EventRefusal) in
            .success(try type.isJSON ? mapping.record(of: value) : mapping.record(of: CloudEvent(value, budget)))
        }
    }

    /// Encodes the items within the limits, and gives each refusal its record's index.
    private static func collect<Item>(
        _ items: [Item], _ budget: WorkBudget,
        _ encode: (Item) throws(EventRefusal) -> Result<EventRecord, EventRefusal>
    ) throws(EventRefusal) -> [Result<EventRecord, EventRefusal>] {
        var results: [Result<EventRecord, EventRefusal>] = []
        results.reserveCapacity(items.count)
        var byteCount = 0
        for (index, item) in items.enumerated() {
            do throws(EventRefusal) {
                let result = try budget.releasing { () throws(EventRefusal) in try encode(item) }
                if case .success(let record) = result { byteCount += record.byteCount }
                results.append(result.mapError { $0.about(record: index) })
            } catch {
                try budget.pay()
                throw error.about(record: index)
            }
            try budget.pay(steps: 1)
            guard byteCount <= EventLimits.encodedByteCountMax else {
                throw .tooLarge("The encoded records are larger than \(EventLimits.encodedByteCountMax >> 20) MiB.")
            }
        }
        return results
    }
}
