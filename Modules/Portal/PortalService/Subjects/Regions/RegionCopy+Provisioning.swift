// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
package import Tenancy
internal import WireProtocol

extension RegionCopy: Provisionable {
    /// Adds the topic to the link, or takes it from the link and deletes the mirror.
    package func apply(to environment: ClusterEnvironment) async throws {
        guard state == .removing else {
            if let obstacle = try await environment.regions.add(self) { throw CopyRefusal(description: obstacle) }
            return
        }
        try await environment.ignoring(.notFound) { () async throws(RPCError) in
            _ = try await environment.admin.call(
                Admin.linkAlter, .with { ($0.name, $0.removedTopics) = (link, [topic]) })
            // A topic that the cluster has taken over may have the only copy of its newest records.
            guard try await environment.regions.mirrors(self) else { return }
            // A copy that was revoked must not wait for the object store.
            let outcomes = try await environment.admin.deleteTopics([mirror], skipsUpload: true)
            for outcome in outcomes { _ = try outcome.checked() }
        }
    }
}

/// Why a link makes no mirror of a topic.
private struct CopyRefusal: Error, CustomStringConvertible {
    let description: String
}

/// The mirrors that links keep in one cluster.
struct ClusterRegions: ClusterPart {
    let cluster: ClusterEnvironment
    let memory: LinkMemory

    /// Adds the copy's topic to its link.
    ///
    /// - Returns: Why the topic gets no mirror; nil if it does.
    func add(_ copy: RegionCopy, validateOnly: Bool = false) async throws(RPCError) -> String? {
        let response = try await admin.call(
            Admin.linkAlter,
            .with { ($0.name, $0.addedTopics, $0.validateOnly) = (copy.link, [copy.topic], validateOnly) })
        if response.topics.contains(where: { $0.sourceTopic == copy.topic }) { return nil }
        if try await mirrors(copy) { return nil }
        let finding =
            response.findings.first { ["topic:\(copy.topic)", "topic:\(copy.mirror)"].contains($0.resource) }
            ?? response.findings.first { $0.kind == .failure }
        return finding?.problem ?? "the link '\(copy.link)' excludes the topic, or its login may not read it"
    }

    /// Whether the copy's link fills a mirror from the copy's topic.
    fileprivate func mirrors(_ copy: RegionCopy) async throws(RPCError) -> Bool {
        let status = try await admin.call(
            Admin.linkStatus, .with { ($0.names, $0.topics, $0.skipsProgress) = ([copy.link], [copy.mirror], true) })
        return status.links.flatMap(\.mirrors).contains {
            $0.topic == copy.mirror && $0.sourceTopic == copy.topic && $0.state == .mirroring
        }
    }
}
