// SPDX-License-Identifier: Apache-2.0

package import AdminProtocol
package import ClusterControl
package import Metadata
internal import Primitives
internal import Settings
package import WireProtocol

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

    package var subjectCount: Int { subjects.count + hashes.count / 16 }

    /// - Parameter key: Used unless the caller has hashed the subjects.
    func hashedSubjects(under key: UInt128) -> HashedSubjects {
        let key = SubjectHash.numbers(in: hashKey)?.first ?? key
        let all = (SubjectHash.numbers(in: hashes) ?? []) + subjects.map { SubjectHash.hash(of: $0, under: key) }
        let digests =
            (SubjectHash.numbers(in: digestHashes) ?? [])
            + subjects.map { SubjectHash.hash(ofDigestOf: $0, under: key) }
        var hashed = HashedSubjects(key: key, hashes: all, decodes: true, digestHashes: digests)
        let lowercase =
            (SubjectHash.numbers(in: lowercaseHashes) ?? [])
            + subjects.map { SubjectHash.hash(ignoringCaseOf: $0, under: key) }
        if lowercase.count == all.count, lowercase != all { hashed.lowercaseHashes = lowercase }
        return hashed
    }

    /// No message quotes the request's texts, because a refusal is audited.
    func check() throws(RPCError) {
        let isHashed = !hashes.isEmpty || !hashKey.isEmpty
        guard !isHashed || subjects.isEmpty && hashKey.count == 16 && hashes.count.isMultiple(of: 16) else {
            throw RPCError(.invalidRequest, "an order has either subjects, or a key and hashes of 16 bytes each")
        }
        guard digestHashes.isEmpty || digestHashes.count == hashes.count else {
            throw RPCError(.invalidRequest, "an order has either no hashes of digests, or one for each hash")
        }
        guard lowercaseHashes.isEmpty || lowercaseHashes.count == hashes.count else {
            throw RPCError(.invalidRequest, "an order has either no hashes in lower case, or one for each hash")
        }
        guard (1...Self.subjectCountMax).contains(subjectCount) else {
            throw RPCError(
                .invalidRequest, "an order needs 1 to \(Self.subjectCountMax) subjects, and has \(subjectCount)",
                remedy: subjectCount == 0 ? "" : "Place several orders.")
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
                .invalidRequest, "a reference or name has one line of at most \(Self.textCountMax) characters",
                reason: "INVALID_REFERENCE")
        }
        // A generated id has short numbers in it by chance, so only its whole words count.
        let dash = [UInt8(ascii: "-")]
        let words = Array("-\(id)-".utf8)
        let kept = Array(reference.utf8)
        let revealing = subjects.filter { $0.count >= Self.revealingByteCountMin }
        if revealing.contains(where: { kept.contains($0.array) || words.contains(dash + $0.array + dash) }) {
            throw RPCError(
                .invalidRequest, "the reference or the id contains one of the subjects, and is kept permanently",
                remedy: "Refer to the request by the number of its ticket.", reason: "INVALID_REFERENCE")
        }
    }
}

extension RPCError {
    init(_ refusal: ErasureRefusal) {
        switch refusal {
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
    private static let confirmedFindingCountMax = 200
    private static let confirmedTextCountMax = 600

    /// The confirmation, within the bounds of the metadata.
    package func fact() throws(RPCError) -> ReportErasure.Fact {
        guard readsUntaggedRecords else {
            throw RPCError(
                .refused, "cluster \(clusterID) may have missed records, because its metadata level is too low",
                remedy: "Upgrade it, and run 'myelin cluster upgrade --finalize' there.")
        }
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
        return .confirmed(
            confirmation, places: places, limits: limits, evidence: ErasureEvidence(findings: findings, gaps: gaps))
    }

    private var findings: [ErasureFinding] {
        erasure.findings.prefix(Self.confirmedFindingCountMax).map {
            ErasureFinding(
                SubjectSet(bitmap: Array($0.foundBitmap.array.prefix(Admin.ErasureStartRequest.subjectCountMax / 8))),
                in: Self.bounded($0.topic), of: $0.clusterID.isEmpty ? clusterID : Self.bounded($0.clusterID))
        }
    }

    /// The checks of the other cluster's verdict that have not passed.
    private var gaps: [ErasureGap] {
        var theirs = erasure.verdict.checks.compactMap(ErasureGap.init)
        theirs = theirs.filter { $0.kind == .remains } + theirs.filter { $0.kind != .remains }
        if theirs.count > Self.confirmedLimitCountMax {
            let rest = ErasureGap(
                theirs[Self.confirmedLimitCountMax].kind, "others", "further places, which its own certificate names")
            theirs = theirs.prefix(Self.confirmedLimitCountMax) + [rest]
        }
        return theirs.map {
            ErasureGap(
                $0.kind, ErasureGap.prefix(ofLink: link, in: clusterID) + Self.bounded($0.name),
                isTable
                    ? Self.bounded($0.problem) : "in cluster \(clusterID): \(Self.bounded($0.headline))",
                remedy: Self.bounded($0.remedy))
        }
    }

    private static func place(_ theirs: Admin.ErasedPlace, in cluster: String) -> ErasedPlace? {
        guard let kind = theirs.kind == "table" ? .tier : ErasedPlace.Kind(rawValue: theirs.kind) else { return nil }
        var place = ErasedPlace(
            kind, of: bounded(theirs.topic), on: theirs.broker ?? .none,
            in: theirs.clusterID.isEmpty ? cluster : bounded(theirs.clusterID))
        // The controller adds counts up, and must not overflow.
        place.erasedCount = min(max(0, theirs.erasedRecordCount), 1 << 44)
        place.scannedCount = min(max(0, theirs.scannedRecordCount), 1 << 44)
        place.unreadCount = theirs.unreadRecordCount > 0 ? min(theirs.unreadRecordCount, 1 << 44) : nil
        return place
    }

    private static func bounded(_ text: String) -> String { String(text.prefix(confirmedTextCountMax)).onOneLine }
}
