// SPDX-License-Identifier: Apache-2.0

public import Metadata
internal import PartitionControl
public import Primitives
internal import Settings

/// Raises the metadata of an older release to the lowest level that this one serves, as finalizing would.
///
/// Unlike `UpdateFeatures`, it ignores the registrations of brokers that lack the level, because after a full stop
/// those processes are gone. The active controller decides it before any other command. No other node can send it.
/// - SeeAlso: docs/contributing/decisions/0085-one-release-back.md
public struct RaiseOldLevel: ControllerCommand {
    public static var name: String { "RaiseOldLevel" }

    public init() {}

    public typealias Outcome = Done

    /// Whether the command would write anything.
    public static func isDue(on image: MetadataImage) -> Bool {
        (1..<MetadataFeature.levelMin).contains(image.metadataLevel)
    }

    public func decide(on state: ControllerState, using entropy: inout Entropy) -> Decision<Outcome> {
        guard Self.isDue(on: state.image) else { return Decision(Done()) }
        var draft = Draft(state)
        draft.add(.featureLevelSet(name: MetadataFeature.levelName, level: MetadataFeature.levelMin))
        // Level 1 had a single broker, which could have a value of its own.
        if state.image.metadataLevel == 1 {
            for record in state.agreedInSyncMin(at: MetadataFeature.levelMin) { draft.add(record) }
        }
        draft.reviewEligibleLeaders()
        return Decision(Done(), records: draft.records)
    }
}
