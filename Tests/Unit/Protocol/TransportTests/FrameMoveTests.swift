// SPDX-License-Identifier: Apache-2.0

import Primitives
import TestServer
import Testing
import Transport

/// Echoes frames, and moves to the other of two loops after each read that has completed one.
private final class Wanderer: EchoHandler {
    private var hasReceived = false

    override func opened(_ connection: FrameConnection) {
        super.opened(connection)
        if let handover = connection.handover as? Int { #expect(handover == 1 - connection.loop.index) }
    }

    override func received(_ frame: SharedBytes) {
        super.received(frame)
        if !exchange(&hasReceived, with: true) { move(afterMilliseconds: 0) }
    }

    private func move(afterMilliseconds milliseconds: Int64) {
        connection.loop.schedule(afterMilliseconds: milliseconds) { [self] in
            let index = connection.loop.index
            // A connection stays while its output is waiting.
            if connection.isOpen, !connection.move(toLoop: 1 - index, handover: { index }) {
                move(afterMilliseconds: 1)
            }
        }
    }
}

@Suite("a connection that moves to another loop", .timeLimit(.minutes(5)))
struct FrameMoveTests {
    private static let frames = [8, 600, 300_000, 20, 20, 70_000, 1_200_000, 16_384, 9].enumerated().map {
        pattern($1, seed: $0)
    }

    private func withWanderer(
        isEncrypted: Bool = false, limits: ConnectionLimits = ConnectionLimits(),
        _ body: (FrameListener, ShardLoopGroup, Journal) async throws -> Void
    ) async throws {
        let settings = TLSSettings(
            certificatePath: TestCertificates.path("server.pem"), trustPath: TestCertificates.path("ca.pem"))
        try await withListener(
            loopCount: 2, limits: limits, tls: isEncrypted ? try TLSContext(settings) : nil,
            handler: { Wanderer($0, $1) }, body)
    }

    @Test("takes along a frame that has begun, wherever it is cut", arguments: [false, true])
    func begunFrame(isEncrypted: Bool) async throws {
        try await withWanderer(isEncrypted: isEncrypted) { listener, _, journal in
            let tls = isEncrypted ? try await RecordClient(port: listener.address.port) : nil
            let socket = try tls?.socket ?? TestClient(port: listener.address.port)
            func encoded(_ bytes: [UInt8]) -> [UInt8] { tls?.records(bytes) ?? bytes }
            func echo() async -> [UInt8] {
                if let tls { await tls.receiveFrame() } else { await socket.receiveFrame() }
            }
            let (first, second) = (pattern(8), pattern(40_000, seed: 1))
            var moveCount = 0
            for cut in [1, 4, 5, 200, 20_000, 40_000] {
                let (whole, begun) = (
                    encoded(TestClient.prefix(8) + first), encoded(TestClient.prefix(40_000) + second)
                )
                for (bytes, frame) in [(whole + begun[..<cut], first), (Array(begun[cut...]), second)] {
                    await socket.send(bytes)
                    #expect(await echo() == frame)
                    moveCount += 1
                    #expect(await journal.wait { $0.opened.count == 1 + moveCount })
                }
            }
            let seen = journal.now
            #expect(Set(seen.opened).count == 1 && seen.loopIndexes[0] != seen.loopIndexes[1])
            #expect(seen.closed == Array(repeating: .closedHere, count: moveCount))
        }
    }

    @Test("loses no byte of a stream in either direction", arguments: [false, true])
    func stream(isEncrypted: Bool) async throws {
        try await withWanderer(isEncrypted: isEncrypted) { listener, _, journal in
            let tls = isEncrypted ? try await RecordClient(port: listener.address.port) : nil
            let socket = try tls?.socket ?? TestClient(port: listener.address.port)
            let plain = Self.frames.flatMap { TestClient.prefix($0.count) + $0 }
            let bytes = tls?.records(plain) ?? plain
            async let sent: Void = socket.send(bytes)
            for frame in Self.frames {
                let echo = if let tls { await tls.receiveFrame() } else { await socket.receiveFrame() }
                #expect(echo == frame)
            }
            await sent
            #expect(await journal.wait { $0.opened.count > 1 })
        }
    }

    @Test("counts once against the limits, and leaves nothing behind")
    func limits() async throws {
        var limits = ConnectionLimits()
        limits.connectionCountPerAddressMax = 1
        try await withWanderer(limits: limits) { listener, group, journal in
            let client = try TestClient(port: listener.address.port)
            await client.send(TestClient.prefix(8) + pattern(8) + TestClient.prefix(100) + pattern(50))
            #expect(await journal.wait { $0.opened.count == 2 })
            #expect(listener.connectionCount == 1)
            #expect(try await TestClient(port: listener.address.port).isEnded())
            await listener.drain(withinMilliseconds: 60_000)
            #expect(await client.isEnded() && journal.now.drainCount == 1)
            var moveCount: UInt64 = 0
            for loop in group.loops {
                let counters = await withCheckedContinuation { done in
                    loop.execute { done.resume(returning: loop.counters) }
                }
                #expect(counters.openCount == 0 && counters.heldByteCount == 0)
                moveCount += counters.movedCount
            }
            #expect(moveCount == 1)
        }
    }
}
