// SPDX-License-Identifier: Apache-2.0

public import Metadata
public import Primitives
internal import Settings

/// Creates, changes or deletes one link. All changes succeed, or none.
public struct AlterLink: ControllerCommand {
    public static var name: String { "AlterLink" }

    public static let nameByteCountMax = 64
    public static let linkCountMax = 100
    /// The most names and patterns of one link, which is one metadata record.
    public static let patternCountMax = 2_000

    public enum Change: Hashable, Sendable, Codable {
        case create(Link)
        case state(Link.State)
        case source([String])
        case sourceConfig(String?)
        /// Also takes the same texts out of the exclusions.
        case addTopics([String])
        /// Mirrors that exist stay. A name that a remaining pattern matches becomes an exclusion.
        case removeTopics([String])
        case excluded([String])
        case parts([Link.Part])
        /// Replaces them all.
        case mirrorSettings([String: String])
        case drill(LinkDrill)
        /// Writable and superseded topics become ordinary ones. Any other mirror makes the controller refuse.
        case delete
    }

    public var link: String
    public var changes: [Change]
    /// Returns the outcome without writing anything.
    public var validateOnly: Bool

    public init(_ link: String, _ changes: [Change], validateOnly: Bool = false) {
        (self.link, self.changes, self.validateOnly) = (link, changes, validateOnly)
    }

    /// The link after the changes, or as it was when it was deleted.
    public typealias Outcome = Result<Link, LinkRefusal>

    public func decide(on state: ControllerState, using entropy: inout Entropy) -> Decision<Outcome> {
        state.decideWhole(validateOnly: validateOnly) { draft throws(LinkRefusal) in
            if case .create = changes.first {
                guard state.image.link(named: link) == nil else { throw .exists(link) }
            }
            var changed = if case .create(let new) = changes.first { new } else { try state.link(named: link) }
            for change in changes { try changed.apply(change) }
            if changes.contains(.delete) { try draft.delete(link: link) } else { try draft.set(changed) }
            return changed
        }
    }
}

extension Link {
    fileprivate mutating func apply(_ change: AlterLink.Change) throws(LinkRefusal) {
        // The lists are compared with each other, so their lengths are checked first.
        switch change {
        case .addTopics(let list), .removeTopics(let list), .excluded(let list):
            guard list.count <= AlterLink.patternCountMax else {
                throw .tooManyPatterns(countMax: AlterLink.patternCountMax)
            }
        default: break
        }
        switch change {
        case .create, .delete: break
        case .state(let new): state = new
        case .source(let new): source = new
        case .sourceConfig(let new): sourceConfig = new
        case .addTopics(let added):
            topics += added
            excluded.removeAll(where: added.contains)
        case .removeTopics(let removed):
            topics.removeAll(where: removed.contains)
            excluded += removed.filter { !$0.contains("*") && selects($0) }
        case .excluded(let new): excluded = new
        case .parts(let new): parts = new
        case .mirrorSettings(let new): mirrorSettings = new.isEmpty ? nil : new
        case .drill(let drill): lastDrill = drill
        }
        (topics, excluded, parts) = (Set(topics).sorted(), Set(excluded).sorted(), Set(parts).sorted())
    }

    fileprivate func check() throws(LinkRefusal) {
        guard TopicName.problem(of: name) == nil, name.utf8.count <= AlterLink.nameByteCountMax else {
            throw .invalidName(name)
        }
        guard Endpoints.read(source.joined(separator: ",")) != nil, !source.isEmpty else {
            throw .invalidSource(source)
        }
        guard topics.count + excluded.count <= AlterLink.patternCountMax else {
            throw .tooManyPatterns(countMax: AlterLink.patternCountMax)
        }
        for text in topics + excluded where TopicName.problem(of: String(text.map { $0 == "*" ? "a" : $0 })) != nil {
            throw .invalidTopics(text)
        }
        guard TopicName.problem(of: prefix + "a") == nil, !prefix.hasPrefix("_") else { throw .invalidPrefix(prefix) }
    }
}

extension Draft {
    /// Adds or replaces a link, unless it is invalid or one too many.
    mutating func set(_ link: Link) throws(LinkRefusal) {
        try link.check()
        let old = image.link(named: link.name)
        guard old != nil || image.links().count < AlterLink.linkCountMax else {
            throw .tooMany(countMax: AlterLink.linkCountMax)
        }
        if old != link { add(.link(.linkSet(link))) }
    }

    fileprivate mutating func delete(link name: String) throws(LinkRefusal) {
        let mirrors = image.mirrors(of: name)
        let dependent = mirrors.filter { $0.state != .writable && $0.state != .superseded }
        guard dependent.isEmpty else {
            throw .hasMirrors(dependent.prefix(10).compactMap { image.topic($0.topic)?.name })
        }
        for mirror in mirrors {
            for record in ForeignIDMarks.records(untying: mirror, in: image) { add(record) }
            add(.link(.mirrorRemoved(mirror.topic)))
        }
        add(.link(.linkRemoved(name)))
    }
}
