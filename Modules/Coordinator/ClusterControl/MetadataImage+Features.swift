// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
public import Metadata
internal import PersistentCollections
internal import Primitives
public import Settings

extension MetadataImage {
    /// 0 until the cluster has begun.
    public var metadataLevel: Int16 { featureLevel(MetadataFeature.levelName) }

    /// Whether every node of the cluster understands the feature's records, messages and files.
    public func supports(_ feature: MetadataFeature) -> Bool { metadataLevel >= feature.level }

    /// The features that are on, as Kafka's clients are told: the stored ones and those that they imply, by name.
    public func announcedFeatures() -> [(name: String, level: Int16)] {
        (features() + Features.implied.map { (name: $0.name, level: $0.levelMax) }).sorted { $0.name < $1.name }
    }

    /// Refuses a setting that a broker of the cluster might not enforce.
    func checkLevel(for setting: SettingDefinition, _ value: String) throws(SettingError) {
        let closed = setting.gates.filter { !supports($0.feature) && $0.applies(value) }
        guard let needed = closed.map(\.feature.level).max() else { return }
        throw .levelTooLow(name: setting.name, level: metadataLevel, needed: needed)
    }

    /// What the image holds that the previous release cannot read, and that a downgrade must not drop. Each entry
    /// includes its remedy.
    var downgradeObstacles: [String] {
        let orders = openErasures().map(\.order).filter(\.hasErasedKeysOrSecrets).map {
            "erasure order '\($0.id)' is open: wait until it is certified"
        }
        let gated = [SettingsTable.topic, .broker, .clientMetrics].flatMap(\.definitions).filter { !$0.gates.isEmpty }
        let settings = configs.keys.sorted().flatMap { resource in
            gated.filter { setting in
                configValue(setting.name, of: resource).map { value in setting.gates.contains { $0.applies(value) } }
                    ?? false
            }.map {
                "\(resource.holder) has a value of \($0.name) that the previous release cannot read: change or unset it"
            }
        }
        return orders + settings
    }

    /// The records that remove what the previous release cannot read, and what the cluster can do without.
    var downgradeRecords: [MetadataRecord] {
        // After the downgrade, a portal removes the rules of expired grants.
        let expiries: [MetadataRecord] = security.hasEndingEntries ? [.security(.entryExpiriesCleared)] : []
        let marks: [MetadataRecord] = history.isEmpty ? [] : [.historySet(MetadataHistory())]
        return expiries + AgreedSettings.fixedInSyncMin(in: self) + marks
    }
}

extension ConfigResource {
    fileprivate var holder: String {
        switch self {
        case .topic(let name), .declarations(let name): "topic '\(name)'"
        case .broker(let id), .brokerProposals(let id): "broker \(id)"
        case .clientMetrics(let name): "the subscription to client metrics '\(name)'"
        case .group(let name): "group '\(name)'"
        default: "the cluster"
        }
    }
}
