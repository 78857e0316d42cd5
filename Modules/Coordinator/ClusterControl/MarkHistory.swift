// SPDX-License-Identifier: Apache-2.0

public import Metadata
public import Primitives
internal import Settings

/// The first decision of a controller that has become active. It cannot know whether its folder comes from a backup, so
/// it leaves a mark by which brokers can tell, and passes over the producer ids that it may have forgotten.
///
/// The active controller submits it to itself. No other node can send it.
/// - SeeAlso: docs/contributing/decisions/0081-metadata-history.md
public struct MarkHistory: ControllerCommand {
    public static var name: String { "MarkHistory" }

    /// No cluster hands out more ids than this, so every id in use lies below the time multiplied by it.
    private static let producerIDCountPerMillisecond: Int64 = 1_000

    /// Random for each leadership, and not 0.
    public var token: Int64

    public init(token: Int64) { self.token = token }

    public typealias Outcome = Done

    /// Whether the command would write anything.
    public func isDue(on image: MetadataImage) -> Bool {
        image.supports(.historyMarks) && image.history.position.token != token
    }

    public func decide(on state: ControllerState, using entropy: inout Entropy) -> Decision<Outcome> {
        let image = state.image
        guard isDue(on: image) else { return Decision(Done()) }
        var records = [MetadataRecord.historySet(image.history.marked(with: token, at: state.nextOffset.rawValue))]
        // Producers that outlive a restore of all folders keep their ids, and no broker remembers those.
        let (floor, overflows) = state.time.rawValue.multipliedReportingOverflow(by: Self.producerIDCountPerMillisecond)
        let isNew = image.history.isEmpty && image.producerIDs.next == ProducerID(0)
        if !isNew, !overflows, floor > image.producerIDs.next.rawValue {
            records.append(.producerIDsAllocated(ProducerIDsRecord(broker: .none, next: ProducerID(floor))))
        }
        return Decision(Done(), records: records)
    }
}
