// SPDX-License-Identifier: Apache-2.0

internal import DataContracts
internal import Primitives
package import Tenancy
internal import Text

extension ContractService {
    /// Compares an ODCS file with what is in force, and changes nothing.
    ///
    /// - Parameters:
    ///   - tenant: Nil for the one that the file names.
    ///   - environment: Nil for that of the product, or the first one if the product is new.
    /// - Throws: `TenancyRefusal.invalid` for the field `contract`, with line and cause.
    package func planImport(of text: String, into tenant: String?, in environment: String?, by account: Account)
        async throws -> ContractPlan
    {
        try await refusingFile {
            let file = try await ContractFile.read(text)
            guard let tenant = tenant ?? file.contract.tenant?.lowercased() else {
                throw TenancyRefusal.invalid(field: "tenant", "is missing, and the file names none", validValue: "")
            }
            var planner = try await ContractPlanner(
                file, into: tenant, in: environment, by: account, context: context, productService: productService,
                schemaService: schemaService, termsService: termsService, topicService: topicService)
            try await planner.compare()
            var plan = planner.plan
            if let other = try await pendingImport(of: plan.product) {
                plan.warnings.append("An import by \(other.createdBy) is unfinished. This one takes its place.")
            }
            return plan
        }
    }

    /// Does what `planImport` says. The import is stored first, so `Job.imports` completes it after an interruption.
    ///
    /// - Parameter sharesRestricted: Confirms `ContractPlan.sharesRestricted`.
    /// - Throws: `AwaitsApproval` for the first topic that it would weaken, after asking for all of them.
    package func importContract(
        _ text: String, into tenant: String?, in environment: String?, sharesRestricted: Bool, by account: Account
    ) async throws -> ContractPlan {
        let plan = try await planImport(of: text, into: tenant, in: environment, by: account)
        guard sharesRestricted || !plan.sharesRestricted else {
            throw TenancyRefusal.invalid(
                field: "sharesRestricted",
                "has to confirm that the product's readers get confidential or personal data",
                validValue: "")
        }
        var waiting: AwaitsApproval?
        for (topic, edit) in plan.weakenings {
            do {
                _ = try await topicService.update(
                    topic, in: plan.environment, edit, reason: "The contract of \(plan.product) says so.", by: account)
            } catch let request as AwaitsApproval {
                waiting = waiting ?? request
            }
        }
        if let waiting { throw waiting }
        if plan.steps.isEmpty, try await pendingImport(of: plan.product) == nil { return plan }
        let new = PendingImport(
            text, as: plan.product, of: plan.tenant, in: plan.environment,
            topics: Set(plan.steps.compactMap(\.action.topic)).sorted(), accepting: plan.commitments, by: account)
        // A client that hangs up cancels its request, which would leave the import waiting for its lease to end.
        return try await Task { [id = Secret.random(count: 12)] in
            let pending = try await store.change { try $0.imports.begin(new, attempt: id) }
            return try await attempt(pending, by: account, tellsTeam: false) { plan }
        }.value
    }

    /// Plans a stored import again, which leaves out what earlier attempts have made, and makes the rest.
    fileprivate func resumeImport(of product: String) async throws {
        let id = Secret.random(count: 12)
        guard let (pending, account) = try await store.change({ try $0.imports.resume(product, attempt: id) })
        else { return }
        _ = try await attempt(pending, by: account, tellsTeam: true) {
            // The planner refuses a topic whose row the interrupted step has left unapplied.
            let topics = try await store.read { rows in
                try pending.topics.compactMap { try rows.find(OwnedTopic.self, OwnedTopic.id(pending.environment, $0)) }
            }
            for topic in topics { _ = try await topicService.settled(topic) }
            let plan = try await planImport(
                of: pending.contract, into: pending.tenant, in: pending.environment, by: account)
            if let sentence = pending.firstUnaccepted(of: plan.commitments) {
                throw TenancyRefusal.conflict(
                    .outdated, "after a change that was made meanwhile, its plan says “\(sentence)”")
            }
            return plan
        }
    }

    /// Makes a plan's steps under the import's lease, and stores the outcome.
    private func attempt(
        _ pending: PendingImport, by account: Account, tellsTeam: Bool, plan: () async throws -> ContractPlan
    ) async throws -> ContractPlan {
        do {
            var run = ContractRun(
                context: context, completenessService: completenessService, productService: productService,
                schemaService: schemaService, topicService: topicService, plan: try await plan(), pending: pending,
                account: account)
            try await run.perform()
            let news = tellsTeam ? (["is complete."] + run.plan.surprises).joined(separator: " ") : nil
            try await store.change { try $0.imports.end(pending, news: news) }
            return run.plan
        } catch {
            if let cause = ContractRun.cause(ofFinal: error) {
                let news = "has stopped: \(cause). Import the file again to complete it."
                try await store.change { try $0.imports.end(pending, news: news) }
                throw error
            }
            let reason = (error as? ClusterTrouble)?.reason ?? "\(error)"
            // If the rows are unavailable too, the next attempt begins when the lease has ended.
            try? await store.change { try $0.imports.postpone(pending, because: reason) }
            throw ClusterTrouble.delayed(environment: pending.environment, because: reason)
        }
    }

    private func pendingImport(of product: String) async throws -> PendingImport? {
        try await store.read { try $0.find(PendingImport.self, product) }
    }

    private func refusingFile<Value>(_ body: () async throws -> Value) async throws -> Value {
        do {
            return try await body()
        } catch let refusal as ContractRefusal {
            throw TenancyRefusal.invalid(field: "contract", "\(refusal)", validValue: "")
        } catch let refusal as WorkRefusal where refusal.isPermanent {
            throw TenancyRefusal.invalid(field: "contract", "is too large: \(refusal)", validValue: "")
        }
    }
}

extension ClusterTrouble {
    fileprivate var reason: String {
        switch self {
        case .unable(_, let reason), .interrupted(_, let reason), .delayed(_, let reason): reason
        case .noLoginListener: description
        }
    }
}

extension Job {
    /// Completes the imports that a failing cluster or a stopped portal has interrupted.
    package static let imports = Job.repeating("imports", seconds: 2) { worker in
        let due = try await worker.store.read {
            try $0.all(PendingImport.self, where: "nextAttemptAt", upTo: $0.now.rawValue, atMost: 1)
        }
        for pending in due { try await worker.service.contracts.resumeImport(of: pending.product) }
    }
    .woken(by: [.due(PendingImport.self, "nextAttemptAt")])
}
