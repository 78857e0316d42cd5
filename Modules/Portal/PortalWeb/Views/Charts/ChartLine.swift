// SPDX-License-Identifier: Apache-2.0

/// The paths of a line and of the area below it, in a drawing that is 1,000 units wide.
package struct ChartLine: Sendable {
    private typealias Point = (x: Double, y: Double)

    /// A line keeps the highest and the lowest point in each of so many columns, so its peaks stay.
    private static let columnCount = 200.0

    let hue: Int
    /// Path data.
    package let course, area: String
    /// The path data of the values that lie between two gaps; nil if there are none.
    package let dots: String?

    /// - Parameters:
    ///   - places: Ascending percentages of the width.
    ///   - heights: Pixels from the top; nil for a gap.
    ///   - base: The height of zero.
    init(hue: Int, places: [Double], heights: [Double?], base: Double) {
        var columns: [[Point]] = []
        var lastColumn: Int?
        for (place, height) in zip(places, heights) {
            let column = Int(place / 100 * Self.columnCount)
            if column != lastColumn { columns.append([]) }
            lastColumn = column
            if let height { columns[columns.count - 1].append((place * 10, height)) }
        }
        var (course, area, dots) = ("", "", "")
        for run in columns.split(whereSeparator: \.isEmpty) {
            let points = run.flatMap(Self.extremes)
            let path = "M" + points.map { "\(Self.text($0.x)) \(Self.text($0.y))" }.joined(separator: " ")
            if points.count == 1 {
                // A stroke of no length is a dot.
                dots += path + "h0"
            } else {
                course += path
                area += "\(path)V\(Self.text(base))H\(Self.text(points[0].x))z"
            }
        }
        (self.hue, self.course, self.area) = (hue, course, area)
        self.dots = dots.isEmpty ? nil : dots
    }

    private static func extremes(of column: [Point]) -> [Point] {
        guard column.count > 2 else { return column }
        let sorted = column.sorted { $0.y < $1.y }
        return [sorted[0], sorted[sorted.count - 1]].sorted { $0.x < $1.x }
    }

    private static func text(_ value: Double) -> String {
        let rounded = (value * 10).rounded() / 10
        return Int(exactly: rounded).map { "\($0)" } ?? "\(rounded)"
    }
}
