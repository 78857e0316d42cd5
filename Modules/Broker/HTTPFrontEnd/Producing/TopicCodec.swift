// SPDX-License-Identifier: Apache-2.0

internal import HTTPEvents
internal import Metadata
internal import Primitives
internal import SchemaRegistry
internal import SchemaValidation
internal import Shard
internal import Text
internal import WireProtocol

/// The records of a request, and the batches of those that the topic takes.
struct EncodedRequest: Sendable {
    let records: [Result<EventRecord, EventRefusal>]
    let batches: [PackedBatch]

    var byteCount: Int { batches.reduce(0) { $0 + $1.batch.bytes.count } }
    var hasRefusals: Bool { batches.reduce(0) { $0 + $1.places.count } < records.count }
}

/// Turns requests to one topic into batches, by one image of the registry. It keeps the schemas that it has parsed.
struct TopicCodec: Sendable {
    /// Makes the budget look at the clock after each record, because validation has no steps of its own.
    private static let validationStepCount = 1_000

    let subjects: RecordRequirements
    /// The registry's, read before its image.
    let generation: Int
    private let image: RegistryImage
    private let mayRefuse: Bool
    private var encoder: EventEncoder
    private var schemas = SchemaCache()

    init(_ subjects: RecordRequirements, image: RegistryImage, generation: Int) {
        self.subjects = subjects
        self.generation = generation
        self.image = image
        mayRefuse = subjects.mayRefuse(by: image)
        encoder = EventEncoder(subjects, image: image)
    }

    /// Makes the leaders' checks of each record beforehand, so that a bad record ends a request before any write. Only
    /// the REST Proxy's call goes on without such a record.
    mutating func encode(
        _ request: EventRequest, _ admission: Admission, budget: WorkBudget
    ) throws(EventRefusal) -> EncodedRequest {
        let terms = admission.terms
        var records = try encoder.records(of: request, at: admission.time, rights: admission.rights, budget: budget)
        var validator =
            mayRefuse ? RecordValidator(subjects, image: image, at: admission.time, for: admission.rights) : nil
        var packer = EventPacker(
            terms.settings.batchRules(at: admission.time), partitionCount: terms.topic.partitions.count,
            keylessPartition: admission.keylessPartition)
        for place in records.indices where budget.spend(steps: validator == nil ? 1 : Self.validationStepCount) {
            do throws(EventRefusal) {
                let event = try records[place].get()
                if let violation = validator?.violation(in: event.record, schemas: &schemas) {
                    throw EventRefusal(status: 422, "The topic refuses the record: \(violation.message)", record: place)
                }
                try packer.add(event.record, to: event.partition, at: place)
            } catch {
                guard request.call != .events else { throw error }
                records[place] = .failure(error)
            }
        }
        return EncodedRequest(records: records, batches: packer.batches())
    }
}
