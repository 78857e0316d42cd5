// SPDX-License-Identifier: Apache-2.0

internal import DequeModule
internal import Primitives
internal import RecordBatch
internal import SchemaRegistry
package import SchemaValidation

/// What a partition keeps for schema validation: the batches that wait for a verdict, and what earlier verdicts showed.
package final class SchemaChecks {
    package struct Count: Hashable, Sendable {
        package let kind: RecordViolation.Kind
        package let isDeadLetter: Bool
    }

    /// A batch's place in the queue of its producer.
    final class Ticket {
        fileprivate var release: (() -> Void)?
    }

    /// Invalid records since the broker started, for metrics.
    private(set) var counts: [Count: Int] = [:]
    /// Batches leave a queue in the order in which they came. Producers without an id share one; no queue is empty.
    private var queues: [ProducerID: Deque<Ticket>] = [:]
    private var accepted: (tags: AcceptedTags, requirements: RecordRequirements, generation: Int)?

    // MARK: Order

    var isIdle: Bool { queues.isEmpty }

    func isWaiting(_ producer: ProducerID) -> Bool { !queues.isEmpty && queues[producer] != nil }

    func enqueue(for producer: ProducerID) -> Ticket {
        let ticket = Ticket()
        queues[producer, default: []].append(ticket)
        return ticket
    }

    /// Calls `release` as soon as all earlier batches of the producer have been released.
    func finish(_ ticket: Ticket, of producer: ProducerID, release: @escaping () -> Void) {
        ticket.release = release
        while let next = queues[producer]?.first?.release {
            queues[producer]?.removeFirst()
            if queues[producer]?.isEmpty == true { queues[producer] = nil }
            next()
        }
    }

    // MARK: Verdicts

    /// nil unless tags were accepted under these requirements since the registry last changed.
    func acceptedTags(for requirements: RecordRequirements, at generation: Int) -> AcceptedTags? {
        guard let accepted, accepted.generation == generation, accepted.requirements == requirements else { return nil }
        return accepted.tags
    }

    /// - Parameter generation: The registry's, read before the image that accepted the tags.
    func remember(_ tags: AcceptedTags, for requirements: RecordRequirements, at generation: Int) {
        var known = acceptedTags(for: requirements, at: generation) ?? AcceptedTags()
        known.formUnion(tags)
        accepted = (known, requirements, generation)
    }

    func count(_ invalid: InvalidRecords, asDeadLetters: Bool) {
        for (kind, count) in invalid.counts {
            counts[Count(kind: kind, isDeadLetter: asDeadLetters), default: 0] += count
        }
    }
}
