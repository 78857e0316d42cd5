// SPDX-License-Identifier: Apache-2.0

public import Primitives
public import Tenancy

/// Names a thing that a post is about, or that a person follows.
public struct Reference: Codable, Hashable, Sendable {
    public enum Kind: String, Codable, CaseIterable, Sendable {
        case product, topic, pattern
        case useCase = "use-case"
        case post

        public var noun: String { self == .useCase ? "use case" : rawValue }
    }

    public var kind: Kind
    /// Of a post: its id.
    public var name: String
    /// Set for a topic alone.
    public var environment: String?
    /// When the thing was created, which tells it from a later one of its name. `Community.resolve` sets it.
    public fileprivate(set) var since = Timestamp(0)

    /// - Parameter environment: Counts only for a topic.
    public init(_ kind: Kind, _ name: String, in environment: String? = nil) {
        (self.kind, self.name, self.environment) = (kind, name, kind == .topic ? environment : nil)
    }

    /// Posts, follows and notices are indexed by it.
    public var key: String { "\(kind.rawValue)/\(environment ?? "")/\(name)/\(since.rawValue)" }
}

/// What a `Reference` stands for now.
public struct Referent: Sendable {
    public var reference: Reference
    /// The name, or the title of a post.
    public var title: String
    /// The owning tenant; nil for a pattern, a post and a topic without an owner.
    public var tenant: String?
    public var isDraft = false
    /// The person who is accountable for it.
    var owner: Account?
    /// The topics whose users hear its announcements.
    var topics: [Notice.Topic] = []

    fileprivate init(_ reference: Reference, since: Timestamp, tenant: String = "") {
        (self.reference, title, self.tenant) = (reference, reference.name, tenant.isEmpty ? nil : tenant)
        self.reference.since = since
    }
}

extension Community {
    /// The thing that has the reference's name now. Built-in patterns are no rows, so the caller checks a pattern.
    ///
    /// - Throws: `.notFound` also if the account may not see it.
    public func resolve(_ reference: Reference, for account: Account) throws -> Referent {
        let (name, missing) = (reference.name, TenancyRefusal.notFound(reference.kind.noun, name: reference.name))
        switch reference.kind {
        case .product:
            let product = try rows.products.product(name, for: account)
            var found = Referent(reference, since: product.createdAt, tenant: product.tenant)
            (found.isDraft, found.owner) = (product.state == .draft, try rows.products.owner(of: product))
            found.topics = product.topics.map {
                Notice.Topic(environment: product.environment, name: $0, tenant: product.tenant)
            }
            return found
        case .topic:
            let id = OwnedTopic.id(reference.environment ?? "", name)
            guard let topic = try find(OwnedTopic.self, id) else { throw missing }
            var found = Referent(reference, since: topic.createdAt, tenant: topic.tenant)
            found.topics = [Notice.Topic(topic)]
            return found
        case .useCase:
            guard let useCase = try find(UseCase.self, name) else { throw missing }
            return Referent(reference, since: useCase.createdAt, tenant: useCase.tenant)
        case .pattern: return Referent(reference, since: Timestamp(0))
        case .post:
            let post = try post(name, for: account)
            var found = Referent(reference, since: Timestamp(0))
            found.title = post.title
            return found
        }
    }

    /// The thing that a stored reference has meant; nil if it is gone, or if the account may no longer see it.
    public func referent(of stored: Reference, for account: Account) throws -> Referent? {
        do {
            let found = try resolve(stored, for: account)
            return found.reference == stored ? found : nil
        } catch TenancyRefusal.notFound {
            return nil
        }
    }
}
