// SPDX-License-Identifier: Apache-2.0

package import MyelinClient
package import Primitives

/// An offset of a derived topic's group. Its metadata names the run, so a replay has no offset to move.
package struct RunOffset: Equatable, Sendable {
    /// Where a worker continues in a partition that it has taken over.
    package enum Resumption: Equatable, Sendable {
        case at(ReadPosition)
        case atStartOfRun
        /// The run has written output, and nothing says for which records.
        case unknown
    }

    /// How far the latest `DerivedRetry` of the partition has come. It is committed together with the retry's output.
    package struct Retried: Equatable, Sendable {
        let name: String
        /// The first offset that is not dealt with.
        let next: Offset

        package init(name: String, next: Offset) { (self.name, self.next) = (name, next) }
    }

    private static let prefix = "myelin.derived.v1 run="
    private static let retriedPrefix = "retried="

    let position: ReadPosition
    package let metadata: String

    package init(_ position: ReadPosition, run: Int64, retried: Retried? = nil) {
        let suffix = retried.map { " \(Self.retriedPrefix)\($0.name):\($0.next.rawValue)" } ?? ""
        self.init(position, metadata: "\(Self.prefix)\(run)\(suffix)")
    }

    package init(_ position: ReadPosition, metadata: String) {
        self.position = position
        self.metadata = metadata
    }

    /// Nil if a person or a restore has set the offset.
    private var run: Int64? {
        metadata.hasPrefix(Self.prefix) ? Int64(metadata.dropFirst(Self.prefix.count).prefix { $0 != " " }) : nil
    }

    package var retried: Retried? {
        guard let word = metadata.split(separator: " ").last, word.hasPrefix(Self.retriedPrefix) else { return nil }
        let parts = word.dropFirst(Self.retriedPrefix.count).split(separator: ":")
        guard parts.count == 2, let next = Int64(parts[1]) else { return nil }
        return Retried(name: String(parts[0]), next: Offset(next))
    }

    /// - Parameter hasBegun: Whether the rows say that `run` has committed an offset for the partition.
    package static func resumption(from committed: Self?, in run: Int64, hasBegun: Bool) -> Resumption {
        guard let committed else { return hasBegun ? .unknown : .atStartOfRun }
        guard let committedRun = committed.run else { return hasBegun ? .at(committed.position) : .atStartOfRun }
        // The offsets have a later run than the rows if a failover or a restore has lost the change of a replay.
        if committedRun >= run { return .at(committed.position) }
        return hasBegun ? .unknown : .atStartOfRun
    }
}
