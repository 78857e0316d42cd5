// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// Settings of brokers that say where things are.
let regionSettings: [BrokerSetting] = [.bootstrapName, .region, .storeRegionName, .userRegions]

extension BrokerSetting {
    public static let bootstrapName = BrokerKey<String?>(
        "myelin.bootstrap.name", .string, default: nil, .nonEmpty,
        meaning: "Host name, without a port, by which clients reach a cluster or its standby. A portal gives it to "
            + "applications, and a link's drill looks for it in the brokers' certificates.")
    public static let region = BrokerKey<String?>(
        "myelin.region", .string, default: nil, .region,
        meaning: "Region of the cluster, such as eu-west-1. A topic's myelin.residency is compared with it.")
    public static let storeRegionName = BrokerKey<String?>(
        "myelin.store.region.name", .string, default: nil, .region,
        meaning: "Region of the object store, as myelin.residency names it. Not set: myelin.store.region, or else "
            + "myelin.region.")
    public static let userRegions = BrokerKey<NamedTexts>(
        "myelin.region.users", .list, default: "", .namedTexts, scope: .clusterWide,
        meaning: "Users that copy records to another region, as USER=REGION. They cannot read a topic whose "
            + "myelin.residency excludes that region.")
}

/// Settings of topics that hold personal data.
let personalDataSettings: [TopicSetting] = [
    .residency, .erasureSubject, .classification, .maskedFields, .knownColumns, .maskedKeys, .hasForeignSchemaIDs,
    .copyOrigins,
]

extension TopicSetting {
    public static let residency = TopicKey<Residency>(
        Residency.settingName, .list, default: "", .residency, link: .binding,
        meaning: "Regions allowed for the topic, its tiered storage and its mirrors, such as eu-*. Empty: anywhere.")
    public static let erasureSubject = TopicKey<ErasureSubject>(
        "myelin.erasure.subject", .string, default: "", .erasureSubject, link: .binding,
        meaning: "Where a record names the person that it is about: key, header:NAME or field:PATH. Empty: records "
            + "cannot be erased.")
    public static let classification = TopicKey<String>(
        "myelin.classification", .string, default: "",
        .oneOfInAnyCase([""] + Protection.Classification.allCases.map(\.rawValue)), link: .binding,
        meaning: "How sensitive the records are. Copies inherit it, and lowering it needs Alter on the cluster.")
    public static let maskedFields = TopicKey<[String]>(
        "myelin.masked.fields", .list, default: "", link: .binding,
        meaning: "Fields that readers with a masked grant do not get, such as card,customer.phone. Copies inherit "
            + "them, and removing one needs Alter on the cluster.")
    public static let knownColumns = TopicKey<[String]>(
        "myelin.masked.columns", .list, default: "", link: .binding,
        meaning: "Known columns of a change stream in JSON, such as customers:id name email. Masked readers wait at a "
            + "row in which a masked column may have another name. The portal keeps the list, and changing it "
            + "needs Alter on the cluster.")
    public static let maskedKeys = TopicKey<String>(
        "myelin.masked.keys", .string, default: MaskedKeys.checked.rawValue,
        .oneOfInAnyCase(MaskedKeys.allCases.map(\.rawValue)), link: .binding,
        meaning: "What readers with a masked grant get of keys without fields. checked: those that give no masked "
            + "value away; in a compacted topic they stop at a deletion. best-effort: the same, and they lose "
            + "deletions. visible: all, which needs Alter on the cluster.")
    public static let hasForeignSchemaIDs = TopicKey<Bool>(
        "myelin.schema.ids.foreign", .boolean, default: "false", link: .binding,
        meaning: "Records may carry the schema ids of another registry, so masks and erasures decode none by its id. "
            + "Links and restores set it, copies inherit it, and removing it needs Alter on the cluster.")
    public static let copyOrigins = TopicKey<[String]>(
        "myelin.copy.of", .list, default: "", .copyOrigins, link: .binding,
        needs: [
            SettingGate(.headerOrigins) { CopyOrigin.list($0).contains { [.headers, .copied].contains($0.kind) } }
        ],
        meaning: "Topics whose records this one holds, as KIND:TOPIC. It inherits their protection, and their "
            + "erasures reach it. Removing one needs Alter on the cluster.")
}

extension BrokerSettings {
    /// The region of the object store, as a residency names it; nil if it is not set.
    public var regionOfStore: String? { self[.storeRegionName] ?? self[.storeRegion] ?? self[.region] }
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

    public static let settingName = TopicSetting.maskedKeys.name

    public init(setting: String?) { self = setting.flatMap { Self(rawValue: $0.lowercased()) } ?? .checked }
}
