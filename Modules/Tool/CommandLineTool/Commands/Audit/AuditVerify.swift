// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import ClusterSecurity
import Foundation
import Primitives
import Text
import ToolRecords

struct AuditVerify: ParsableCommand, ToolCommand {
    static let configuration = CommandConfiguration(
        commandName: "verify", abstract: "Checks that no record of the audit log was changed, removed or moved.",
        discussion: """
            Each start of a broker chains its records by hashes. An attacker who can write all files of all replicas \
            can also write a new chain: keep a hash that this command prints elsewhere, and give it with --known \
            later.

            EXAMPLES:
              myelin audit verify
              myelin audit verify --known 5f0c…
              myelin audit search --output json > copy.jsonl; myelin audit verify --file copy.jsonl

            EXIT STATUS: 1 when something is wrong.
            """)

    @Option(help: ArgumentHelp("Check a copy, a record a line, instead of the cluster.", valueName: "path"))
    var file: String?

    @Option(help: ArgumentHelp("Hash of a record that must be there.", valueName: "hash"))
    var known: [String] = []

    @OptionGroup var common: CommonOptions

    func run(in context: CommandEnvironment) async throws {
        var check = AuditCheck(missing: Set(known))
        if let file {
            try await check.read(InputReader(path: file))
        } else {
            try await asking(common.connection, in: context) { node in
                try await node.readAudit(
                    from: .earliest, until: .latest, beginning: { check.begin(hasBeginning: $0) }, { check.check($0) })
            }
        }
        let report = AuditVerifyReport(check)
        try context.show(report, as: common.output)
        if !report.isWell { throw UnhealthyResult() }
    }
}

/// A verification under way.
private struct AuditCheck {
    private(set) var verification = AuditVerification(hasBeginning: false)
    /// The expected hashes that have not been seen yet.
    private(set) var missing: Set<String>
    private(set) var hasBeginning = false

    init(missing: Set<String>) { self.missing = missing }

    mutating func begin(hasBeginning: Bool) {
        self.hasBeginning = hasBeginning
        verification = AuditVerification(hasBeginning: hasBeginning)
    }

    mutating func check(_ record: AuditRecord) {
        verification.verify(record.entry, record.bytes, at: record.place)
        if !missing.isEmpty, let seal = AuditSeal.read(record.bytes) { missing.remove(seal.stated) }
    }

    /// Reads a copy to its end.
    mutating func read(_ input: InputReader) async throws {
        var lines = LineSplitter()
        var number: Int64 = 0
        func record(_ line: [UInt8]) -> AuditRecord {
            number += 1
            return AuditRecord(line, at: number)
        }
        while true {
            switch try await input.next() {
            case .bytes(let bytes): for line in try lines.split(bytes) { check(record(line)) }
            case .idle: try Task.checkCancellation()
            case .end:
                if let last = lines.finish(), !last.isEmpty { check(record(last)) }
                return
            }
        }
    }

    mutating func finish() { verification.finish() }
}

struct AuditVerifyReport: Report {
    private let findings: [AuditVerification.Finding]
    private let chains: [AuditVerification.Chain]
    private let missing: [String]
    private let hasBeginning: Bool

    fileprivate init(_ check: AuditCheck) {
        var check = check
        check.finish()
        findings = check.verification.findings
        chains = check.verification.chains.values.sorted { $0.time < $1.time }
        missing = check.missing.sorted()
        hasBeginning = check.hasBeginning
    }

    var isWell: Bool { findings.isEmpty && missing.isEmpty }
    private var recordCount: Int64 { chains.reduce(0) { $0 + $1.count } }

    var document: JSONValue {
        [
            "isWhole": .boolean(isWell), "hasBeginning": .boolean(hasBeginning), "recordCount": .integer(recordCount),
            "findings": .array(
                findings.map {
                    [
                        "problem": .string($0.flaw.text), "writer": .string($0.writer),
                        "sequence": .optional($0.sequence),
                        "place": .optional($0.place),
                    ]
                }),
            "missingHashes": .strings(missing),
            "writers": .array(
                chains.map {
                    [
                        "writer": .string($0.last.writer), "firstSequence": .integer($0.first),
                        "lastSequence": .integer($0.last.sequence), "lastTime": .integer($0.time),
                        "lastHash": .string($0.last.hash),
                    ]
                }),
        ]
    }

    func lines(on terminal: Terminal) -> [String] {
        var table = Table([.text("WRITER"), .number("RECORDS"), .text("LAST"), .text("HASH OF THE LAST")])
        for chain in chains {
            table.add([
                Cell(chain.last.writer), "\(chain.count)", Cell(TimeText.format(Timestamp(chain.time))),
                Cell(chain.last.hash),
            ])
        }
        let count = Wording.count(recordCount, "record")
        let verdict =
            isWell
            ? "\(count), none changed or missing"
            : "\(count), and \(Wording.count(Int64(findings.count + missing.count), "thing")) wrong"
        let old = chains.contains { $0.first > 0 }
        return table.lines(on: terminal)
            + findings.map { "\($0.placeText)\($0.flaw.text)\($0.writerText)".printable }
            + missing.map { "no record has the hash \($0)".printable }
            + (old ? ["older records are not there any more: see retention.ms of __audit"] : []) + [verdict]
    }
}

extension AuditVerification.Finding {
    fileprivate var placeText: String { place.map { "record \($0): " } ?? "" }
    fileprivate var writerText: String { writer.isEmpty ? "" : " (writer \(writer))" }
}

extension AuditVerification.Flaw {
    fileprivate var text: String {
        switch self {
        case .unreadable: "is not a valid audit entry"
        case .altered: "was changed"
        case .replaced: "was rewritten, or the one before it was"
        case .outOfOrder: "stands behind later ones"
        case .missing(let range): "records \(range.lowerBound) to \(range.upperBound) are missing"
        case .offsetsMissing(let count): "\(Wording.count(count, "record")) before it missing from the topic"
        }
    }
}
