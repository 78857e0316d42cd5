// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// An order to erase people's records from a topic. The row never says which people.
///
/// - SeeAlso: docs/reference/erasure.md
public struct Erasure: Row, Hashable {
    public static let kind = "erasure"

    public enum State: String, Codable, Sendable {
        case open, certified
        /// The cluster has forgotten the order before a portal fetched its certificate.
        case lost
    }

    /// The cluster's id of the order.
    public var order: String
    public var environment, topic: String
    /// The other topics of that cluster which the order reads; nil if there are none.
    public var copies: [String]?
    /// The topic's owner at the time; empty if it had none.
    public internal(set) var tenant = ""
    public var subjectCount: Int
    public var reference, createdBy: String
    public var createdAt: Timestamp
    public internal(set) var state = State.open
    public internal(set) var certifiedAt: Timestamp?
    public internal(set) var certificateHash: String?
    /// Summed over all replicas and other places; nil until it is certified.
    public internal(set) var erasedRecordCount: Int64?
    /// `passed`, `failed` or `unknown`; nil until it is certified, and if an earlier release has done that.
    public internal(set) var result: String?
    /// The subjects that had records; nil until it is certified, and if the cluster does not know.
    public internal(set) var foundCount: Int?

    /// Begins the ids of the orders that privacy requests place.
    public static let privacyPrefix = "privacy-"

    public var id: String { Self.id(environment, order) }
    public static func id(_ environment: String, _ order: String) -> String { "\(environment)/\(order)" }

    /// `1 person`, `3 people`
    public var people: String { subjectCount == 1 ? "1 person" : "\(subjectCount) people" }

    public init(
        _ order: String, of topic: String, in environment: String, subjectCount: Int, reference: String,
        by person: String, at time: Timestamp
    ) {
        (self.order, self.topic, self.environment, self.subjectCount) = (order, topic, environment, subjectCount)
        (self.reference, createdBy, createdAt) = (reference, person, time)
    }
}

extension Erasure {
    /// What the notice of its certificate says after the order's name.
    fileprivate func ending(remedies: [String]) -> String {
        let isComplete = result == "passed"
        let gaps = ["has ended, but is incomplete: its page says why."] + remedies.prefix(3)
        let ending = isComplete ? "has its certificate." : gaps.joined(separator: " ")
        // A privacy request asks every topic for its people, and most have none of them.
        guard !order.hasPrefix(Self.privacyPrefix) else { return "\(ending) A privacy request has ordered it." }
        if let foundCount, foundCount > 0, foundCount < subjectCount {
            // A gap can be why people were not found, so an incomplete order does not blame the keys.
            let advice = isComplete ? ": check how the other keys are written" : ""
            return "\(ending) Records were found for only \(foundCount) of them\(advice)."
        }
        return isComplete && erasedRecordCount == 0
            ? "\(ending) No record of theirs was found here: check how the keys are written." : ending
    }
}

/// The certificate of an `Erasure`. A cluster keeps only its latest ones, and the portal all.
public struct ErasureCertificate: Row, Hashable {
    public static let kind = "erasure-certificate"

    /// A topic that the order has covered.
    public struct Reach: Codable, Hashable, Sendable {
        /// Empty for the order's own cluster.
        public var cluster: String
        public var topic: String
        /// The subjects that had records there.
        public var found: SubjectSet
        /// The records erased there, in all replicas; nil if an earlier release has stored the row.
        public var erasedCount: Int64?

        public init(_ topic: String, inCluster cluster: String, found: SubjectSet, erasedCount: Int64? = nil) {
            (self.cluster, self.topic, self.found) = (cluster, topic, found)
            self.erasedCount = erasedCount
        }
    }

    /// That of the `Erasure`.
    public var id: String
    public var text: String
    /// What it cannot vouch for, as sentences.
    public var limits: [String]
    /// As the API gives it, in JSON; nil if an earlier release has stored the row.
    public var verdict: String?
    /// Nil if the cluster does not know whom it has found.
    public var reached: [Reach]?

    public var found: SubjectSet? { reached?.reduce(into: SubjectSet()) { $0.formUnion($1.found) } }

    public init(id: String, text: String, limits: [String]) { (self.id, self.text, self.limits) = (id, text, limits) }
}

extension NoticeType {
    public static let erasureOrdered = Self(rawValue: "erasure.ordered")
    public static let erasureCertified = Self(rawValue: "erasure.certified")
    public static let erasureIncomplete = Self(rawValue: "erasure.incomplete")
}

/// Erasures of personal data, and their certificates.
public struct Erasures<Base: Rows>: TenancySubject {
    package var rows: Base
    package init(rows: Base) { self.rows = rows }
}

extension Erasures {
    /// The topic, if the account may order an erasure of it.
    public func erasable(_ name: String, in environment: String, for account: Account) throws -> OwnedTopic {
        let topic = try rows.topics.ownedTopic(name, in: environment, for: account, as: .admin)
        guard topic.state != .removing else { throw TenancyRefusal.conflict(.busy, "topic '\(name)' is being deleted") }
        if try rows.regions.mirror(topic).flatMap(rows.regions.source(of:)) != nil {
            try rows.regions.requireNoMirror(topic, so: "order the erasure there: the link passes it on")
        }
        try requireNoCopying(of: name, in: environment)
        return topic
    }

    /// The topics that hold the records of a retired topic of this name.
    public func archives(of topic: OwnedTopic) throws -> [String] {
        try rows.retirements.list(of: topic.name, in: topic.environment)
            .filter { $0.tenant == topic.tenant && [.deleted, .restored].contains($0.step) }.map(\.archive)
    }

    /// A portal that copies a topic into its archive, or back, may have read records that it writes after the order.
    public func requireNoCopying(of topic: String, in environment: String) throws {
        let steps = try rows.retirements.list(of: topic, in: environment).map(\.step)
        guard !steps.contains(.archiving), !steps.contains(.restoring) else {
            throw TenancyRefusal.conflict(
                .busy, "'\(topic)' is being archived or restored: erase it when that has ended")
        }
    }

    /// The members of the tenant that has ordered it see an order, also after its topic is deleted. So do the privacy
    /// officers, and the members of a tenant that has taken the topic over.
    public func sees(_ erasure: Erasure, _ account: Account) throws -> Bool {
        if account.handlesPrivacy { return true }
        if try rows.tenants.role(of: account, in: erasure.tenant, at: erasure.createdAt) != nil { return true }
        guard let owner = try newOwner(after: erasure) else { return false }
        return try rows.role(of: account, in: owner) != nil
    }

    /// The tenant that has taken over the order's topic; nil if none has. A later topic of that name does not count.
    fileprivate func newOwner(after erasure: Erasure) throws -> String? {
        guard let topic = try find(OwnedTopic.self, OwnedTopic.id(erasure.environment, erasure.topic)),
            topic.createdAt <= erasure.createdAt, topic.tenant != erasure.tenant, !topic.tenant.isEmpty
        else { return nil }
        return topic.tenant
    }

    /// The topic's mirrors, their mirrors, and so on.
    fileprivate func descendants(of topic: OwnedTopic) throws -> [OwnedTopic] {
        var (found, index) = ([topic], 0)
        while index < found.count {
            for mirror in try rows.regions.mirrors(of: found[index])
            where !found.contains(where: { $0.id == mirror.id }) {
                if let copy = try find(OwnedTopic.self, mirror.id) { found.append(copy) }
            }
            index += 1
        }
        return Array(found.dropFirst())
    }
}

extension Erasures<Draft> {
    /// Records an order that a cluster has, unless it is known, and tells the teams that use the topic or its mirrors.
    ///
    /// - Parameter query: Selects the order's environment in the address of a page.
    @discardableResult
    public mutating func note(_ seen: Erasure, query: String) throws -> Erasure {
        if let known = try find(Erasure.self, seen.id) { return known }
        var erasure = seen
        let topic = try find(OwnedTopic.self, OwnedTopic.id(seen.environment, seen.topic))
        erasure.tenant = topic?.tenant ?? ""
        put(erasure)
        // A mirror's order comes from its source, whose notice has reached the mirror's users.
        guard let topic, try draft.regions.mirror(topic).flatMap(draft.regions.source(of:)) == nil else {
            return erasure
        }
        let contact = try find(Tenant.self, topic.tenant)?.contact ?? ""
        let owner = topic.tenant.isEmpty ? "the platform's administrators" : topic.tenant
        var notice = Notice(
            .erasureOrdered, key: "erasure/\(erasure.id)", to: .topicUsers, about: topic.name,
            text: "The records of \(erasure.people) are being erased from \(topic.name) and its copies (order "
                + "\(erasure.order)). This does not reach what your applications have stored or passed on: ask "
                + "\(owner)\(contact.isEmpty ? "" : " (\(contact))") which people it concerns.",
            path: "/topics/\(topic.name)\(query)", topic: Notice.Topic(topic))
        notice.otherTopics = try descendants(of: topic).map(Notice.Topic.init)
        try draft.notices.announce(notice)
        return erasure
    }

    /// Keeps the certificate of an open order, and tells the tenant that has ordered it and the topic's owner.
    ///
    /// - Parameter remedies: Those of the checks that have not passed, as sentences.
    public mutating func certify(
        _ certificate: ErasureCertificate, hash: String, result: String, erasedRecordCount: Int64, at time: Timestamp,
        query: String, remedies: [String] = []
    ) throws {
        guard var erasure = try find(Erasure.self, certificate.id), erasure.state != .certified else { return }
        (erasure.state, erasure.certifiedAt, erasure.certificateHash) = (.certified, time, hash)
        (erasure.erasedRecordCount, erasure.result) = (erasedRecordCount, result)
        erasure.foundCount = certificate.found?.count
        put(erasure)
        put(certificate)
        let mirror = try find(TopicMirror.self, OwnedTopic.id(erasure.environment, erasure.topic))
        guard try mirror.flatMap(draft.regions.source(of:)) == nil else { return }
        var recipients = [(key: "certificate/\(erasure.id)", tenant: erasure.tenant)]
        if let owner = try newOwner(after: erasure) {
            recipients.append((key: "certificate/\(erasure.id)/\(owner)", tenant: owner))
        }
        let type: NoticeType = result == "passed" ? .erasureCertified : .erasureIncomplete
        let ending = erasure.ending(remedies: remedies)
        for (key, tenant) in recipients {
            try draft.notices.announce(
                Notice(
                    type, key: key, to: .team(tenant), about: erasure.topic,
                    text: "The erasure of \(erasure.people) from \(erasure.topic) \(ending)",
                    path: "/erasures/\(erasure.order)\(query)"))
        }
    }

    /// Records that the cluster no longer knows an open order.
    public mutating func lose(erasure id: String) throws {
        guard var erasure = try find(Erasure.self, id), erasure.state == .open else { return }
        erasure.state = .lost
        put(erasure)
    }
}
