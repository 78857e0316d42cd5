// SPDX-License-Identifier: Apache-2.0

internal import DuckDBProcess
internal import PortalAPI
internal import Primitives
internal import Tenancy

extension DerivedAggregate {
    /// Nil for a query that treats each record by itself. An edit keeps the choices that it does not name.
    init?(_ analysis: DerivedAnalysis, keep text: String?, anonymous: Bool?, after present: DerivedAggregate?)
        throws(TenancyRefusal)
    {
        let keep = if let text { try Self.milliseconds(ofKeep: text) } else { present?.expiry?.milliseconds }
        guard let aggregate = analysis.aggregate else {
            if keep != nil, text != nil {
                throw .invalid(
                    field: "keep",
                    "deletes old groups, and the query has no GROUP BY. Leave it out, and set retention.ms of the output",
                    validValue: "")
            }
            guard anonymous != true else {
                throw .invalid(field: "anonymous", "is only for a query with groups. Leave it out", validValue: "")
            }
            return nil
        }
        let keys = aggregate.keyColumns.map { analysis.columns[$0] }
        self.init(keyColumns: keys.map(\.name), partialText: analysis.tracedText, stateTypes: aggregate.stateTypes)
        isAnonymous = anonymous ?? present?.isAnonymous ?? false
        guard let keep else { return }
        expiry = Expiry(column: try Self.time(among: keys, keptFor: keep).name, milliseconds: keep)
    }

    /// The column that tells when a group expires.
    private static func time(among keys: [DerivedColumn], keptFor milliseconds: Int64) throws(TenancyRefusal)
        -> DerivedColumn
    {
        let times = keys.filter { $0.typeName == "DATE" || $0.typeName.hasPrefix("TIMESTAMP") }
        guard let time = times.first else {
            throw .invalid(
                field: "keep",
                "needs a DATE or a TIMESTAMP among the groups, which tells when a group expires. Group by a time too, "
                    + "such as time_bucket(INTERVAL 1 DAY, _timestamp), or keep the groups forever",
                validValue: DerivedAggregateView.forever)
        }
        guard times.count == 1 else {
            throw .invalid(
                field: "keep",
                "could go by \(times.map { "'\($0.name)'" }.joined(separator: " or ")). Cast all but one of these to "
                    + "VARCHAR", validValue: "")
        }
        guard time.typeName != "DATE" || milliseconds >= Milliseconds.day else {
            throw .invalid(
                field: "keep", "has to be at least a day, or today's '\(time.name)' would expire", validValue: "30d")
        }
        return time
    }

    /// - Returns: Nil if groups never expire.
    private static func milliseconds(ofKeep text: String) throws(TenancyRefusal) -> Int64? {
        guard !["", DerivedAggregateView.forever].contains(text.lowercased()) else { return nil }
        let milliseconds: Int64
        do { milliseconds = try DurationText.read(text) } catch {
            throw .invalid(field: "keep", "\(error)", validValue: "30d")
        }
        guard milliseconds >= Milliseconds.second else {
            throw .invalid(field: "keep", "has to be at least a second, or forever", validValue: "30d")
        }
        return milliseconds
    }
}
