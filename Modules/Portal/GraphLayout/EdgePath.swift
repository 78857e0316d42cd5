// SPDX-License-Identifier: Apache-2.0

package struct Point: Equatable, Sendable {
    package var x, y: Double

    package init(_ x: Double, _ y: Double) {
        self.x = x
        self.y = y
    }
}

/// The line of an edge, from the outline of its first node to that of its second.
package struct EdgePath: Equatable, Sendable {
    /// A cubic Bézier curve.
    package struct Curve: Equatable, Sendable {
        package let start, startControl, endControl, end: Point
    }

    /// A straight line joins each curve to the next.
    package private(set) var curves: [Curve] = []
    package private(set) var start, end: Point
    /// Whether it runs against the direction of the layout, as one edge of each cycle does.
    package internal(set) var isBackward = false

    init(from start: Point, to end: Point) {
        self.start = start
        self.end = end
    }

    /// Adds a curve that begins and ends level.
    mutating func bend(from start: Point, to end: Point) {
        guard abs(start.y - end.y) > 0.01 else { return }
        // Controls a little beyond the middle make the corners of a steep bend rounder.
        let handle = (end.x - start.x) * 0.6
        let (startControl, endControl) = (Point(start.x + handle, start.y), Point(end.x - handle, end.y))
        curves.append(Curve(start: start, startControl: startControl, endControl: endControl, end: end))
    }

    /// Adds a rounded corner between each two of the level or upright lines that join `points`.
    mutating func turn(along points: [Point], radius: Double) {
        func step(from corner: Point, towards other: Point) -> Point {
            let length = abs(other.x - corner.x) + abs(other.y - corner.y)
            let share = min(0.5, radius / length)
            return Point(corner.x + (other.x - corner.x) * share, corner.y + (other.y - corner.y) * share)
        }
        for index in points.indices.dropFirst().dropLast() {
            let corner = points[index]
            let (start, end) = (
                step(from: corner, towards: points[index - 1]), step(from: corner, towards: points[index + 1])
            )
            curves.append(
                Curve(
                    start: start, startControl: Point((start.x + corner.x) / 2, (start.y + corner.y) / 2),
                    endControl: Point((end.x + corner.x) / 2, (end.y + corner.y) / 2), end: end))
        }
    }

    var reversed: EdgePath {
        var path = EdgePath(from: end, to: start)
        path.isBackward = !isBackward
        path.curves = curves.reversed().map {
            Curve(start: $0.end, startControl: $0.endControl, endControl: $0.startControl, end: $0.start)
        }
        return path
    }

    func moved(by move: (Point) -> Point) -> EdgePath {
        var path = self
        (path.start, path.end) = (move(start), move(end))
        path.curves = curves.map {
            Curve(
                start: move($0.start), startControl: move($0.startControl), endControl: move($0.endControl),
                end: move($0.end))
        }
        return path
    }
}
