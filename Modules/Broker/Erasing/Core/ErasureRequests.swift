// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import ClusterControl
package import Metadata
internal import Primitives
internal import WireProtocol

/// A topic that no order can be about.
package enum ErasureTopicRefusal: Error {
    case unknown(String, in: MetadataImage)
    case isInternal(String)
}

extension ErasureOrder {
    /// How `orderedBy` ends in an order that repeats another.
    package static func repetition(of id: String) -> String { ", repeating order \(id)" }
}

extension Admin.ErasureStartRequest {
    private static let idByteCountMax = 64
    private static let textCountMax = 200
    /// A shorter subject, such as the number 7, is part of many a harmless reference.
    private static let revealingByteCountMin = 4

    /// No message quotes the request's texts, because a refusal is audited.
    func check() throws(RPCError) {
        guard (1...Self.subjectCountMax).contains(subjects.count) else {
            throw RPCError(
                .invalidRequest, "an order needs 1 to \(Self.subjectCountMax) subjects, and has \(subjects.count)",
                remedy: subjects.isEmpty ? "" : "Place several orders.")
        }
        if let empty = subjects.firstIndex(where: \.isEmpty) {
            throw RPCError(.invalidRequest, "subject number \(empty + 1) is empty")
        }
        guard id.utf8.count <= Self.idByteCountMax, id.first != "-",
            id.allSatisfy({ $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "-") })
        else {
            throw RPCError(
                .invalidRequest, "an order's id has at most \(Self.idByteCountMax) letters, digits and dashes")
        }
        for text in [reference, orderedFor]
        where text.unicodeScalars.count > Self.textCountMax || text != text.onOneLine {
            throw RPCError(
                .invalidRequest, "a reference or name has one line of at most \(Self.textCountMax) characters")
        }
        let kept = Array("\(reference)\n\(id)".utf8)
        if subjects.contains(where: { $0.count >= Self.revealingByteCountMin && kept.contains($0.array) }) {
            throw RPCError(
                .invalidRequest, "the reference or the id contains one of the subjects, and is kept permanently",
                remedy: "Refer to the request by the number of its ticket.")
        }
    }
}

extension RPCError {
    init(_ refusal: ErasureRefusal) {
        switch refusal {
        case .levelTooLow(let level, let needed):
            self.init(
                .refused, "erasure needs level \(needed) of myelin.metadata, and the cluster has \(level)",
                remedy: "Finish the upgrade; then run: myelin cluster upgrade --finalize")
        case .topicGone(let name): self.init(.notFound, "topic '\(name)' was deleted a moment ago")
        case .idTaken(let id): self.init(.alreadyExists, "an order for another topic has the id '\(id)'")
        case .failbackUnderWay(let name):
            self.init(
                .unavailable, "topic '\(name)' is in the middle of a failback",
                remedy: "Order again when 'myelin link status' shows it as a mirror.")
        case .tooManyOpen(let countMax):
            self.init(
                .refused, "\(countMax) erasures are open, which is the most",
                remedy: "'myelin erase status' shows what they wait for.")
        }
    }
}

extension Admin.ErasureConfirmRequest {
    /// What one link may add to an order's record in the metadata.
    private static let confirmedPlaceCountMax = 2_000
    private static let confirmedLimitCountMax = 50
    private static let confirmedTextCountMax = 600

    /// The confirmation, within the bounds of the metadata.
    func fact() throws(RPCError) -> ReportErasure.Fact {
        guard erasure.stage == .certified, erasure.places.count <= Self.confirmedPlaceCountMax else {
            throw RPCError(
                .invalidRequest, "a link confirms a certified order of at most \(Self.confirmedPlaceCountMax) places")
        }
        let confirmation = ErasureProgress.Confirmation(
            cluster: clusterID, link: link, id: Self.bounded(erasure.id),
            certificateHash: Self.bounded(erasure.certificateHash))
        let places = erasure.places.compactMap { Self.place($0, in: clusterID) }
        var limits = erasure.limits.prefix(Self.confirmedLimitCountMax).map(Self.bounded)
        if erasure.limits.count > limits.count { limits.append("Further places, which its own certificate names.") }
        return .confirmed(confirmation, places: places, limits: limits)
    }

    private static func place(_ theirs: Admin.ErasedPlace, in cluster: String) -> ErasedPlace? {
        guard let kind = ErasedPlace.Kind(rawValue: theirs.kind) else { return nil }
        var place = ErasedPlace(
            kind, of: bounded(theirs.topic), on: theirs.broker ?? .none,
            in: theirs.clusterID.isEmpty ? cluster : bounded(theirs.clusterID))
        // The controller adds counts up, and must not overflow.
        place.erasedCount = min(max(0, theirs.erasedRecordCount), 1 << 44)
        place.scannedCount = min(max(0, theirs.scannedRecordCount), 1 << 44)
        return place
    }

    private static func bounded(_ text: String) -> String { String(text.prefix(confirmedTextCountMax)).onOneLine }
}
