// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// What the portal knew of a topic that may still be in the object store, from where its owner can restore it.
///
/// The row names the topic by its id, so neither a later topic nor a later tenant of the same name is mistaken for it.
/// Only the cluster knows whether it can be restored. A job deletes the row when it cannot.
public struct DeletedTopic: Row {
    public static let kind = "deleted-topic"
    /// A row has to fit into one record of the portal's topic, with the escapes of JSON inside JSON.
    public static let schemaByteCountMax = 400 << 10

    public var id: String
    public var environment: String
    /// Empty if the topic had no owner.
    public var tenant: String
    /// The topic's catalogue entry at its deletion.
    public var entry: OwnedTopic
    public var deletedAt: Timestamp
    /// Empty if it was deleted outside the portal.
    public var deletedBy: String
    /// Its subjects in the format of `myelin schema export`, if the portal has deleted some with it.
    public var schemas: String?

    public static func id(_ environment: String, _ topic: TopicID) -> String { "\(environment)/\(topic)" }
}

extension Topics {
    /// The account's role in the tenant that owned the topic. A later tenant of the same name has none.
    public func role(of account: Account, in deleted: DeletedTopic) throws -> TenantRole? {
        try rows.tenants.role(of: account, in: deleted.tenant, at: deleted.deletedAt)
    }
}

extension Topics<Draft> {
    /// Like `delete`, for a topic that is tiered, or whose cluster cannot say so now.
    public mutating func deleteTieredTopic(
        _ name: String, in environment: String, schemas: String?, by account: Account
    ) throws -> OwnedTopic {
        let entry = try ownedTopic(name, in: environment, for: account, as: .admin)
        guard schemas?.utf8.count ?? 0 <= DeletedTopic.schemaByteCountMax else {
            throw TenancyRefusal.conflict(
                .limitReached,
                "the schemas of topic '\(name)' are too large to be kept for a restore: retire it, or delete them first"
            )
        }
        if entry.state != .removing {
            keepRemains(of: entry, schemas: schemas, deletedBy: account.email)
            // If an operator restores it outside the portal, its fields are masked again.
            draft.catalogue.keepNotes(of: entry)
        }
        return try delete(name, in: environment, by: account)
    }

    mutating func keepRemains(of topic: OwnedTopic, schemas: String? = nil, deletedBy: String = "") {
        guard let topicID = topic.topicID else { return }
        put(
            DeletedTopic(
                id: DeletedTopic.id(topic.environment, topicID), environment: topic.environment, tenant: topic.tenant,
                entry: topic, deletedAt: now, deletedBy: deletedBy, schemas: schemas))
    }

    /// Stores a deleted topic for provisioning from the object store. It gets its owner, description and masks back.
    /// The access of other tenants has ended with the deletion, and stays so.
    ///
    /// - Parameters:
    ///   - folder: Where the cluster has its objects.
    ///   - settings: Those that the cluster has kept of it.
    public mutating func undelete(
        _ deleted: DeletedTopic, from folder: TopicID, with settings: [String: String] = [:], by account: Account
    ) throws
        -> OwnedTopic
    {
        var topic = deleted.entry
        guard try role(of: account, in: deleted) == .admin else {
            throw TenancyRefusal.forbidden(needs: "the role 'admin' in the tenant that owned the topic")
        }
        let isOwnerThere = try find(Tenant.self, topic.tenant).map { $0.createdAt <= deleted.deletedAt } ?? false
        guard topic.tenant.isEmpty || isOwnerThere else {
            throw TenancyRefusal.conflict(
                .wrongState, "tenant '\(topic.tenant)', which owned topic '\(topic.name)', was deleted")
        }
        if let namesake = try find(OwnedTopic.self, topic.id) {
            throw TenancyRefusal.conflict(
                namesake.state == .removing ? .busy : .nameTaken,
                namesake.state == .removing
                    ? "topic '\(topic.name)' is still being deleted: try again"
                    : "there is a topic '\(topic.name)' again: delete it first, or ask an operator to restore "
                        + "the old one under another name")
        }
        // The cluster has kept the partitions and settings. The row repeats only those on which access rules depend.
        let kept = settings.filter { KeepForEver.hasHistory(settings) && KeepForEver.settings[$0.key] != nil }
        (topic.topicID, topic.restoredFolder, topic.partitionCount, topic.settings) = (nil, folder, 0, kept)
        (topic.createdBy, topic.createdAt, topic.inCluster) = (account.email, now, nil)
        topic.ask(for: .requested)
        put(topic)
        return topic
    }
}
