// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
internal import Metadata
internal import Primitives
internal import Settings

/// Metadata of an older release is raised before any command is decided on it.
/// - SeeAlso: docs/contributing/decisions/0085-one-release-back.md
extension QuorumController {
    /// The command that must precede all others on this image, if there is one.
    func levelRaise(on image: MetadataImage) -> WaitingCommand? {
        guard RaiseOldLevel.isDue(on: image) else { return nil }
        return WaitingCommand(RaiseOldLevel(), validateOnly: false) {
            [weak self, old = image.metadataLevel] result, _ in
            guard case .success = result else { return }
            self?.raiseNotice =
                "\(MetadataFeature.levelName) was raised from level \(old) to \(MetadataFeature.levelMin), the lowest "
                + "of this release: only \(MetadataFeature.previousRelease) and later releases open this data"
        }
    }

    /// Returns a line for the log once, after this controller has raised the level.
    public func takeRaiseNotice() -> String? { raiseNotice.take() }

    /// The brokers that cannot run at the raised level, and may still be running. No command is decided until their
    /// sessions have ended, which after an orderly stop is at once.
    var awaitedOldBrokers: [BrokerRecord] {
        guard let speculation, RaiseOldLevel.isDue(on: speculation.image), !member.isStandalone else { return [] }
        let ended = speculation.sessions.expired(on: image, at: time.now)
        return image.brokers().filter { !$0.isFenced && Features.isTooOld($0.features) && !ended.contains($0.id) }
    }

    /// Leaves the metadata as it is if such a broker is running, so that the operator can still go back.
    func failIfTooOld(senderOf heartbeat: BrokerHeartbeat) {
        guard awaitedOldBrokers.contains(where: { $0.id == heartbeat.broker && $0.epoch == heartbeat.epoch }) else {
            return
        }
        fail(.oldBroker(heartbeat.broker, level: image.metadataLevel))
    }
}
