// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import PortalAPI
internal import Primitives
internal import Synchronization
internal import Tenancy

/// A cluster's links and mirrors, as `Job.copies` has last seen them.
struct LinkSighting: Sendable {
    struct Mirror: Sendable {
        var link, sourceTopic: String
        var sourceTopicID: TopicID?
        var state: CopyState
        var lagRecords, lagMilliseconds: Int64?
        /// A sentence; nil unless the mirror is paused or stopped.
        var trouble: String?
    }

    private(set) var clusterID = "", region = ""
    /// Those that still copy, ascending by name and without their mirrors.
    private(set) var links: [Admin.LinkStatus] = []
    /// By name. A topic that this cluster has taken over is no mirror.
    private(set) var mirrors: [String: Mirror] = [:]
    /// What other clusters have announced, by the name of the topic here.
    private(set) var copies: [String: [Admin.TopicCopyInfo]] = [:]
    private(set) var tableCount = 0
    /// The topics that each sink may read.
    private(set) var sinks: [String: Set<String>] = [:]
    /// False until the cluster has answered, and while it does not.
    var isCurrent = false

    init() {}

    init(_ status: Admin.LinkStatusResponse) {
        (clusterID, region, isCurrent) = (status.clusterID, status.region, true)
        copies = Dictionary(grouping: status.copies.filter(\.isMirror), by: \.topic)
        tableCount = status.copies.count(where: \.isTable)
        for copy in status.copies where copy.isSink { sinks[copy.link, default: []].insert(copy.topic) }
        for var link in status.links {
            for mirror in link.mirrors { mirrors[mirror.topic] = Mirror(mirror, of: link) }
            link.mirrors = []
            if link.state != .idle { links.append(link) }
        }
    }

    /// Whether a link fills the copy, or will as soon as it can.
    func keeps(_ copy: RegionCopy) -> Bool {
        mirrors[copy.mirror]?.link == copy.link
            || links.contains { $0.name == copy.link && $0.topics.contains(copy.topic) }
    }
}

extension LinkSighting.Mirror {
    fileprivate init?(_ mirror: Admin.MirrorStatus, of link: Admin.LinkStatus) {
        guard [.mirroring, .takingOver, .savingTail].contains(mirror.state) else { return nil }
        self.init(
            link: link.name, sourceTopic: mirror.sourceTopic,
            sourceTopicID: mirror.sourceTopicID == .zero ? nil : mirror.sourceTopicID, state: .copying,
            lagRecords: mirror.lagRecords, lagMilliseconds: mirror.lagMilliseconds)
        if mirror.state != .mirroring {
            state = mirror.state == .takingOver ? .takingOver : .starting
        } else if link.state == .paused {
            (state, trouble) = (.paused, "An operator has paused the link '\(link.name)'.")
        } else if let message = mirror.trouble?.message {
            (state, trouble) = (.stopped, message.asSentence)
        }
    }
}

extension String {
    /// With a capital and a full stop.
    var asSentence: String { prefix(1).uppercased() + dropFirst() + (hasSuffix(".") ? "" : ".") }
}

/// Holds an environment's `LinkSighting`, for pages to read without asking the cluster.
final class LinkMemory: Sendable {
    private let found = Mutex(LinkSighting())

    var sighting: LinkSighting {
        get { found.withLock { $0 } }
        set { found.withLock { $0 = newValue } }
    }
}
