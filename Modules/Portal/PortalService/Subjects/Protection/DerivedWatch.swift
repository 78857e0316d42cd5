// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import DerivedProtection
internal import MaskedReading
internal import Primitives
internal import RowStore
internal import SchemaRegistry
internal import Settings
internal import Tenancy

/// Passes later masks and erasure subjects on to the outputs of derived topics, also of paused and deleted ones, and
/// pauses the queries after a failover or a restore.
package struct DerivedWatch {
    package static let job = Job("derived protection", seconds: 2, in: .eachEnvironment) { worker, environment in
        var watch = DerivedWatch(service: worker.service.derivedProtection, environment: environment)
        return { _ in try await watch.round() }
    }.woken(by: [.any(DerivedLineage.self)])

    /// Changes whenever an output may need more. The reconciliation copies the topics' protection into their rows.
    private struct Version: Equatable {
        let rowsPosition: Int64
        let registryPosition: Offset
        let life: String
        let supportsStamps: Bool
    }

    /// The rows on which one output depends.
    private struct Output: Equatable {
        let lineage: DerivedLineage
        let topics: [OwnedTopic?]
    }

    private let service: DerivedProtectionService
    private let environment: ClusterEnvironment
    private var settled: Version?
    /// The life of the cluster that has got the secret of the stamps.
    private var lifeWithSecret: String?
    private var protected: [String: Output] = [:]

    init(service: DerivedProtectionService, environment: ClusterEnvironment) {
        self.service = service
        self.environment = environment
    }

    mutating func round() async throws -> Duration {
        guard environment.health.answers else { return .zero }
        let version = Version(
            rowsPosition: try await service.store.read {
                try $0.rows.position(of: [DerivedLineage.kind, OwnedTopic.kind])
            },
            registryPosition: try await environment.registryCopy.latest().position,
            life: environment.health.info.lifeName, supportsStamps: environment.health.info.supports(.subjectStamps))
        guard version != settled else { return .zero }
        let isAlike =
            version.registryPosition == settled?.registryPosition && version.supportsStamps == settled?.supportsStamps
        let known = isAlike ? protected : [:]
        let outputs = try await outputs()
        protected = [:]
        var failure: (any Error)?
        if !outputs.isEmpty, version.supportsStamps, lifeWithSecret != version.life {
            do {
                try await service.shareStampSecret(with: environment)
                lifeWithSecret = version.life
            } catch { failure = error }
        }
        for output in outputs {
            try Task.checkCancellation()
            let lineage = output.lineage
            // One output must not hold up the others.
            do {
                if lineage.life != version.life { try await pause(lineage) }
                if known[lineage.id] != output { try await service.protect(lineage.topic, in: environment) }
                protected[lineage.id] = output
            } catch { failure = error }
        }
        if let failure { throw failure }
        settled = version
        return Job.rest(afterHandling: outputs.count)
    }

    private func outputs() async throws -> [Output] {
        try await service.store.read { [name = environment.name] rows in
            try rows.all(DerivedLineage.self, where: "environment", is: name).compactMap { lineage in
                let origins = try rows.find(OwnedTopic.self, lineage.id)?.origins.map(\.topic) ?? []
                let topics = try (OutputProtection.topicNames(of: lineage) + origins).map {
                    try rows.find(OwnedTopic.self, OwnedTopic.id(name, $0))
                }
                return topics[0]?.topicID == nil ? nil : Output(lineage: lineage, topics: topics)
            }
        }
    }

    /// It asks the cluster again, because the portal's last sight of it may be older than the row.
    private func pause(_ lineage: DerivedLineage) async throws {
        // A topic that the catalogue moved to its mirror only later would pause a resumed query again.
        try await service.provisioner.refresh(OutputProtection.topicNames(of: lineage), in: environment)
        let life = try await environment.admin.clusterInfo().lifeName
        try await service.store.changeIfNeeded { try $0.derivedLineage.pause(lineage.id, unlessIn: life) }
    }
}
