// SPDX-License-Identifier: Apache-2.0

package import AdminProtocol
internal import BrokerPorts
internal import ClusterControl
internal import KafkaClient
internal import Metadata
internal import Primitives
internal import Settings
internal import WireProtocol

/// Makes a former source the standby of the cluster that has taken over.
package struct FailbackService: Sendable {
    private let host: LinkHost

    package init(_ host: LinkHost) { self.host = host }

    /// Makes mirrors of the topics that have been superseded, whichever end of the link they are at.
    package func failBack(_ request: Admin.LinkFailbackRequest) async throws -> Admin.LinkSwitchResponse {
        let image = try await host.cluster.currentImage()
        let stored = try Link.known(request.link, in: image)
        let isFormerSource = request.localOnly || image.mirrors(of: stored.name).contains { $0.state == .superseded }
        let link = isFormerSource ? stored.taking(request.wayBack) : stored
        return try await host.askingSource(of: link) {
            let source =
                isFormerSource ? try await SuccessionService(host).sourceOnWayBack(link) : try host.source(of: link)
            guard try await source.isMyelin() else {
                throw RPCError(.refused, "the source of link '\(link.name)' is not Myelin, and so cannot be a mirror")
            }
            if link != stored, !request.validateOnly { try await SuccessionService(host).storeWayBack(of: link) }
            let ends = try FailbackPlan.ends(of: link, named: request.topics, in: image)
            var known = try await source.successions(of: ends.map(\.sourceTopic))
            var plan = try FailbackPlan(ends, of: link, known, localOnly: request.localOnly, in: image)
            // Only a topic that takes no more writes has a final plan.
            try await stopWrites(for: plan, of: link, request)
            let differences = try await HandoverCheck(host: host, source: source).correct(&known, of: plan.successors)
            plan = try FailbackPlan(ends, of: link, known, localOnly: request.localOnly, in: image)
            let leftOut = plan.planOfLeftOut(of: link, in: image, at: host.runtime.wallClock)
            // The other cluster is not asked about those topics, so it would not know their names.
            var rest = request
            rest.accepted = leftOut?.strangers(among: request.accepted) ?? request.accepted
            var response = try await rehearse(plan, of: link, known, rest, source)
            response.warnings += differences
            if response.topics.isEmpty { response.warnings = ["no topic of link '\(link.name)' waits for a failback"] }
            if let leftOut { PlannedCommand(request).state(leftOut, in: &response) }
            let command = PlannedCommand(request).fitted(to: response.verdict)
            guard !request.validateOnly else {
                response.acceptingCommand = command.line(accepting: response.unaccepted)
                return response
            }
            try command.require(response.unaccepted, in: response.verdict)
            var done = [try await failBack(plan.successors, of: link, request, source)]
            if !plan.predecessors.isEmpty {
                done.append(try await passOn(rest, for: plan.predecessors, of: link, to: source))
            }
            response.topics = done.flatMap(\.topics)
            response.omittedCount = done.clampedSum(\.omittedCount)
            response.omittedUnmirroredCount = done.clampedSum(\.omittedUnmirroredCount)
            response.warnings = (response.warnings + done.flatMap(\.warnings)).distinct
            return response
        }
    }

    private func stopWrites(for plan: FailbackPlan, of link: Link, _ request: Admin.LinkFailbackRequest) async throws {
        if !plan.predecessors.isEmpty, !request.validateOnly {
            try await SuccessionService(host).supersedeSources(of: link, request.wayBack)
        }
        guard !plan.successors.isEmpty else { return }
        try await host.linkCommand(
            Supersede(.stopWrites, link: link, plan.successors, validateOnly: request.validateOnly))
        guard !request.validateOnly else { return }
        let image = await host.cluster.image()
        let topics = plan.successors.filter { image.mirror($0.topic)?.state != .mirroring }
        try await SuccessionService(host).settle(
            topics.compactMap { image.topic($0.topic)?.name },
            Patience(milliseconds: request.timeoutMilliseconds, host.runtime))
    }

    /// What the failback would save, cut and lose, in both clusters.
    private func rehearse(
        _ plan: FailbackPlan, of link: Link, _ known: [String: Admin.Succession], _ request: Admin.LinkFailbackRequest,
        _ source: any SourceCluster
    ) async throws -> Admin.LinkSwitchResponse {
        let metadata = await host.cluster.metadata()
        let image = metadata.image
        var response = FailbackPlan.rehearsal(
            of: plan.successors, await progress(of: plan.successors.compactMap { image.topic($0.topic) }, in: image),
            in: image, metadata.configs)
        try FailbackPlan.checkRoom(for: response.topics, in: image)
        var plans: [LinkPlan] = []
        if !plan.successors.isEmpty {
            let pairs = plan.pairs(known, response.topics, of: link, in: image)
            let history = HistoryService(pairs, isFormerSource: true, of: link, source, on: host)
            plans.append(LinkPlan(await history.inventory()))
        }
        if !plan.predecessors.isEmpty {
            var inquiry = request
            inquiry.validateOnly = true
            let there = try await passOn(inquiry, for: plan.predecessors, of: link, to: source)
            response.topics += there.topics
            (response.omittedCount, response.omittedUnmirroredCount) = (
                there.omittedCount, there.omittedUnmirroredCount
            )
            (response.verdict, response.unaccepted) = (there.verdict, there.unaccepted)
            response.warnings += there.warnings
        }
        if let erasures = try await FailbackErasures(plan.successors, of: link, at: source, on: host).plan() {
            plans.append(erasures)
        }
        if let keys = await KeyChecks(link: link, host: host).ofFailback(to: plan.successors, at: source) {
            plans.append(keys)
        }
        let command = PlannedCommand(request)
        if response.verdict.checks.isEmpty { response.warnings += command.warnings(aboutStrangersTo: plans) }
        for plan in plans { command.state(plan, in: &response) }
        return response
    }

    /// In a dry run, a topic may not know yet that it is superseded, and then belongs to no link.
    private func progress(of topics: [TopicImage], in image: MetadataImage) async -> [Admin.MirrorPartition] {
        let places = topics.filter { image.mirror($0.id) == nil }.flatMap(\.places)
        let others = zip(places, await host.cluster.ends(of: places)).map { place, ends in
            Admin.MirrorPartition.with {
                ($0.topic, $0.partition, $0.endOffset) = (place.topic, place.partition, try? ends.get().logEndOffset)
            }
        }
        return await host.mirrors.progress(of: topics.filter { image.mirror($0.id) != nil }.map(\.name)) + others
    }

    /// Has the former source do its failback. It may not know yet how to reach this cluster.
    private func passOn(
        _ request: Admin.LinkFailbackRequest, for topics: [String], of link: Link, to source: any SourceCluster
    ) async throws -> Admin.LinkSwitchResponse {
        // This call changes nothing, and returns the name of the link back.
        var inquiry = await SuccessionService(host).supersession(
            by: [], of: link, isWhole: link.state == .idle, request.wayBack)
        inquiry.validateOnly = true
        var forwarded = request
        (forwarded.link, forwarded.topics) = (try await source.call(Admin.linkSupersede, inquiry).link, topics)
        forwarded.localOnly = true
        let patience = Patience(milliseconds: request.timeoutMilliseconds, host.runtime)
        return try await source.call(
            Admin.linkFailback, forwarded,
            withinMilliseconds: patience.millisecondsLeft + RemoteCluster.millisecondsDefault)
    }

    private func failBack(
        _ successors: [Successor], of link: Link, _ request: Admin.LinkFailbackRequest, _ source: any SourceCluster
    ) async throws -> Admin.LinkSwitchResponse {
        guard !successors.isEmpty else { return Admin.LinkSwitchResponse() }
        let patience = Patience(milliseconds: request.timeoutMilliseconds, host.runtime)
        try await FailbackErasures(successors, of: link, at: source, on: host).complete(
            accepting: request.accepted, patience)
        let before = await host.cluster.image()
        let topics = successors.compactMap { before.topic($0.topic) }
        let names = topics.map(\.name)
        let started = try await withStarts(successors, at: source)
        // The link's keeper may have taken a further order since, such as one that still waits for a former table.
        try await patience.wait(remedy: "Nothing has been cut. Fail back again when the erasure has finished.") {
            let outcome = try await host.cluster.command(Supersede(.failBack, link: link, started))
            guard case .failure(let refusal) = outcome else { return nil }
            guard case .erasureRuns = refusal else { throw RPCError(refusal) }
            return refusal.description
        }
        try await patience.wait(
            remedy: "The failback continues in the background. 'myelin link status \(link.name)' shows it."
        ) {
            let image = await host.cluster.image()
            guard let saving = topics.first(where: { image.mirror($0.id)?.state == .savingTail }) else { return nil }
            let troubled = await host.mirrors.progress(of: [saving.name]).first { $0.trouble != nil }
            return troubled?.obstacle("is not cut yet") ?? "topic '\(saving.name)' is not cut yet"
        }
        let after = await host.cluster.image()
        var response = Admin.LinkSwitchResponse.with {
            $0.topics = topics.map { FailbackPlan.result(of: $0, in: after) }
        }
        do {
            try await catchUp(names, with: successors, at: source, patience)
        } catch let error as RPCError where error.code == .deadlineExceeded {
            response.warnings.append("the mirrors are still catching up: \(error.message)")
        }
        response.warnings += MirrorGaps.warnings(aboutSkipsOf: topics, in: await host.cluster.image())
        return response
    }

    /// A partition that is copied anew first saves the records before its successor's start.
    private func withStarts(_ successors: [Successor], at source: any SourceCluster) async throws -> [Successor] {
        func places(of successor: Successor) -> [TopicPartition] {
            successor.handovers.indices.map {
                TopicPartition(topic: successor.name, partition: PartitionIndex(Int32($0)))
            }
        }
        let starts = try await source.offsets(of: successors.flatMap(places), .earliest)
        return successors.map { successor in
            var known = successor
            for (index, place) in places(of: successor).enumerated() { known.handovers[index].start = starts[place] }
            return known
        }
    }

    /// Waits until the new mirrors have what their successors have now.
    private func catchUp(
        _ names: [String], with successors: [Successor], at source: any SourceCluster, _ patience: Patience
    ) async throws {
        let sourceNames = Dictionary(zip(names, successors.map(\.name))) { $1 }
        func counterpart(of row: Admin.MirrorPartition) -> TopicPartition {
            TopicPartition(topic: sourceNames[row.topic] ?? "", partition: row.partition)
        }
        let ends = try await source.offsets(of: host.mirrors.progress(of: names).map(counterpart), .latest)
        try await patience.wait(remedy: "") {
            await host.mirrors.progress(of: names).first { row in
                // A leader that has not heard from the source may not have made its cut.
                ends[counterpart(of: row)].map { row.sourceEndOffset == nil || row.highWatermark ?? .zero < $0 }
                    ?? false
            }?.obstacle("lags behind")
        }
    }
}
