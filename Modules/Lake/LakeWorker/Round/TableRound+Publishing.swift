// SPDX-License-Identifier: Apache-2.0

internal import ServiceSettings
internal import Settings
internal import Tenancy

/// What the outside catalog has confirmed to this worker.
struct PublishedMemory {
    /// The metadata file of the table itself.
    var file: String?
    var state: OutsideCopies.Content?
}

// Keeps the table and its current state in the company's own catalog, if there is one.
extension TableRound {
    /// An erasure that can proceed only publishes its result, because each would otherwise empty all tables briefly.
    private var mustWithdraw: Bool {
        head.custody.lacksMasks || entry.topic.obstacle(toLakeIn: tools.settings.regionOfLake) != nil
            || entry.topic.isWorkerStorage == true
            || lacksErasure && (!tools.store.mayDelete || memory.protection.isErasureDelayed)
    }

    /// A fork may lack orders that have finished.
    private var lacksErasure: Bool { head.custody[owes: .erasure] || head.custody[owes: .replay] }

    /// Brings the catalog to the head's versions, or keeps the files from it while they must not be served.
    func publish() async throws {
        guard let outside = tools.outside, let file = head.metadataFile else { return }
        guard !mustWithdraw else { return try await withdraw() }
        // Another worker may have withdrawn the table since.
        if head.outsideFile == nil { memory.upkeep.published = PublishedMemory() }
        if !entry.openFlaws.isEmpty {
            memory.upkeep.published.file = nil
            try await outside.put(.withheld, at: outside.place(of: head, seenAt: began))
            try await write { $0.outsideFile = nil }
        } else if memory.upkeep.published.file != file {
            try await outside.put(
                .version(file), at: outside.place(of: head, seenAt: began), reusing: memory.cache.table)
            memory.upkeep.published.file = file
        }
        let state = entry.currentState.map { state -> OutsideCopies.Content in
            guard let file = state.head.metadataFile, state.openFlaws.isEmpty else { return .withheld }
            return .version(file)
        }
        try await publish(state: state ?? .absent, in: outside)
    }

    /// Takes the files out of the catalog's reach, until the next `publish`. While the head keeps its `outsideFile`,
    /// portals warn that this has not succeeded.
    func withdraw() async throws {
        guard let outside = tools.outside else { return }
        memory.upkeep.published = PublishedMemory()
        do {
            try await outside.put(.withheld, at: outside.place(of: head, seenAt: began))
            try await publish(state: .withheld, in: outside)
        } catch {
            // A crash may have come between the last publication and its note.
            try await write { $0.outsideFile = $0.outsideFile ?? $0.metadataFile }
            throw error
        }
        try await write { $0.outsideFile = nil }
    }

    /// For a round that has failed before its own step could do this.
    func withdrawIfStopped() async {
        guard head.state == .stopped, head.outsideFile != nil, mustWithdraw || lacksErasure || !entry.openFlaws.isEmpty
        else {
            return
        }
        // The portals' warning stays, and the next round tries again.
        try? await withdraw()
    }

    private func publish(state: OutsideCopies.Content, in outside: OutsideCopies) async throws {
        if case .version = state { try await write { $0.hasOutsideState = true } }
        guard head.hasOutsideState == true else { return }
        if memory.upkeep.published.state != state {
            memory.upkeep.published.state = nil
            try await outside.put(state, at: outside.place(of: head, suffix: LakeCurrent.nameSuffix, seenAt: began))
            memory.upkeep.published.state = state
        }
        if state == .absent { try await write { $0.hasOutsideState = nil } }
    }
}
