// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import PortalAPI
internal import Primitives
internal import Tenancy

extension PrivacyPlace {
    var name: String {
        outsideKind == .sink ? "sink \(topic)" : "\(tableOf == nil ? "" : "table ")\(topic) in \(environment)"
    }

    /// Nil for a place that the portal reads itself.
    var outsideKind: Admin.CopyKind? {
        isOutside ? Admin.CopyKind(clusterID: String(environment.trimmingPrefix("cluster "))) : nil
    }

    /// How the topic's records were read.
    var method: String {
        if isOutside { return isReached ? "read by the subject only, in its source's order" : "not read" }
        if isDeleted || obstacle != nil && readCount == 0 && orderHash == nil { return "not read" }
        if let field { return "read by \(field)" }
        return deletedOrigins == nil ? "searched in all parts" : "each letter read like its origin"
    }

    /// Why not all of the topic was looked at.
    var gap: Obstacle? {
        obstacle ?? (phase == .done ? nil : Obstacle("the request was closed before", remedy: "make a new request"))
    }

    /// The place as it counts for the request's latest attempt; nil if it does not.
    ///
    /// A topic that this attempt no longer has counts with what an order has erased there, or has failed to.
    func counted(for request: PrivacyRequest) -> PrivacyPlace? {
        guard attempt != request.attempt else { return self }
        guard !erased.isEmpty || orderHash != nil else { return nil }
        var place = self
        (place.found, place.possible, place.unreadCount) = (SubjectSet(), SubjectSet(), 0)
        (place.obstacle, place.foreignSource) = (nil, nil)
        return place
    }

    func flaw(_ predicate: String, remedy: String = "") -> Admin.Flaw {
        Admin.Flaw("topic:\(environment)/\(topic)", "\(name) \(predicate)", remedy: remedy)
    }

    private func isRunning(for request: PrivacyRequest) -> Bool {
        request.state == .running && request.closedBy == nil && phase != .done
    }

    func isIncomplete(for request: PrivacyRequest) -> Bool {
        unreadCount > 0 || foreignSource != nil || gap != nil && !isRunning(for: request)
    }

    /// What was erased, found and not looked at.
    ///
    /// - Parameter runCountMax: Further positions of subjects are only counted.
    func summary(for request: PrivacyRequest, runCountMax: Int = .max) -> String {
        var parts: [String] = []
        if !erased.isEmpty { parts.append("erased: \(erased.words(runCountMax))") }
        if !found.isEmpty {
            let verb = request.action == .erase ? "still there" : "found"
            parts.append("\(verb): \(found.words(runCountMax)) (\(Self.records(foundCount)))")
        }
        if !possible.isEmpty {
            parts.append("possible: \(possible.words(runCountMax)) (\(Self.records(possibleCount)))")
        }
        if unreadCount > 0 { parts.append("not looked at: \(Self.records(unreadCount)) that could not be decoded") }
        if isRunning(for: request) {
            let doing =
                phase == .waiting
                ? "waits for the erasures to end" : phase == .scanning ? "being read" : "being erased"
            parts.append(trouble ?? doing)
        } else if let gap {
            parts.append("not looked at: \(gap.problem)")
        }
        if orderHash != nil, orderVerdict.flatMap({ try? VerdictView(stored: $0) })?.result != .passed {
            parts.append("its order has not passed")
        }
        if parts.isEmpty { parts.append(isOutside ? "the order reports no record" : "nothing found") }
        if let foreignSource { parts.append("not looked at: \(foreignSource)") }
        return parts.joined(separator: "; ")
    }

    static func records(_ count: Int64) -> String { count == 1 ? "1 record" : "\(count) records" }
}

extension SubjectSet {
    /// Such as `subjects 1, 4-9`.
    func words(_ runCountMax: Int = .max) -> String {
        "subject\(count == 1 ? "" : "s") \(positionsText(runCountMax: runCountMax))"
    }
}
