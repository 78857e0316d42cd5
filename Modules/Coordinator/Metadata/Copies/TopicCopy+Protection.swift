// SPDX-License-Identifier: Apache-2.0

internal import Primitives
public import Settings

extension Protection {
    /// What a mirror lacks before it may get more records of a topic with this protection.
    ///
    /// - Parameter reported: nil if none is recorded, as for a cluster of an earlier release. That one obeys a
    ///   residency.
    public func shortfall(ofMirrorWith reported: Protection?) -> [Weakening] {
        var mirror = reported ?? Protection(residency: residency)
        mirror.subject = mirror.binding.subject
        return mirror.weakenings(from: binding)
    }
}

extension MetadataImage {
    /// Why this cluster sends a mirror no records; nil if the mirror has the protection of its topic.
    ///
    /// It names no value, because any client that may describe the topic can see it.
    public func problem(of copy: TopicCopy) -> String? {
        guard let name = topic(copy.topic)?.name else { return nil }
        // A former mirror that has taken over asks for no records.
        if let own = mirror(copy.topic), own.state != .writable, link(named: own.link)?.sourceCluster == copy.cluster {
            return nil
        }
        let protection = protection(of: name)
        let lacking = protection.shortfall(ofMirrorWith: copy.protection).map(\.settingName)
        guard !lacking.isEmpty else { return nil }
        var reason = "'myelin link status \(copy.link)' there tells why, if it lasts"
        if copy.protection == nil {
            reason = "its cluster needs an upgrade"
        } else if let abroad = copy.storeRegions?.first(where: { !protection.residency.allows($0) }) {
            reason = "it is tiered to an object store " + (abroad.isEmpty ? "without a region" : "in \(abroad)")
        }
        return "the mirror of '\(name)' in cluster \(copy.cluster) gets no records until it has the topic's "
            + "\(lacking.joined(separator: " and ")): \(reason)"
    }
}
