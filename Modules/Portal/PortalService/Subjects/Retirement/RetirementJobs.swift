// SPDX-License-Identifier: Apache-2.0

internal import Logging
internal import MyelinClient
internal import Primitives
internal import Tenancy

extension Job {
    package static let retirementWatch = Job("retirement", seconds: 1, in: .eachEnvironment) { worker, environment in
        var watch = RetirementWatch(service: worker.service, environment: environment)
        return { _ in
            try await watch.review()
            return .zero
        }
    }
    .woken(by: [.any(Retirement.self)])

    /// Finishes what a crashed portal or an unreachable cluster left undone, and removes archives whose time is up.
    package static let retirementSteps = Job.inEachEnvironment("retirement steps", seconds: 1) {
        try await $0.settle(in: $1)
    }
    .woken(by: [.any(Retirement.self)])

    /// Copying is a job of its own, so that a large archive does not delay the return of a hidden topic.
    package static let archiving = Job.inEachEnvironment("archive", seconds: 1) { try await $0.copyRecords(in: $1) }
        .woken(by: [.any(Retirement.self)])
}

extension PortalWorker {
    fileprivate func settle(in environment: ClusterEnvironment) async throws {
        let now = clock.now
        let limit = clock.expiryTime
        let (pending, expired) = try await store.read { rows in
            let unsettled = try [ProvisioningState.requested, .removing].flatMap {
                try rows.all(Retirement.self, where: "state", is: $0.rawValue)
            }
            let timeless = try rows.watchedRetirements(in: environment.name).filter(\.needsEnd)
            let due = try rows.all(Retirement.self, where: "stepEndsAt", upTo: limit.rawValue, atMost: .max)
            return (unsettled + timeless, due.filter { !Retirement.Step.watched.contains($0.step) })
        }
        for retirement in expired {
            let changed = try await store.change { try $0.retirements.note(.unused, of: retirement) }
            if changed != nil { store.logEnd(ofStep: retirement) }
        }
        for retirement in pending where retirement.environment == environment.name && retirement.mayBeTried(at: now) {
            try await service.retirement.settle(retirement)
        }
    }

    fileprivate func copyRecords(in environment: ClusterEnvironment) async throws {
        let retirements = try await store.read {
            try $0.retirements(at: [.archiving, .restoring], in: environment.name)
        }
        for retirement in retirements where retirement.state == .ready && retirement.mayBeTried(at: clock.now) {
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
            guard let restored = try await store.change({ try $0.retirements.note(.restored, of: retirement) }) else {
                return
            }
            try await service.retirement.settle(restored)
        } else if retirement.archivedRecordCount == nil {
            try await environment.topics.requireDeletable(of: retirement.topic)
            let count = try await archive.fill()
            _ = try await store.change { try $0.retirements.note(.archived(recordCount: count), of: retirement) }
        }
    }
}

extension TenancyStore {
    func logEnd(ofStep retirement: Retirement) {
        logger.info("the time of step '\(retirement.step)' is up in the retirement of topic \(retirement.topic)")
    }
}

extension Retirement {
    fileprivate func mayBeTried(at now: Timestamp) -> Bool { trouble?.nextAttemptAt ?? now <= now }
}
