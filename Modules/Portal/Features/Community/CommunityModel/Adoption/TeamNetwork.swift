// SPDX-License-Identifier: Apache-2.0

internal import Ledger
internal import Metering
internal import Primitives
internal import Usage

/// Which tenant reads from which.
public struct TeamNetwork: Sendable {
    /// The applications of `to` have read topics of `from`.
    public struct Link: Hashable, Sendable {
        public let from, to: String
        public let byteCount: Int64

        public init(from: String, to: String, byteCount: Int64) {
            (self.from, self.to, self.byteCount) = (from, to, byteCount)
        }
    }

    /// The largest first.
    public let links: [Link]
    /// Sorted.
    public let teams: [String]

    /// - Parameter teams: The tenants that belong to the network even without a link.
    public init(_ links: [Link], teams: [String]) {
        self.links = links.sorted { ($1.byteCount, $0.from, $0.to) < ($0.byteCount, $1.from, $1.to) }
        self.teams = Set(teams + links.map(\.from) + links.map(\.to)).sorted()
    }

    /// - Parameter reads: Entries whose user has read another tenant's topic.
    init(reads: [RecentUsage.Entry], teams: [String]) {
        let bytes = Dictionary(reads.map { ([$0.owner, $0.user], $0.read.byteCount) }) { $0.clampedPlus($1) }
        self.init(bytes.map { Link(from: $0.key[0], to: $0.key[1], byteCount: $0.value) }, teams: teams)
    }
}
