// SPDX-License-Identifier: Apache-2.0

package import Metadata
package import Primitives
package import Settings

/// A broker's own value of a setting for which its cluster has another one. The log and the doctor report it.
package struct OverruledSetting: Hashable, Sendable, CustomStringConvertible {
    package let name: String
    package let own: String
    /// nil if the setting has no value in the cluster.
    package let inForce: String?

    /// - Parameter settings: What the broker, which is not a standalone node, was started with.
    package static func all(of broker: NodeID, _ settings: BrokerSettings, in image: MetadataImage) -> [Self] {
        let current = settings.overlaid(by: image, for: broker)
        let proposals = settings.proposals.filter {
            image.configValue($0.key, of: .brokerProposals(broker.rawValue)) == $0.value
        }
        return SettingAgreement.names.filter { SettingAgreement(of: $0) != .controllersOnly }.compactMap { name in
            guard let own = image.configValue(name, of: .broker(broker.rawValue)) ?? proposals[name] else { return nil }
            let inForce = current.text(of: name)
            return own == inForce ? nil : Self(name: name, own: own, inForce: inForce)
        }
    }

    /// Whether data has less protection than the broker's configuration promises.
    package var isUnsafe: Bool {
        guard let inForce, SettingAgreement(of: name) == .strictest else { return false }
        return SettingAgreement.isWeaker(inForce, than: own)
    }

    package var description: String {
        "\(name) is \(own) on this broker, but the cluster uses \(inForce ?? "the default")"
    }
}
