// SPDX-License-Identifier: Apache-2.0

package import AdminProtocol
package import BrokerPorts
internal import ClusterControl
internal import ClusterSecurity
internal import Metadata
internal import Primitives
internal import Settings
internal import WireProtocol

extension ErasureService {
    package func list(
        _ request: Admin.ErasureListRequest, _ caller: any Caller
    ) async throws -> Admin.ErasureListResponse {
        let (image, ids, topics) = (await cluster.image(), Set(request.ids), Set(request.topics))
        var response = Admin.ErasureListResponse()
        if !request.lettersTopic.isEmpty {
            response.erasures = try await sparing(request, caller).map { $0.description(in: image, for: caller) }
            response.isForLetters = true
            return response
        }
        let listed = image.erasures().filter {
            (ids.isEmpty || ids.contains($0.order.id)) && (topics.isEmpty || topics.contains($0.order.topic))
                && caller.may(.describe, topic: $0.order.topic)
        }
        response.erasures = listed.map { $0.description(in: image, for: caller) }
        return response
    }

    private func sparing(_ request: Admin.ErasureListRequest, _ caller: any Caller) async throws -> [Erasure] {
        let all = try await ErasureArchive(of: cluster).all().filter { caller.may(.describe, topic: $0.order.topic) }
        let byRoot = Dictionary(grouping: all, by: \.order.rootID)
        var latest: [String: Erasure] = [:]
        let origins = Set(request.topics)
        for erasure in all {
            for origin in erasure.order.scopes.map(\.name)
            where origins.contains(origin) && erasure.spares(lettersOf: origin, request)
                && latest[origin]?.order.orderedAt ?? Timestamp(.min) <= erasure.order.orderedAt
            {
                let isMadeGood = byRoot[erasure.order.rootID, default: []].contains {
                    $0.reaches(asFarAs: erasure, in: request.lettersTopic) && !$0.spares(lettersOf: origin, request)
                }
                if !isMadeGood { latest[origin] = erasure }
            }
        }
        let ids = Set(latest.values.map(\.order.id))
        return all.filter { ids.contains($0.order.id) }
    }
}

extension Erasure {
    /// Whether the request's topic may still have the subjects' letters from one of the order's topics.
    fileprivate func spares(lettersOf origin: String, _ request: Admin.ErasureListRequest) -> Bool {
        guard let scope = order.scopes.first(where: { $0.name == request.lettersTopic }),
            !order.subjectFields(of: scope).isEmpty
        else { return true }
        // Nothing tells which letters the order could not decode, nor, while it runs, whether there are any.
        if decodes, progress.stage == .running || progress.unreadCount(in: scope.name) > 0 { return true }
        guard !scope.lettersOf.isEmpty else { return false }
        // An order leaves a subject's unmarked letters, and only one that decodes counts them as unread.
        return request.areLettersUnmarked && !decodes || !scope.lettersOf.contains(origin)
    }

    fileprivate func reaches(asFarAs other: Erasure, in topic: String) -> Bool {
        guard let own = order.scopes.first(where: { $0.name == topic }),
            let theirs = other.order.scopes.first(where: { $0.name == topic })
        else { return false }
        return own.ends.count >= theirs.ends.count && zip(own.ends, theirs.ends).allSatisfy { $0 >= $1 }
    }
}
