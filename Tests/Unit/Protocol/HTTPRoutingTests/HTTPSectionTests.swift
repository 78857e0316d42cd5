// SPDX-License-Identifier: Apache-2.0

import HTTPRouting
import Testing
import Transport

@Suite("A section of an HTTP listener", .timeLimit(.minutes(5)))
struct HTTPSectionTests {
    struct Uploads: HTTPSection {
        let prefixes = ["/up/"]
        let bodyByteCountMax = 100_000
        let bodies = MemoryBudget(byteCountMax: 60_000)

        func respond(to request: HTTPRequest) async -> HTTPAnswer { HTTPAnswer(HTTPResponse(status: 201, text: "")) }
        func refuse(status: Int, reason: String, target: String) -> HTTPResponse {
            HTTPResponse(status: status, text: reason)
        }
    }

    @Test("a full budget refuses only the section's large bodies, until its share is released")
    func budget() async throws {
        let section = Uploads()
        let listener = try await HTTPListener.bind(host: "127.0.0.1", port: 0, limits: .patient, section: section) {
            _ in
            HTTPResponse(status: 200, text: "")
        }
        func status(_ target: String, _ byteCount: Int) async -> Int? {
            let client = BlockingClient(listener)
            let head = "POST \(target) HTTP/1.1\r\nContent-Length: \(byteCount)\r\nConnection: close\r\n\r\n"
            await client.send(head + String(repeating: "x", count: byteCount))
            return Int(await client.receive().dropFirst(9).prefix(3))
        }
        var share: MemoryBudget.Share? = MemoryBudget.Share(of: section.bodies)
        #expect(share?.grow(to: MemoryBudget.freeByteCount + 60_000) == true)
        #expect(await status("/up/a", 40_000) == 503)
        #expect(await status("http://host/up/a", 40_000) == 503)
        #expect(await status("/up/a", 1_000) == 201)
        #expect(await status("/other", 40_000) == 200)
        share = nil
        #expect(await status("/up/a", 90_000) == 201)
        #expect(await status("/up/a", 100_001) == 413)
        await listener.shutDown()
    }

    struct Feed: HTTPSection {
        let prefixes = ["/feed"]
        let bodyByteCountMax = 0
        let bodies = MemoryBudget(byteCountMax: 0)
        let ended: AsyncStream<Void>.Continuation

        func respond(to request: HTTPRequest) async -> HTTPAnswer {
            HTTPAnswer(HTTPResponse(status: 200, text: "")) { write in
                defer { ended.finish() }
                try await write(Array("first".utf8))
                try await Task.sleep(for: .seconds(3_600))
            }
        }

        func refuse(status: Int, reason: String, target: String) -> HTTPResponse {
            HTTPResponse(status: status, text: reason)
        }
    }

    @Test("an endless body is cancelled when its client leaves, although it writes nothing")
    func endless() async throws {
        let (end, ended) = AsyncStream.makeStream(of: Void.self)
        let listener = try await HTTPListener.bind(
            host: "127.0.0.1", port: 0, limits: .patient, section: Feed(ended: ended)
        ) { _ in HTTPResponse(status: 404, text: "") }
        let client = BlockingClient(listener)
        await client.send("GET /feed HTTP/1.1\r\nHost: x\r\n\r\n")
        #expect(await client.receive(through: "first\r\n").contains("transfer-encoding: chunked"))
        client.endOutput()
        for await _ in end {}
        #expect(await client.receive() == "")
        await listener.shutDown()
    }
}
