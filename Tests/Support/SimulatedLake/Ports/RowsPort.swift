// SPDX-License-Identifier: Apache-2.0

import LakeWorker
import Primitives
import SimulatedCluster
import Tenancy
import WireProtocol

struct RowsPort: PortalRows {
    let process: WorkerProcess

    func refresh() {}

    var changeCount: Int { process.view.rows.changeCount }

    /// The view advances only when it is read, so the worker has to keep reading.
    func awaitChange(after count: Int) {}

    func read<Value: Sendable>(_ body: @escaping @Sendable (any RowIndex) throws -> Value) throws -> Value {
        let world = process.world
        if world.now >= process.view.staleUntil {
            let lags = world.has(.loss) && world.streams.network.chance(1, in: 30)
            process.view = (process.site.rows, lags ? world.now + .seconds(1) : 0)
        }
        return try body(process.view.rows)
    }

    func change<Answer: Sendable>(_ decide: @escaping @Sendable (any RowIndex) throws -> (Draft, Answer)) async throws
        -> Answer
    {
        await process.travel()
        guard !process.losesMessage, process.world.now >= process.rowsOutage.end else { throw RPCError.lostMessage }
        process.view.rows = process.site.rows
        let (draft, answer) = try decide(process.site.rows)
        process.site.apply(draft, by: process)
        let written = process.site.rows
        await process.travel()
        guard !process.losesMessage else {
            if draft.changesHead { process.stage.count(.unanswered) }
            throw RPCError.lostMessage
        }
        if process.rowsOutage.lostAnswerCount > 0 {
            process.rowsOutage.lostAnswerCount -= 1
            throw RPCError.lostMessage
        }
        if written.changeCount > process.view.rows.changeCount { process.view.rows = written }
        return answer
    }
}

extension RPCError {
    static let lostMessage = RPCError(.connectionLost, "a message is lost")
}
