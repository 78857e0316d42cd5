// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import Primitives
import Text
import WireProtocol

/// One order with its places, and what it waits for.
struct ErasureReport: Report {
    private static let placeCountMax = 10

    let erasure: Admin.ErasureDescription
    /// Where the user gave each subject, such as `line 7 of people.csv`; empty if another command placed the order.
    var places: [String] = []

    var document: JSONValue { erasure.document }

    /// Titles, empty lines and repetitions make the numbers in the list differ from those of a file's lines.
    private var missingLines: [String] {
        guard erasure.found?.isEmpty == false, let missing = erasure.notFound?.indexes.filter(places.indices.contains)
        else { return [] }
        return missing.prefix(Self.placeCountMax).map { "  not found: \(places[$0])".printable }
            + (missing.count > Self.placeCountMax ? ["  and \(missing.count - Self.placeCountMax) more"] : [])
    }

    func lines(on terminal: Terminal) -> [String] {
        var lines = ["erasure \(erasure.id) is \(erasure.stageText): \(erasure.extent)".printable]
        if !erasure.places.isEmpty {
            var table = Table([
                .text("PLACE"), .text("TOPIC"), .text("BROKER"), .text("CLUSTER"), .number("ERASED"),
                .number("SCANNED"),
            ])
            for place in erasure.places {
                let counts = [place.erasedRecordCount, place.scannedRecordCount]
                    .map { place.topic.isEmpty ? "-" : Wording.grouped($0) }
                let texts = [
                    place.kind, place.topic.isEmpty ? "-" : place.topic, place.broker?.shown ?? "-",
                    place.clusterID.isEmpty ? "this one" : place.clusterID,
                ]
                table.add((texts + counts).map { Cell($0) })
            }
            lines += [""] + table.lines(on: terminal)
        }
        guard erasure.isCertified else { return lines + [""] + erasure.awaited.map(\.printable) }
        let hint = "No record had one of the subjects. Letter case and leading zeros count, and so does --encoding."
        let isEmpty = erasure.erasedRecordCount == 0 && erasure.found?.isEmpty != false
        return lines + [""] + erasure.gapLines + (erasure.foundText(runCountMax: 50).map { [$0] } ?? []) + missingLines
            + (isEmpty ? [hint] : [])
            + ["The certificate: myelin erase certificate \(erasure.id)".printable]
    }
}

struct ErasureListReport: Report {
    let erasures: [Admin.ErasureDescription]

    var document: JSONValue { ["erasures": .array(erasures.map(\.document))] }

    func lines(on terminal: Terminal) -> [String] {
        guard !erasures.isEmpty else { return ["There is no erasure."] }
        var table = Table([
            .text("ID"), .text("TOPIC"), .number("SUBJECTS"), .text("ORDERED"), .text("STAGE"), .number("FOUND"),
            .number("ERASED"),
            .text("REFERENCE"),
        ])
        for erasure in erasures {
            let texts = [
                erasure.id, erasure.topic, Wording.grouped(Int64(erasure.subjectCount)),
                TimeText.format(erasure.orderedAt),
                erasure.stageText, erasure.found.map { Wording.grouped($0.count) } ?? "-",
                Wording.grouped(erasure.erasedRecordCount), erasure.reference,
            ]
            table.add(texts.map { Cell($0) })
        }
        let notes = erasures.compactMap { erasure in erasure.awaited.first.map { "\(erasure.id): \($0)".printable } }
        return table.lines(on: terminal) + (notes.isEmpty ? [] : [""] + notes)
    }
}

extension Admin.ErasureDescription {
    /// `the records of 2 subjects (by key) from orders, orders.dlq`.
    var extent: String {
        "the records of \(Wording.count(Int64(subjectCount), "subject")) (by \(subjectField)) from "
            + topics.joined(separator: ", ")
    }

    /// The fields that a dry run knows.
    var plan: JSONValue {
        .object(
            ["topic", "subjectField", "subjectCount", "topics", "limits"].map { JSONMember($0, document[$0] ?? .null) })
    }

    fileprivate var stageText: String {
        guard isCertified else { return stage == .awaitingMirrors ? "awaiting mirrors" : "\(stage)" }
        return switch verdict.result {
        case .passed: "certified"
        case .unknown: verdict.checks.isEmpty ? "certified without a verdict" : "certified with gaps"
        case .failed: "finished, but FAILED"
        }
    }

    /// The places that have not passed, each with its remedy.
    fileprivate var gapLines: [String] {
        verdict.checks.filter { $0.result != .passed }.flatMap { check in
            let (problem, remedy) = (
                check.flaws.first?.problem ?? check.evidence, check.flaws.first?.remedy ?? check.remedy
            )
            return ["\(check.result == .failed ? "not erased" : "not looked at"): \(problem)"]
                + (remedy.isEmpty ? [] : ["  \(remedy)"])
        }.map(\.printable)
    }
}

extension [Admin.ErasureDescription] {
    /// Makes a command that has waited for these orders fail unless all have passed.
    func requireComplete() throws {
        let incomplete = filter { $0.verdict.result != .passed }
        guard let worst = incomplete.first(where: { $0.verdict.result == .failed }) ?? incomplete.first else { return }
        throw Failure.incompleteErasure(
            worst.id, hasFailed: worst.verdict.result == .failed, advice: ["See where: myelin erase status \(worst.id)"]
        )
    }
}

extension NodeSession {
    /// How long a wait outlasts a cluster that does not answer.
    private static let outageMax = Duration.seconds(60)

    /// Shows new orders, at once or when they are certified.
    func show<Shown: Report>(
        placed: [Admin.ErasureDescription], waiting: Bool, as format: OutputFormat, in context: CommandEnvironment,
        _ report: ([Admin.ErasureDescription]) -> Shown
    ) async throws {
        let erasures = waiting ? try await awaitCertificates(of: placed, in: context) : placed
        try context.show(report(erasures), as: format)
        if waiting { try erasures.requireComplete() }
    }

    /// Has no deadline, because an order may take hours. It goes on in the cluster if the tool is interrupted.
    func awaitCertificates(
        of erasures: [Admin.ErasureDescription], in context: CommandEnvironment
    ) async throws -> [Admin.ErasureDescription] {
        let progress = Progress("erasing", on: context)
        defer { progress.finish() }
        var (erasures, lastAnswer) = (erasures, ContinuousClock.now)
        while let open = erasures.first(where: { !$0.isCertified }) {
            progress.update(nil, "order \(open.id) is \(open.stageText). \(open.awaited.first ?? "")".printable)
            try await Task.sleep(for: min(.seconds(2), .milliseconds(100) + progress.elapsed / 20))
            do throws(RPCError) {
                // Another broker may answer, and learn of a new order a moment later.
                let fresh = try await client.erasures(erasures.filter { !$0.isCertified }.map(\.id))
                erasures = erasures.map { old in fresh.first { $0.id == old.id } ?? old }
                guard fresh.contains(where: { $0.id == open.id }) else {
                    throw RPCError(.unavailable, "the cluster does not list erasure \(open.id)")
                }
                lastAnswer = .now
            } catch {
                guard ContinuousClock.now - lastAnswer >= Self.outageMax || error.code == .unauthorized else {
                    continue
                }
                throw Failure(error.message, advice: ["The order continues: myelin erase status \(open.id) --wait"])
            }
        }
        return erasures
    }
}

extension Failure {
    static func incompleteErasure(_ id: String, hasFailed: Bool, advice: [String] = []) -> Failure {
        let problem = hasFailed ? "has failed, because data remains" : "is incomplete, so data may remain"
        return Failure("erasure \(id) \(problem)", advice: advice)
    }

    static func unknownErasure(_ id: String) -> Failure {
        Failure(
            "there is no erasure '\(id)'",
            advice: ["'myelin erase status' shows the latest orders, and 'myelin erase export' all of them."])
    }
}
