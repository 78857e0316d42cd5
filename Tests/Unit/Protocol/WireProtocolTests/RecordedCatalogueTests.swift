// SPDX-License-Identifier: Apache-2.0

import AdminProtocol
import Foundation
import Primitives
import Testing
import WireProtocol

/// The recorded catalogues say what each release understands. An entry below the current level has been released.
@Suite("The recorded catalogues")
struct RecordedCatalogueTests {
    private static let catalogues = [
        "catalogue": Catalogue.admin, "catalogue-clients": .clients, "catalogue-controller": .controller,
        "catalogue-replication": .replication, "catalogue-transactions": .transactions,
    ]

    /// Each method with its messages, each field and each enum case, and its level.
    private static func entries(of text: String) -> [String: Int32] {
        var entries: [String: Int32] = [:]
        for block in text.split(separator: #/\n(?! )/#) {
            let lines = block.components(separatedBy: "\n  ")
            let own =
                block.hasPrefix("method")
                ? [lines.joined(separator: ", ")] : lines.dropFirst().map { "\(lines[0]): \($0)" }
            for entry in own { entries[entry] = entry.firstMatch(of: #/ since (\d+)/#).flatMap { Int32($0.1) } ?? 1 }
        }
        return entries
    }

    /// What forbids the step from the recorded catalogue to the declared one.
    private static func faults(from recorded: String, to declared: String) -> [String] {
        let (before, after, current) = (entries(of: recorded), entries(of: declared), FeatureLevel.current.rawValue)
        let lost = before.filter { $0.value < current && after[$0.key] == nil }
        let misdated = after.filter { $0.value != current && before[$0.key] == nil }
        // A new enum is reached only through a new field, which has the level.
        let types = Set(before.keys.map { $0.prefix { $0 != ":" } })
        let new = misdated.keys.filter { entry in !entry.hasPrefix("enum") || types.contains(entry.prefix { $0 != ":" })
        }
        return lost.keys.sorted().map { "released, so it must not change: \($0)" }
            + new.sorted().map { "new, so it needs since \(current): \($0)" }
    }

    @Test("released entries stay as they are, and new ones have the current level", arguments: catalogues.keys.sorted())
    func recorded(name: String) throws {
        let declared = try #require(Self.catalogues[name]).text
        let faults = Self.faults(from: try Vectors.text("\(name).txt"), to: declared)
        try #require(faults.isEmpty, "\(faults.joined(separator: "\n"))")
        if ProcessInfo.processInfo.environment["RECORD"] != nil {
            try declared.write(to: Vectors.folder.appending(path: "\(name).txt"), atomically: true, encoding: .utf8)
        }
        #expect(try Vectors.text("\(name).txt") == declared, "record it with RECORD=1")
    }

    @Test("the comparison finds each forbidden change")
    func comparison() {
        let now = "since \(FeatureLevel.current)"
        let recorded = """
            method 0x0001 A unary since 1
              M
            message M
              1 a bool since 1
              2 b bool \(now)
            enum E
              0 unspecified

            """
        func faultCount(_ old: String, _ new: String) -> Int {
            Self.faults(from: recorded, to: recorded.replacing(old, with: new)).count
        }
        #expect(faultCount("2 b bool \(now)", "2 c string \(now) ignorable\n  3 d bool \(now)") == 0)
        #expect(faultCount("enum E", "method 0x0002 B unary \(now)\n  M\nenum F\n  0 unspecified\nenum E") == 0)
        #expect(faultCount("enum E", "  3 c bool since 1\nenum E") == 1)
        #expect(faultCount("enum E", "method 0x0002 B unary since 1\n  M\nenum E") == 1)
        #expect(faultCount("unspecified", "unspecified\n  1 red") == 1)
        #expect(faultCount("1 a bool since 1", "1 a string \(now)") == 1)
        #expect(faultCount("  1 a bool since 1\n", "") == 1)
        #expect(faultCount("  M\n", "  N\n") == 2)
    }

    @Test("each release has a feature level of its own")
    func level() {
        // Add the next release here, raise `FeatureLevel.current`, and thereby freeze what this one has added.
        let releases = ["0.6.", "0.7."]
        #expect(releases.firstIndex { releaseVersion.hasPrefix($0) } == Int(FeatureLevel.current.rawValue) - 1)
    }
}
