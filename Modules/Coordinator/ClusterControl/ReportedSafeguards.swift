// SPDX-License-Identifier: Apache-2.0

public import ClusterSecurity
public import Metadata
internal import Primitives
public import Settings

/// How nodes tell the active controller their safeguards, and what it remembers of them.
///
/// A node lists them among its features. Registrations and the introductions of voters carry those already.
/// - SeeAlso: docs/contributing/decisions/0048-remembered-security.md
public enum ReportedSafeguards {
    private static let prefix = "myelin.safeguard."

    /// The features that a broker registers with. A broker of a plaintext cluster adds nothing.
    public static func features(ofBroker settings: BrokerSettings, in image: MetadataImage) -> [FeatureRange] {
        let own = settings.safeguards(of: .broker)
        let isPlaintext = own.isDisjoint(with: [.rpcTLS, .listenerTLS])
        return features(with: isPlaintext && image.security.floor(of: .broker).isEmpty ? [] : own)
    }

    /// The features that a controller introduces itself with.
    public static func features(ofController settings: BrokerSettings) -> [FeatureRange] {
        features(with: reported(byController: settings))
    }

    /// The safeguards among a node's features.
    public static func among(_ features: [FeatureRange]) -> Set<Safeguard> {
        let names = features.lazy.map(\.name).filter { $0.hasPrefix(prefix) }
        return Set(names.compactMap { Safeguard(rawValue: String($0.dropFirst(prefix.count))) })
    }

    /// The safeguards that every registered broker has, whether it runs or not.
    public static func ofAllBrokers(in image: MetadataImage) -> Set<Safeguard> {
        let reports = image.brokers().map { among($0.features) }
        return reports.reduce(reports.first ?? []) { $0.intersection($1) }
    }

    /// The records that bring both floors up to date, when a broker sends a heartbeat.
    static func changes(on state: ControllerState, hearing broker: BrokerRecord) -> [MetadataRecord] {
        let own = reported(byController: state.settings)
        let ofBrokers = change(of: .broker, in: state.image, seeing: among(broker.features)) {
            ofAllBrokers(in: state.image)
        }
        let ofControllers = change(of: .controller, in: state.image, seeing: own) {
            state.quorum.featuresOfOthers()?.reduce(own) { $0.intersection(among($1)) }
        }
        return [ofBrokers, ofControllers].compactMap(\.self)
    }

    /// - Parameters:
    ///   - one: The safeguards of one node. They show at most heartbeats that the other nodes need not be looked at.
    ///   - common: Those of all nodes; nil if they are not known.
    private static func change(
        of role: ClientIdentity.NodeRole, in image: MetadataImage, seeing one: Set<Safeguard>,
        common: () -> Set<Safeguard>?
    ) -> MetadataRecord? {
        let floor = image.security.floor(of: role)
        guard !floor.lowered.isEmpty || !one.isSubset(of: floor.required) else { return nil }
        guard let next = common().map(floor.following), next != floor else { return nil }
        return .security(.floorSet(next, of: role))
    }

    /// None for a plaintext controller, and for that of a standalone node, which reports as a broker.
    private static func reported(byController settings: BrokerSettings) -> Set<Safeguard> {
        guard settings[.rpcEncryption] == .required else { return [] }
        let isStandalone = settings[.quorumBootstrapServers] == nil && settings[.quorumVoters] == nil
        return isStandalone ? [] : settings.safeguards(of: .controller)
    }

    private static func features(with safeguards: Set<Safeguard>) -> [FeatureRange] {
        Features.supported
            + safeguards.ordered.map { FeatureRange(name: prefix + $0.rawValue, levelMin: 1, levelMax: 1) }
    }
}
