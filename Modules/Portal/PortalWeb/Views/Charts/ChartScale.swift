// SPDX-License-Identifier: Apache-2.0

/// The vertical axis of a chart.
struct ChartScale {
    /// Keeps the span between two values finite.
    private static let magnitudeMax = 1e300

    /// Two to six round values in equal steps, ascending, that include zero.
    let levels: [Double]
    private let height: Double
    /// The value at the lower edge.
    private let bottom: Double

    /// - Parameter extent: Includes zero.
    init(_ extent: ClosedRange<Double>, stepMin: Double, height: Double) {
        let (lowest, highest) = (Self.bounded(extent.lowerBound), Self.bounded(extent.upperBound))
        let stepCountMax: Double = height < 100 ? 1 : 4
        var power = lowest == highest ? max(1, stepMin) : stepMin
        while 5 * power * stepCountMax < highest - lowest { power *= 10 }
        let step = [power, 2 * power].first { $0 * stepCountMax >= highest - lowest } ?? 5 * power
        // The tolerance keeps a value that lies on a level from adding the next level through a rounding error.
        var first = Int((lowest / step + 1e-9).rounded(.down))
        let last = Int((highest / step - 1e-9).rounded(.up))
        bottom = first == -1 && last > 0 && lowest >= -step / 4 ? -step / 4 : Double(first) * step
        // A small dip below zero does not get a whole step.
        if bottom > Double(first) * step { first = 0 }
        levels = (first...max(last, first + 1)).map { Double($0) * step }
        self.height = height
    }

    /// Pixels from the top of the plot.
    func y(_ value: Double) -> Double {
        let top = levels[levels.count - 1]
        return (top - Self.bounded(value)) / (top - bottom) * height
    }

    private static func bounded(_ value: Double) -> Double { min(max(-magnitudeMax, value), magnitudeMax) }
}
