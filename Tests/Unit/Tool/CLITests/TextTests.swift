// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import CommandLineTool
import Primitives
import Testing
import WireProtocol

@Suite("what people write on the command line")
struct TextTests {
    @Test(
        "sizes are read",
        arguments: [
            ("0", 0), ("4096", 4096), ("64k", 65_536), ("64KiB", 65_536), ("64KB", 64_000), ("1MiB", 1_048_576),
            ("10G", 10_737_418_240), ("7b", 7),
        ] as [(String, Int64)])
    func sizes(text: String, bytes: Int64) { #expect(SizeText.parse(text) == bytes) }

    @Test("what is no size is refused", arguments: ["", "k", "-1", "1.5M", "5 MiB", "1Ki5", "99999999T", "5x"])
    func noSizes(text: String) { #expect(SizeText.parse(text) == nil) }

    @Test("sets of partitions are sorted and have each partition once")
    func partitions() {
        #expect(PartitionSet(argument: "3,0,2-5")?.partitions.map(\.rawValue) == [0, 2, 3, 4, 5])
        #expect(PartitionSet(argument: "7")?.partitions.map(\.rawValue) == [7])
    }

    @Test(
        "what is no set of partitions is refused",
        arguments: ["", ",", "a", "5-2", "-1", "1-2-3", "0-99999999", "1,,2"])
    func noPartitions(text: String) { #expect(PartitionSet(argument: text) == nil) }

    private let now = Timestamp(1_000_000_000)

    @Test("places to begin are read")
    func starts() throws {
        #expect(try StartText.read("earliest", now: now) == .earliest)
        #expect(try StartText.read("end", now: now) == .latest)
        #expect(try StartText.read("1200", now: now) == .offset(Offset(1200)))
        #expect(try StartText.read("-10", now: now) == .countFromEnd(10))
        #expect(try StartText.read("@5", now: now) == .time(Timestamp(5)))
        #expect(try StartText.read("1969-12-31T23:59:59.999Z", now: now) == .time(Timestamp(0)))
        #expect(try StartText.read("15m", now: now) == .time(Timestamp(999_100_000)))
        #expect(try StartText.read("1970-01-02", now: now) == .time(Timestamp(86_400_000)))
    }

    @Test(
        "what is no place is refused",
        arguments: [
            "", "first", "@", "@-1", "1.5", "-9223372036854775808", "10x", "2027-12-31+09:00", "2027-12-31 +09:00",
            "now+2h", "now-1d+2h",
        ])
    func noStarts(text: String) { #expect(throws: (any Error).self) { try StartText.read(text, now: now) } }

    @Test("targets of an offset reset are read")
    func targets() throws {
        #expect(try OffsetTargetText.read("current", now: now).kind == .current)
        #expect(try OffsetTargetText.read("+5", now: now) == .with { ($0.kind, $0.shiftBy) = (.shiftBy, 5) })
        #expect(try OffsetTargetText.read("-5", now: now) == .with { ($0.kind, $0.shiftBy) = (.shiftBy, -5) })
        #expect(try OffsetTargetText.read("5", now: now) == .with { ($0.kind, $0.offset) = (.offset, Offset(5)) })
        #expect(
            try OffsetTargetText.read("2h", now: now)
                == .with { ($0.kind, $0.durationMilliseconds) = (.duration, 7_200_000) })
        #expect(
            try OffsetTargetText.read("@7", now: now) == .with { ($0.kind, $0.timestamp) = (.timestamp, Timestamp(7)) })
        #expect(throws: (any Error).self) { try OffsetTargetText.read("tomorrow", now: now) }
    }

    @Test(
        "the tool takes the times that the portal takes",
        arguments: [("Yesterday", 864_000_000), ("today", 950_400_000), ("2 hours ago", 992_800_000)]
            as [(String, Int64)])
    func portalTimes(text: String, milliseconds: Int64) throws {
        #expect(try StartText.read(text, now: now) == .time(Timestamp(milliseconds)))
        #expect(try OffsetTargetText.read(text, now: now).timestamp == Timestamp(milliseconds))
    }

    @Test(
        "the nearest name is the one with a slip of the keyboard",
        arguments: [("ordres", "orders"), ("order", "orders"), ("ORDERS", "orders"), ("custmers", "customers")])
    func nearest(wanted: String, name: String) {
        #expect(Spelling.nearest(to: wanted, among: ["customers", "orders", "x"]) == name)
    }

    @Test("a name that is far from all has none near", arguments: ["payments", ""])
    func notNear(wanted: String) { #expect(Spelling.nearest(to: wanted, among: ["customers", "orders"]) == nil) }

    @Test(
        "patterns match as in a shell",
        arguments: [
            ("*", "", true), ("*", "a", true), ("orders*", "orders.eu", true), ("orders*", "my-orders", false),
            ("?rders", "orders", true), ("*.eu", "orders.eu", true), ("a*b*c", "a-b-b-c", true),
            ("a*b", "a-b-c", false),
            ("orders", "orders", true), ("orders", "orders2", false), ("a?", "a", false),
        ])
    func patterns(pattern: String, name: String, matches: Bool) {
        #expect(NamePattern(pattern).matches(name) == matches)
    }
}
