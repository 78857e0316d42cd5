// SPDX-License-Identifier: Apache-2.0

package import AdminProtocol
internal import PortalAPI
package import Primitives
package import Tenancy

/// The verdict and the text that a privacy request ends with.
///
/// Both follow from the rows alone, so two portals that finish a request at once write the same.
package struct PrivacyReport: Sendable {
    /// A part and the escapes of JSON fit into one record of the portal's topic.
    private static let partByteCountMax = 200 << 10

    let request: PrivacyRequest
    private let places: [PrivacyPlace]
    package private(set) var verdict = Admin.Verdict()
    /// The subjects that had records anywhere.
    package let found: SubjectSet

    package init(_ request: PrivacyRequest, places all: [PrivacyPlace]) throws {
        self.request = request
        places = all.compactMap { $0.counted(for: request) }
        found = places.reduce(into: SubjectSet()) {
            $0.formUnion($1.found)
            $0.formUnion($1.erased)
        }
        verdict.checks = [environmentCheck, topicCheck, recordCheck, possibleCheck, sourceCheck]
        if request.action == .erase { verdict.checks += [remainsCheck, try orderCheck()] }
        verdict.checks.append(subjectCheck)
    }

    /// Whether the request has declared copies, whose dead letters the orders of a further attempt erase.
    var needsFurtherAttempt: Bool {
        request.closedBy == nil && places.contains { $0.attempt == request.attempt && $0.hasNewOrigin == true }
    }

    var finishedAt: Timestamp { (places.compactMap(\.doneAt) + [request.changedAt]).max() ?? request.changedAt }
    private var skippedCount: Int { request.skippedCounts.values.reduce(0, +) }

    // MARK: Checks

    /// Passed if there are no doubts. Otherwise unknown, with a note for each.
    private func check(
        _ name: String, passed evidence: String, unknown reason: String, remedy: String, _ doubts: [Admin.Flaw]
    ) -> Admin.Check {
        var check = Admin.Check(name, unknownBecause: "\(reason): \(doubts.count)", remedy: remedy)
        check.notes = Array(doubts.prefix(Admin.Check.flawCountMax))
        if doubts.isEmpty { (check.result, check.evidence, check.remedy) = (.passed, evidence, "") }
        return check
    }

    private var environmentCheck: Admin.Check {
        check(
            "environments", passed: "the topics of \(request.environments.joined(separator: ", ")) were listed",
            unknown: "environments that were not looked at", remedy: "make a new request when they answer",
            request.environments.filter { request.skippedCounts[$0] == nil }.map {
                Admin.Flaw("environment:\($0)", "the topics of \($0) were not listed")
            })
    }

    private var topicCheck: Admin.Check {
        guard skippedCount == 0 else {
            return Admin.Check(
                "topics", unknownBecause: "topics that an earlier release has left out: \(skippedCount)",
                remedy: "repeat the request")
        }
        let doubts = places.compactMap { place in
            place.gap.map { place.flaw("was not looked at in full: \($0.problem)", remedy: $0.remedy) }
        }
        let outsideCount = places.count(where: \.isOutside)
        let outside = outsideCount == 0 ? "" : "; copies that only their sources' orders have read: \(outsideCount)"
        var check = check(
            "topics", passed: "topics that were looked at to their ends: \(places.count - outsideCount)\(outside)",
            unknown: "topics that were not looked at in full", remedy: doubts.first?.remedy ?? "", doubts)
        check.comparedCount = Int64(places.count { !$0.isOutside && $0.gap == nil })
        return check
    }

    private var recordCheck: Admin.Check {
        check(
            "records",
            passed: "records that the portal has read and decoded: \(places.reduce(0) { $0 + $1.readCount })",
            unknown: "topics with records that could not be decoded",
            remedy: "restore their schemas, or name people in the key or a header, and repeat the request. If a schema "
                + "rule encrypts the subject's field, write a clear pseudonym there, and trim the earlier records",
            places.filter { $0.unreadCount > 0 }.map {
                guard $0.field == nil else {
                    return $0.flaw("has records that could not be decoded: \($0.unreadCount)")
                }
                return $0.flaw(
                    "has records that are encrypted, or binary without a known schema: \($0.unreadCount)",
                    remedy: "say in myelin.erasure.subject where its records name a person, and repeat the request")
            })
    }

    private var possibleCheck: Admin.Check {
        let remedy =
            "say in myelin.erasure.subject where the records of each topic name a person, and repeat the request; for "
            + "other letter case, make a request with each spelling"
        return check(
            "possible", passed: "no other record has a subject, in any letter case",
            unknown: "topics with possible hits, which are neither exported nor erased", remedy: remedy,
            places.filter { !$0.possible.isEmpty }.map {
                $0.flaw(
                    "may have records of \($0.possible.words(20)), the first at \($0.firstPossible ?? "an unknown offset")",
                    remedy: remedy)
            })
    }

    private var sourceCheck: Admin.Check {
        check(
            "sources", passed: "no topic is a mirror of a cluster that the portal cannot reach",
            unknown: "mirrors whose sources the portal cannot reach",
            remedy: "have the request carried out at each source, and then close this one",
            places.compactMap { place in place.foreignSource.map { place.flaw("is a mirror of \($0)") } })
    }

    private var remainsCheck: Admin.Check {
        let flaws = places.filter { !$0.found.isEmpty }.map {
            $0.flaw(
                "still has records of \($0.found.words(20))",
                remedy: $0.isOrderable
                    ? "repeat the request" : "set myelin.erasure.subject on it, and repeat the request")
        }
        let count = places.count { $0.phase == .done && !$0.isOutside }
        return Admin.Check("remains", compared: count, of: count, "topics", flaws: flaws)
    }

    /// Joins the verdicts of the brokers.
    private func orderCheck() throws -> Admin.Check {
        var (flaws, doubts, count) = ([Admin.Flaw](), [Admin.Flaw](), 0)
        for place in places where place.orderHash != nil {
            count += 1
            let checks = try place.orderVerdict.map { try VerdictView(stored: $0).verdict.checks } ?? []
            if checks.isEmpty {
                doubts.append(place.flaw("has an order without a verdict", remedy: "finish the upgrade"))
            }
            for check in checks where check.result != .passed {
                if check.result == .unknown {
                    doubts.append(place.flaw("has an order that cannot tell: \(check.evidence)", remedy: check.remedy))
                } else {
                    let named =
                        check.flaws.isEmpty ? [Admin.Flaw("", check.evidence, remedy: check.remedy)] : check.flaws
                    flaws += named.map { place.flaw("has an order that failed: \($0.problem)", remedy: $0.remedy) }
                }
            }
        }
        var joined = check(
            "orders", passed: "orders whose verdicts have passed: \(count)", unknown: "doubts in the orders' verdicts",
            remedy: doubts.first?.remedy ?? "", doubts)
        if !flaws.isEmpty {
            let notes = joined.notes
            joined = Admin.Check("orders", compared: count, of: count, "orders", flaws: flaws)
            joined.notes = notes
        }
        return joined
    }

    /// A company may well have no record of somebody, so that fails nothing. But a mistyped key looks the same.
    private var subjectCheck: Admin.Check {
        var check = Admin.Check("subjects", compared: request.subjectCount, of: request.subjectCount, "subjects")
        check.evidence = "records found for \(found.count) of \(request.subjectCount) subjects"
        if case let missing = found.complement(among: request.subjectCount), !missing.isEmpty {
            let remedy = "check how they are written"
            check.notes = [Admin.Flaw("not-found", "no record was found for \(missing.words(50))", remedy: remedy)]
        }
        return check
    }

    // MARK: Text

    package var lines: [String] {
        let isCertificate = request.action == .erase && verdict.result == .passed
        let missing = found.complement(among: request.subjectCount)
        var lines = [
            isCertificate ? "Certificate of erasure" : "Report of a privacy request",
            "",
            "Request:    \(request.id), to \(request.action) \(request.people)",
            "Reference:  \(request.reference.isEmpty ? "none" : request.reference)",
            "Made:       \(Moment(request.createdAt).text) by \(request.createdBy)",
            "Due:        \(Moment(request.dueAt).text)",
            "Finished:   \(Moment(finishedAt).text), attempt \(request.attempt)",
            "Verdict:    \(verdict.result)" + (request.action == .erase && !isCertificate ? ", NOT CERTIFIED" : ""),
            "Found:      \(found.isEmpty ? "nobody" : found.words())",
            "Not found:  \(missing.isEmpty ? "nobody" : missing.words())",
            "", "Subjects are named by their position in the request's list, from 1.", "", "Checks",
        ]
        for check in verdict.checks {
            lines.append("  \(check.name): \(check.result): \(check.evidence)")
            lines += (check.flaws + check.notes).map { "    \($0.problem)\($0.remedy.isEmpty ? "" : "; \($0.remedy)")" }
        }
        lines += ["", "Places (a subject that a line does not name had no record in what was looked at there)"]
        for place in places {
            lines.append("  \(place.name), \(place.method): \(place.summary(for: request))")
            if let order = place.order, let hash = place.orderHash {
                lines.append("    order \(order), SHA-256 \(hash)")
            }
        }
        lines += ["", "Not looked at"]
        lines += places.filter { $0.isOutside && $0.gap != nil }.map { "  The copy \($0.name)." }
        lines.append(
            "  The encrypted fields, sinks, outside mirrors and outside sources of topics that nothing marks as personal."
        )
        lines.append("  Records that were written after a topic was looked at.")
        lines.append("  What applications have stored outside these clusters, backups, and the portal's own accounts.")
        if request.action == .erase { lines.append("  What the certificates of the orders name as their limits.") }
        return lines
    }

    /// The text in pieces of whole lines.
    var parts: [String] {
        var parts = [""]
        for line in lines {
            if parts[parts.count - 1].utf8.count > Self.partByteCountMax { parts.append("") }
            parts[parts.count - 1] += "\(line)\n"
        }
        return parts
    }
}
