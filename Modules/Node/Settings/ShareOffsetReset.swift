// SPDX-License-Identifier: Apache-2.0

internal import Primitives

/// Where a share group starts in a partition that it has not read before.
public enum ShareOffsetReset: Hashable, SettingReadable {
    case earliest, latest
    /// At the first record that is at most this old (KIP-1106).
    case byDuration(milliseconds: Int64)

    private static let prefix = "by_duration:"

    /// Reads a stored value: `earliest`, `latest`, or `by_duration:` with a duration such as `PT1H30M` or `1h30m`.
    public static func read(_ text: String?) -> ShareOffsetReset? {
        guard let text = text?.lowercased() else { return nil }
        if text == "earliest" { return .earliest }
        if text == "latest" { return .latest }
        // Java reads `PT1.S`, so a stored value may have that form.
        let duration = duration(in: text)?.replacing(".s", with: "s")
        return duration.flatMap(DurationText.parse).map { .byDuration(milliseconds: $0) }
    }

    static func ambiguity(of text: String) -> DurationText.Refusal? {
        duration(in: text).flatMap(DurationText.ambiguity)
    }

    private static func duration(in text: String) -> String? {
        text.lowercased().hasPrefix(prefix) ? String(text.dropFirst(prefix.count)) : nil
    }
}
