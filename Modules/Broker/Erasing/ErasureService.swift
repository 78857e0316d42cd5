// SPDX-License-Identifier: Apache-2.0

package import AdminProtocol
package import BrokerPorts
internal import ClusterControl
internal import ClusterSecurity
package import Metadata
package import Primitives
internal import Settings
package import WireProtocol

/// Places orders, and answers questions about them. The `Eraser` of each broker does the work.
package struct ErasureService: Sendable {
    package let cluster: any LocalCluster
    let runtime: any TaskRuntime

    package init(in cluster: any LocalCluster, _ runtime: any TaskRuntime) {
        (self.cluster, self.runtime) = (cluster, runtime)
    }

    package func start(
        _ request: Admin.ErasureStartRequest, _ caller: any Caller
    ) async throws -> Admin.ErasureDescription {
        try request.check()
        let metadata = await cluster.metadata()
        let image = metadata.image
        if let known = image.erasure(request.id), known.order.topic == request.topic {
            return known.description(in: image, for: caller)
        }
        let topic = try Self.erasableTopic(request.topic, in: image)
        let field = metadata.configs[.erasureSubject, of: topic.name]
        guard field != .unnamed else {
            throw RPCError(
                .refused, "topic '\(topic.name)' does not say where its records name a person",
                remedy: "Set myelin.erasure.subject=key, header:NAME or field:PATH: "
                    + "myelin topic alter \(topic.name) --set myelin.erasure.subject=key")
        }
        var numbers = runtime.randomNumbers()
        let key = UInt128.random(in: 0...UInt128.max, using: &numbers)
        var order = ErasureOrder(
            id: request.id.isEmpty ? newID() : request.id,
            scopes: try await scopes(from: [ErasureScope(name: topic.name, id: topic.id, ends: [])]),
            subjectField: "\(field)",
            subjects: request.hashedSubjects(under: key))
        // A topic that calls itself a copy has agreed to the order. Of the others, only the name says so.
        let (graph, names) = (CopyGraph(of: image), Set(order.scopes.map(\.name)))
        let unrecorded = order.scopes.filter {
            $0.lettersOf.isEmpty && !graph.entries(of: $0.name).contains { names.contains($0.topic) }
        }
        let formerNames = order.scopes[0].formerNames(in: image).map(CopyOrigin.name(behind:))
        try caller.require(.delete, topics: unrecorded.map(\.name) + formerNames)
        order.reference = request.reference
        order.orderedBy =
            "\(caller.client.principal)" + (request.orderedFor.isEmpty ? "" : " for \(request.orderedFor)")
        let erasure = try await place(order, validateOnly: request.validateOnly)
        let present = await cluster.image()
        var description = erasure.description(in: present, for: caller)
        if request.validateOnly {
            description.verdict.leftOut = erasure.remarks(in: present).map { Admin.Flaw("topic:\(order.topic)", $0) }
        }
        return description
    }

    package func `repeat`(
        _ request: Admin.ErasureRepeatRequest, _ caller: any Caller
    ) async throws -> Admin.ErasureDescription {
        let earlier = try ErasureDocument.order(in: request.order)
        let image = await cluster.image()
        let named = try Self.erasableTopic(request.topic.isEmpty ? earlier.topic : request.topic, in: image)
        let known = earlier.scopes.enumerated().compactMap { number, scope -> ErasureScope? in
            (number == 0 ? named : image.topic(named: scope.name)).map {
                var known = scope
                (known.name, known.id, known.ends) = ($0.name, $0.id, request.reachesEnd ? [] : scope.ends)
                // Another topic, or one from a backup, may have given these offsets to later records.
                let isSameLog = $0.id == scope.id && image.erasure(earlier.id) != nil
                known.knownEnds = request.reachesEnd ? nil : scope.knownEnds ?? (isSameLog ? nil : [])
                if !isSameLog { known.erasedKeys = nil }
                return known
            }
        }
        var order = ErasureOrder(
            id: request.reachesEnd ? newID() : earlier.repetitionID(runtime),
            scopes: try await scopes(from: try await clamped(known)),
            subjectField: earlier.subjectField, subjects: earlier.subjects)
        (order.reference, order.rootTime) = (earlier.reference, request.reachesEnd ? nil : earlier.cutoff)
        order.orderedBy = "\(caller.client.principal)" + ErasureOrder.repetition(of: earlier.id)
        let erasure = try await place(order, validateOnly: request.validateOnly)
        return erasure.description(in: await cluster.image(), for: caller)
    }

    private static func erasableTopic(
        _ name: String, in image: MetadataImage
    ) throws(ErasureTopicRefusal) -> TopicImage {
        guard let topic = image.topic(named: name) else { throw .unknown(name, in: image) }
        guard InternalTopic(rawValue: name) == nil else { throw .isInternal(name) }
        return topic
    }

    private func newID() -> String {
        var numbers = runtime.randomNumbers()
        return String(UInt64.random(in: 1 << 44..<1 << 48, using: &numbers), radix: 16)
    }

    /// Stamps an order with the time and submits it.
    ///
    /// - Returns: The order as the metadata has it, or under `validateOnly` as it would.
    @discardableResult
    package func place(_ order: ErasureOrder, validateOnly: Bool = false) async throws(RPCError) -> Erasure {
        var order = order
        order.orderedAt = runtime.wallClock
        if !validateOnly, case .failure(let refusal) = try await cluster.command(EnsureInternalTopic(.erasures)) {
            throw RPCError(.unavailable, "\(InternalTopic.erasures.name) cannot be created: \(refusal)")
        }
        if case .failure(let refusal) = try await cluster.command(OrderErasure(order, validateOnly: validateOnly)) {
            throw RPCError(refusal)
        }
        return await cluster.image().erasure(order.id) ?? Erasure(order)
    }

    package func certificate(_ id: String, _ caller: any Caller) async throws -> Admin.ErasureDescription {
        let image = await cluster.image()
        // On a mirror's cluster, the id of the source's order will do.
        let found = image.erasure(id) ?? image.erasures().first { $0.order.origin?.id == id }
        guard let erasure = found, caller.may(.describe, topic: erasure.order.topic) else {
            throw RPCError(
                .notFound, "there is no erasure '\(id)'",
                remedy: "'myelin erase status' shows the latest orders, and 'myelin erase export' all of them.")
        }
        var description = erasure.description(in: image, for: caller)
        guard erasure.progress.stage == .certified else {
            throw RPCError(
                .refused,
                "erasure \(id) has no certificate yet. " + description.awaited.prefix(3).joined(separator: " "),
                remedy: "Wait for it: myelin erase status \(id) --wait")
        }
        description.certificate = erasure.progress.certificate
        return description
    }
}
