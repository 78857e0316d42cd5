// SPDX-License-Identifier: Apache-2.0

internal import DirectoryModel
internal import Logging
internal import PortalService
internal import Primitives
internal import Tenancy

enum DirectoryJobs {
    /// Carries a change of a group to the accounts of all its members. The groups take turns, so that a large one
    /// delays no other.
    static let groupUpdates = Job.repeating("directory groups", seconds: 1) { worker in
        while true {
            let updates = try await worker.store.read { try $0.page(GroupUpdate.self, atMost: PortalWorker.batchCount) }
            guard !updates.isEmpty else { return }
            for update in updates { _ = try await worker.service.directory.advanceUpdate(of: update.id) }
        }
    }
    .woken(by: [.any(GroupUpdate.self)])

    /// Notices when the rows may have missed a deactivation, or when SCIM is no longer in use.
    static let watch = Job("directory", seconds: 1) { worker, environment in
        let watch = DirectoryWatch(worker.service.directory, file: WitnessFile(in: environment.dataDirectory))
        return { _ in
            try await watch.round()
            return .zero
        }
    }
    .woken(by: [.any(DirectoryState.self)])
}

/// Lives for as long as the portal runs its jobs.
private final class DirectoryWatch {
    private let service: DirectoryService
    private let file: WitnessFile
    private var witness: DirectoryState.Mark?
    private var saved: DirectoryState.Mark?

    init(_ service: DirectoryService, file: WitnessFile) {
        (self.service, self.file, witness) = (service, file, file.read())
    }

    func round() async throws {
        let (store, rules) = (service.store, service.rules)
        // The state comes from the same rows that were compared with the witness.
        let state = try await store.changeIfNeeded { [witness] draft in
            try draft.directory.watch(by: witness, under: rules)
            return try draft.directory.state()
        }
        guard let state else { return }
        if state.mark.epoch != witness?.epoch, let warning = state.warning(at: service.clock.now) {
            service.logger.warning("the directory's deactivations may be missing: \(warning)")
        }
        witness = state.mark
        if saved != state.mark {
            try file.write(state.mark)
            saved = state.mark
        }
        guard !rules.servesSCIM, state.isAbandoned(at: service.clock.expiryTime, by: rules) else { return }
        let (users, groups) = try await store.read {
            (
                try $0.page(DirectoryUser.self, atMost: PortalWorker.batchCount),
                try $0.page(DirectoryGroup.self, atMost: PortalWorker.batchCount)
            )
        }
        try await store.change { try $0.directory.windUp(users: users, groups: groups, by: rules) }
    }
}
