// SPDX-License-Identifier: Apache-2.0

internal import RowStore

/// Tells a job which rows have changed since its last round, so that it need not read them all.
package struct RowFollower: Sendable {
    /// What has changed, and the follower that has seen it.
    package struct News: Sendable {
        /// The ids of the written and deleted rows, by kind. Nil if any row may have changed, as at the start.
        package let ids: [String: [String]]?
        /// The job keeps this one once it has handled the news.
        package let follower: RowFollower

        /// The ids of all kinds together. Those that name an environment count only for this one, and lose its name.
        func names(in environment: String = "") -> Set<String>? {
            guard let ids else { return nil }
            let own = ids.values.joined().map { $0.trimmingPrefix("\(environment)/") }.filter { !$0.contains("/") }
            return Set(own.map(String.init))
        }
    }

    private let kinds: [String]
    private var mark: TableMark?

    package init(of kinds: [String]) { self.kinds = kinds }

    package func news(in stored: StoredRows) throws -> News {
        var next = self
        next.mark = stored.rows.mark
        return News(ids: try stored.rows.changedIDs(of: kinds, after: mark), follower: next)
    }
}
