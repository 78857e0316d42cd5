// SPDX-License-Identifier: Apache-2.0

package import AdminProtocol
internal import Primitives
internal import Tenancy

/// The claim of an earlier release, whose workers know no owner record.
///
/// They put a stamp `RUN TIME` into this row and then into the lake, and stop at a stamp that their row lacks. So this
/// release obeys the stamp too, and keeps renewing it to shut out the copies that run an earlier release.
package struct ReleasedClaim: Codable, Sendable {
    package static let kind = "lake-claim"
    /// A paused worker's stamp may land after this many starts of other workers.
    private static let runCountMax = 256

    package var id = "words"
    /// The random stamps of still earlier builds.
    private var words: [String] = []
    /// The time of each run's latest stamp.
    private var times: [String: Int64]?
    /// The `BrokerFolder.files` of a standalone node.
    private var folderMark: String?

    package init() {}

    package func knows(_ stamp: String) -> Bool {
        let (run, time) = Self.parts(of: stamp)
        return words.contains(run) || time <= times?[run] ?? .min
    }

    /// A copy has no broker that was running when the original stamped the lake.
    package func origin(of brokers: [Admin.BrokerInfo], finding stamp: String) -> LakeOwner.Origin {
        let files = brokers.compactMap { $0.folder.map { "\(UInt64(bitPattern: $0.files))" } }
        if let folderMark, files.count == 1, files != [folderMark] { return .copied }
        let time = Self.parts(of: stamp).time
        let isWitnessed = time < .max && brokers.contains { $0.error == nil && $0.startedAt.rawValue < time }
        return knows(stamp) && isWitnessed ? .same : .moved
    }

    /// Makes these stamps the installation's own.
    package mutating func adopt(_ stamps: [String]) {
        let latest = (times ?? [:]).sorted { ($0.value, $0.key) > ($1.value, $1.key) }.prefix(Self.runCountMax)
        let entries: [(String, Int64)] = latest.map { ($0.key, $0.value) } + stamps.map(Self.parts)
        times = Dictionary(entries, uniquingKeysWith: max)
    }

    private static func parts(of stamp: String) -> (run: String, time: Int64) {
        let parts = stamp.split(separator: " ")
        return (String(parts.first ?? ""), parts.last.flatMap { Int64($0) } ?? .max)
    }
}

extension ReleasedClaim: Row {}
