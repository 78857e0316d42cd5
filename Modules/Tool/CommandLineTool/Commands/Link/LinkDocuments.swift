// SPDX-License-Identifier: Apache-2.0

import AdminProtocol
import Primitives
import Text

/// How far a partition, a mirror or a link is behind its source. nil means not known.
struct MirrorLag {
    let recordCount: Int64?
    let milliseconds: Int64?

    /// - Parameter isFollowing: False if nothing is being mirrored, so that there is no lag to know.
    func cells(isFollowing: Bool) -> [Cell] {
        [recordCount.map { Wording.grouped($0) }, milliseconds.map { Wording.compactDuration(milliseconds: $0) }].map {
            Cell($0 ?? (isFollowing ? "unknown" : "-"))
        }
    }

    /// `12 records, 1.5 s behind`.
    var phrase: String {
        let count = recordCount.map { Wording.count($0, "record") } ?? "unknown"
        return count + (milliseconds.map { ", \(Wording.compactDuration(milliseconds: $0)) behind" } ?? "")
    }

    fileprivate var fields: [JSONMember] {
        [.init("lagRecordCount", .optional(recordCount)), .init("lagMilliseconds", .optional(milliseconds))]
    }
}

extension Admin.LinkStatusResponse {
    var document: JSONValue {
        [
            "clusterId": .string(clusterID), "region": .unlessEmpty(region), "links": .array(links.map(\.document)),
            "copies": .array(copies.map(\.document)),
            "formerCopies": .array(formerCopies.map(\.copy.document)),
        ]
    }
}

extension Admin.LinkStatus {
    var isFollowing: Bool { mirrors.contains { $0.state == .mirroring } }

    /// The lag of all mirrors that still follow. It is not known if that of one is not, because a part would look
    /// like the whole.
    var lag: MirrorLag {
        let following = mirrors.filter { $0.state == .mirroring }
        let (counts, times) = (following.compactMap(\.lagRecords), following.compactMap(\.lagMilliseconds))
        return MirrorLag(
            recordCount: counts.count == following.count && !counts.isEmpty ? counts.reduce(0, +) : nil,
            milliseconds: times.count == following.count ? times.max() : nil)
    }

    /// What the operator has set.
    var definition: [JSONMember] {
        [
            .init("name", .string(name)), .init("state", .string("\(state)")), .init("source", .strings(source)),
            .init("sourceClusterId", .string(sourceClusterID)), .init("sourceConfig", .unlessEmpty(propertiesPath)),
            .init("topics", .strings(topics)), .init("exclusions", .strings(exclusions)),
            .init("prefix", .string(prefix)), .init("parts", .strings(parts)),
            .init("mirrorSettings", .strings(mirrorSettings)),
        ]
    }

    fileprivate var document: JSONValue {
        let drill = lastDrill.map { JSONValue.fields(of: $0) }
        let keeper = keeperID.map { JSONValue.integer($0.rawValue) }
        let rest: [JSONMember] = [
            .init("keeperId", keeper ?? .null), .init("lastDrill", drill ?? .null),
            .init("mirrors", .array(mirrors.map(\.document))), .init("duties", .array(duties.map(\.document))),
            .init("verdict", state == .idle ? .null : verdict.document),
        ]
        return .object(definition + lag.fields + rest)
    }
}

extension Admin.MirrorStatus {
    var lag: MirrorLag { MirrorLag(recordCount: lagRecords, milliseconds: lagMilliseconds) }

    /// What the state means for the topic's clients.
    var explanation: String {
        let origin = "\(sourceTopic) by link \(link)"
        return switch state {
        case .mirroring, .unspecified: "of \(origin); read-only"
        case .takingOver: "of \(origin); read-only until it is taken over"
        case .writable: "no longer: taken over in generation \(generation), and writable"
        case .superseded: "superseded: another cluster has taken the topic over; read-only"
        case .savingTail: "soon of \(origin); read-only while a failback saves what only this cluster has"
        }
    }

    /// What the metadata says.
    var definition: [JSONMember] {
        [
            .init("link", .unlessEmpty(link)), .init("sourceTopic", .string(sourceTopic)),
            .init("state", .string("\(state)")), .init("generation", .integer(generation)),
        ]
    }

    fileprivate var document: JSONValue {
        let rest: [JSONMember] = [
            .init("partitionCount", .integer(partitionCount)),
            .init("stoppedPartitionCount", .integer(troubledPartitionCount)),
            .init("skippedOffsetCount", .integer(skippedOffsetCount)),
            .init("trouble", trouble.map { .fields(of: $0) } ?? .null),
            .init("partitions", .array(partitions.map(\.document))),
        ]
        return .object([.init("topic", .string(topic))] + definition + lag.fields + rest)
    }
}

extension Admin.MirrorState {
    var phrase: String {
        switch self {
        case .unspecified: "unknown"
        case .mirroring: "mirroring"
        case .takingOver: "taking over"
        case .writable: "writable"
        case .superseded: "superseded"
        case .savingTail: "saving its tail"
        }
    }
}

extension Admin.MirrorPartition {
    var lag: MirrorLag { MirrorLag(recordCount: lagRecords, milliseconds: lagMilliseconds) }

    fileprivate var document: JSONValue {
        let place: [JSONMember] = [
            .init("partition", .integer(partition.rawValue)), .init("endOffset", .optional(endOffset?.rawValue)),
            .init("sourceEndOffset", .optional(sourceEndOffset?.rawValue)),
        ]
        return .object(place + lag.fields + [.init("trouble", trouble.map { .fields(of: $0) } ?? .null)])
    }
}

extension Admin.TopicCopyInfo {
    /// `cluster abc (eu-west, link east)`.
    var place: String {
        guard isMirror else { return "\(copyKind.rawValue) \(link)\(region.isEmpty ? "" : " (\(region))")" }
        return "cluster \(clusterID) (\(region.isEmpty ? "" : "\(region), ")link \(link))"
    }

    var document: JSONValue {
        [
            "topic": .string(topic), "clusterId": .string(clusterID), "link": .string(link),
            "region": .unlessEmpty(region), "mirrorName": .string(mirrorName), "problem": .unlessEmpty(problem),
            "kind": .string(copyKind.rawValue),
        ]
    }
}
