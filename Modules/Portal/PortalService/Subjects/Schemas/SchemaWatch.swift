// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import MyelinClient
internal import Primitives
internal import RegistryClient
internal import SchemaRegistry
internal import Tenancy
internal import Text
internal import Transport
internal import WireProtocol

extension Job {
    /// Tells the users of a topic about a schema that breaks them, and masks what it exposes, wherever it was
    /// registered.
    package static let schemaWatch = Job("schemas", seconds: 3, in: .eachEnvironment, needs: .account) {
        var watch = SchemaWatch(service: $0.service, environment: $1)
        return { _ in
            if let end = try await watch.end() { try await watch.review(upTo: end) }
            return .zero
        }
    }
    .woken(by: [.registry, .cluster, .rows])
    .paced(.vigilant)
}

/// Follows the registry's own topic. The bookmark moves in the same change as the notices, so each is raised once.
private struct SchemaWatch {
    /// Bounds the rows of one change.
    private static let offsetCountMax: Int64 = 200
    /// A portal that meets a registry for the first time does not announce its history.
    private static let newsMilliseconds: Int64 = 86_400_000

    let service: SelfService
    let environment: ClusterEnvironment
    /// Whether the last round has found the registry's topic.
    var hasTopic = false

    func review(upTo end: Offset) async throws {
        let name = environment.name
        while true {
            let seen = try await service.store.read { try $0.find(SchemaBookmark.self, name)?.offset } ?? 0
            guard seen != end.rawValue else { return }
            // A bookmark behind the end is another portal's, which has seen more, or is of a cluster that was replaced.
            guard seen < end.rawValue else { return try await rewind(from: seen) }
            let next = min(seen + Self.offsetCountMax, end.rawValue)
            let (notices, removed) = try await changes(in: Offset(seen)..<Offset(next))
            try await service.store.change { draft in
                guard try draft.find(SchemaBookmark.self, name)?.offset ?? 0 == seen else { return }
                for notice in notices { try draft.notices.announce(notice) }
                for (id, time) in removed {
                    if let author = try draft.find(SchemaAuthor.self, id), author.registeredAt <= time {
                        draft.delete(author)
                    }
                }
                draft.put(SchemaBookmark(environment: name, offset: next))
            }
        }
    }

    private var partition: TopicPartition { TopicPartition(topic: RegistryRecord.topic, partition: PartitionIndex(0)) }

    /// Nil until the registry has stored anything, and while the cluster does not answer.
    mutating func end() async throws -> Offset? {
        let hadTopic = exchange(&hasTopic, with: false)
        guard environment.health.answers else { return nil }
        do throws(RPCError) {
            if !hadTopic { _ = try await environment.admin.describeTopic(RegistryRecord.topic) }
        } catch {
            guard error.code == .notFound else { throw error }
            return nil
        }
        let end = try await environment.end(of: partition)
        hasTopic = true
        return end
    }

    private func rewind(from seen: Int64) async throws {
        guard try await environment.end(of: partition).rawValue < seen else { return }
        try await service.store.change { [name = environment.name] in
            $0.put(SchemaBookmark(environment: name, offset: 0))
        }
    }

    /// - Returns: The notices to announce, and the ids of the authors whose versions were deleted, with the times.
    private func changes(in offsets: Range<Offset>) async throws -> ([Notice], [(String, Timestamp)]) {
        var (notices, removed) = ([String: [Notice]](), [(String, Timestamp)]())
        let newsBegin = service.clock.now.advanced(byMilliseconds: -Self.newsMilliseconds)
        try await environment.read(partition, offsets) { records in
            for record in records {
                // The registry reports the records that it cannot read.
                switch try? RegistryRecord.read(
                    key: record.key?.array ?? [], value: record.value?.array, writtenAt: record.timestamp)
                {
                case .version(let version)? where !version.isDeleted && record.timestamp > newsBegin:
                    let found = try await self.notices(about: version)
                    if !found.isEmpty { notices[version.subject.rawValue] = found }
                case .versionRemoved(let key)?:
                    removed.append(
                        (SchemaAuthor.id(environment.name, key.subject.rawValue, key.number), record.timestamp))
                default: break
                }
            }
        }
        return (notices.values.flatMap(\.self), removed)
    }

    /// Empty unless the version belongs to a topic, and it and the version before it cannot read each other's records.
    private func notices(about version: SchemaVersion) async throws -> [Notice] {
        let name = version.subject.topic()
        guard let part = RecordPart.allCases.first(where: { $0.subject(of: name) == version.subject }),
            let topic = try await service.store.read({ [environment] in
                try $0.find(OwnedTopic.self, OwnedTopic.id(environment.name, name))
            })
        else { return [] }
        _ = try await skippingUnusable { try await service.protection.follow(version, of: topic, in: environment) }
        guard let consequence = try await skippingUnusable({ try await consequence(of: version) }) else { return [] }
        let text = "Version \(version.number) of the \(part == .key ? "key " : "")schema of \(name) \(consequence)"
        let query =
            environment.name == service.environments[0].name ? "" : "&environment=\(environment.name.formEncoded)"
        return [Audience.topicUsers, .team(topic.tenant)].map {
            Notice(
                .schemaBreaking, key: "schema/\(environment.name)/\(version.subject)", to: $0, about: name, text: text,
                path: "/topics/\(name)/schemas/\(part.rawValue)?to=\(version.number)\(query)",
                topic: Notice.Topic(topic))
        }
    }

    private func consequence(of version: SchemaVersion) async throws -> String? {
        let (registry, context) = (environment.schemas.registry, version.subject.context)
        guard let number = try await registry.versionNumbers(of: version.subject).last(where: { $0 < version.number })
        else { return nil }
        let earlier = try await registry.version(VersionKey(version.subject, number))
        let old = try await registry.parse(earlier.definition, in: context)
        let new = try await registry.parse(version.definition, in: context)
        let reasons = try await old.reasons(againstReading: new)
        if reasons.contains(where: { $0.kind == ScaleChange.kind }) {
            return "breaks readers: it changes the scale of a decimal, so programs that use version \(number) can read "
                + "wrong amounts without an error. Keep the scale, or add a new field."
        }
        if !reasons.isEmpty {
            return "breaks readers: version \(number) cannot read its records. Update them before any writer."
        }
        guard try await !new.reasons(againstReading: old).isEmpty else { return nil }
        return "cannot read the records of version \(number). Update the writers before any reader."
    }

    /// Nil if `body` fails in a way that would not change.
    private func skippingUnusable<Value>(_ body: () async throws -> Value?) async throws -> Value? {
        do {
            return try await body()
        } catch let refusal as RegistryRefusal where refusal.status < 500 {
            // A version has been deleted since.
            return nil
        } catch let refusal as WorkRefusal where refusal.isPermanent {
            // The next try would end the same way, and hold up the notices of all later versions.
            return nil
        } catch is ParseError {
            return nil
        }
    }
}
