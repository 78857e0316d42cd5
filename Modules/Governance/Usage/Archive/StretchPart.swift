// SPDX-License-Identifier: Apache-2.0

internal import Metering
public import Primitives

/// One record of the topic `_portal_usage`: some of the flows of a stretch.
///
/// - SeeAlso: docs/contributing/formats/usage-archive.md
public struct StretchPart: Hashable, Sendable {
    /// How many of `Consumption.values` each version has. Version 2 adds the tiered byte-hours, 3 the transfers.
    private static let valueCounts: [Int64: Int] = [1: 10, 2: 11, 3: 19, 4: 19]
    /// The version that adds `Stretch.expiredTransfers`.
    private static let expiryVersion: Int64 = 4
    /// A part ends after about this many bytes, which is well below the size that a topic accepts by default.
    private static let byteCountMax = 256 << 10
    /// The most bytes that the numbers of a flow take, as version 1 has them.
    private static let numberByteCountMax = 110

    /// Its `digest` and `hasTransfers` are not part of the encoding.
    public var stretch: Stretch
    /// Counts from 0.
    public var number: Int
    /// How many parts the stretch has.
    public var count: Int
    public var flows: [Flow]

    /// Splits a stretch into parts. One without flows has one part, which says that nothing was used.
    public static func parts(of stretch: Stretch, flows: [Flow]) -> [StretchPart] {
        var (lists, byteCount): ([[Flow]], Int) = ([[]], 0)
        for flow in flows {
            if byteCount >= byteCountMax {
                lists.append([])
                byteCount = 0
            }
            lists[lists.count - 1].append(flow)
            byteCount += flow.topic.utf8.count + flow.principal.utf8.count + numberByteCountMax
        }
        return lists.enumerated().map { StretchPart(stretch: stretch, number: $0, count: lists.count, flows: $1) }
    }

    public func encoded() -> SharedBytes {
        let start = stretch.day.start.rawValue
        // The lowest version that has the flows, so that a portal of 0.6.0 stores the same bytes.
        let flowVersion = flows.map(\.use.archiveVersion).max() ?? 1
        let version = stretch.expiredTransfers == nil ? flowVersion : Self.expiryVersion
        var writer = ByteWriter()
        writer.writeCount(version)
        writer.writeText(stretch.environment)
        writer.writeText(stretch.source)
        writer.writeCount(stretch.day.number)
        writer.writeCount(stretch.times.lowerBound.rawValue - start)
        writer.writeCount(stretch.times.upperBound.rawValue - start)
        writer.writeCount(stretch.missingBefore.map { $0.rawValue - start } ?? 0)
        writer.writeCount(stretch.isEstimated ? 1 : 0)
        writer.writeCount(number)
        writer.writeCount(count)
        writer.writeList(flows) { writer, flow in
            writer.writeText(flow.topic)
            writer.writeText(flow.principal)
            writer.writeCount(flow.since.rawValue - start)
            for value in flow.use.values.prefix(Self.valueCounts[version] ?? 0) { writer.writeCount(value) }
        }
        if let days = stretch.expiredTransfers {
            writer.writeCount(days.lowerBound.number)
            writer.writeCount(days.upperBound.number)
        }
        return writer.shared
    }
}

extension StretchPart {
    public init(decoding bytes: SharedBytes) throws(DecodeError) {
        var reader = ByteReader(bytes)
        let version: Int64 = try reader.readCount()
        guard let valueCount = Self.valueCounts[version] else { throw DecodeError(.invalidValue(version), at: 0) }
        let (environment, source) = (try reader.readText(), try reader.readText())
        let day = try reader.readDay()
        let (first, last) = (try reader.readTime(of: day), try reader.readTime(of: day))
        let missingBefore = try reader.readTime(of: day)
        stretch = Stretch(
            environment: environment, source: source, day: day, times: first...max(first, last),
            missingBefore: missingBefore > day.start ? missingBefore : nil,
            isEstimated: (try reader.readCount() as UInt8) != 0)
        (number, count) = (try reader.readCount(), try reader.readCount())
        guard number < count else { throw DecodeError(.invalidValue(Int64(number)), at: reader.position) }
        flows = try reader.readList { reader throws(DecodeError) in
            let (topic, principal, since) = (try reader.readText(), try reader.readText(), try reader.readTime(of: day))
            var values = [Int64](repeating: 0, count: Consumption.valueCount)
            for index in 0..<valueCount { values[index] = try reader.readCount() }
            return Flow(day: day, topic: topic, principal: principal, since: since, use: Consumption { values[$0] })
        }
        if version >= Self.expiryVersion { stretch.expiredTransfers = try reader.readDays() }
    }
}

extension Consumption {
    fileprivate var archiveVersion: Int64 { !transfers.isEmpty ? 3 : tieredByteHours > 0 ? 2 : 1 }
}

extension ByteReader {
    fileprivate mutating func readDay() throws(DecodeError) -> Day { Day(number: Int(try readCount() as Int32)) }

    fileprivate mutating func readDays() throws(DecodeError) -> ClosedRange<Day> {
        let first = try readDay()
        let last = try readDay()
        guard first <= last else { throw DecodeError(.invalidValue(Int64(last.number)), at: position) }
        return first...last
    }

    /// Reads a time that is stored as the milliseconds since the start of `day`.
    fileprivate mutating func readTime(of day: Day) throws(DecodeError) -> Timestamp {
        let milliseconds: Int64 = try readCount()
        guard milliseconds <= .max - day.start.rawValue else {
            throw DecodeError(.invalidValue(milliseconds), at: position)
        }
        return day.start.advanced(byMilliseconds: milliseconds)
    }
}
