// SPDX-License-Identifier: Apache-2.0

internal import Metadata
internal import PartitionControl
internal import PersistentCollections
internal import Primitives
internal import Settings

/// Keeps in the metadata what each node proposes for the settings that have one value in a cluster, and that value.
///
/// `min.insync.replicas` is special. Leaders and controllers read it from the defaults of all brokers, where a client
/// can set it too. The controllers propose it once, when the cluster begins, and the default follows the brokers'
/// proposals only while that entry exists. A client's change removes the entry, and an upgraded cluster never had it.
/// While no node proposes a value, the defaults have none, and each partition takes that of `ReplicaDefaults`.
/// - SeeAlso: docs/contributing/decisions/0058-agreed-settings.md
enum AgreedSettings {
    private static let inSyncMin = BrokerSetting.inSyncReplicasMinDefault.name
    /// The controllers' entry for `min.insync.replicas` if their settings have none.
    private static let unset = ""
    /// What the controllers propose below `MetadataFeature.replicaDefaults` if their settings have none.
    private static let fixedDefault = "1"

    /// The record with which a new cluster lets its brokers raise `min.insync.replicas`.
    static func beginning(with settings: BrokerSettings) -> MetadataRecord {
        .configSet(.controllerProposals, name: inSyncMin, value: settings.text(of: inSyncMin) ?? unset)
    }

    /// The records that go with a client's change of `names`, so that no proposal replaces the client's value.
    static func yielding(to names: [String], of resource: ConfigResource, in image: MetadataImage) -> [MetadataRecord] {
        guard resource == .brokerDefaults, names.contains(inSyncMin),
            image.configValue(inSyncMin, of: .controllerProposals) != nil
        else { return [] }
        return [.configRemoved(.controllerProposals, name: inSyncMin)]
    }

    /// Notes the proposals of a broker and of this controller. It adds no record if both are known.
    static func hear(_ proposals: [String: String], of broker: NodeID, on state: ControllerState, in draft: inout Draft)
    {
        // A broker of a later version may have other settings and ranges.
        let valid = proposals.reduce(into: [String: String]()) { valid, entry in
            valid[entry.key] = try? SettingsTable.broker[entry.key]?.checked(entry.value)
        }
        var own = state.startSettings.proposals
        let first = state.image.configValue(inSyncMin, of: .controllerProposals)
        let wasNeverSet = first == fixedDefault && own[inSyncMin] == nil
        own[inSyncMin] = wasNeverSet && state.image.supports(.replicaDefaults) ? unset : first
        settle(
            after: changes(of: .brokerProposals(broker.rawValue), to: valid, in: draft.image)
                + changes(of: .controllerProposals, to: own, in: draft.image), in: &draft)
    }

    static func forget(_ broker: NodeID, in draft: inout Draft) {
        settle(after: changes(of: .brokerProposals(broker.rawValue), to: [:], in: draft.image), in: &draft)
    }

    /// The records that give an unset `min.insync.replicas` the number that metadata level 14 needs.
    static func fixedInSyncMin(in image: MetadataImage) -> [MetadataRecord] {
        let lacking: [(resource: ConfigResource, value: String?)] = [
            (.controllerProposals, unset), (.brokerDefaults, nil),
        ]
        return lacking.filter { image.configValue(inSyncMin, of: $0.resource) == $0.value }
            .map { .configSet($0.resource, name: inSyncMin, value: fixedDefault) }
    }

    private static func settle(after proposed: [MetadataRecord], in draft: inout Draft) {
        guard !proposed.isEmpty else { return }
        let follows = followsProposals(draft.image)
        for record in proposed { draft.add(record) }
        let image = draft.image
        let brokers = image.brokers().map { ConfigResource.brokerProposals($0.id.rawValue) }
        var agreed: [String: String] = [:]
        for name in SettingAgreement.names where name != inSyncMin || follows {
            agreed[name] = SettingAgreement.value(
                of: name, controllers: proposal(ofControllers: name, in: image),
                brokers: brokers.compactMap { image.configValue(name, of: $0) })
        }
        for record in changes(of: .agreed, to: agreed, in: image) { draft.add(record) }
        guard follows else {
            for record in yielding(to: [inSyncMin], of: .brokerDefaults, in: image) { draft.add(record) }
            return
        }
        let value = agreed[inSyncMin]
        guard value != image.configValue(inSyncMin, of: .brokerDefaults) else { return }
        draft.add(record(setting: inSyncMin, to: value, of: .brokerDefaults))
        draft.reviewEligibleLeaders()
    }

    /// Whether the default of `min.insync.replicas` came from proposals, and not from a client or a restore.
    private static func followsProposals(_ image: MetadataImage) -> Bool {
        guard let current = image.configValue(inSyncMin, of: .brokerDefaults) else { return true }
        guard let first = image.configValue(inSyncMin, of: .controllerProposals) else { return false }
        return current == image.configValue(inSyncMin, of: .agreed) ?? first
    }

    private static func proposal(ofControllers name: String, in image: MetadataImage) -> String? {
        image.configValue(name, of: .controllerProposals).flatMap { $0 == unset ? nil : $0 }
    }

    private static func record(setting name: String, to value: String?, of resource: ConfigResource) -> MetadataRecord {
        value.map { .configSet(resource, name: name, value: $0) } ?? .configRemoved(resource, name: name)
    }

    private static func changes(
        of resource: ConfigResource, to values: [String: String], in image: MetadataImage
    ) -> [MetadataRecord] {
        let known = image.configEntries(of: resource)
        // Nearly every heartbeat ends here.
        if known.count == values.count, known.allSatisfy({ values[$0.name] == $0.value }) { return [] }
        return SettingAgreement.names.filter { values[$0] != image.configValue($0, of: resource) }.map { name in
            record(setting: name, to: values[name], of: resource)
        }
    }
}
