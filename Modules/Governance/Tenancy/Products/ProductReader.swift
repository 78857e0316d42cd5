// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// An application or a person that may read a product, or an application that has lately read one of its topics.
public struct ProductReader: Hashable, Sendable {
    /// A reader that has left a product alone for a day has moved, if it uses the successor.
    private static let quietMilliseconds: Int64 = 86_400_000

    /// How far a reader is with leaving a deprecated product.
    public enum Move: String, Codable, CaseIterable, Sendable {
        case notMoved = "not-moved"
        case readsBoth = "reads-both"
        case moved
    }

    public var application, tenant: String
    /// Its last read of any of the product's topics; nil if there was none in 30 days.
    public var readAt: Timestamp?
    /// Its last read of a topic that the successor does not have.
    public var readAloneAt: Timestamp?
    /// The approved request for the product. Nil if it reads as the owner's own, or has grants for single topics.
    public var request: String?
    /// Whether it can still read any of the topics.
    public var mayRead = false
    /// Whether all its grants for these topics are masked.
    public var isMasked = false
    /// Whether it has access to the successor, or has read a topic that only the successor has.
    public var usesSuccessor = false

    public init(application: String, tenant: String) { (self.application, self.tenant) = (application, tenant) }

    public func move(at now: Timestamp) -> Move {
        guard mayRead else { return .moved }
        guard usesSuccessor else { return .notMoved }
        return readAloneAt ?? .none > now.advanced(byMilliseconds: -Self.quietMilliseconds) ? .readsBoth : .moved
    }
}

/// When each user last read a topic, by the topic's name and then by the user's.
public typealias LastReads = [String: [String: Timestamp]]

extension Products {
    /// Sorted by application.
    ///
    /// - Parameter reads: Of the topics of the product and of its successor, in the product's environment.
    public func readers(of product: Product, given reads: LastReads) throws -> [ProductReader] {
        let successor = try successor(of: product)
        let (requests, successorRequests) = (try approved(for: product), try successor.map(approved) ?? [:])
        let granted = try topics(of: product)
            .flatMap { try rows.access.grants(in: AccessScope(environment: product.environment, topic: $0.name)) }
            .filter { $0.operation == .read && $0.state != .removing }
        let allowed = Set(granted.filter { $0.product == nil || $0.product == product.name }.map(\.application))
            .union(requests.keys)
        let mayRead = Set(granted.map(\.application))
        let readsInFull = Set(granted.filter { !$0.isMasked }.map(\.application))
        let shared = Set(product.topics).intersection(successor?.topics ?? [])
        return try allowed.union(product.topics.flatMap { reads[$0, default: [:]].keys }).sorted().compactMap { user in
            if user.person != nil {
                var reader = ProductReader(application: user, tenant: user)
                (reader.request, reader.mayRead, reader.isMasked) = (requests[user], mayRead.contains(user), true)
                reader.usesSuccessor = successorRequests[user] != nil
                return allowed.contains(user) ? reader : nil
            }
            guard let application = try find(ClientApplication.self, ClientApplication.id(product.environment, user)),
                application.state != .removing
            else { return nil }
            // An earlier read was that of a deleted application of the same name.
            func lastRead(_ topics: [String]) -> Timestamp? {
                topics.compactMap { reads[$0]?[user] }.filter { $0 >= application.createdAt }.max()
            }
            var reader = ProductReader(application: user, tenant: application.tenant)
            reader.readAt = lastRead(product.topics)
            reader.readAloneAt = lastRead(product.topics.filter { !shared.contains($0) })
            reader.request = requests[user]
            reader.mayRead = application.tenant == product.tenant || mayRead.contains(user)
            reader.isMasked = mayRead.contains(user) && !readsInFull.contains(user)
            reader.usesSuccessor =
                successorRequests[user] != nil
                || lastRead(successor?.topics.filter { !shared.contains($0) } ?? []) != nil
            return allowed.contains(user) || reader.readAt != nil ? reader : nil
        }
    }

    /// The applications and people with a grant to read a mirror of one of the product's topics, once for each grant.
    func mirrorReaders(of product: Product) throws -> [ProductReader] {
        try product.topics.flatMap { try rows.regions.allMirrors(of: $0, in: product.environment) }
            .flatMap { try rows.access.grants(in: AccessScope(environment: $0.environment, topic: $0.name)) }
            .filter { $0.operation == .read && $0.state != .removing }
            .compactMap { grant in
                try rows.grants.tenant(ofReader: grant.application, in: grant.environment)
                    .map { ProductReader(application: grant.application, tenant: $0) }
            }
    }

    /// The ids of a product's approved requests, by application.
    private func approved(for product: Product) throws -> [String: String] {
        let approved = try liveRequests(for: product).filter { $0.state == .approved }
        return Dictionary(approved.map { ($0.application ?? "", $0.id) }) { $1 }
    }
}
