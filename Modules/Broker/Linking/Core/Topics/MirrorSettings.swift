// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
package import KafkaClient
package import Metadata
internal import Primitives
internal import Settings

/// Decides the settings of one mirror.
///
/// The controller takes all changes to a topic or none. So the duty tries them, tells `refuse` what was in the way, and
/// tries what is left.
package struct MirrorSettings: Sendable {
    /// A value at the source.
    package struct Value: Hashable, Sendable {
        var text: String
        /// Whether it is set on the topic, and not inherited from the source's brokers.
        var isOwn: Bool

        package init(text: String, isOwn: Bool) { (self.text, self.isOwn) = (text, isOwn) }
    }

    /// What holds for all mirrors of a link.
    package struct Context: Sendable {
        let link: Link
        /// What a topic of this cluster inherits.
        let defaults: [String: String]
        /// Of each broker that has an object store.
        let storeRegions: [String?]
        /// Nil counts as a link that has not compared the registries yet.
        let schemaIDs: LinkedSchemaIDs?
        /// Whether the link has copied any schema.
        let hasSchemas: Bool

        package init(
            of link: Link, defaults: [String: String], storeRegions: [String?] = [],
            schemaIDs: LinkedSchemaIDs? = nil, hasSchemas: Bool = false
        ) {
            (self.schemaIDs, self.hasSchemas) = (schemaIDs, hasSchemas)
            (self.link, self.defaults, self.storeRegions) = (link, defaults, storeRegions)
        }

        func follows(_ role: SettingRole) -> Bool {
            switch role {
            case .binding: true
            case .local: false
            case .validation, .reference: follows(.behaviour) && link.prefix.isEmpty && link.parts.contains(.schemas)
            default: link.parts.contains(.settings)
            }
        }
    }

    package enum Direction: Hashable, Sendable {
        case new, forward
        /// The source's topic has taken over from this one. `changed` are its settings that were changed since; nil if
        /// the source cannot tell.
        case back(changed: [String]?)
    }

    struct Refusal: Sendable {
        let name: String
        /// nil for a removal.
        let value: String?
        let reason: String
        /// The most that a policy allows.
        let bound: Int64?
    }

    let name: String
    let context: Context
    let direction: Direction
    /// nil if the source withholds them.
    let source: [String: Value]?
    let present: [String: String]
    /// The settings among `present` that the link has written.
    let copied: Set<String>
    /// The settings that can differ between the two topics, sorted. Most topics have few.
    let notable: [String]
    private(set) var refusals: [Refusal] = []
    /// All that is to be set on the mirror.
    package private(set) var wanted: [String: String] = [:]
    /// The settings among `wanted` that are the link's.
    private(set) var given: Set<String> = []
    /// What is set so that the mirror keeps everything, while it cannot have the source's limits.
    private(set) var held: [String] = []
    /// Whether `uploadBan` keeps the mirror from replicating through the store, which an operator has asked for.
    private(set) var isRelayOverruled = false

    package init(
        of name: String, _ direction: Direction, source: [String: Value]?, present: [String: String] = [:],
        copied: Set<String> = [], in context: Context
    ) {
        (self.name, self.direction, self.context) = (name, direction, context)
        (self.source, self.present, self.copied) = (source, present, copied)
        var names = Set(present.keys).union((context.link.mirrorSettings ?? [:]).keys)
        for (name, value) in source ?? [:] where value.isOwn || value.text != context.defaults[name] {
            names.insert(name)
        }
        names.formUnion(Self.keepingAll.keys.filter { source?[$0] == nil })
        notable = names.filter { SettingRole(of: $0) != nil }.sorted()
        decide()
    }

    /// What the mirror has to set, or with nil to remove, sorted.
    package var changes: [(name: String, value: String?)] {
        guard wanted != present else { return [] }
        return Set(wanted.keys).union(present.keys).sorted().filter { wanted[$0] != present[$0] }.map {
            ($0, wanted[$0])
        }
    }

    /// Goes without one change.
    ///
    /// - Returns: False if no change is to blame, or if a new mirror must not start without it.
    package mutating func refuse(_ obstacle: SettingsObstacle) -> Bool {
        guard let name = obstacle.suspects.first(where: { wanted[$0] != present[$0] }),
            direction != .new || SettingRole(of: name) != .binding
        else { return false }
        refusals.append(Refusal(name: name, value: wanted[name], reason: obstacle.reason, bound: obstacle.bounds[name]))
        decide()
        return true
    }

    /// What protects the mirror both before and after its changes; nil unless they take something away.
    var loweredProtection: Protection? {
        let (before, after) = (Protection(settings: present), Protection(settings: wanted))
        guard !after.isAtLeast(before) else { return nil }
        return before.isAtLeast(after) ? after : Protection()
    }

    var here: TopicBehaviour { TopicBehaviour { [wanted, context] in wanted[$0] ?? context.defaults[$0] } }
    var there: TopicBehaviour { TopicBehaviour { [source] in source?[$0]?.text } }

    func isOperators(_ name: String) -> Bool { present[name] != nil && !copied.contains(name) }

    /// The link's own value. The platform's topics need the settings that they have.
    func linkValue(_ name: String) -> String? {
        InternalTopic(rawValue: self.name) == nil ? context.link.mirrorSettings?[name] : nil
    }

    /// Why the mirror's records must not go to this cluster's object store; nil if they may.
    var uploadBan: String? {
        guard let source else { return "the source withholds the topic's \(Residency.settingName)" }
        guard let residency = source[Residency.settingName].flatMap({ Residency($0.text) }),
            !context.storeRegions.allSatisfy(residency.allows)
        else { return nil }
        return "this cluster's object store is outside the topic's \(Residency.settingName), \(residency)"
    }

    // MARK: Deciding

    /// What stands in for a value that the source does not tell.
    private static let keepingAll = ["cleanup.policy": "delete", "retention.ms": "-1", "retention.bytes": "-1"]

    private static let foreignIDsName = TopicSetting.hasForeignSchemaIDs.name

    private mutating func decide() {
        (wanted, given, held) = (present, copied, [])
        isRelayOverruled = false
        for name in notable where SettingRole(of: name) != .tier && name != Self.foreignIDsName { choose(name) }
        if case .back = direction {} else { holdRecords() }
        chooseTier()
        limitRelay()
        placeSchemas()
        markForeignIDs()
    }

    /// The mark goes wherever the records go, also without the link. The link removes only its own, and only after it
    /// has found that the ids mean the same here.
    private mutating func markForeignIDs() {
        let mark = Self.foreignIDsName
        guard InternalTopic(rawValue: name) == nil else { return }
        if context.schemaIDs?.areDoubted == true || Bool.read(source?[mark]?.text) == true {
            if Bool.read(present[mark]) != true { give(mark, "true") }
        } else if context.schemaIDs?.areSame == true, source != nil, copied.contains(mark) {
            give(mark, nil)
        }
    }

    /// Masks and erasures decode by schema. With a prefix, the default context has other schemas under the same ids,
    /// and the mirror must know its own also after its link is deleted, when it may get its first mask.
    private mutating func placeSchemas() {
        let (link, name) = (context.link, TopicSetting.schemaContext.name)
        guard !link.prefix.isEmpty, link.parts.contains(.schemas), let source, linkValue(name) == nil,
            !isOperators(name),
            context.hasSchemas && InternalTopic(rawValue: self.name) == nil
                || [Protection.maskedFieldsName, Protection.subjectName].contains(where: {
                    wanted[$0]?.isEmpty == false
                })
        else { return }
        let theirs = source[name].flatMap { $0.isOwn || $0.text != "default" ? $0.text : nil }
        give(name, SchemaPlacement(link: link).context(forSetting: theirs))
    }

    /// - Returns: False if the controller has refused that.
    @discardableResult
    private mutating func give(_ name: String, _ value: String?) -> Bool {
        guard !refusals.contains(where: { $0.name == name && $0.value == value }) else { return false }
        wanted[name] = value
        if value == nil { given.remove(name) } else { given.insert(name) }
        return true
    }

    private mutating func choose(_ name: String) {
        guard let role = SettingRole(of: name) else { return }
        if let value = linkValue(name) {
            if !isOperators(name) { give(name, value) }
        } else if name == CopyOrigin.settingName {
            addEdges()
        } else if name == Protection.classificationName || name == Protection.maskedFieldsName {
            protect(by: name)
        } else if name == Protection.knownColumnsName, hasOtherMasks || isOperators(name) {
            if copied.contains(name) { give(name, nil) }
        } else if context.follows(role) {
            follow(name, role)
        } else if role == .local, copied.contains(name), source != nil {
            give(name, nil)
        }
    }

    /// The source's known columns were reviewed under the source's masks, and hold for no others.
    private var hasOtherMasks: Bool {
        guard let source else { return false }
        let theirs = Protection { source[$0]?.text }
        return !theirs.missingMasks(of: Protection(settings: present)).isEmpty
            || refusals.contains { $0.name == Protection.maskedFieldsName }
    }

    /// Adds the source's edges under the names that their origins have here. The link removes none.
    private mutating func addEdges() {
        let own = CopyOrigin.list(present[CopyOrigin.settingName])
        let theirs = CopyOrigin.list(source?[CopyOrigin.settingName]?.text).compactMap { edge in
            edge == .anyDeadLetters
                ? edge : CopyOrigin("\(edge.kind.rawValue):\(context.link.mirrorName(of: edge.topic))")
        }
        let known = Set(own)
        let new = theirs.filter { !known.contains($0) && !($0.kind == .deadLetters && known.contains(.anyDeadLetters)) }
        if !new.isEmpty { give(CopyOrigin.settingName, CopyOrigin.text(of: own + new)) }
    }

    /// Takes the source's class or masks. What the mirror has from an operator or from an origin here stays as well.
    private mutating func protect(by name: String) {
        guard let told = source?[name] else { return }
        let theirs = Protection(settings: [name: told.text])
        let own = Protection(settings: present.filter { $0.key == name })
        var isSourcesAlone = !isOperators(name) || theirs.isAtLeast(own)
        if case .back(let changed?) = direction, changed.contains(name) { isSourcesAlone = true }
        if isSourcesAlone {
            give(name, theirs.settings[name])
        } else if !own.isAtLeast(theirs), give(name, own.joined(with: theirs).settings[name]) {
            given.remove(name)
        }
    }

    private mutating func follow(_ name: String, _ role: SettingRole) {
        guard source != nil || direction == .new else { return }
        let told = source?[name]
        var overrides = told?.isOwn == true && role != .tier
        switch direction {
        case .forward where role == .compaction && !overrides && present[name] == nil:
            // Earlier versions left these to this cluster's defaults, and an upgrade must not compact what those keep.
            guard there.limit(name) ?? .max >= here.limit(name) ?? 0 else { return }
        case .back where role == .binding && overrides, .new, .forward: break
        case .back(let changed?):
            guard changed.contains(name), told != nil else { return }
            overrides = role != .tier
        case .back(nil):
            // The value may be one that was meant for the standby alone.
            let ifTaken = TopicBehaviour { [here] in $0 == name ? told?.text : here.value($0) }
            let isLimit = [.cleanup, .retention, .compaction, .admission].contains(role)
            guard told != nil, role != .tier, !isLimit || ifTaken.shortfall(in: name, against: here) == nil
            else { return }
        }
        guard overrides || !isOperators(name) else { return }
        let text = (told?.text ?? Self.keepingAll[name]).map { SettingsTable.topic[name]?.nearest(to: $0) ?? $0 }
        // Limits that stand in are always set, so that a change of this cluster's defaults cannot lower them.
        let isSet = told?.isOwn ?? (role == .retention)
        guard !give(name, isSet || text != context.defaults[name] ? text : nil) else { return }
        // A limit that is too high for a policy gets as much as the policy allows, unless the mirror has more.
        guard role == .retention || role == .compaction || role == .admission, let bound = bound(of: name),
            bound < there.limit(name) ?? .max, direction == .new || bound > here.limit(name) ?? .max
        else { return }
        give(name, "\(bound)")
    }

    private func bound(of name: String) -> Int64? { refusals.filter { $0.name == name }.compactMap(\.bound).min() }

    /// Turns retention or compaction off where a refusal would let it remove records that the source keeps.
    private mutating func holdRecords() {
        let harmful = refusals.map(\.name).filter { !isOperators($0) && here.shortfall(in: $0, against: there) != nil }
            .compactMap { SettingRole(of: $0) }
        var holds: [(String, String)] = []
        if harmful.contains(.cleanup) {
            if here.deletes { holds += TopicBehaviour.retentionNames.map { ($0, "-1") } }
            if here.compacts { holds.append((TopicBehaviour.compactionLagName, "\(Int64.max)")) }
        } else if harmful.contains(.retention) || harmful.contains(.compaction) {
            let words = [
                here.compacts && !harmful.contains(.compaction) ? "compact" : nil,
                here.deletes && !harmful.contains(.retention) ? "delete" : nil,
            ]
            holds = [(TopicBehaviour.cleanupName, words.compactMap(\.self).joined(separator: ","))]
        }
        for (name, value) in holds where !isOperators(name) {
            if give(name, value) {
                held.append("\(name)=\(value)")
            } else if name != TopicBehaviour.cleanupName {
                // The source's limit has no effect there, and may be far lower than what the mirror has or may have.
                let before = TopicBehaviour { [present, context] in present[$0] ?? context.defaults[$0] }
                let (had, now) = (before.limit(name) ?? 0, here.limit(name) ?? .max)
                if let bound = bound(of: name), bound > max(had, now), give(name, "\(bound)") { continue }
                if had > now { give(name, present[name]) }
            }
        }
    }

    /// The residency outranks an operator's choice to replicate through the store, because no record depends on it.
    /// The link puts a value of its own in place of that choice, so that later rounds can still report it.
    private mutating func limitRelay() {
        guard uploadBan != nil else { return }
        let name = RelaySwitch.name
        let network = ReplicationPath.network.rawValue
        let wasOverruled = copied.contains(name) && present[name] == network && linkValue(name) == nil
        guard wasOverruled || RelaySwitch.isOn(in: wanted), source != nil || !RelaySwitch.isOn(in: present) else {
            return
        }
        if !give(name, present[name] == nil ? nil : network) { give(name, nil) }
        isRelayOverruled = !RelaySwitch.isOn(in: wanted)
    }

    private mutating func chooseTier() {
        let (name, wasTiered) = (TopicBehaviour.tierName, Bool.read(present[TopicBehaviour.tierName]) == true)
        // A link never turns a tier off, which would delete the records in it.
        if !wasTiered, linkValue(name) != nil || there.isTiered || copied.contains(name) {
            choose(name)
            if here.isTiered, uploadBan != nil { give(name, nil) }
        }
        guard here.isTiered else { return }
        let isBanned = source != nil && uploadBan != nil
        if isBanned { give(TopicSetting.tierCopyIsDisabled.name, "true") }
        for total in TopicBehaviour.retentionNames {
            let local = "local.\(total)"
            if there.isTiered || linkValue(local) != nil { choose(local) }
            guard here.value(local) ?? "-2" != "-2" else { continue }
            // The controller refuses a local limit above the total one, and any without uploads.
            if isBanned || !isOperators(local) && here.limit(local) ?? 0 > here.limit(total) ?? .max {
                give(local, "-2")
            }
        }
    }
}

/// The settings of the source's topics, or why it withholds them, by topic.
package typealias SourceSettings = [String: Result<[String: MirrorSettings.Value], RemoteFault>]
