// SPDX-License-Identifier: Apache-2.0

internal import OrderedCollections
internal import Primitives

extension NoticeType {
    public static let productWeakened = Self(rawValue: "product.weakened")
    public static let productChanged = Self(rawValue: "product.changed")
    public static let productDeprecated = Self(rawValue: "product.deprecated")
}

extension Products<Draft> {
    /// With ten webhooks each, the notices for this many tenants still fit into one change.
    private static var toldTenantCountMax: Int { 20 }

    /// Tells each team that has yet to leave a deprecated product, and takes the notice from those that have left.
    ///
    /// - Parameter areAll: False if the usage is not known, so that a team may be missing from `readers`.
    /// - Returns: Whether all are told. If not, the caller repeats it in another change.
    public mutating func tell(_ readers: [ProductReader], ofDeprecated seen: Product, areAll: Bool) throws -> Bool {
        guard seen.state == .deprecated, let end = seen.endsAt else { return true }
        let concerned = try readers.filter { $0.move(at: now) != .moved } + mirrorReaders(of: seen)
        let staying = Dictionary(grouping: concerned, by: \.tenant)
        for notice in try all(Notice.self, where: "key", is: seen.deprecationKey) where areAll {
            if notice.audience.party.flatMap({ staying[$0] }) == nil { delete(notice) }
        }
        let (day, successor) = (end.dayText, try successor(of: seen)?.name)
        let advice = successor.map { "Move to \($0)." } ?? "It has no successor."
        // Other advice than that of the deprecation is delivered again.
        let step = successor == seen.successor ? "" : "-\(CRC32C.checksum(of: Array(advice.utf8)))"
        var toldCount = 0
        for (tenant, readers) in staying.sorted(by: { $0.key < $1.key }) {
            let applications = Set(readers.map(\.application)).sorted().map(\.readerName).listed(atMost: 10)
            let text = "\(seen.name) is deprecated, and ends on \(day). \(advice) This concerns \(applications)."
            var notice = seen.notice(.productDeprecated, key: seen.deprecationKey, to: .party(tenant), text)
            notice.occurrence = "\(seen.eventName)-deprecated-\((seen.deprecatedAt ?? end).rawValue)\(step)"
            let changeCount = draft.changes.count
            try draft.notices.raise(notice)
            if draft.changes.count > changeCount { toldCount += 1 }
            if toldCount == Self.toldTenantCountMax { return false }
        }
        return true
    }

    /// Raises or ends the condition that a published product has lost factors.
    mutating func tellOwner(of product: Product, lacking gaps: [FactorGap]) throws {
        let audience = try audience(ofOwnerOf: product)
        for notice in try all(Notice.self, where: "key", is: product.weakeningKey) {
            if gaps.isEmpty || notice.audience != audience { delete(notice) }
        }
        guard !gaps.isEmpty else { return }
        let lost = Factor.allCases.filter { !gaps.holding.contains($0) }.map(\.rawValue)
        let reasons = gaps.map(\.text).joined(separator: " ")
        let text = "\(product.name) is no longer \(lost.listed(atMost: .max)). \(reasons)"
        var notice = product.notice(.productWeakened, key: product.weakeningKey, to: audience, text)
        // The loss of a further factor is delivered again.
        let earlier = try first(Notice.self, matching: ["key": product.weakeningKey])?.occurrence
        let isKnown = lost.allSatisfy { earlier?.split(separator: "/").contains($0[...]) == true }
        notice.occurrence = isKnown ? earlier : ([product.eventName, "\(now.rawValue)"] + lost).joined(separator: "/")
        try draft.notices.raise(notice)
    }

    mutating func tellOwner(of product: Product, lost topics: [String]) throws {
        guard product.isOffered else { return }
        let text = "\(product.lossText(topics)) It was deleted or given to another team."
        try draft.notices.announce(
            product.notice(.productChanged, key: product.lossKey(topics), to: try audience(ofOwnerOf: product), text))
    }

    /// Tells the teams that had one of these topics through the product.
    mutating func tellReaders(of product: Product, lost topics: [String], isHandedOver: Bool = false) throws {
        guard !topics.isEmpty else { return }
        let approved = try liveRequests(for: product).filter { $0.state == .approved }
        let consequence =
            isHandedOver
            ? "It has gone to another team, without the product's terms. Your applications keep their access to it."
            : "Access to the product no longer covers it."
        let text = "\(product.lossText(topics)) \(consequence)"
        for tenant in Set(approved.map(\.tenant)).sorted() {
            try draft.notices.announce(
                product.notice(.productChanged, key: product.lossKey(topics), to: .party(tenant), text))
        }
    }

    /// Tells the teams that know of a deprecation that it was taken back.
    mutating func tellReaders(ofContinued product: Product) throws {
        let told = try all(Notice.self, where: "key", is: product.deprecationKey).filter(draft.notices.hasItsAudience)
        try draft.notices.end(product.deprecationKey)
        let text = "\(product.name) is no longer deprecated."
        for audience in told.map(\.audience) {
            try draft.notices.announce(product.notice(.productChanged, key: product.changeKey, to: audience, text))
        }
    }

    mutating func endConditions(of product: Product) throws {
        try draft.notices.end(product.weakeningKey)
        try draft.notices.end(product.deprecationKey)
    }

    /// The tenant's administrators stand in for an owner who has left.
    private func audience(ofOwnerOf product: Product) throws -> Audience {
        try owner(of: product).map { .account($0.email) } ?? .admins(of: product.tenant)
    }
}

extension Product {
    /// For the id of a webhook's message, which must have no dot.
    fileprivate var eventName: String { name.replacing(".", with: "_") }
    fileprivate var weakeningKey: String { "product/\(name)/factors" }
    fileprivate var deprecationKey: String { "product/\(name)/deprecation" }
    fileprivate var changeKey: String { "product/\(name)/change" }

    /// Each loss has its own key, so that its notice does not replace that of an earlier one.
    fileprivate func lossKey(_ topics: [String]) -> String {
        "product/\(name)/loss/\(CRC32C.checksum(of: Array(topics.joined(separator: ",").utf8)))"
    }

    fileprivate func lossText(_ topics: [String]) -> String { "\(name) no longer has \(topics.listed(atMost: 10))." }

    fileprivate func notice(_ type: NoticeType, key: String, to audience: Audience, _ text: String) -> Notice {
        Notice(type, key: key, to: audience, about: name, text: text, path: path)
    }
}
