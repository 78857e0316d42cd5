// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import Tables
internal import Tenancy

extension Job {
    package static let catalogue = Job.inEachEnvironment { worker, environment in
        await worker.repeating("catalogue", seconds: 30) { try await worker.catalog(environment) }
    }
}

extension PortalWorker {
    /// Adds topics that were created outside the portal to the catalogue, and removes those that are gone.
    fileprivate func catalog(_ environment: ClusterEnvironment) async throws {
        try await awaitFirstAccount()
        // The platform's own topics begin with an underscore.
        let names = Set(try await environment.admin.topics().map(\.name).filter { !$0.hasPrefix("_") })
        let known = try await store.read { try $0.topicNames(in: environment.name) }
        let gone = known.subtracting(names).sorted()
        if !gone.isEmpty {
            try await store.change { draft in
                for name in gone { try draft.uncatalogTopic(name, in: environment.name) }
            }
        }
        var new = names.subtracting(known).sorted()[...]
        while !new.isEmpty {
            let batch = Array(new.prefix(Self.batchCount))
            new = new.dropFirst(batch.count)
            let owners = try await environment.owners(of: batch)
            try await store.change { draft in
                for name in batch { try draft.catalogTopic(name, owner: owners[name], in: environment.name) }
            }
        }
    }
}

extension StoredRows {
    fileprivate func topicNames(in environment: String) throws -> Set<String> {
        let prefix = OwnedTopic.id(environment, "")
        return Set(
            try rows.ids(OwnedTopic.kind).filter { $0.hasPrefix(prefix) }.map { String($0.dropFirst(prefix.count)) })
    }
}

extension ClusterEnvironment {
    /// The `myelin.owner` setting of each topic that has one, by topic name.
    fileprivate func owners(of topics: [String]) async throws -> [String: String] {
        let configs = try await admin.describeConfigs(topics.map { .topic($0) }, names: ["myelin.owner"])
        return Dictionary(
            configs.compactMap { config in
                config.entries.first?.value.map { (config.resource.name, $0) }
            }
        ) { first, _ in first }
    }
}
