// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import Tenancy
internal import Transport

extension Job {
    /// Samples the lag of all groups, and tells their tenants of those that have stalled.
    package static let groups = Job("consumer groups", seconds: 5, in: .eachEnvironment) { worker, environment in
        { _ in
            try await environment.groups.readAll()
            await environment.groups.memory.findWorstLag(at: worker.clock.now)
            try await worker.noteStalls(in: environment)
            // Each hundred groups add a second, so that the cluster's work for the portal hardly grows with them.
            return .seconds(min(await environment.groups.memory.count / 100, 50))
        }
    }

    package static let resendings = Job.repeating("resendings", seconds: 60) {
        try await $0.store.expire(Resending.self, where: "expiresAt", upTo: $0.clock.expiryTime)
    }
}

extension PortalWorker {
    fileprivate func noteStalls(in environment: ClusterEnvironment) async throws {
        let name = environment.name
        let query = service.context.pageQuery(for: environment)
        let told = try await store.read { try $0.groups.groupsToldStalled(in: name, at: clock.now) }
        let gone = try await environment.groups.missing(among: told)
        let groups = await environment.groups.memory.all.filter { !$0.isStale }
        let ended = gone + groups.filter { told.contains($0.name) && $0.isMoving }.map(\.name)
        let stalled = try await store.read { rows in
            try groups.filter {
                try $0.isStalled && !told.contains($0.name) && rows.groups.tenant(ofGroup: $0.name, in: name) != nil
                    && rows.derived.owner(ofGroup: $0.name, in: name) == nil && !$0.name.hasSuffix(Sink.groupSuffix)
            }
        }
        guard !stalled.isEmpty || !ended.isEmpty else { return }
        // A round tells of only so many. Abandoned groups, whose records are the oldest, come last.
        let ranked = stalled.map { (group: $0, rank: $0.members.isEmpty ? $0.lagMilliseconds : -1) }
            .sorted { $0.rank < $1.rank }
        try await store.change { draft in
            for (group, _) in ranked.prefix(Self.batchCount) {
                try draft.groups.tellStall(of: group, path: "/groups/\(group.name.formEncoded)\(query)")
            }
            for group in ended.prefix(Self.batchCount) { try draft.groups.endStall(of: group, in: name) }
        }
    }
}
