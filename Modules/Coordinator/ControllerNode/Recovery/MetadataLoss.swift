// SPDX-License-Identifier: Apache-2.0

package import Metadata

/// The decisions that a standalone node has acted on and that its metadata log lacks. The operator accepts it by name.
package struct MetadataLoss: Sendable {
    private static let prefix = "metadata"

    /// How far the node had come.
    package let seen: HistoryPosition

    package init(upTo seen: HistoryPosition) { self.seen = seen }

    package var name: String { "\(Self.prefix)-\(seen.markStart)-\(seen.end)-\(String(seen.token, radix: 36))" }

    /// nil for the name of another kind of loss.
    package init?(name: String) {
        let parts = name.split(separator: "-")
        guard parts.count == 4, parts[0] == Self.prefix, let start = Int64(parts[1]), let end = Int64(parts[2]),
            end < Int64.max / 4, let token = Int64(parts[3], radix: 36)
        else { return nil }
        seen = HistoryPosition(markStart: start, token: token, end: end)
    }
}
