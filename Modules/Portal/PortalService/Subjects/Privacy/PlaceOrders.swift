// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import PortalAPI
internal import Primitives
internal import Tenancy
internal import WireProtocol

/// Places the orders of a request to erase in one cluster, and takes their results from the rows of `Job.erasures`.
struct PlaceOrders: SubjectService {
    let context: ServiceContext
    @Given var erasureService: ErasureService
    let cluster: ClusterEnvironment
    let request: PrivacyRequest
    let subjects: PrivacySubjects

    /// A cluster takes 200 open orders. The rest is left to teams, operators and links.
    private static let openCountMax = 100

    /// - Parameter retries: Whether to try the orders again that were refused. Other rounds read only the first places.
    func round(retries: Bool) async throws {
        let (places, openCount) = try await store.read { rows in
            let open = try rows.all(
                Erasure.self, matching: ["environment": cluster.name, "state": "open"], atMost: Self.openCountMax)
            return (
                try rows.privacy.places(
                    of: request, in: cluster.name, .ordering, atMost: retries ? .max : 2 * Self.openCountMax),
                open.count
            )
        }
        for place in places where place.order != nil { try await follow(place) }
        let unordered = places.filter { $0.order == nil && (retries || $0.trouble == nil) }.shuffled()
        for place in unordered.prefix(Self.openCountMax - openCount) { try await order(place) }
    }

    private func order(_ old: PrivacyPlace) async throws {
        // The same id from every portal and after every restart, so the cluster places the order once.
        let id = Erasure.privacyPrefix + Secret.hash("\(old.id)/\(old.attempt)").prefix(16)
        var (place, seen) = (old, Erasure?.none)
        do {
            try await store.read { try $0.erasures.requireNoCopying(of: old.topic, in: old.environment) }
            guard try await cluster.topics.partitionCount(of: old) != nil else { throw RPCError(.notFound, old.topic) }
            try await provisioner.catalog(old.topic, in: cluster)
            let order = try await start(id, of: old.topic)
            erasureService.memory.orders(in: cluster) { $0[order.id] = order }
            seen = Erasure(order, in: cluster.name)
            seen?.createdBy = request.createdBy
            (place.order, place.trouble) = (id, nil)
        } catch TenancyRefusal.conflict(_, let reason) {
            place.trouble = reason
        } catch let error as RPCError where error.code == .notFound {
            place.end(at: clock.now, because: .deleted)
        } catch let error as RPCError where error.code == .invalidRequest {
            // It would refuse every further attempt too.
            let remedy = "remove the cause, and repeat the request"
            place.end(
                at: clock.now, because: .init("its cluster has refused the order: \(error.message)", remedy: remedy))
        } catch let error as RPCError {
            place.trouble = [error.message, error.remedy].filter { !$0.isEmpty }.joined(separator: ". ")
        }
        try await store.changeIfNeeded { [place, seen] draft in
            if let seen { try draft.erasures.note(seen, query: context.pageQuery(for: cluster)) }
            try draft.privacy.advance(old, to: place)
        }
    }

    private func start(_ id: String, of topic: String) async throws -> Admin.ErasureDescription {
        let (key, hashes) = try subjects.decoded()
        return try await cluster.admin.startErasure(
            .with {
                ($0.topic, $0.id, $0.orderedFor) = (topic, id, request.createdBy)
                ($0.hashKey, $0.hashes) = (SubjectHash.bytes(of: [key]), SubjectHash.bytes(of: hashes))
                $0.digestHashes = SubjectHash.bytes(of: subjects.digestHashes)
                $0.lowercaseHashes = SubjectHash.bytes(of: subjects.lowercaseHashes)
                $0.reference = request.reference.isEmpty ? "privacy request \(request.id)" : request.reference
            })
    }

    /// The result waits until all environments are planned, because it is also that of the topic's mirrors.
    private func follow(_ old: PrivacyPlace) async throws {
        guard request.isPlanned, let order = old.order else { return }
        let id = Erasure.id(cluster.name, order)
        let names = Dictionary(environments.map { ($0.health.info.clusterID, $0.name) }) { $1 }
        try await store.changeIfNeeded { draft in
            let erasure = try draft.find(Erasure.self, id)
            if var certificate = try draft.find(ErasureCertificate.self, id) {
                certificate.verdict = try certificate.verdict.map { try leavingMirrors(in: $0, to: draft, names) }
                try draft.privacy.take(certificate, hash: erasure?.certificateHash ?? "", for: old) {
                    names[$0] ?? "cluster \($0)"
                }
            } else if erasure?.state != .open {
                var place = old
                place.end(at: draft.now, because: .init("its cluster has lost the order", remedy: "repeat the request"))
                try draft.privacy.advance(old, to: place)
            }
        }
    }

    /// An order's verdict without its doubts about the former mirrors that the request erases and judges itself.
    ///
    /// - Parameter names: Those of the environments, by the ids of their clusters.
    private func leavingMirrors(in stored: String, to rows: Draft, _ names: [String: String]) throws -> String {
        var verdict = try VerdictView(stored: stored).verdict
        for (position, check) in verdict.checks.enumerated() where check.result == .unknown {
            let parts = check.name.split { $0 == ":" || $0 == "/" }.map(String.init)
            guard parts.count == 3, parts[0] == "mirror", let environment = names[parts[1]],
                let place = try rows.find(PrivacyPlace.self, PrivacyPlace.id(request.id, environment, parts[2])),
                place.attempt == request.attempt, place.isOrderable
            else { continue }
            verdict.checks[position] = .with {
                ($0.name, $0.result, $0.evidence) = (check.name, .passed, "the request erases \(place.name) itself")
            }
        }
        return try VerdictView(verdict).stored()
    }
}
