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
    /// Where a mirror has records outside its topic's residency, and why this cluster sends it none; nil if neither.
    ///
    /// It names no value, because any client that may describe the topic can see it.
    public func problem(of copy: TopicCopy) -> String? {
        // A sink has no protection of its own that could fall short. Its grant decides about masks.
        guard !copy.isSink else {
            guard copy.isFormer == true else { return nil }
            return "the system behind the sink \(copy.name) may still have records, and no erasure reaches them"
        }
        guard copy.isFormer != true else {
            guard !copy.isTable else {
                return "no lake worker keeps the table \(copy.name) any more. Its files may still have records, and no "
                    + "erasure reaches them. \(copy.tableRemedy)"
            }
            return "no link feeds '\(copy.name)' in cluster \(copy.cluster) any more. It may still have its records, "
                + "and no erasure here reaches it"
        }
        guard let name = topic(copy.topic)?.name else { return nil }
        // A former mirror that has taken over asks for no records.
        if let own = mirror(copy.topic), own.state != .writable, link(named: own.link)?.sourceCluster == copy.cluster {
            return nil
        }
        let protection = protection(of: name)
        let lacking = protection.shortfall(ofMirrorWith: copy.protection).map(\.settingName)
        // A mirror that has the residency is not tiered outside it, although a planned one is announced as tiered.
        let stores = lacking.contains(Residency.settingName) ? copy.storeRegions ?? [] : []
        let regions = stores + (copy.places ?? []).map { $0.region ?? "" }
        if let abroad = regions.first(where: { !protection.residency.allows($0.isEmpty ? nil : $0) }) {
            return "the mirror of '\(name)' in cluster \(copy.cluster) is in breach: it has passed records to an "
                + "object store or a copy \(abroad.isEmpty ? "without a region" : "in \(abroad)"), outside the topic's "
                + "\(Residency.settingName)\(lacking.isEmpty ? "" : ", and gets no records any more"). Delete them "
                + "there: 'myelin topic copies \(name)' lists the places"
        }
        guard !lacking.isEmpty else { return nil }
        guard !copy.isTable else {
            return "a lake worker has yet to apply the topic's \(lacking.joined(separator: " and ")) to the table "
                + copy.name
        }
        let reason =
            copy.protection == nil
            ? "its cluster needs an upgrade" : "'myelin link status \(copy.link)' there tells why, if it lasts"
        let text =
            "the mirror of '\(name)' in cluster \(copy.cluster) gets no records until it has the topic's "
            + "\(lacking.joined(separator: " and ")): \(reason)"
        guard lacking.contains(Residency.settingName) else { return text }
        return text + ". Until it confirms the residency, that does not bind the records that it has"
    }

    /// Why this cluster cannot tell whether a mirror obeys its topic's residency; nil if it can.
    public func doubt(of copy: TopicCopy) -> String? {
        guard !copy.isSink, copy.protection == nil, let name = topic(copy.topic)?.name, !residency(of: name).isAnywhere
        else {
            return nil
        }
        return "the mirror of '\(name)' in cluster \(copy.cluster) has not confirmed the topic's "
            + "\(Residency.settingName), and may be tiered outside it. That needs an upgrade of its cluster. "
            + "Check there: myelin topic describe \(copy.name)"
    }
}
