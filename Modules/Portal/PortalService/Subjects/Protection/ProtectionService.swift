// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import Settings
package import Tenancy
internal import WireProtocol

/// An edit was not made, because it weakens a topic's protection. A request for it waits for a second person.
package struct AwaitsApproval: Error, CustomStringConvertible {
    package let request: ApprovalRequest
    /// Whether the edit also had new masks, which are in force.
    var hasAddedMasks = false

    package var description: String {
        let deciders = request.decider.isEmpty ? "the platform" : "tenant '\(request.decider)', or of the platform,"
        let outcome = hasAddedMasks ? "only has its new masks, because the rest" : "was not changed, because this"
        return "topic '\(request.topicName)' \(outcome) weakens its protection. "
            + "Request \(request.id) waits for another administrator of \(deciders) to run "
            + "'myelin request approve \(request.id)', or to approve it in the portal"
    }
}

/// Checks edits against a topic's protection, and keeps the catalogue and the clusters in agreement on it.
package struct ProtectionService: SubjectService {
    package let context: ServiceContext
    @Given var derivedProtection: DerivedProtectionService

    /// Brings a topic's row up to date with its cluster, and has both the portal and the cluster validate an edit.
    ///
    /// - Returns: Also the topic's own settings in the cluster, or nil if the edit does not concern the cluster, and
    ///   for each new mask whether it matches a field.
    func review(
        _ edit: TopicEdit, of name: String, in environment: ClusterEnvironment, by account: Account
    ) async throws -> (review: EditReview, live: [String: String]?, isSoleAdmin: Bool, maskMatches: [String: Bool]) {
        let concernsCluster = try await store.read { rows in
            let topic = try rows.topics.ownedTopic(name, in: environment.name, for: account, as: .developer)
            try rows.regions.check(edit, ofMirror: topic)
            try rows.checkDeadLetterTopic(in: edit.settings, of: topic)
            return edit.concernsCluster(of: topic)
        }
        var live: [String: String]?
        if concernsCluster {
            try await environment.topics.probeIfSilent()
            try await provisioner.refresh([name], in: environment)
            live = try await environment.protection.ownSettings(of: name)
        }
        let (review, isSoleAdmin) = try await store.read { [live] rows in
            let draft = Draft(rows, at: rows.now)
            func review(isSoleAdmin: Bool) throws -> EditReview {
                try draft.protections.review(
                    edit, of: name, in: environment.name, over: live, by: account, isSoleAdmin: isSoleAdmin)
            }
            let first = try review(isSoleAdmin: false)
            guard first.needsApproval, try rows.isSoleAdmin(account) else { return (first, false) }
            return (try review(isSoleAdmin: true), true)
        }
        guard concernsCluster else { return (review, nil, isSoleAdmin, [:]) }
        guard let live else {
            throw TenancyRefusal.conflict(.outdated, "cluster '\(environment.name)' no longer has topic '\(name)'")
        }
        try await requireClearSubject(in: edit, of: name, over: live, in: environment)
        var sent = edit
        let changes = review.topic.settingsToSend(over: live)
        for name in OwnedTopic.protectionSettings { sent.settings[name] = changes[name] }
        try await environment.topics.check(sent, of: name)
        return (review, live, isSoleAdmin, try await matches(ofNewMasksIn: edit, of: name, in: environment))
    }

    /// Refuses a new mask that misses the fields which the topic has.
    private func matches(ofNewMasksIn edit: TopicEdit, of name: String, in environment: ClusterEnvironment) async throws
        -> [String: Bool]
    {
        guard let masks = edit.maskedFields,
            let topic = try await store.read({ try $0.find(OwnedTopic.self, OwnedTopic.id(environment.name, name)) })
        else { return [:] }
        let accepted = topic.maskedFields + (edit.masksOfNextSchema ?? [])
        let findings = try await provisioner.masks(in: environment)
            .findings(for: masks.filter { !accepted.contains($0) }, of: topic)
        guard let mismatch = findings.mismatch else { return findings.matches }
        throw TenancyRefusal.invalid(field: "maskedFields", "would hide nothing, because \(mismatch)", validValue: "")
    }

    /// Refuses an approval that the cluster would not follow.
    func prepareApproval(of weakening: Weakening, by account: Account) async throws {
        let environment = try self.environment(weakening.environment)
        guard let live = try await review(weakening.edit, of: weakening.topic, in: environment, by: account).live
        else { return }
        try await provisioner.store.changeIfNeeded {
            try $0.topics.follow(live, of: OwnedTopic.id(environment.name, weakening.topic))
        }
    }

    /// Takes over what the controller has passed on to a topic and to its copies, so that the catalogue shows it when
    /// the change returns. If the cluster does not answer now, the worker does that within seconds.
    func followInheritance(of topic: OwnedTopic) async {
        guard let environment = try? self.environment(topic.environment) else { return }
        try? await environment.within(.topicNews) {
            var names = [topic.name, topic.settings[OwnedTopic.deadLetterSetting] ?? ""].filter { !$0.isEmpty }
            let isPassedOn = !topic.protection.binding.isEmpty || topic.protection.isAboutPeople
            if isPassedOn {
                names += try await environment.admin.call(Admin.copyGraph, .with { $0.topic = topic.name }).nodes
                    .filter { $0.kind == "topic" && !$0.isRemote && !$0.isOrigin }.map(\.name)
            }
            try await provisioner.refresh(names, in: environment)
            for name in names { try await derivedProtection.protect(name, in: environment) }
        }
    }

    /// Brings the rows of these topics and their cluster into agreement. Both end with the stronger protection.
    ///
    /// - Returns: Why the cluster has refused, by topic.
    @discardableResult
    func reconcile(_ names: [String], in environment: ClusterEnvironment) async throws -> [String: String] {
        var refusals: [String: String] = [:]
        for start in stride(from: 0, to: names.count, by: PortalWorker.batchCount) {
            let batch = Array(names.dropFirst(start).prefix(PortalWorker.batchCount))
            try await provisioner.refresh(batch, in: environment)
            // Another portal may just have stored the approval of what this one would put back.
            try await store.catchUp()
            let repairs = try await store.read { rows in
                try batch.compactMap { try rows.find(OwnedTopic.self, OwnedTopic.id(environment.name, $0)) }
                    .map { (topic: $0.name, settings: try rows.protections.repairs(of: $0)) }
                    .filter { !$0.settings.isEmpty }
            }
            guard !repairs.isEmpty else { continue }
            refusals.merge(try await environment.protection.addAsFarAsAllowed(repairs)) { $1 }
            try await provisioner.refresh(repairs.map(\.topic), in: environment)
        }
        return refusals
    }
}

extension Weakening {
    var auditText: String {
        differences.filter { $0.field != "description" }.map {
            "\($0.field == "maskedFields" ? "masks" : $0.field) changed from [\($0.from)] to [\($0.to)]"
        }.joined(separator: ", ")
    }
}

extension StoredRows {
    fileprivate func isSoleAdmin(_ account: Account) throws -> Bool {
        // A start must not take away masks that a schema or a person has added since the last one.
        try account.isPlatformAdmin && !account.has(Account.nodeAddress)
            && !page(Account.self, atMost: .max).contains {
                $0.isPlatformAdmin && !$0.isDisabled && $0.email != account.email
            }
    }
}
