// SPDX-License-Identifier: Apache-2.0

package import MyelinClient

/// An offset of a derived topic's group. Its metadata names the run, so a replay has no offset to move.
package struct RunOffset: Equatable, Sendable {
    /// Where a worker continues in a partition that it has taken over.
    package enum Resumption: Equatable, Sendable {
        case at(ReadPosition)
        case atStartOfRun
        /// The run has written output, and nothing says for which records.
        case unknown
    }

    private static let prefix = "myelin.derived.v1 run="

    let position: ReadPosition
    package let metadata: String

    package init(_ position: ReadPosition, run: Int64) { self.init(position, metadata: "\(Self.prefix)\(run)") }

    package init(_ position: ReadPosition, metadata: String) {
        self.position = position
        self.metadata = metadata
    }

    /// Nil if a person or a restore has set the offset.
    private var run: Int64? { metadata.hasPrefix(Self.prefix) ? Int64(metadata.dropFirst(Self.prefix.count)) : nil }

    /// - Parameter hasBegun: Whether the rows say that `run` has committed an offset for the partition.
    package static func resumption(from committed: Self?, in run: Int64, hasBegun: Bool) -> Resumption {
        guard let committed else { return hasBegun ? .unknown : .atStartOfRun }
        guard let committedRun = committed.run else { return hasBegun ? .at(committed.position) : .atStartOfRun }
        // The offsets have a later run than the rows if a failover or a restore has lost the change of a replay.
        if committedRun >= run { return .at(committed.position) }
        return hasBegun ? .unknown : .atStartOfRun
    }
}
