// SPDX-License-Identifier: Apache-2.0

internal import DuckDBProcess
internal import PortalAPI
internal import Primitives
internal import Tenancy

extension DerivedAggregate {
    /// Nil for a query that treats each record by itself. An edit keeps the choices that it does not name.
    init?(
        _ query: DerivedQuery, _ analysis: DerivedAnalysis, keep text: String?, anonymous: Bool?,
        after present: DerivedAggregate?
    ) async throws {
        let keep = if let text { try Self.milliseconds(ofKeep: text) } else { present?.expiry?.milliseconds }
        guard let aggregate = analysis.aggregate else {
            if keep != nil, text != nil {
                throw TenancyRefusal.invalid(
                    field: "keep",
                    "deletes old groups, and the query has no GROUP BY. Leave it out, and set retention.ms of the output",
                    validValue: "")
            }
            guard anonymous != true else {
                throw TenancyRefusal.invalid(
                    field: "anonymous", "is only for a query with groups. Leave it out", validValue: "")
            }
            return nil
        }
        let keys = aggregate.keyColumns.map { analysis.columns[$0] }
        self.init(keyColumns: keys.map(\.name), partialText: analysis.tracedText, stateTypes: aggregate.stateTypes)
        isAnonymous = anonymous ?? present?.isAnonymous ?? false
        guard let keep else { return }
        let place = aggregate.keyColumns[try Self.placeOfTime(among: keys)]
        let time = analysis.columns[place]
        guard let bucket = try await query.bucketMilliseconds(ofColumn: place) else {
            throw TenancyRefusal.invalid(
                field: "keep",
                "needs to know when the period of '\(time.name)' ends. Compute that column with time_bucket or "
                    + "date_trunc and a constant width, or with a cast to DATE",
                validValue: DerivedAggregateView.forever)
        }
        expiry = Expiry(
            column: time.name, milliseconds: keep,
            bucketMilliseconds: max(bucket, time.typeName == "DATE" ? Milliseconds.day : 0))
    }

    /// The column that tells when a group expires.
    private static func placeOfTime(among keys: [DerivedColumn]) throws(TenancyRefusal) -> Int {
        let times = keys.indices.filter { keys[$0].typeName == "DATE" || keys[$0].typeName.hasPrefix("TIMESTAMP") }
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
                "could go by \(times.map { "'\(keys[$0].name)'" }.joined(separator: " or ")). Cast all but one of these to "
                    + "VARCHAR", validValue: "")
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
