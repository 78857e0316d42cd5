// SPDX-License-Identifier: Apache-2.0

import Primitives
import TestServer
import Testing
import Transport

@Suite("memory for large frames")
struct FrameMemoryTests {
    /// Hardly any memory, and a frame asks for it once more than a thousand bytes of it are here.
    private var limits: ConnectionLimits {
        var limits = ConnectionLimits()
        limits.smallFrameByteCount = 1_000
        limits.heldByteCountMax = 1_000
        return limits
    }

    /// What `begin` makes the loop hold.
    private let begunByteCount = 1_001

    /// Sends as much of a frame as makes it ask for memory.
    private func begin(_ frame: [UInt8], on client: TestClient) async {
        await client.send(TestClient.prefix(frame.count) + frame[..<(begunByteCount - 4)])
    }

    private func end(_ frame: [UInt8], on client: TestClient) async {
        await client.send(Array(frame[(begunByteCount - 4)...]))
    }

    /// Whether the loop comes to hold exactly `byteCount` bytes.
    private func holds(_ byteCount: Int, _ group: ShardLoopGroup) async -> Bool {
        let loop = group.loops[0]
        return await eventually {
            let held: Int = await withCheckedContinuation { done in
                loop.execute { done.resume(returning: loop.counters.heldByteCount) }
            }
            return held == byteCount
        }
    }

    @Test("a frame larger than all the memory there is arrives, and so does the next")
    func largerThanAll() async throws {
        try await withListener(limits: limits) { listener, group, journal in
            let client = try TestClient(port: listener.address.port)
            for seed in 0..<2 {
                await client.sendFrame(pattern(1_500_000, seed: seed))
                #expect(await client.receiveFrame() == pattern(1_500_000, seed: seed))
            }
            #expect(await holds(0, group))
            #expect(journal.now.closed.isEmpty)
        }
    }

    @Test("others go on while a frame larger than all the memory is on its way")
    func othersGoOn() async throws {
        var limits = self.limits
        limits.heldByteCountMax = 10_000
        try await withListener(limits: limits) { listener, group, _ in
            let large = try TestClient(port: listener.address.port)
            let frame = pattern(200_000)
            await large.send(TestClient.prefix(200_000) + frame[..<100_000])
            #expect(await holds(100_004, group))
            let other = try TestClient(port: listener.address.port)
            for seed in 1..<4 {
                await begin(pattern(8_000, seed: seed), on: other)
                #expect(await holds(100_004 + begunByteCount, group))
                await end(pattern(8_000, seed: seed), on: other)
                #expect(await other.receiveFrame() == pattern(8_000, seed: seed))
            }
            await large.send(Array(frame[100_000...]))
            #expect(await large.receiveFrame() == frame)
        }
    }

    @Test("a sender whose frames fill the memory does not hold up another sender")
    func shares() async throws {
        var limits = self.limits
        limits.heldByteCountMax = 20_000
        // No frame is cut to make room.
        limits.frameGraceMilliseconds = 600_000
        limits.frameMilliseconds = 600_000
        let naming: HandlerMaker = { connection, journal in
            ScriptedHandler(connection, journal) { connection, frame in
                if frame.count < 10 { connection.attribute(to: "sender \(frame.count)") }
                connection.write(TestClient.prefix(frame.count))
                connection.write(frame)
            }
        }
        try await withListener(limits: limits, handler: naming) { listener, group, journal in
            let clients = try (0..<31).map { _ in try TestClient(port: listener.address.port) }
            for (place, client) in clients.enumerated() {
                await client.sendFrame(pattern(place == 0 ? 8 : 9))
                #expect(await client.receiveFrame() == pattern(place == 0 ? 8 : 9))
            }
            for slow in clients.dropFirst() { await begin(pattern(20_000), on: slow) }
            #expect(await holds(30 * begunByteCount, group))
            await begin(pattern(3_000), on: clients[0])
            #expect(await holds(31 * begunByteCount, group))
            await end(pattern(3_000), on: clients[0])
            #expect(await clients[0].receiveFrame() == pattern(3_000))
            #expect(journal.now.closed.isEmpty)
        }
    }

    @Test("frames that need more memory than there is come one at a time, each when the one before is answered")
    func turns() async throws {
        let working: HandlerMaker = { connection, journal in
            ScriptedHandler(connection, journal) { connection, frame in
                journal.add { $0.frames.append(frame.array) }
                connection.hold(frame.count)
                connection.loop.schedule(afterMilliseconds: 100) {
                    journal.add { $0.frameCountPerAnswer.append($0.frames.count) }
                    connection.hold(-frame.count)
                    connection.write(TestClient.prefix(frame.count))
                    connection.write(frame)
                }
            }
        }
        try await withListener(limits: limits, handler: working) { listener, group, journal in
            let clients = try (0..<4).map { _ in try TestClient(port: listener.address.port) }
            // Small enough for the sockets to take it while nobody reads.
            let frame = pattern(20_000)
            for client in clients { await begin(frame, on: client) }
            #expect(await holds(4 * begunByteCount, group))
            for client in clients { await end(frame, on: client) }
            for client in clients { #expect(await client.receiveFrame() == frame) }
            #expect(journal.now.frameCountPerAnswer == [1, 2, 3, 4])
            #expect(await holds(0, group))
        }
    }

    @Test("a frame that does not come keeps its place until another waits for it, and is then cut")
    func stalled() async throws {
        var limits = self.limits
        limits.frameGraceMilliseconds = 1_000
        // The rate that every frame must have is not what this is about.
        limits.frameRateMin = 0
        try await withListener(limits: limits) { listener, group, journal in
            let stalled = try TestClient(port: listener.address.port)
            await begin(pattern(20_000), on: stalled)
            #expect(await holds(begunByteCount, group))
            try await Task.sleep(for: .milliseconds(1_500))
            #expect(journal.now.closed.isEmpty)
            let other = try TestClient(port: listener.address.port)
            await begin(pattern(20_000), on: other)
            #expect(await journal.wait { $0.closed == [.tooSlow] })
            #expect(await stalled.isEnded())
            await end(pattern(20_000), on: other)
            #expect(await other.receiveFrame() == pattern(20_000))
        }
    }

    @Test("a paused connection that waits for memory leaves its turn to others")
    func paused() async throws {
        let pausing: HandlerMaker = { connection, journal in
            ScriptedHandler(connection, journal) { connection, frame in
                if frame.count == 9 { connection.pauseReading() }
                connection.write(TestClient.prefix(frame.count))
                connection.write(frame)
            }
        }
        try await withListener(limits: limits, handler: pausing) { listener, group, _ in
            let paused = try TestClient(port: listener.address.port)
            // The first read of a connection is a short one, and the pause has to come with the frame's beginning.
            await paused.sendFrame(pattern(8))
            #expect(await paused.receiveFrame() == pattern(8))
            let beginning = TestClient.prefix(20_000) + pattern(begunByteCount - 4)
            await paused.send(TestClient.prefix(9) + pattern(9) + beginning)
            #expect(await holds(begunByteCount, group))
            let other = try TestClient(port: listener.address.port)
            await begin(pattern(20_000), on: other)
            #expect(await holds(2 * begunByteCount, group))
            await end(pattern(20_000), on: other)
            #expect(await other.receiveFrame() == pattern(20_000))
        }
    }
}
