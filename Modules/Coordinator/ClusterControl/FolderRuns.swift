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
    /// How many writes of the witness have recorded new offsets since that registration; `.max` if that is unknown.
    public var revision: Int64

    public init(epoch: BrokerEpoch = BrokerEpoch(-1), attempts: [IncarnationID] = [], revision: Int64 = 0) {
        self.epoch = epoch
        self.attempts = attempts
        self.revision = revision
    }

    /// Whether the folder knows nothing of the run that made this registration, although that run kept a witness.
    public func lacks(_ known: BrokerRecord) -> Bool {
        let keptWitness = known.features.contains {
            $0.name == MetadataFeature.levelName && $0.levelMax >= MetadataFeature.witness.level
        }
        return keptWitness && known.epoch > epoch && !attempts.contains(known.incarnation)
    }

    /// Whether the folder is a copy from the run that made this registration, and that run went on to `reported`.
    func isBehind(_ known: BrokerRecord, revision reported: Int64) -> Bool {
        epoch == known.epoch && revision < reported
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
