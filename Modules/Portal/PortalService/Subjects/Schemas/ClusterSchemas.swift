// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import Primitives
package import RegistryClient
internal import SchemaRegistry
internal import Text
internal import WireProtocol

/// The schema registry of one cluster.
package struct ClusterSchemas: ClusterPart {
    let cluster: ClusterEnvironment

    /// Has all rights. Requests on behalf of a user read through `VisibleRegistry`.
    package var registry: RegistryClient { RegistryClient(admin) }

    /// Runs `ask`, and cancels it at the deadline.
    package func askRegistry<Answer: Sendable>(
        within deadline: Deadline = .pagePart, _ ask: @escaping @Sendable () async throws -> Answer
    ) async throws -> Answer {
        try await askRegistry(until: clock.end(of: deadline), ask)
    }

    /// - Parameter end: An uptime.
    func askRegistry<Answer: Sendable>(
        until end: Duration, _ ask: @escaping @Sendable () async throws -> Answer
    ) async throws -> Answer {
        try cluster.requireAnswers()
        return try await firstToEnd(ask) {
            try await clock.sleep(for: end - clock.uptime)
            throw ClusterTrouble.unable(environment: cluster.name, because: "its schema registry does not answer")
        }
    }

    /// Where applications reach the registry; nil if it has no HTTP listener or does not answer.
    package func registryURL() async -> String? {
        let url = try? await askRegistry { try await registry.url() }
        return url?.isEmpty == false ? url : nil
    }

    /// The addresses of a few brokers' registries, sorted, for a client that has to outlast the failure of one.
    ///
    /// - Returns: Nothing if the registry has no HTTP listener.
    package func registryURLs() async throws -> [String] {
        var urls: Set = [try await askRegistry(within: .call) { try await registry.url() }]
        let info = health.info
        let live = info.brokers.filter { !$0.isFenced && !$0.isDraining && $0.error == nil }
        for address in live.prefix(3).compactMap({ info.rpcAddresses[$0.nodeID] }) where info.brokers.count > 1 {
            let broker = try cluster.admin(at: address, within: .pagePart)
            // A broker that does not answer is left out.
            if let url = try? await RegistryClient(broker).url() { urls.insert(url) }
            await broker.close()
        }
        return urls.subtracting([""]).sorted()
    }

    /// False if the cluster has never stored a schema.
    package func hasRegistry() async throws -> Bool {
        if case let health = health, health.answers, health.info.registryOffset ?? .zero > .zero { return true }
        do throws(RPCError) {
            _ = try await admin.describeTopic(RegistryRecord.topic)
            return true
        } catch {
            guard error.code == .notFound else { throw error }
            return false
        }
    }

    /// The topics after which a subject of any context is named.
    package func topicsWithSubjects() async throws -> Set<String> {
        let subjects = try await askRegistry(within: .call) {
            try await hasRegistry() ? registry.subjects(prefix: ":*:") : []
        }
        let names = subjects.map { $0.rawValue.trimmingPrefix($0.context.prefix) }
        return Set(names.compactMap { name in name.lastIndex(of: "-").map { String(name[..<$0]) } })
    }

    /// Permanently deletes the subjects of a deleted topic, with their configs, modes and associations, so that a
    /// later topic of the same name starts afresh. What other schemas or topics use stays, as does everything in a
    /// read-only registry.
    func deleteSubjects(of topic: String) async throws {
        guard try await hasRegistry() else { return }
        try await deleteAssociations(of: topic)
        for part in RecordPart.allCases { try await deleteSubject(part.subject(of: topic)) }
    }

    /// Permanently deletes a subject with its config and mode, as far as nothing else uses it.
    func deleteSubject(_ subject: SubjectName) async throws {
        // The config goes before the versions: with an alias in it, the deletions would reach another subject.
        guard try await delete(["mode", subject.rawValue]), try await delete(["config", subject.rawValue]) else {
            return
        }
        let path = ["subjects", subject.rawValue]
        if try await purge(path) { return }
        for number in try await registry.versionNumbers(of: subject, includingDeleted: true).reversed() {
            try await purge(path + ["versions", "\(number)"])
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

// MARK: Archives

extension ClusterSchemas {
    /// A topic's subjects and the versions that they refer to, as the text of a `RegistryDump`; nil if it has none.
    func schemas(of topic: String) async throws -> String? {
        guard try await hasRegistry() else { return nil }
        var dump = try await dump(of: RecordPart.allCases.map { $0.subject(of: topic) })
        var known = Set(dump.versions.map(\.key))
        var pending = dump.versions.flatMap(\.referencedKeys)
        while let key = pending.popLast() {
            guard known.insert(key).inserted else { continue }
            let version = try await registry.version(key, includingDeleted: true)
            dump.versions.append(version)
            pending += version.referencedKeys
        }
        return dump.subjects.isEmpty ? nil : dump.json.text
    }

    /// Imports what the registry lacks of `schemas(of:)`. The ids stay the same, since records name them.
    func restoreSchemas(_ text: String?) async throws {
        guard let text else { return }
        let source = try RegistryDump(JSONValue(parsing: text))
        let plan = ImportPlan(from: source, to: try await dump(of: source.subjects.sorted()))
        if let conflict = plan.conflicts.first {
            throw ClusterTrouble.unable(
                environment: cluster.name,
                because: "version \(conflict.key.number) of '\(conflict.key.subject)' cannot be restored: "
                    + conflict.reason)
        }
        try await registry.perform(plan)
    }

    private func dump(of subjects: [SubjectName]) async throws -> RegistryDump {
        var dump = RegistryDump()
        for subject in subjects {
            dump.versions += try await registry.versions(of: subject, includingDeleted: true)
            dump.configs[subject] = try await registry.ownConfig(of: subject)
            dump.modes[subject] = try await registry.ownMode(of: subject)
        }
        return dump
    }
}
