// SPDX-License-Identifier: Apache-2.0

import AdminProtocol
import Primitives
import Text
import WireProtocol

/// Adds up the answers for all partitions to one verdict.
struct TierVerifyReport: Report {
    private struct Topic {
        var pieceCount: Int64 = 0
        var byteCount: Int64 = 0
        /// Whether every check of its partitions has passed.
        var isIntact = true
        /// By object, because both the listing and the read find a missing piece.
        var flawsByObject: [String: Admin.TierFlaw] = [:]

        var flaws: [Admin.TierFlaw] { flawsByObject.values.sorted { $0.object < $1.object } }
        var losses: [Admin.TierFlaw] { flaws.filter { $0.kind != .garbage } }
    }

    /// A table names no more of a topic's garbage.
    private static let garbageCountMax = 5

    private var topics: [String: Topic] = [:]
    private(set) var byteCount: Int64 = 0
    private var checks: [Admin.Check] = []
    private var flawNames: Set<String> = []
    private let isQuick: Bool

    /// - Parameter rows: What the leaders have said of their partitions.
    init(of rows: [Admin.TierPartition], isQuick: Bool) {
        self.isQuick = isQuick
        checks = [Admin.Check("leaders", compared: 0, of: 0, "tiered partitions")]
        for row in rows { add(Self.leaderCheck(row), of: row.topic) }
    }

    private static func leaderCheck(_ row: Admin.TierPartition) -> Admin.Check {
        let name = "\(row.topic)-\(row.partition)"
        guard let error = row.error else { return Admin.Check("leaders", compared: 1, of: 1, "") }
        guard row.stableOffset == nil || error.isRetryable else {
            let flaw = Admin.Flaw("partition:\(name)", error.message, remedy: error.remedy)
            return Admin.Check("leaders", compared: 1, of: 1, "", flaws: [flaw])
        }
        return Admin.Check("leaders", unknownBecause: "\(name): \(error.message)", remedy: error.remedy)
    }

    var isIntact: Bool { verdict.result == .passed }

    private var verdict: Admin.Verdict {
        Admin.Verdict(
            checks.map { check in
                var check = check
                if check.result != .unknown, let evidence = evidence(of: check) { check.evidence = evidence }
                return check
            })
    }

    private func evidence(of check: Admin.Check) -> String? {
        let count = check.comparedCount
        switch check.name {
        case "leaders" where check.result == .failed:
            let faultCount = Int64(check.flaws.count) + check.omittedCount
            return "leaders report a fault in \(Wording.grouped(faultCount)) of \(Wording.count(count, "partition"))"
        case "leaders": return "the leaders of \(Wording.count(count, "partition")) have answered"
        case "manifests": return "\(Wording.count(count, "manifest")) compared with the metadata"
        case "objects":
            return "\(Wording.count(count, "object")) compared by name and size"
                + (isQuick ? "; contents were not checked" : "")
        case "pieces": return "\(Wording.count(count, "piece")) read and compared with their checksums"
        default: return nil
        }
    }

    /// Joins `check` with the earlier ones of its name. Failed outweighs unknown, and unknown outweighs passed.
    private mutating func add(_ check: Admin.Check, of topic: String) {
        var state = topics[topic] ?? Topic()
        if check.result != .passed { state.isIntact = false }
        topics[topic] = state
        if !checks.contains(where: { $0.name == check.name }) {
            checks.append(.with { ($0.name, $0.result, $0.evidence) = (check.name, .passed, check.evidence) })
        }
        guard let place = checks.firstIndex(where: { $0.name == check.name }) else { return }
        var sum = checks[place]
        if check.result == .failed && sum.result != .failed || check.result == .unknown && sum.result == .passed {
            (sum.result, sum.evidence, sum.remedy) = (check.result, check.evidence, check.remedy)
        }
        sum.comparedCount += check.comparedCount
        sum.omittedCount += check.omittedCount
        // Every answer repeats a flaw of the store, and both the listing and the read find a missing piece.
        for flaw in check.flaws where flawNames.insert(flaw.name).inserted {
            if sum.flaws.count < Admin.Check.flawCountMax { sum.flaws.append(flaw) } else { sum.omittedCount += 1 }
        }
        checks[place] = sum
    }

    mutating func skip(_ requests: [Admin.TierVerifyRequest], because error: RPCError) {
        let reason = "\(Wording.count(requests.count, "partition")) not verified: \(error.message)"
        for request in requests {
            add(Admin.Check("partitions", unknownBecause: reason, remedy: error.remedy), of: request.topic)
        }
    }

    mutating func add(_ answer: Admin.TierVerifyResponse, of name: String) {
        topics[name, default: Topic()].pieceCount += answer.pieceCount
        topics[name]?.byteCount += answer.byteCount
        for flaw in answer.flaws { topics[name]?.flawsByObject[flaw.object] = flaw }
        byteCount += answer.byteCount
        for check in answer.verdict.checks { add(check, of: name) }
    }

    var document: JSONValue {
        let topics = topics.sorted { $0.key < $1.key }.map { name, topic -> JSONValue in
            [
                "name": .string(name), "isIntact": .boolean(topic.isIntact),
                "pieceCount": .integer(topic.pieceCount), "byteCount": .integer(topic.byteCount),
                "flaws": .fields(of: topic.flaws),
            ]
        }
        return ["isIntact": .boolean(isIntact), "topics": .array(topics), "verdict": verdict.document]
    }

    func lines(on terminal: Terminal) -> [String] {
        guard !topics.isEmpty else { return ["No topic uses tiered storage."] }
        let summaries = topics.sorted { $0.key < $1.key }.flatMap { name, topic -> [String] in
            let (losses, garbage) = (topic.losses, topic.flaws.filter { $0.kind == .garbage })
            let state = !topic.isIntact ? "not verified" : isQuick ? "complete, contents not checked" : "intact"
            let verdict = losses.isEmpty ? state : "\(Wording.count(losses.count, "object")) lost"
            let size = "\(Wording.count(topic.pieceCount, "piece")), \(Wording.bytes(topic.byteCount))"
            var lines = ["topic \(name): \(size), \(verdict)"] + losses.map { "  \($0.object) \($0.detail)" }
            lines += garbage.prefix(Self.garbageCountMax).map { "  garbage: \($0.object)" }
            if garbage.count > Self.garbageCountMax {
                lines.append("  and \(garbage.count - Self.garbageCountMax) more")
            }
            return lines.map(\.printable)
        }
        return summaries + [""] + verdict.lines(on: terminal)
    }
}
