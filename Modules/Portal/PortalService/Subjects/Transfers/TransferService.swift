// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import MyelinClient
internal import PortalAPI
internal import Primitives
internal import RecordBatch
internal import RecordUploads
internal import SchemaRegistry
internal import Settings
internal import Tenancy
internal import Text
internal import WireProtocol

/// Sends records of one topic to a destination: as a copy, as an edited record, or as a dead letter.
///
/// The records go byte for byte, so masked and encrypted values never pass through a person. The portal reads and
/// writes with its own rights, and therefore decides here who else could read them afterwards.
/// - SeeAlso: docs/reference/copies.md
package struct TransferService: SubjectService {
    package let context: ServiceContext
    @Given var batchService: BatchService
    @Given var groupService: GroupService
    @Given var protectionService: ProtectionService
    @Given var recordService: RecordService
    @Given var topicService: TopicService

    typealias Item = Destination.Item

    /// A write has failed after it had begun.
    struct Cut: Error {
        var storedCount, unconfirmedCount: Int
        var cause: String
    }

    /// Checks that the account may read `sourceName`, and may send its records to `name`.
    ///
    /// - Parameter kind: The edge that the records make in the graph of copies, if they leave their topic.
    func destination(
        _ name: String, from sourceName: String, in cluster: ClusterEnvironment, as kind: CopyOrigin.Kind,
        by account: Account
    ) async throws -> Destination {
        let origin = try await recordService.currentEntry(of: sourceName, in: cluster.name, for: account)
        try recordService.requireReader(of: origin)
        let view = try await recordService.currentEntry(of: name, in: cluster.name, for: account)
        let (source, topic) = (origin.topic, view.topic)
        var destination = Destination(
            source: source, topic: topic, sourceFacts: try await cluster.topics.describe(sourceName, readers: false),
            facts: try await cluster.topics.describe(name, readers: false), kind: name == sourceName ? nil : kind,
            sender: try await recordService.requireSender(to: topic, account),
            erasures: try await erasures(reaching: source, in: cluster))
        if let derived = try await store.read({ try $0.derived.writer(of: name, in: cluster.name) }) {
            throw destination.refusal("is written by the derived topic '\(derived.name)'. Choose another topic")
        }
        try destination.checkSettings()
        if name != sourceName {
            let edge = CopyOrigin(kind, of: sourceName)
            let isKnown = topic.origins.contains {
                $0 == edge || $0.topic == sourceName && $0.kind.isDeadLetters && kind.isDeadLetters
            }
            // The edge changes the topic's protection, which a team that may only write to it must not do.
            guard isKnown || view.mayEdit else {
                throw TenancyRefusal.forbidden(needs: "the role 'developer' in tenant '\(topic.tenant)'")
            }
            destination.missingEdge = isKnown ? nil : edge
            try await checkReaders(of: &destination, in: cluster)
            try await declare(destination, in: cluster, validateOnly: true)
        }
        guard try await cluster.schemas.hasRegistry() else { return destination }
        return try await cluster.schemas.askRegistry(within: .question) { [destination] in
            var (known, client) = (destination, cluster.schemas.registry)
            known.sourceSchemas = try await Destination.schemas(of: sourceName, known.sourceFacts, in: client)
            known.schemas = try await Destination.schemas(of: name, known.facts, in: client)
            if let requirements = RecordRequirements(ofTopic: name, known.facts.settings) {
                known.judge = RecordJudge(requirements, try await RegistryExcerpt(client, for: requirements))
            }
            return known
        }
    }

    /// Refuses if anybody would learn more from the destination, or from its copies, than from the source.
    private func checkReaders(of destination: inout Destination, in cluster: ClusterEnvironment) async throws {
        let (source, topic) = (destination.source, destination.topic)
        let graph = try await cluster.admin.call(Admin.copyGraph, .with { $0.topic = topic.name })
        let holders = [topic.name] + graph.certainCopies.map(\.to)
        destination.getsMaskedValues = try await requireAccess(of: topic.tenant, to: source, for: topic.name)
        let readers = try await store.read { rows in
            // Grants decide who reads any topic that is not open, and not only a sensitive one.
            var guarded = source
            if guarded.classification == .internal { guarded.classification = .confidential }
            return try Set(holders).flatMap { try rows.protections.furtherReaders(of: $0, beyond: guarded) }
                .filter { !$0.hasPrefix("\(source.tenant).") }
        }
        guard !readers.isEmpty else { return }
        throw destination.refusal(
            "would show \(listing(Set(readers).sorted())) more than their access to '\(source.name)' allows. Give them "
                + "that access, or choose a topic that they do not read")
    }

    /// Refuses unless a team may have the source's records in its topic `name`, which its applications read in full.
    ///
    /// - Returns: Whether it may also have masked values.
    func requireAccess(of team: String, to source: OwnedTopic, for name: String) async throws -> Bool {
        guard team != source.tenant else { return true }
        let grants = try await store.read { rows in
            try rows.access(to: source).filter {
                $0.operation == .read && $0.isInEffect && $0.application.hasPrefix("\(team).")
            }
        }
        let isFull = grants.contains { !$0.isMasked }
        guard grants.isEmpty || !isFull && !source.maskedFields.isEmpty else { return isFull }
        let obstacle =
            grants.isEmpty
            ? "belongs to a team that has no access to '\(source.name)'. Request it for one of that team's "
                + "applications, or choose a topic of '\(source.tenant)'"
            : Destination.maskedValuesObstacle(source, team)
        throw TenancyRefusal.conflict(.protected, "topic '\(name)' \(obstacle)")
    }

    /// Has the controller add the edge, and with it the protection of the source.
    private func declare(_ destination: Destination, in cluster: ClusterEnvironment, validateOnly: Bool) async throws {
        guard let edge = destination.missingEdge else { return }
        let change = Admin.ConfigAlteration.with {
            ($0.name, $0.operation, $0.value) = (CopyOrigin.settingName, .append, edge.description)
        }
        do throws(RPCError) {
            _ = try await cluster.admin.alterTopic(
                destination.topic.name, configs: [change], validateOnly: validateOnly)
        } catch {
            guard [.refused, .invalidRequest].contains(error.code), !error.isRetryable else { throw error }
            let cause = [error.message, error.remedy].filter { !$0.isEmpty }.joined(separator: ". ")
            throw destination.refusal("cannot become a copy of '\(edge.topic)': \(cause)")
        }
        guard !validateOnly else { return }
        try await provisioner.refresh([destination.topic.name], in: cluster)
        if let topic = try await store.read({ try $0.find(OwnedTopic.self, destination.topic.id) }) {
            await protectionService.followInheritance(of: topic)
        }
    }

    /// Checks all records, and then writes them unless this is a dry run.
    ///
    /// - Returns: Nil if nothing was to be written.
    /// - Throws: `Cut` if records may have been stored. After any other error, none of these were.
    @discardableResult
    func send(_ items: [Item], to destination: inout Destination, isDryRun: Bool) async throws -> SentBatch? {
        let (cluster, topic) = (try environment(destination.topic.environment), destination.topic)
        try await check(items, for: &destination, in: cluster)
        guard !isDryRun, !items.isEmpty else { return nil }
        try await declare(destination, in: cluster, validateOnly: false)
        destination.missingEdge = nil
        let records = items.map { item in
            ProducerRecord(
                topic: topic.name, partition: item.partition.map { PartitionIndex($0) }, key: item.record.key,
                value: item.record.value, headers: item.record.headers, timestamp: item.record.timestamp)
        }
        let sent: SentBatch
        do {
            sent = try await batchService.write(Upload(records), to: topic, as: destination.sender)
        } catch let error as ClientError {
            throw Cut(storedCount: 0, unconfirmedCount: items.count, cause: error.message)
        }
        var cut = Cut(storedCount: items.count, unconfirmedCount: 0, cause: "")
        for failure in sent.failures {
            cut.storedCount -= failure.records.count
            if failure.code == nil { cut.unconfirmedCount += failure.records.count }
            // A broker's message can quote a masked value.
            cut.cause =
                failure.code.map { "'\(topic.name)' refuses records with \($0)" } ?? "the cluster does not answer"
        }
        do {
            if try await repeatNewErasures(of: destination, in: cluster) {
                cut.cause = "an erasure in '\(destination.source.name)' has begun meanwhile, and covers what was sent"
            }
        } catch {
            cut.cause =
                "the cluster does not say whether an erasure in '\(destination.source.name)' has begun meanwhile. If "
                + "so, an operator has to run 'myelin erase repeat --to-end' for it"
        }
        guard cut.cause.isEmpty else { throw cut }
        return sent
    }

    /// The ids of the latest orders for a topic, or for one that it is a copy of.
    private func erasures(reaching topic: OwnedTopic, in cluster: ClusterEnvironment) async throws -> Set<String> {
        let orders = try await cluster.admin.erasures(of: topic.origins.isEmpty ? [topic.name] : [])
        return Set(orders.filter { $0.topics.contains(topic.name) }.map(\.id))
    }

    /// An order covers the offsets that the topics had when it was placed, and so misses the records that were on their
    /// way then. This runs each such order again, up to the present ends.
    ///
    /// - Returns: Whether there was one.
    private func repeatNewErasures(of destination: Destination, in cluster: ClusterEnvironment) async throws -> Bool {
        var missed = try await erasures(reaching: destination.source, in: cluster).subtracting(destination.erasures)
        guard !missed.isEmpty else { return false }
        let (archive, deadline) = (InternalTopic.erasures.name, clock.end(of: .call))
        // A broker writes an order to the archive shortly after it is placed, and again with its certificate.
        let count = Int64(2 * missed.count + 16)
        while true {
            let log = try await cluster.groups.logs(of: archive)[0] ?? Offset.zero..<Offset.zero
            let latest = max(log.lowerBound, Offset(log.upperBound.rawValue - count))..<log.upperBound
            for record in try await cluster.groups.records(of: archive, in: [(0, latest)]) {
                guard missed.remove(String(decoding: record.key?.array ?? [], as: UTF8.self)) != nil else { continue }
                let order = String(decoding: record.value?.array ?? [], as: UTF8.self)
                _ = try await cluster.admin.call(
                    Admin.erasureRepeat, .with { ($0.order, $0.reachesEnd) = (order, true) })
            }
            if missed.isEmpty { return true }
            guard clock.uptime < deadline else {
                throw ClusterTrouble.unable(environment: cluster.name, because: "\(archive) lacks an order")
            }
            try await clock.sleep(for: .milliseconds(200))
        }
    }

    private func check(_ items: [Item], for destination: inout Destination, in cluster: ClusterEnvironment) async throws
    {
        let now = clock.now
        var found = items.lazy.compactMap { [destination] item in
            destination.obstacle(to: item.record, from: item.seen, at: now).map { (seen: item.seen, obstacle: $0) }
        }.first
        // The brokers would acknowledge an invalid record, and put it into the topic's dead letters instead.
        if found == nil, var judge = destination.judge {
            let tags = Set(items.flatMap { item in judge.parts.compactMap { TaggedPart($0, of: item.record)?.tag } })
            for tag in tags where judge.excerpt.lacks(tag) { try await judge.excerpt.add(tag, for: judge.requirements) }
            destination.judge = judge
            let masks = RecordMasks(of: destination.topic, in: cluster)
            found = try await ScanWorker.searching.run { [judge] budget in
                var judge = judge
                for item in items {
                    guard case .failed(let failure) = judge.outcome(of: item.record, masks, budget) else { continue }
                    return (seen: item.seen, obstacle: "validates its records, and refuses this one: \(failure.cause)")
                }
                return nil
            }
        }
        guard let (seen, obstacle) = found else { return }
        throw TenancyRefusal.conflict(
            .wrongState,
            "the record at offset \(seen.offset) of partition \(seen.partition) cannot be sent: topic "
                + "'\(destination.topic.name)' \(obstacle)")
    }

    /// Like `send`, for one record.
    @discardableResult
    func send(_ item: Item, to destination: inout Destination, isDryRun: Bool = false) async throws -> SentBatch? {
        do {
            return try await send([item], to: &destination, isDryRun: isDryRun)
        } catch let cut as Cut {
            let outcome =
                cut.storedCount > 0 ? "was stored" : cut.unconfirmedCount > 0 ? "may be stored" : "was not stored"
            throw TenancyRefusal.conflict(.upstreamRefused, "the record \(outcome), and \(cut.cause)")
        }
    }
}

extension Admin.CopyGraphResponse {
    /// The edges between this cluster's topics that lead away from the first, nearest first.
    var certainCopies: [(from: String, to: String, kind: String)] {
        var reached: Set<Int32> = [0]
        return edges.compactMap { edge in
            guard !edge.isPossible, reached.contains(edge.from), nodes.indices.contains(Int(edge.to)) else {
                return nil
            }
            reached.insert(edge.to)
            let (from, to) = (nodes[Int(edge.from)], nodes[Int(edge.to)])
            return to.kind == "topic" && !to.isRemote && !from.isRemote ? (from.name, to.name, edge.kind) : nil
        }
    }
}
