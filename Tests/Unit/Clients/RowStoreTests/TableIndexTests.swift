// SPDX-License-Identifier: Apache-2.0

import Foundation
import Primitives
import RowStore
import Synchronization
import Testing

/// The file alone, told what a topic has.
@Suite("the index of a table")
struct TableIndexTests {
    private static let hour: Int64 = 3_600_000

    /// Runs `body` with the settings of an index in a folder that is removed afterwards.
    private func inFolder(_ body: (TableSettings) async throws -> Void) async throws {
        let folder = FileManager.default.temporaryDirectory.appending(path: "myelin-index-\(UUID().uuidString)").path
        try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(atPath: folder) }
        try await body(
            TableSettings(
                topic: "rows", indexPath: folder + "/index.sqlite", indexedMembers: ["owner", "size"],
                searchedMembers: ["thing": ["name"]]))
    }

    private static func row(_ id: String, _ document: String?, at offset: Int64) -> FollowedRow {
        FollowedRow(kind: "thing", id: id, document: document, change: "c\(offset)", offset: Offset(offset))
    }

    private func ids(_ index: TableIndex) async throws -> [String]? { try await index.read { try $0.ids("thing") } }

    /// An index that has two rows of the topic `t`, which ends at 3.
    private func filled(_ settings: TableSettings) async throws -> TableIndex {
        let index = try TableIndex(settings)
        #expect(try await index.begin(with: "t", endingAt: Offset(3), at: Timestamp(Self.hour)) == .zero)
        let rows = [
            Self.row("a", #"{"name":"Grüne Äpfel","owner":"ann","size":3}"#, at: 0),
            Self.row("b", #"{"name":"Birnen","owner":"bob","size":5}"#, at: 1),
            Self.row("c", #"{"name":"Kirschen","owner":"ann","size":1}"#, at: 2),
        ]
        try await index.apply(rows, upTo: Offset(3), isComplete: true, at: Timestamp(Self.hour))
        return index
    }

    @Test("a reader learns which rows have changed since its mark, unless the index has forgotten that")
    func changedRows() async throws {
        try await inFolder { settings in
            let index = try await filled(settings)
            let mark = try await index.read { $0.mark }
            func changed() async throws -> [String]? {
                let ids = try await index.read { try $0.changedIDs(of: ["thing"], after: mark) }
                return ids.flatMap { $0 }.map { $0["thing", default: []].sorted() }
            }
            #expect(try await changed() == [])
            let rows = [Self.row("c", nil, at: 3), Self.row("d", "{}", at: 4), Self.row("d", "{}", at: 5)]
            try await index.apply(rows, upTo: Offset(6), isComplete: true, at: Timestamp(Self.hour))
            #expect(try await changed() == ["c", "d"])
            try await index.apply([], upTo: Offset(20_000), isComplete: true, at: Timestamp(Self.hour))
            #expect(try await changed() == nil)
            try await index.clear()
            try await index.apply(rows, upTo: Offset(6), isComplete: true, at: Timestamp(Self.hour))
            #expect(try await changed() == nil)
        }
    }

    @Test("the reads of a request share one transaction, and see each write that has ended before them")
    func sharedSnapshot() async throws {
        try await inFolder { settings in
            let index = try await filled(settings)
            let transactionCount = Mutex(0)
            let note: @Sendable (Bool) -> Void = { begins in transactionCount.withLock { $0 += begins ? 1 : 0 } }
            try await SnapshotPool.$noteRead.withValue(note) {
                for _ in 0..<3 { #expect(try await ids(index) == ["a", "b", "c"]) }
                #expect(transactionCount.withLock { $0 } == 1)
                // These readers hold the snapshot at any moment of a write.
                let readers = (0..<3).map { _ in Task { while true { _ = try await ids(index); await Task.yield() } } }
                for offset in Int64(3)..<100 {
                    let row = Self.row("a", #"{"size":\#(offset)}"#, at: offset)
                    try await index.apply([row], upTo: Offset(offset + 1), isComplete: true, at: Timestamp(Self.hour))
                    #expect(try await index.read { try $0.position() } == offset + 1)
                }
                for reader in readers {
                    reader.cancel()
                    _ = await reader.result
                }
                try await index.clear()
                #expect(try await ids(index) == nil)
            }
        }
    }

    @Test("the minimum of a member is that of its numbers")
    func minimum() async throws {
        try await inFolder { settings in
            let index = try await filled(settings)
            let rows = [Self.row("d", #"{"size":"0"}"#, at: 3), Self.row("e", #"{"size":2.5}"#, at: 4)]
            try await index.apply(rows, upTo: Offset(5), isComplete: true, at: Timestamp(Self.hour))
            #expect(try await index.read { try $0.minimum("thing", of: "size") ?? -1 } == 1)
            try await index.apply([Self.row("c", nil, at: 5)], upTo: Offset(6), isComplete: true, at: Timestamp(0))
            #expect(try await index.read { try $0.minimum("thing", of: "size") ?? -1 } == 2)
            #expect(try await index.read { try $0.minimum("thing", of: "owner") ?? -1 } == -1)
        }
    }

    @Test("a member that is not a text is counted as one, and any text can be searched for")
    func strangeValues() async throws {
        try await inFolder { settings in
            let index = try await filled(settings)
            let rows = [Self.row("d", #"{"name":[1],"owner":7}"#, at: 3), Self.row("e", #"{"owner":1.5}"#, at: 4)]
            try await index.apply(rows, upTo: Offset(5), isComplete: true, at: Timestamp(Self.hour))
            let owners = try await index.read { try $0.counts("thing", by: "owner", where: .always).map(\.0) }
            #expect(owners == ["1.5", "7", "ann", "bob"])
            var entropy = Entropy(seed: 1)
            let pieces = ["\"", "*", "(", "NEAR", " OR ", "\0", "\u{301}", "\u{600}", "ä", "title:", "^", "½", "-"]
            for _ in 0..<100 {
                let text = (0..<4).map { _ in pieces[entropy.index(below: pieces.count)] }.joined()
                _ = try await index.read {
                    try $0.bestIDs("thing", containing: text, inTitle: false, where: .always, atMost: 5)
                }
            }
            try index.close()
        }
    }

    @Test("nothing is read before everything is there that the topic had")
    func completeness() async throws {
        try await inFolder { settings in
            let index = try TableIndex(settings)
            _ = try await index.begin(with: "t", endingAt: Offset(2), at: Timestamp(0))
            #expect(try await ids(index) == nil)
            try await index.apply([Self.row("a", "{}", at: 0)], upTo: Offset(1), isComplete: false, at: Timestamp(0))
            #expect(try await ids(index) == nil)
            try await index.apply([Self.row("b", "{}", at: 1)], upTo: Offset(2), isComplete: true, at: Timestamp(0))
            #expect(try await ids(index) == ["a", "b"])
            try index.close()
        }
    }

    @Test("the position of a kind moves with its own rows only, also when one is deleted")
    func positions() async throws {
        try await inFolder { settings in
            let index = try await filled(settings)
            let owner = FollowedRow(kind: "owner", id: "ann", document: "{}", change: nil, offset: Offset(4))
            for row in [Self.row("a", nil, at: 3), owner].enumerated() {
                let end = Offset(Int64(4 + row.offset))
                try await index.apply([row.element], upTo: end, isComplete: true, at: Timestamp(Self.hour))
            }
            let found = try await index.read { try [["thing"], ["thing", "owner"], ["none"]].map($0.position(of:)) }
            #expect(found == [4, 5, 0])
            try index.close()
        }
    }

    @Test("a prefix selects ids whatever follows it")
    func prefixes() async throws {
        try await inFolder { settings in
            let index = try await filled(settings)
            let rows = ["B", "b%", "b\u{10ffff}x"].map { Self.row($0, "{}", at: 3) }
            try await index.apply(rows, upTo: Offset(4), isComplete: true, at: Timestamp(Self.hour))
            let found = try await index.read { rows in
                try ["", "b", "b%", "d"].map { try rows.ids("thing", beginningWith: $0).count }
            }
            #expect(found == [6, 3, 1, 0])
            try index.close()
        }
    }

    @Test("conditions select, count and order rows")
    func conditions() async throws {
        try await inFolder { settings in
            let index = try await filled(settings)
            let owners = ["ann", "a"].map {
                FollowedRow(kind: "owner", id: $0, document: "{}", change: nil, offset: Offset(3))
            }
            try await index.apply(owners, upTo: Offset(4), isComplete: true, at: Timestamp(Self.hour))
            let anns = RowCondition.member("owner", is: "ann")
            let conditions: [RowCondition] = [
                .always, .never, anns, .not(anns), .all([anns, .number("size", from: 2)]), .member("owner", among: []),
                .any([.words("birn"), .id(among: ["c"])]), .reference("owner", to: "owner", .idBegins(with: "an")),
                .namesake("owner", .always), .words("!"),
            ]
            let found = try await index.read { rows in
                try conditions.map { try rows.ids("thing", where: $0).joined() } + [
                    try rows.ids("thing", where: .always, in: .descending("size"), from: 1).joined(),
                    try rows.ids("thing", where: .always, in: .first(.words("kirsch")), atMost: 2).joined(),
                    try rows.ids("thing", where: .always, in: .first(.words("!"))).joined(),
                    "\(try rows.count("thing", where: anns))",
                ]
            }
            #expect(found == ["abc", "", "ac", "b", "a", "", "bc", "ac", "a", "", "ac", "ca", "abc", "2"])
            try index.close()
        }
    }

    @Test("a search ranks the shortest title first, and hits that it may not show take no place")
    func ranking() async throws {
        try await inFolder { settings in
            let index = try await filled(settings)
            let rows = (0..<400).map { Self.row("x\($0)", #"{"name":"Birnen im Glas","owner":"eve"}"#, at: 3) }
            let last = Self.row("y", #"{"name":"Birnen, rot","owner":"bob"}"#, at: 3)
            try await index.apply(rows + [last], upTo: Offset(4), isComplete: true, at: Timestamp(Self.hour))
            let found = try await index.read { rows in
                try [true, false].map {
                    try rows.bestIDs(
                        "thing", containing: "birn", inTitle: $0, where: .not(.member("owner", is: "eve")), atMost: 5)
                }
            }
            #expect(found == [["b", "y"], ["b", "y"]])
            try index.close()
        }
    }

    @Test("rows are found by members, by numbers up to a limit, and by the beginnings of words")
    func finding() async throws {
        try await inFolder { settings in
            let index = try await filled(settings)
            let found = try await index.read { rows in
                [
                    try rows.documents("thing", where: "owner", is: "ann").count,
                    try rows.documents("thing", where: "size", upTo: 3).count,
                    try rows.ids("thing", where: .words("apf gru")).count,
                    try rows.ids("thing", where: .words("kir apf")).count,
                    try rows.ids("thing", where: .words(#"" OR * NEAR("#)).count,
                    try rows.documents("thing", where: "owner", is: "ann' OR ''='").count,
                    try rows.documents("thing", atMost: 2, from: 2).count,
                ]
            }
            #expect(found == [2, 2, 1, 0, 0, 0, 1])
            try index.close()
        }
    }

    @Test("a row is replaced and deleted with its words; what is no JSON object is no row")
    func changes() async throws {
        try await inFolder { settings in
            let index = try await filled(settings)
            let rows = [
                Self.row("a", #"{"name":"Pflaumen"}"#, at: 3), Self.row("b", nil, at: 4), Self.row("x", nil, at: 5),
                Self.row("c", "[1]", at: 6), Self.row("d", "{", at: 7),
            ]
            try await index.apply(rows, upTo: Offset(8), isComplete: true, at: Timestamp(Self.hour))
            let found = try await index.read { rows in
                try ["apfel", "birnen", "kirschen", "pflaumen"].map { try rows.ids("thing", where: .words($0)).count }
            }
            #expect(found == [0, 0, 1, 1])
            #expect(try await ids(index) == ["a", "c"])
            let snapshot = try await index.snapshot(for: ["c4", "c99"]) { try $0.count("thing") }
            #expect(snapshot?.value == 2 && snapshot?.position == Offset(8) && snapshot?.known == ["c4"])
            try index.close()
        }
    }

    @Test("an index goes on where it was, unless the topic is another one, shorter, or long out of sight")
    func beginning() async throws {
        try await inFolder { settings in
            let cases: [(topic: String, end: Int64, hours: Int64, from: Int64)] = [
                ("t", 3, 2, 3), ("t", 9, 20, 3), ("t", 9, 22, 0), ("u", 9, 2, 0), ("t", 2, 2, 0),
            ]
            for (topic, end, hours, from) in cases {
                let index = try await filled(settings)
                let next = try await index.begin(
                    with: topic, endingAt: Offset(end), at: Timestamp(hours * Self.hour))
                #expect(next == Offset(from), "\(topic) \(end) \(hours)")
                #expect(try await ids(index) == (from == 3 ? ["a", "b", "c"] : nil))
                try index.close()
                try FileManager.default.removeItem(atPath: settings.indexPath)
            }
        }
    }

    @Test("a file that is none, or is laid out otherwise, is replaced by an empty one")
    func damage() async throws {
        try await inFolder { settings in
            try await filled(settings).close()
            try Data("this is no database, however long one looks at it".utf8).write(
                to: URL(fileURLWithPath: settings.indexPath))
            let index = try TableIndex(settings)
            #expect(try await ids(index) == nil)
            try index.close()

            try FileManager.default.removeItem(atPath: settings.indexPath)
            try await filled(settings).close()
            var other = settings
            other.indexedMembers = ["owner"]
            let relaid = try TableIndex(other)
            #expect(try await ids(relaid) == nil)
            try relaid.close()
        }
    }
}
