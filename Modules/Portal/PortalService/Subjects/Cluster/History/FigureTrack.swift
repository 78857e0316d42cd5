// SPDX-License-Identifier: Apache-2.0

internal import Primitives

/// The means of a few figures over equal steps of time, for a bounded number of steps.
struct FigureTrack: Sendable {
    let stepMilliseconds: Int64
    private let capacity: Int
    private let width: Int
    /// The steps in which something was measured, ascending and counted from 1970.
    private var steps: [Int64] = []
    /// `width` means for each of `steps`. NaN is unknown.
    private var means: [Float] = []
    /// For how many seconds each figure of the last step has been known.
    private var weights: [Float]

    init(stepSeconds: Int64, capacity: Int, width: Int) {
        stepMilliseconds = stepSeconds * 1_000
        self.capacity = capacity
        self.width = width
        weights = Array(repeating: 0, count: width)
    }

    /// Adds figures that have held for the `seconds` before `time`.
    mutating func add(_ figures: [Double?], lasting seconds: Double, at time: Timestamp) {
        precondition(figures.count == width, "\(figures.count) figures for a track of \(width)")
        let step = time.rawValue / stepMilliseconds
        if steps.last != step { begin(step) }
        for case (let column, let figure?) in figures.enumerated() {
            let place = means.count - width + column
            let mean = weights[column] > 0 ? Double(means[place]) : 0
            weights[column] += Float(seconds)
            means[place] = Float(mean + (figure - mean) * seconds / Double(weights[column]))
        }
    }

    /// The last steps up to `time` that together last `milliseconds`. A step without measurements has only nils.
    func rows(lasting milliseconds: Int64, until time: Timestamp) -> [(start: Timestamp, figures: [Double?])] {
        let last = time.rawValue / stepMilliseconds
        let first = last - milliseconds / stepMilliseconds + 1
        var rows = (first...last).map {
            (start: Timestamp($0 * stepMilliseconds), figures: [Double?](repeating: nil, count: width))
        }
        for (index, step) in steps.enumerated() where (first...last).contains(step) {
            rows[Int(step - first)].figures = means[index * width..<(index + 1) * width].map {
                $0.isNaN ? nil : Double($0)
            }
        }
        return rows
    }

    func hasStep(beginningIn times: Range<Int64>) -> Bool { steps.contains { times.contains($0 * stepMilliseconds) } }

    /// Steps are dropped by their number and not by their age, so a clock that jumps ahead erases nothing.
    private mutating func begin(_ step: Int64) {
        let futureCount = steps.reversed().prefix { $0 >= step }.count
        steps.removeLast(futureCount)
        means.removeLast(futureCount * width)
        if steps.count == capacity {
            steps.removeFirst()
            means.removeFirst(width)
        }
        steps.append(step)
        means.append(contentsOf: repeatElement(.nan, count: width))
        weights = Array(repeating: 0, count: width)
    }
}

extension FigureTrack {
    func write(to writer: inout ByteWriter) {
        writer.writeInt32(Int32(steps.count))
        for step in steps { writer.writeInt64(step) }
        for number in means { writer.writeInteger(number.bitPattern) }
        for number in weights { writer.writeInteger(number.bitPattern) }
    }

    /// Fills a track of the shape that was written.
    mutating func read(from reader: inout ByteReader) throws {
        let count = try reader.readCount(atMost: capacity)
        steps = try (0..<count).map { _ in try reader.readInt64() }
        means = try (0..<count * width).map { _ in Float(bitPattern: try reader.readInteger()) }
        weights = try (0..<width).map { _ in Float(bitPattern: try reader.readInteger()) }
    }
}

extension ByteReader {
    mutating func readCount(atMost limit: Int) throws(DecodeError) -> Int {
        let count = Int(try readInteger() as UInt32)
        guard count <= limit else { throw DecodeError(.countTooLarge(count, limit: limit), at: position) }
        return count
    }
}
