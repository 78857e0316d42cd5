// SPDX-License-Identifier: Apache-2.0

internal import MyelinClient
internal import PortalAPI
internal import Primitives
internal import Tenancy

extension PortalWorker {
    /// Copying has its own task, so that a large archive does not delay the return of a hidden topic.
    func advanceRetirements() async {
        await withDiscardingTaskGroup { group in
            for environment in provisioner.environments {
                group.addTask {
                    var watch = RetirementWatch(service: service, environment: environment)
                    await repeating("retirement", seconds: 1) { try await watch.review() }
                }
                group.addTask { await repeating("retirement", seconds: 1) { try await settle(in: environment) } }
                group.addTask { await repeating("archive", seconds: 1) { try await copyRecords(in: environment) } }
            }
        }
    }

    /// Finishes what a crashed portal or an unreachable cluster left undone, and removes archives whose time is up.
    private func settle(in environment: ClusterEnvironment) async throws {
        let now = Timestamp.now
        let (pending, expired) = try await store.read { rows in
            let unsettled = try [ProvisioningState.requested, .removing].flatMap {
                try rows.all(Retirement.self, where: "state", is: $0.rawValue)
            }
            let timeless = try rows.watchedRetirements(in: environment.name).filter(\.needsEnd)
            let due = try rows.all(Retirement.self, where: "stepEndsAt", upTo: now.rawValue, atMost: .max)
            return (unsettled + timeless, due.filter { !Retirement.Step.watched.contains($0.step) })
        }
        for retirement in expired { _ = try await store.change { try $0.note(.unused, of: retirement) } }
        for retirement in pending where retirement.environment == environment.name && retirement.mayBeTried(at: now) {
            try await service.settle(retirement)
        }
    }

    private func copyRecords(in environment: ClusterEnvironment) async throws {
        let retirements = try await store.read {
            try $0.retirements(at: [.archiving, .restoring], in: environment.name)
        }
        for retirement in retirements where retirement.state == .ready && retirement.mayBeTried(at: .now) {
            do {
                try await copyRecords(of: retirement, in: environment)
            } catch {
                try Task.checkCancellation()
                // Another portal has appended first, and goes on with the copy.
                if (error as? ClientError)?.endOffset != nil { continue }
                let reason = "\(error)"
                try await store.change { draft in
                    guard try draft.find(Retirement.self, retirement.id)?.step == retirement.step else { return }
                    try draft.postpone(retirement, because: reason)
                }
            }
        }
    }

    private func copyRecords(of retirement: Retirement, in environment: ClusterEnvironment) async throws {
        let archive = TopicArchive(of: retirement, in: environment)
        if retirement.step == .restoring {
            try await archive.restore()
            guard let restored = try await store.change({ try $0.note(.restored, of: retirement) }) else { return }
            try await service.settle(restored)
        } else if retirement.archivedRecordCount == nil {
            let count = try await archive.fill()
            _ = try await store.change { try $0.note(.archived(recordCount: count), of: retirement) }
        }
    }
}

extension Retirement {
    fileprivate func mayBeTried(at now: Timestamp) -> Bool { trouble?.nextAttemptAt ?? now <= now }
}
