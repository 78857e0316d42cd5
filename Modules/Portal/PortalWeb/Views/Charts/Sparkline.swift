// SPDX-License-Identifier: Apache-2.0

/// The trend of a figure that stands beside it, without axes. Its lower edge is zero.
package struct Sparkline: PageContent {
    package static let template = Template("sparkline", PackageResources.sparkline_mustache)
    package static let examples = [Sparkline([1, 4, nil, 2, 3]), Sparkline([nil])]

    private static let height = 26.0

    /// Nil if no value is known.
    let trend: ChartLine?

    /// - Parameter values: At equal distances in time; nil where a value is unknown.
    package init(_ values: [Double?]) {
        let values = Chart.Series("", values).values
        guard let most = values.compactMap(\.self).max() else {
            trend = nil
            return
        }
        let places = values.indices.map { values.count == 1 ? 100 : 100 * Double($0) / Double(values.count - 1) }
        let heights = values.map { value in value.map { Self.height * (most > 0 ? 1 - max(0, $0) / most : 1) } }
        trend = ChartLine(hue: 1, places: places, heights: heights, base: Self.height)
    }
}
