// SPDX-License-Identifier: Apache-2.0

package import AdminProtocol
package import BrokerPorts
internal import ClusterControl
package import ClusterSecurity
internal import Metadata
internal import Primitives
internal import Settings
package import WireProtocol

/// Serves the standbys of this cluster, and hears from the portals that stand by in it.
package struct StandbyService: Sendable {
    private let host: LinkHost

    package init(_ host: LinkHost) { self.host = host }

    /// The source's side of `CopyAnnounce`. A client speaks only of the topics that it may read.
    package func copyAnnounce(
        _ request: Admin.CopyAnnounceRequest, by caller: any Caller
    ) async throws(RPCError) -> Admin.CopyAnnounceResponse {
        try request.check()
        try caller.requireRight(toSpeakFor: request.clusterID)
        let image = await host.cluster.image()
        func mayRead(_ id: TopicID) -> Bool {
            image.topic(id).map { caller.may(.read, topic: $0.name) } ?? false
        }
        var response = Admin.CopyAnnounceResponse()
        var copies: [AnnounceCopies.Copy] = []
        let storeRegions = request.checkedStoreRegions
        for copy in request.copies {
            if let topic = image.topic(copy.topicID), mayRead(topic.id) {
                var new = AnnounceCopies.Copy(
                    of: topic.id, named: copy.name, storeRegions: copy.isTiered ? storeRegions : [])
                new.protection = copy.reportedProtection(beside: image.protection(of: topic.name))
                new.places = copy.places.isEmpty ? nil : copy.places.map(ReportedPlace.init)
                copies.append(new)
            } else {
                response.refused.append(.with { $0.topicID = copy.topicID })
                guard image.topic(copy.topicID) == nil,
                    let heir = image.topic(named: copy.sourceTopic), mayRead(heir.id)
                else { continue }
                var former = AnnounceCopies.Copy(of: heir.id, named: copy.name)
                former.isFormer = true
                copies.append(former)
            }
        }
        let known = image.copies().filter { $0.cluster == request.clusterID && $0.link == request.link }
        guard !copies.isEmpty || !known.isEmpty else { return response }
        let announcement = AnnounceCopies(
            cluster: request.clusterID, link: request.link,
            region: request.region.isEmpty ? nil : request.region.lowercased(), copies,
            keeping: known.map(\.topic).filter { !mayRead($0) }, validateOnly: request.validateOnly)
        let changes = try await host.cluster.command(announcement).mapError { RPCError($0) }.get()
        for problem in changes.refused {
            guard let topic = image.topic(named: problem.topic) else { continue }
            response.refused.append(.with { ($0.topicID, $0.residencyProblem) = (topic.id, problem.description) })
        }
        if !request.validateOnly { await audit(changes, by: caller.client, in: image) }
        return response
    }

    private func audit(_ changes: AnnounceCopies.Changes, by client: ClientIdentity, in image: MetadataImage) async {
        func ends(_ copies: [TopicCopy], _ verb: String) -> [LinkChange] {
            copies.map { copy in
                let place = "link '\(copy.link)' of cluster \(copy.cluster) in \(copy.region ?? "no region")"
                return LinkChange("topic:\(image.topic(copy.topic)?.name ?? "")", "\(verb) \(place)")
            }
        }
        let done = ends(changes.added, "copied by") + ends(changes.removed, "no longer copied by")
        let refused = host.keeper.standby.unaudited(changes.refused, at: host.runtime.now)
        guard !done.isEmpty || !refused.isEmpty else { return }
        let action = Admin.copyAnnounce.descriptor.name
        let denials = refused.map {
            AuditEvent(
                action, by: client, at: host.runtime.wallClock, on: ["topic:\($0.topic)"], .denied,
                detail: $0.description)
        }
        await host.cluster.audit(done.events(action, by: client, at: host.runtime.wallClock) + denials)
    }

    /// Passes a portal's report on to all brokers, because a drill runs `PortalDuty` on any of them.
    package func portalReport(
        _ report: Admin.PortalReportRequest, from client: ClientIdentity
    ) async throws(RPCError) -> Admin.PortalReportResponse {
        let image = await host.cluster.image()
        _ = try Link.known(report.link, in: image)
        host.keeper.standby.note(report, at: host.runtime.now)
        if client.node != .broker {
            // A broker that misses this report gets the next one.
            let others = image.brokers().filter { $0.isActive && $0.id != host.broker.id }.map(\.id)
            await host.peers.pass(report, to: others, in: image)
        }
        return Admin.PortalReportResponse()
    }

    /// Gives a link the users of this cluster, with the keys that check their passwords.
    ///
    /// The keys let their holder guess passwords offline, so each answer that has any is audited.
    package func userExport(
        _ request: Admin.UserExportRequest, to client: ClientIdentity
    ) async -> Admin.UserExportResponse {
        var response = Admin.UserExportResponse(
            to: request, await host.cluster.image().security, host.broker.settings.accessPolicy)
        response.hasOnlyPasswords = host.broker.settings.hasOnlyPasswords
        let keyCount = response.users.count { !$0.credentials.isEmpty }
        guard keyCount > 0 else { return response }
        let detail = "the password keys of \(keyCount) user\(keyCount == 1 ? "" : "s")"
        await host.cluster.audit([
            AuditEvent(Admin.userExport.descriptor.name, by: client, at: host.runtime.wallClock, detail: detail)
        ])
        return response
    }
}
