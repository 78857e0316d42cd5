// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
package import PortalAPI
internal import Primitives
internal import Settings
package import Tenancy
internal import WireProtocol

/// Keeps sinks in their clusters' graphs of copies, and takes people's statements about their systems.
package struct SinkService: SubjectService {
    package let context: ServiceContext

    /// Refuses a sink that the residency of one of its topics forbids. It changes nothing.
    package func check(
        _ name: String, reading topics: [String], from region: String?, in cluster: ClusterEnvironment,
        remedy: String = "A platform administrator sets a worker's region"
    ) async throws {
        let ids = try await store.read { rows in
            try topics.compactMap { try rows.find(OwnedTopic.self, OwnedTopic.id(cluster.name, $0))?.topicID }
        }
        var request = Admin.CopyAnnounceRequest(sink: name, in: region, reading: ids)
        request.validateOnly = true
        let response = try await cluster.ask { [request] in try await $0.call(Admin.copyAnnounce, request) }
        guard let problem = response.refused.map(\.residencyProblem).first(where: { !$0.isEmpty }) else { return }
        throw TenancyRefusal.conflict(.protected, "\(problem). \(remedy)")
    }

    /// Tells the cluster of a connector that has just changed. After a failure `SinkWatch` does it, and logs the cause.
    package func announce(_ name: String, in cluster: ClusterEnvironment) async {
        let plans = try? await store.read { try $0.sinks.plans(of: name.tenantPrefix, in: cluster.name) }
        guard let plan = plans?.first(where: { $0.name == name }) else { return }
        try? await SinkAnnouncer(context: context, cluster: cluster).announce(plan)
    }

    /// The sinks that the account may see, sorted by name.
    package func list(in environment: String?, from start: Int, atMost count: Int, for account: Account) async throws
        -> Page<SinkView>
    {
        let environment = try self.environment(environment).name
        return try await store.read { rows in
            let found =
                try account.handlesPrivacy
                ? rows.all(Sink.self, matching: ["environment": environment], atMost: start + count + 1)
                : rows.tenantNames(of: account).sorted().flatMap { try rows.all(Sink.self, where: "tenant", is: $0) }
            let sinks = try found.filter { try $0.environment == environment && rows.sinks.sees($0, account) }
            return Page(
                items: try sinks.dropFirst(start).prefix(count).map { try SinkView($0, in: rows) },
                next: sinks.count - start > count ? start + count : nil)
        }
    }

    package func sink(_ name: String, in environment: String?, for account: Account) async throws -> (
        view: SinkView, role: TenantRole?
    ) {
        let environment = try self.environment(environment).name
        return try await store.read { rows in
            let sink = try rows.sinks.sink(name, in: environment, for: account)
            return (try SinkView(sink, in: rows), try rows.sinks.role(of: account, in: sink))
        }
    }

    package func confirm(_ statement: SinkConfirmation, of name: String, in environment: String?, by account: Account)
        async throws
    {
        let environment = try self.environment(environment).name
        try await store.change {
            try $0.sinks.confirm(statement.erasures, of: name, in: environment, note: statement.note ?? "", by: account)
        }
    }

    /// Takes a sink out of the graph of copies, on the word that its systems have none of the records any more.
    package func forget(_ name: String, in environment: String?, by account: Account) async throws {
        let cluster = try self.environment(environment)
        _ = try await store.read { try $0.sinks.forgettable(name, in: cluster.name, by: account) }
        var request = Admin.LinkForgetRequest(sink: name)
        request.areDeleted = true
        do {
            _ = try await cluster.ask { [request] in try await $0.call(Admin.linkForget, request) }
        } catch let error as RPCError where error.code == .notFound {
            // An earlier attempt has got this far, or the cluster has never let the sink read.
        }
        try await store.change {
            try $0.sinks.forget(name, in: cluster.name, by: account, query: context.pageQuery(for: cluster))
        }
    }
}

extension SinkView {
    fileprivate init(_ sink: Sink, in rows: StoredRows) throws {
        self.init(sink, owing: try rows.sinks.openErasures(of: sink, atMost: Self.erasureCountMax))
    }
}
