// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
package import PortalAPI
internal import Primitives
internal import Synchronization
internal import RowStore
package import Tenancy
internal import Text
internal import TextFiles
internal import WireProtocol

/// Orders to erase people's records.
///
/// The people's keys pass through these functions to the cluster. Nothing here stores or logs them.
package struct ErasureService: SubjectService {
    package let context: ServiceContext
    let memory: ErasureMemory

    /// The topic's setting that says where a record names its person.
    package static let erasureSetting = "myelin.erasure.subject"

    /// Orders the erasure of people's records from a topic, its dead letters, its tier and its mirrors.
    ///
    /// - Parameter key: Makes a repeated call return the first order. After a day, such a call is refused.
    package func erase(
        _ wish: ErasureWish, in environment: String?, key: String? = nil, by account: Account
    ) async throws -> ErasureItem {
        let environment = try self.environment(environment)
        let seed = key.map { "\(account.email) \(wish.topic) \($0)" } ?? Secret.random(count: 24)
        let id = String(Secret.hash(seed).filter { $0.isLetter || $0.isNumber }.prefix(16))
        let order = try await place(wish, id: id, in: environment, validateOnly: false, by: account)
        if key != nil {
            try RequestReceipts(store: store).requireRetry(
                ofRequestAt: order.orderedAt, isAlike: order.subjectCount == wish.subjects.count)
        }
        memory.orders(in: environment) { $0[order.id] = order }
        var seen = Erasure(order, in: environment.name)
        seen.createdBy = account.email
        let erasure = try await store.change { [seen] in
            try $0.erasures.note(seen, query: context.pageQuery(for: environment))
        }
        return item(for: erasure)
    }

    /// Checks an order without placing it.
    package func preview(_ wish: ErasureWish, in environment: String?, by account: Account) async throws
        -> ErasurePreview
    {
        let order = try await place(
            wish, id: "", in: try self.environment(environment), validateOnly: true, by: account)
        return ErasurePreview(subjectCount: Int(order.subjectCount), topics: order.topics)
    }

    private func place(
        _ wish: ErasureWish, id: String, in environment: ClusterEnvironment, validateOnly: Bool, by account: Account
    ) async throws -> Admin.ErasureDescription {
        try await provisioner.lookAgain(at: wish.topic, in: environment)
        let archives = try await store.read { [name = wish.topic] in
            try $0.erasures.archives(of: try $0.erasures.erasable(name, in: environment.name, for: account))
        }
        try SubjectList.check(exact: wish.subjects)
        try await environment.topics.probeIfSilent()
        if !archives.isEmpty {
            let covered = try await start(wish, id: "", in: environment, validateOnly: true, by: account).topics
            guard archives.allSatisfy(covered.contains) else {
                throw TenancyRefusal.conflict(
                    .protected,
                    "a retirement has left an archive of '\(wish.topic)', which cluster '\(environment.name)' does not "
                        + "know as a copy of it: delete the archive first")
            }
        }
        return try await start(wish, id: id, in: environment, validateOnly: validateOnly, by: account)
    }

    private func start(
        _ wish: ErasureWish, id: String, in environment: ClusterEnvironment, validateOnly: Bool, by account: Account
    ) async throws -> Admin.ErasureDescription {
        let subjects = wish.subjects.map { SharedBytes($0) }
        do throws(RPCError) {
            return try await environment.admin.startErasure(
                .with {
                    ($0.topic, $0.subjects, $0.reference) = (wish.topic, subjects, wish.reference ?? "")
                    ($0.orderedFor, $0.id, $0.validateOnly) = (account.email, id, validateOnly)
                })
        } catch {
            let reason = [error.message, error.remedy].filter { !$0.isEmpty }.joined(separator: ". ")
            switch error.code {
            case .invalidRequest where error.reason == "INVALID_REFERENCE":
                throw TenancyRefusal.invalid(field: "reference", reason, validValue: "")
            case .invalidRequest, .refused: throw TenancyRefusal.conflict(.upstreamRefused, reason)
            default: throw error
            }
        }
    }

    /// The orders that the account may see, the newest first.
    ///
    /// - Parameter topic: Without it, the orders of the account's tenants in all environments. Privacy officers and the
    ///   platform's administrators get all orders.
    package func list(
        ofTopic topic: String? = nil, in environment: String? = nil, from start: Int = 0, atMost count: Int = 50,
        for account: Account
    ) async throws -> Page<ErasureItem> {
        let environment = try self.environment(environment).name
        let found = try await store.read { rows in
            if let topic {
                return try rows.all(Erasure.self, where: "topic", is: topic)
                    .filter { try $0.environment == environment && rows.erasures.sees($0, account) }
            }
            if account.handlesPrivacy {
                return try rows.rows.ids(
                    Erasure.kind, where: .always, in: .descending("createdAt"), atMost: start + count + 1
                ).compactMap { try rows.find(Erasure.self, $0) }
            }
            return try rows.tenantNames(of: account).flatMap {
                try rows.rows.ids(
                    Erasure.kind, where: "tenant", is: $0, descendingBy: "createdAt", atMost: start + count + 1)
            }.compactMap { try rows.find(Erasure.self, $0) }.filter { try rows.erasures.sees($0, account) }
        }
        let page = found.sorted { ($1.createdAt, $1.id) < ($0.createdAt, $0.id) }.dropFirst(start).prefix(count)
        return Page(items: page.map(item), next: found.count - start > count ? start + count : nil)
    }

    /// An order, with its certificate if it has one.
    package func erasure(
        _ order: String, in environment: String?, for account: Account
    ) async throws -> (item: ErasureItem, certificate: CertificateView?) {
        let id = Erasure.id(try self.environment(environment).name, order)
        let (erasure, certificate) = try await store.read { rows in
            guard let erasure = try rows.find(Erasure.self, id), try rows.erasures.sees(erasure, account) else {
                throw TenancyRefusal.notFound("erasure", name: order)
            }
            return (erasure, try rows.find(ErasureCertificate.self, id))
        }
        let view = certificate.map {
            CertificateView(certificate: $0.text, hash: erasure.certificateHash ?? "", limits: $0.limits)
        }
        var item = item(for: erasure)
        item.verdict = try certificate?.verdict.map(VerdictView.init(stored:))
        item.notFound = certificate?.found?.complement(among: erasure.subjectCount).positions
        let sinks = try await store.read { try $0.all(SinkErasure.self, where: "erasure", is: id) }
        if !sinks.isEmpty { item.sinks = sinks.map(SinkErasureView.init) }
        return (item, view)
    }

    /// The row, and for an open order its progress from memory.
    private func item(for erasure: Erasure) -> ErasureItem {
        var item = ErasureItem(
            id: erasure.order, environment: erasure.environment, topic: erasure.topic, tenant: erasure.tenant,
            subjectCount: erasure.subjectCount, reference: erasure.reference, orderedBy: erasure.createdBy,
            orderedAt: Moment(erasure.createdAt), stage: erasure.state == .lost ? .lost : .certified)
        (item.certifiedAt, item.certificateHash) = (erasure.certifiedAt.map(Moment.init), erasure.certificateHash)
        item.erasedRecords = erasure.erasedRecordCount ?? 0
        item.foundCount = erasure.foundCount
        // An earlier release has certified without a verdict.
        if erasure.state == .certified { item.result = erasure.result.flatMap(VerdictResult.init) ?? .unknown }
        // A program that looks only at the stage must not take a failed order for certified.
        if item.result == .failed { (item.stage, item.certifiedAt) = (.failed, nil) }
        guard erasure.state == .open else { return item }
        guard let cluster = try? environment(erasure.environment), cluster.health.answers,
            let order = memory.orders(in: cluster, { $0[erasure.order] })
        else {
            (item.stage, item.awaited) = (.unknown, ["The portal has no news from the cluster \(erasure.environment)."])
            return item
        }
        (item.erasedRecords, item.awaited) = (order.erasedRecordCount, order.awaited.map(\.asSentence))
        item.stage =
            switch order.stage {
            case .erasing, .unspecified: .erasing
            case .scanning: .scanning
            case .awaitingMirrors: .awaitingMirrors
            // It counts as certified once the portal has the certificate to hand out.
            case .recording, .certified: .recording
            }
        return item
    }
}

extension Erasure {
    init(_ order: Admin.ErasureDescription, in environment: String) {
        self.init(
            order.id, of: order.topic, in: environment, subjectCount: Int(order.subjectCount),
            reference: order.reference, by: order.orderedBy, at: order.orderedAt)
        if order.topics.count > 1 { copies = Array(order.topics.dropFirst()) }
    }
}

extension SubjectList {
    /// Checks the subjects of an API call, which are taken exactly as given, repetitions included.
    static func check(exact subjects: [String]) throws(TenancyRefusal) {
        guard (1...countMax).contains(subjects.count), !subjects.contains("") else {
            throw .invalid(field: "subjects", "takes 1 to 10,000 keys, and no empty one", validValue: "")
        }
    }
}
