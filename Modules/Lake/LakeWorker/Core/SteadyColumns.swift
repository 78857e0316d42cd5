// SPDX-License-Identifier: Apache-2.0

package import Iceberg
internal import LakeRows
package import LakeTail

/// The columns that the rows of all events of a change stream have had. No added or dropped column is among them.
package struct SteadyColumns: Equatable, Sendable {
    static let summaryKey = StateProgress.steadyColumnsKey

    /// Nil before the first event.
    private var ids: Set<Int>?

    /// Nil if they are not known, because version 0.6.0 has noted events whose columns are not at hand.
    ///
    /// - Parameters:
    ///   - text: What `text(for:)` has written.
    ///   - times: Those of the events that the caller is going to pass to `keep`.
    package init?(_ text: String?, for change: FieldChange, seeing times: [String: Int64] = [:]) {
        let prefix = Self.prefix(for: change)
        if let text, text.hasPrefix(prefix) {
            ids = Set(text.dropFirst(prefix.count).split(separator: " ").compactMap { Int($0) })
        } else if change.formerTime != nil || !change.digest.isEmpty && times[change.digest] == nil {
            return nil
        }
    }

    private static func prefix(for change: FieldChange) -> String { "\(change.digest) \(change.formerTime ?? 0):" }

    package func text(for change: FieldChange) -> String? {
        ids.map { Self.prefix(for: change) + $0.sorted().map(String.init).joined(separator: " ") }
    }

    /// - Parameter names: Those that the rows of some further events all have.
    package mutating func keep(_ names: Set<String>, of history: IcebergSchema) {
        let columns = history.fields + (history.fields.first { $0.name == "after" }?.type.children ?? [])
        let present = Set(columns.filter { names.contains(ColumnName.field(of: $0.name)) }.map(\.id))
        ids = present.intersection(ids ?? present)
    }

    /// The names of the other columns of a current state.
    package func others(in state: IcebergSchema) -> [String] {
        state.fields.filter { OwnColumn($0) == nil && ids?.contains($0.id) != true }.map(\.name)
    }
}
