// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import Primitives
internal import RegistryClient
internal import SchemaRegistry
internal import WireProtocol

extension ClusterEnvironment {
    /// How long a page waits for the registry if it can be shown without the answer.
    static let registryPatience = Duration.seconds(2)

    /// Has all rights. Requests on behalf of a user read through `VisibleRegistry`.
    var registry: RegistryClient { RegistryClient(admin) }

    /// Runs `ask`, and cancels it at the deadline.
    func askRegistry<Answer: Sendable>(
        until deadline: ContinuousClock.Instant = .now + registryPatience,
        _ ask: @escaping @Sendable () async throws -> Answer
    ) async throws -> Answer {
        try await withThrowingTaskGroup(of: Answer.self) { group in
            let late = ClusterTrouble.unable(environment: name, because: "its schema registry does not answer")
            group.addTask(operation: ask)
            group.addTask {
                try await Task.sleep(until: deadline)
                throw late
            }
            defer { group.cancelAll() }
            guard let answer = try await group.next() else { throw late }
            return answer
        }
    }

    /// Where applications reach the registry; nil if it has no HTTP listener or does not answer.
    func registryURL() async -> String? {
        let url = try? await askRegistry { try await registry.url() }
        return url?.isEmpty == false ? url : nil
    }

    /// Permanently deletes the subjects of a deleted topic, with their configs, modes and associations, so that a
    /// later topic of the same name starts afresh. What other schemas or topics use stays, as does everything in a
    /// read-only registry.
    func deleteSubjects(of topic: String) async throws {
        do throws(RPCError) {
            _ = try await admin.describeTopic(RegistryRecord.topic)
            _ = try await admin.registry(.with { ($0.method, $0.path) = ("GET", "/") })
        } catch {
            // The cluster has never stored a schema, or its brokers are too old to have a registry.
            guard [.notFound, .notSupported, .unknownMethod].contains(error.code) else { throw error }
            return
        }
        try await deleteAssociations(of: topic)
        for subject in RecordPart.allCases.map({ $0.subject(of: topic) }) {
            // The config goes before the versions: with an alias in it, the deletions would reach another subject.
            guard try await delete(["mode", subject.rawValue]), try await delete(["config", subject.rawValue]) else {
                continue
            }
            let path = ["subjects", subject.rawValue]
            if try await purge(path) { continue }
            for number in try await registry.versionNumbers(of: subject, includingDeleted: true).reversed() {
                try await purge(path + ["versions", "\(number)"])
            }
        }
    }

    private func deleteAssociations(of topic: String) async throws {
        func associations(_ path: String...) async throws -> [Association] {
            try JSONFields.elements(of: await registry.call("GET", ["associations", "resources"] + path))
                .map { try Association(resource: $0, link: $0) }
        }
        for id in Set(try await associations("-", topic).map(\.resourceID)) {
            // Clients choose the id, so another topic's associations may have it too.
            guard try await associations(id).allSatisfy({ $0.topic == topic }) else { continue }
            _ = try await delete(["associations", "resources", id])
        }
    }

    /// The registry deletes permanently only what was soft-deleted before.
    @discardableResult
    private func purge(_ path: [String]) async throws -> Bool {
        guard try await delete(path) else { return false }
        return try await delete(path, query: [("permanent", "true")])
    }

    /// - Returns: False if the registry keeps the resource, because it is in use or read-only.
    private func delete(_ path: [String], query: [(String, String)] = []) async throws -> Bool {
        do {
            _ = try await registry.call("DELETE", path, query: query)
            return true
        } catch let refusal as RegistryRefusal where [404, 409, 422].contains(refusal.status) {
            return refusal.status == 404
        }
    }
}
