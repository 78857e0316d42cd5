// SPDX-License-Identifier: Apache-2.0

/// A bar that is filled to a share. Screen readers skip it, so the caller writes the figure beside it.
package struct MeterBar: PageContent {
    package static let template = Template("meter", PackageResources.meter_mustache)

    package let percent: Int
    package let tone: String
    package let isWide: Bool

    /// - Parameter share: From 0 to 1. A larger share fills the bar.
    package init(_ share: Double, tone: Tone = .good, isWide: Bool = false) {
        percent = share > 0 ? Int((100 * min(share, 1)).rounded()) : 0
        (self.tone, self.isWide) = (tone.rawValue, isWide)
    }

    package static let examples = [MeterBar(0.38), MeterBar(1.2, tone: .bad, isWide: true)]
}
