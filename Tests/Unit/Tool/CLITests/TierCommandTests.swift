// SPDX-License-Identifier: Apache-2.0

import AdminProtocol
import CommandLineTool
import Foundation
import Primitives
import Synchronization
import Testing
import Transport
import WireProtocol

private let away = RPCError(.storageFault, "the store is away", isRetryable: true)

private func row(_ index: Int32, end: Int64, stable: Int64, _ error: RPCError? = nil) -> Admin.TierPartition {
    .with {
        ($0.topic, $0.partition, $0.error) = ("orders", PartitionIndex(index), error)
        ($0.endOffset, $0.stableOffset, $0.byteCount) = (Offset(end), Offset(stable), end * 10)
    }
}

extension SharedState {
    func registerTier(in service: inout RPCService) {
        service.on(Admin.tierStatus) { request, _ in
            guard request.topics == ["claimed"] else {
                return .with { $0.partitions = [row(0, end: 5, stable: 9, away)] }
            }
            return .with {
                ($0.brokers, $0.partitions) = ([.with { $0.owner.standing = .waiting }], [row(0, end: 5, stable: 5)])
            }
        }
        service.on(Admin.tierFlush) { [self] request, _ in
            let rows = mutex.withLock { state in
                state.flushed.append(request.partitions)
                return state.flushes.count > 1 ? state.flushes.removeFirst() : state.flushes[0]
            }
            return .with { $0.partitions = rows }
        }
        // Both the listing and the second of two reads find the missing piece.
        service.on(Admin.tierVerify) { request, _ in
            var response = Admin.TierVerifyResponse()
            let from = request.fromOffset?.rawValue ?? -1
            response.pieceCount = from < 0 ? 0 : 1
            response.nextOffset = from < 1 ? Offset(from + 1) : nil
            if from != 0 {
                response.flaws = [.with { ($0.kind, $0.object, $0.detail) = (.missing, "p", "is missing") }]
            }
            return response
        }
        service.on(Admin.topicRestore) { [self] request, _ in
            mutex.withLock { $0.restores.append(request) }
            return .with { ($0.source.name, $0.topic.name, $0.warnings) = (request.name, request.newName, ["Beware."]) }
        }
    }
}

@Suite("commands of the tier")
struct TierCommandTests {
    @Test("a flush asks again only for what is missing, and does not chase new records")
    func flush() async throws {
        try await ScriptedNode.with { node in
            let first = [row(0, end: 5, stable: 5), row(1, end: 2, stable: 9, away)]
            node.change { $0.flushes = [first, [row(1, end: 9, stable: 20, away)]] }
            let run = await tool(["tier", "flush", "orders", "--cluster", node.address])
            #expect(run.status == .success && run.output == "flushed topic orders: the store has 14 offsets in 140 B\n")
            #expect(node.read(\.flushed) == [[], [PartitionIndex(1)]])

            node.change { $0.flushes = [first] }
            let late = await tool(["tier", "flush", "orders", "--timeout", "1ms", "--cluster", node.address])
            #expect(late.status == .failure && late.errors.contains("orders-1 is not flushed: the store is away"))

            let overtaken = RPCError(.refused, "it was overtaken", isRetryable: false)
            node.change { $0.flushes = [[row(0, end: 5, stable: 5, overtaken)]] }
            let stopped = await tool(["tier", "flush", "orders", "--cluster", node.address])
            #expect(stopped.status != .success && stopped.errors.contains("orders-0 is not flushed: it was overtaken"))
        }
    }

    @Test("status and verify fail when something is wrong, and name it once")
    func faults() async throws {
        try await ScriptedNode.with { node in
            let status = await tool(["tier", "status", "--cluster", node.address])
            #expect(status.status == .failure && status.output.contains("the store is away"))
            let verify = await tool(["tier", "verify", "--cluster", node.address])
            #expect(verify.status == .failure)
            #expect(verify.output.hasPrefix("topic orders: 2 pieces, 0 B, 1 object lost\n  p is missing\n\n"))
            #expect(verify.output.contains("not checked: leaders: orders-0: the store is away"))
        }
    }

    @Test("status calls no partition ok while its broker waits for the store's lease")
    func waiting() async throws {
        try await ScriptedNode.with { node in
            let status = await tool(["tier", "status", "claimed", "--cluster", node.address])
            #expect(status.output.hasSuffix("waiting for the lease\n"))
        }
    }

    @Test("a restore changes nothing without consent, and shows its warnings first")
    func restore() async throws {
        try await ScriptedNode.with { node in
            let command = ["topic", "restore", "orders", "--as", "old", "--cluster", node.address]
            let unasked = await tool(command)
            #expect(unasked.status == .usage && unasked.errors.contains("Beware."))
            #expect(await tool(command + ["--dry-run", "--yes"]).output.hasPrefix("would restore topic orders as old"))
            #expect(await tool(command + ["--id", "-x", "--yes"]).status == .usage)
            #expect(await tool(command + ["--yes", "-o", "json"]).json?["restored"] as? Bool == true)
            #expect(node.read { $0.restores.map(\.validateOnly) } == [true, true, false])
        }
    }
}
