// SPDX-License-Identifier: Apache-2.0

public import Metadata
public import Primitives
internal import Settings

/// The runs of a broker that its data folder remembers. They tell the folder from an older copy of itself.
/// - SeeAlso: docs/contributing/decisions/0080-witness.md
public struct FolderRuns: Hashable, Sendable, Codable {
    /// The most unanswered registrations that a folder remembers.
    public static let attemptCountMax = 64

    /// The epoch of the latest registration that the broker knows of; -1 if there is none.
    public var epoch: BrokerEpoch
    /// The processes that have started since, oldest first. Each may have registered and crashed before the answer.
    public var attempts: [IncarnationID]

    public init(epoch: BrokerEpoch = BrokerEpoch(-1), attempts: [IncarnationID] = []) {
        self.epoch = epoch
        self.attempts = attempts
    }

    /// Whether the folder knows nothing of the run that made this registration, although that run kept a witness.
    public func lacks(_ known: BrokerRecord) -> Bool {
        let keptWitness = known.features.contains {
            $0.name == MetadataFeature.levelName && $0.levelMax >= MetadataFeature.witness.level
        }
        return keptWitness && known.epoch > epoch && !attempts.contains(known.incarnation)
    }

    /// Adds a process that is about to register.
    ///
    /// - Parameter known: The broker's registration in the metadata, which may settle an earlier attempt.
    public mutating func begin(_ incarnation: IncarnationID, after known: BrokerRecord?) {
        if let known, let settled = attempts.firstIndex(of: known.incarnation) {
            epoch = max(epoch, known.epoch)
            attempts.removeFirst(settled + 1)
        }
        attempts = (attempts + [incarnation]).suffix(Self.attemptCountMax)
    }
}
