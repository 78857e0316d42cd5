// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// Settings of brokers that say where things are.
let regionSettings: [SettingDefinition] = [
    SettingDefinition(
        "myelin.bootstrap.name", .string, default: nil, .nonEmpty,
        meaning: "Host name, without a port, by which clients reach a cluster or its standby. A portal gives it to "
            + "applications, and a link's drill looks for it in the brokers' certificates."),
    SettingDefinition(
        "myelin.region", .string, default: nil, .region,
        meaning: "Region of the cluster, such as eu-west-1. A topic's myelin.residency is compared with it."),
    SettingDefinition(
        "myelin.store.region.name", .string, default: nil, .region,
        meaning: "Region of the object store, as myelin.residency names it. Not set: myelin.store.region, or else "
            + "myelin.region."),
    SettingDefinition(
        "myelin.region.users", .list, default: "", .namedTexts, scope: .clusterWide,
        meaning: "Users that copy records to another region, as USER=REGION. They cannot read a topic whose "
            + "myelin.residency excludes that region."),
]

/// Settings of topics that hold personal data.
let personalDataSettings: [SettingDefinition] = [
    SettingDefinition(
        Residency.settingName, .list, default: "", .residency,
        meaning: "Regions allowed for the topic, its tiered storage and its mirrors, such as eu-*. Empty: anywhere."),
    SettingDefinition(
        Protection.subjectName, .string, default: "", .erasureSubject,
        meaning: "Where a record names the person that it is about: key, header:NAME or field:PATH. Empty: records "
            + "cannot be erased."),
    SettingDefinition(
        Protection.classificationName, .string, default: "",
        .oneOfInAnyCase([""] + Protection.Classification.allCases.map(\.rawValue)),
        meaning: "How sensitive the records are. Copies inherit it, and lowering it needs Alter on the cluster."),
    SettingDefinition(
        Protection.maskedFieldsName, .list, default: "",
        meaning: "Fields that readers with a masked grant do not get, such as card,customer.phone. Copies inherit "
            + "them, and removing one needs Alter on the cluster."),
    SettingDefinition(
        Protection.knownColumnsName, .list, default: "",
        meaning: "Known columns of a change stream in JSON, such as customers:id name email. Masked readers wait at a "
            + "row in which a masked column may have another name. The portal keeps the list, and changing it "
            + "needs Alter on the cluster."),
    SettingDefinition(
        MaskedKeys.settingName, .string, default: MaskedKeys.checked.rawValue,
        .oneOfInAnyCase(MaskedKeys.allCases.map(\.rawValue)),
        meaning: "What readers with a masked grant get of keys without fields. checked: those that give no masked "
            + "value away; in a compacted topic they stop at a deletion. best-effort: the same, and they lose "
            + "deletions. visible: all, which needs Alter on the cluster."),
    SettingDefinition(
        "myelin.schema.ids.foreign", .boolean, default: "false",
        meaning: "Records may carry the schema ids of another registry, so masks and erasures decode none by its id. "
            + "Links and restores set it, copies inherit it, and removing it needs Alter on the cluster."),
    SettingDefinition(
        CopyOrigin.settingName, .list, default: "", .copyOrigins,
        meaning: "Topics whose records this one holds, as KIND:TOPIC. It inherits their protection, and their "
            + "erasures reach it. Removing one needs Alter on the cluster."),
]

extension BrokerSettings {
    /// The region of the object store, as a residency names it; nil if it is not set.
    public var regionOfStore: String? { self[.storeRegionName] ?? self[.storeRegion] ?? self[.region] }
}

extension BrokerKey where Value == String? {
    public static var bootstrapName: Self { Self("myelin.bootstrap.name") }
    public static var region: Self { Self("myelin.region") }
    public static var storeRegionName: Self { Self("myelin.store.region.name") }
}

extension BrokerKey where Value == NamedTexts {
    public static var userRegions: Self { Self("myelin.region.users") }
}

/// What readers with a masked grant get of keys that have no fields.
///
/// Such a key can be a masked value, and only the record's value tells. A tombstone has none.
public enum MaskedKeys: String, Sendable, CaseIterable {
    /// Readers of a compacted topic stop at a tombstone whose key they cannot get.
    case checked
    /// They get that tombstone without its key.
    case bestEffort = "best-effort"
    /// An operator has declared that no key is a masked value.
    case visible

    public static let settingName = "myelin.masked.keys"

    public init(setting: String?) { self = setting.flatMap { Self(rawValue: $0.lowercased()) } ?? .checked }
}

extension TopicKey where Value == Bool {
    public static var hasForeignSchemaIDs: Self { Self("myelin.schema.ids.foreign") }
}

extension TopicKey where Value == Residency {
    public static var residency: Self { Self(Residency.settingName) }
}

extension TopicKey where Value == ErasureSubject {
    public static var erasureSubject: Self { Self(Protection.subjectName) }
}

extension TopicKey where Value == [String] {
    public static var maskedFields: Self { Self(Protection.maskedFieldsName) }
}
