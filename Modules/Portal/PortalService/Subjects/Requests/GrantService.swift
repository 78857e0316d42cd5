// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import RegistryClient
package import Tenancy

/// What a masked and a full grant would each reveal.
package struct GrantReview: Sendable {
    /// The topics of the request that have masked fields.
    package var masked: [OwnedTopic] = []
    /// Whether the account decides on the request, and so may know the names of those fields.
    package var decides = false
    /// Why a masked grant cannot be enforced, as a sentence; nil if it can, or the cluster was not asked.
    package var obstacle: String?
    /// Sentences that say how the application gets the masked fields even with a masked grant.
    package var bypasses: [String] = []

    /// Sentences that say for which topics a masked grant waits.
    package var waits: [String] = []

    /// Sentences that say what the application needs beside the grant to read encrypted fields.
    package var keyNeeds: [String] = []

    package var warnings: [String] { [obstacle].compactMap(\.self) + bypasses + waits + keyNeeds }
}

/// Masked grants, and whether their cluster enforces them.
package struct GrantService: SubjectService {
    package let context: ServiceContext

    /// Nil unless it is an application's open or granted request to read. The caller checks that the account sees it.
    package func review(of request: ApprovalRequest, for account: Account) async throws -> GrantReview? {
        guard let access = request.access, access.operation == .read, access.person == nil,
            [.open, .approved].contains(request.state)
        else { return nil }
        var review = try await store.read { rows in
            var review = GrantReview(masked: try rows.grants.topics(of: access).filter { !$0.maskedFields.isEmpty })
            review.decides = try rows.requests.decides(request, account)
            review.obstacle = review.masked.isEmpty ? nil : try rows.grants.obstacle(toMasking: access)?.asSentence
            for topic in review.masked {
                if access.awaitsMasks(of: topic) {
                    review.waits.append(
                        "\(access.application) can read \(topic.name) once each of its masks has matched a field of a "
                            + "schema or a record.")
                }
                let other = try rows.grants.reading(topic, by: access.application)
                    .first { !$0.isMasked && $0.product != access.product }
                if let other {
                    let way = other.product.map { "the product \($0)" } ?? "the topic itself"
                    review.bypasses.append(access.bypass(on: topic.name, "it has a full grant for \(way)"))
                }
            }
            return review
        }
        if request.state == .open { review.keyNeeds = try await keyNeeds(of: access) }
        guard !review.masked.isEmpty, review.obstacle == nil, let cluster = try? environment(access.environment) else {
            return review
        }
        do {
            let (obstacle, reads) = try await cluster.ask(within: .pagePart) { [topics = review.masked] _ in
                async let obstacle = cluster.grants.obstacle(toMasking: topics)
                async let reads = cluster.grants.fullReads(of: topics.map(\.name), by: access.application)
                return try await (obstacle, reads)
            }
            review.obstacle = obstacle.map { Self.refusal(of: cluster.name, $0).asSentence }
            review.bypasses += reads.sorted(by: <).map { access.bypass(on: $0, $1) }
        } catch {
            try Task.checkCancellation()
            review.bypasses.append(
                "The ACLs of cluster '\(cluster.name)' could not be checked, because it does not answer.")
        }
        return review
    }

    private func keyNeeds(of access: TopicAccess) async throws -> [String] {
        guard let schemas = try? environment(access.environment).schemas else { return [] }
        let topics = try await store.read { try $0.grants.topics(of: access).map(\.name) }
        do {
            let encrypted = try await schemas.askRegistry {
                guard try await schemas.hasRegistry() else { return [String]() }
                return zip(topics, try await topics.mapConcurrently(schemas.encrypts)).filter(\.1).map(\.0)
            }
            return encrypted.map {
                "\($0) has encrypted fields. To read them, \(access.application) also needs the right to decrypt with "
                    + "the key in the owner's KMS. With a masked grant it gets no key, and Confluent's deserializers fail."
            }
        } catch {
            try Task.checkCancellation()
            return ["The schema registry does not answer, so encrypted fields could not be checked."]
        }
    }

    /// Makes a decision about a request, unless it leads to a masked grant that would not hide the masked fields.
    func decide(_ decision: @escaping @Sendable (inout Draft) throws -> ApprovalRequest) async throws -> ApprovalRequest
    {
        // A resumed request has stored its decision, which a rehearsal would refuse as made already.
        if !ChangeTerms.isResuming {
            try await requireEnforcement(
                of: store.read { rows in
                    var draft = Draft(rows, at: rows.now)
                    return try decision(&draft)
                })
        }
        return try await store.change(decision)
    }

    /// Refuses a request for a masked grant that would not hide the masked fields of its topics.
    ///
    /// - Parameter request: As it would be stored. Only an approved one is compared with the topics' fields, because
    ///   the refusal names them.
    package func requireEnforcement(of request: ApprovalRequest) async throws {
        guard let access = request.access, access.isMasked else { return }
        let topics = try await store.read { try $0.grants.topics(of: access) }
        let cluster = try environment(access.environment)
        // Only the portal enforces a person's access.
        if access.person == nil {
            try await cluster.topics.probeIfSilent()
            if let obstacle = try await cluster.grants.obstacle(toMasking: topics) {
                throw TenancyRefusal.conflict(.wrongState, Self.refusal(of: cluster.name, obstacle))
            }
        }
        guard request.state == .approved else { return }
        for topic in topics { try await provisioner.masks(in: cluster).requireMatches(in: topic) }
    }

    private static func refusal(of cluster: String, _ obstacle: String) -> String {
        "cluster '\(cluster)' cannot enforce a masked grant: \(obstacle)"
    }
}

extension TopicAccess {
    fileprivate func bypass(on topic: String, _ cause: String) -> String {
        "Even with a masked grant, \(application) can read \(topic) in full: \(cause)."
    }
}
