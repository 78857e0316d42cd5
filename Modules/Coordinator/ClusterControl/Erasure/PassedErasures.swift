// SPDX-License-Identifier: Apache-2.0

package import Metadata
package import Primitives
internal import Settings

/// The orders that a broker's data folder has been through. A folder from a backup lacks the later ones.
///
/// The broker notes an order when a scan begins in which it has done nothing yet. No order ends without such a scan, so
/// a folder that has not noted a finished order was not the one that the broker erased.
package struct PassedErasures: Sendable {
    private static let heading = "version 1, newest "

    private let broker: NodeID
    /// The topics of which the folder had replicas or strays when the process began.
    private let topics: Set<String>
    private var ids: Set<String> = []
    /// When the newest noted order was placed.
    private var newest = Timestamp(0)
    /// Whether the next image can have news.
    private var isBusy = true

    /// The orders that have to run again.
    package private(set) var missed: [ErasureOrder] = []
    /// Those among them that do not run again yet.
    package private(set) var unanswered: [ErasureOrder] = []
    /// Set while the folder may also have missed orders that the metadata has dropped, and that finished from then on.
    package private(set) var droppedSince: Timestamp?
    /// The topics that the broker must not serve.
    package private(set) var withheld: Set<TopicID> = []

    /// - Parameter text: The file's contents; empty if there is none.
    package init(_ text: String, of broker: NodeID, holding topics: Set<String>, in image: MetadataImage) {
        (self.broker, self.topics) = (broker, topics.filter { !InternalTopic.isInternal($0) })
        let lines = text.split(separator: "\n").map(String.init)
        if let first = lines.first, first.hasPrefix(Self.heading) {
            newest = Timestamp(Int64(first.dropFirst(Self.heading.count)) ?? 0)
        }
        ids = Set(lines.filter { !$0.hasPrefix(Self.heading) })
        guard ReportErasure.mayHaveDroppedOrders(from: image), !self.topics.isEmpty,
            let oldest = image.erasures().first(where: { $0.progress.stage == .certified })
        else { return }
        droppedSince = ids.contains(oldest.order.id) ? nil : newest
    }

    package var text: String {
        (["\(Self.heading)\(newest.rawValue)"] + ids.sorted()).map { $0 + "\n" }.joined()
    }

    package func concerns(_ order: ErasureOrder) -> Bool { order.scopes.contains { topics.contains($0.name) } }

    /// - Returns: Whether `text` has to be stored.
    package mutating func follow(_ image: MetadataImage) -> Bool {
        let isChanging = image.hasOpenErasures || image.isRestoring
        guard isBusy || isChanging else { return false }
        let (before, erasures) = (ids, image.erasures())
        let scanning = erasures.filter { $0.progress.stage == .running && ($0.progress.round == 1 || vouches(for: $0)) }
        for erasure in scanning where erasure.progress.round > 1 { note(erasure.order) }
        let known = Set(scanning.map(\.order.id))
        let candidates = missed.filter { image.erasure($0.id) == nil } + erasures.map(\.order)
        (missed, unanswered) = ([], [])
        for order in candidates where !ids.contains(order.id) && !known.contains(order.id) {
            // A restore brings orders that another cluster has run.
            let names = image.isRestoring ? [] : concernedNames(of: order, in: image)
            let repeats = scanning.map(\.order).filter {
                $0.rootID == order.rootID && names.isSubset(of: $0.scopes.map(\.name))
            }
            if names.isEmpty || repeats.contains(where: { ids.contains($0.id) }) {
                note(order)
                continue
            }
            missed.append(order)
            if repeats.isEmpty { unanswered.append(order) }
        }
        let names = droppedSince == nil ? Set(unanswered.flatMap { concernedNames(of: $0, in: image) }) : topics
        // No order can be placed during a failback, which has to read the topic.
        withheld = Set(
            names.compactMap { image.topic(named: $0)?.id }.filter { image.mirror($0)?.state != .savingTail })
        isBusy = isChanging || !missed.isEmpty || droppedSince != nil
        ids = ids.filter { image.erasure($0) != nil }
        return !ids.isSubset(of: before) && droppedSince == nil
    }

    /// Call `follow` afterwards, and store `text`.
    package mutating func noteDroppedOrdersPlaced() { droppedSince = nil }

    private func vouches(for erasure: Erasure) -> Bool {
        let account = erasure.progress.account(of: broker)
        return ids.contains(erasure.order.id) || account.replicas.isEmpty && !account.isSwept
    }

    private func concernedNames(of order: ErasureOrder, in image: MetadataImage) -> Set<String> {
        Set(order.scopes.map(\.name).filter { topics.contains($0) && image.topic(named: $0) != nil })
    }

    private mutating func note(_ order: ErasureOrder) {
        ids.insert(order.id)
        newest = max(newest, order.orderedAt)
    }
}

extension ReportErasure {
    /// Whether `__erasures` may have orders that the metadata no longer has.
    package static func mayHaveDroppedOrders(from image: MetadataImage) -> Bool {
        image.erasures().count { $0.progress.stage == .certified } >= certifiedCountMax
    }
}
