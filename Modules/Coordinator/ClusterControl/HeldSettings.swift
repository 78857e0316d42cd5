// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
public import Metadata
internal import PersistentCollections
internal import Primitives
internal import Settings

/// The protection and the owner of one topic, as far as Kafka's admin API must leave them alone.
///
/// Tools such as Strimzi's Topic Operator delete every setting that their file lacks. So Kafka's API can weaken only
/// what was set through it, and whatever the portal, the `myelin` tool, a link or the controller has set is held.
/// The cluster records the Kafka client's writes, so inheritance, links, restores and upgrades need no code for this.
/// - SeeAlso: docs/reference/copies.md
public struct HeldSettings {
    /// The raw values of the first two are stored, in `ConfigResource.declarations`.
    private enum State: String {
        /// A Kafka client has set the value, and may weaken it.
        case own
        /// The value is held, and a Kafka client has set it too. Terraform waits until it sees what it has set.
        case repeated
        case held
    }

    private static let contextName = TopicSetting.schemaContext.name

    /// The settings that can be held. Kafka has none of them.
    public static let names = Set(
        Protection.settingNames + [
            ownerName, CopyOrigin.settingName, Protection.knownColumnsName, ForeignIDMarks.settingName, contextName,
        ])
    static let ownerName = TopicSetting.owner.name

    private let topic: String
    private let image: MetadataImage

    public init(of topic: String, in image: MetadataImage) {
        self.topic = topic
        self.image = image
    }

    /// Whether Kafka's clients see the value as one that the topic inherits, which their tools do not delete.
    public func appearsInherited(_ name: String) -> Bool { state(of: name) == .held }

    func isHeld(_ name: String) -> Bool { state(of: name) ?? .own != .own }

    /// Whether the deletion of the setting only takes back a declaration, and leaves the held value.
    func isRepeated(_ name: String) -> Bool { state(of: name) == .repeated }

    /// Nil unless the topic has a value that could be held.
    private func state(of name: String) -> State? {
        guard Self.names.contains(name), image.configValue(name, of: .topic(topic)) != nil else { return nil }
        // The context protects nothing by itself, and only gives the masks their meaning.
        if name == Self.contextName, !isHeld(Protection.maskedFieldsName) { return .own }
        let stored = image.configValue(name, of: .declarations(ofTopic: topic)).flatMap(State.init) ?? .held
        // The owner has approved the grant in view of these masks.
        let isReliedOn = name == Protection.maskedFieldsName && image.security.hasMaskedPortalGrant(on: topic)
        return stored == .own && isReliedOn ? .repeated : stored
    }

    /// The records that follow a Kafka client's change.
    ///
    /// - Parameters:
    ///   - declared: The values of the settings that the client has set.
    ///   - new: The image after the change, in which the topic may have inherited other values.
    func records(declaring declared: [String: String], in new: MetadataImage) -> [MetadataRecord] {
        declared.keys.filter(Self.names.contains).sorted().compactMap { name in
            let (resource, state) = (ConfigResource.declarations(ofTopic: topic), isHeld(name) ? State.repeated : .own)
            guard new.configValue(name, of: .topic(topic)) == declared[name],
                new.configValue(name, of: resource) != state.rawValue
            else { return nil }
            return .configSet(resource, name: name, value: state.rawValue)
        }
    }

    func record(withdrawing name: String) -> MetadataRecord {
        .configRemoved(.declarations(ofTopic: topic), name: name)
    }
}
