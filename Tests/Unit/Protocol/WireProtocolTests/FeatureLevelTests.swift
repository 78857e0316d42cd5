// SPDX-License-Identifier: Apache-2.0

import AdminProtocol
import Primitives
import Testing
import WireProtocol

@Suite("Calls to a peer of an older release")
struct FeatureLevelTests {
    /// Each of its fields holds a message with newer fields.
    private struct Wrapper: Message {
        var old: [NewerSample] = []
        var hint: NewerSample?

        mutating func fields<Visitor: FieldVisitor>(_ visitor: inout Visitor) throws(DecodeError) {
            try visitor.field(1, "old", &old)
            try visitor.field(2, "hint", &hint, since: Since(2, isIgnorable: true))
        }
    }

    private static let newer = NewerSample.with { $0.flag = true }

    @Test("a method that the peer lacks is refused before it is sent, and the connection goes on")
    func newerMethod() throws {
        var pair = Pair.withOlderServer()
        let error = #expect(throws: RPCError.self) {
            try pair.client.open(Pair.newer.descriptor, .text(""), at: pair.now)
        }
        #expect(error?.code == .notSupported)
        #expect(error?.message == "broker 1 runs an older release, which does not know the method Newer")
        #expect(pair.client.takeOutput().isEmpty)
        _ = try pair.client.open(Pair.unary.descriptor, .text(""), at: pair.now)
        pair.exchange()
        #expect(pair.client.isOpen && pair.serverEvents.map(\.code) == [nil])
    }

    @Test(
        "a request or an item is refused if the peer would drop a part of it",
        arguments: [
            Payload(newer), Payload(NewerSample.with { $0.tags = ["a"] }),
            Payload(NewerSample.with { $0.color = .violet }), Payload(Wrapper.with { $0.old = [newer] }),
            Payload(Wrapper.with { ($0.old, $0.hint) = ([newer], newer) }),
            Payload(Admin.AccessAlterRequest.with { $0.added = [.with { $0.expiresAt = Timestamp(0) }] }),
        ])
    func newerField(payload: Payload) throws {
        var pair = Pair.withOlderServer()
        let error = #expect(throws: RPCError.self) {
            try pair.client.open(Pair.unary.descriptor, payload, at: pair.now)
        }
        #expect(error?.code == .notSupported)
        #expect(error?.message == "broker 1 runs an older release, which would ignore a part of this Unary request")
        #expect(pair.client.takeOutput().isEmpty)
        let upload = try pair.client.open(Pair.upload.descriptor, .text(""), at: pair.now)
        let refusal = #expect(throws: RPCError.self) { try pair.client.send(payload, on: upload) }
        #expect(refusal?.code == .notSupported)

        pair = Pair.open()
        _ = try pair.client.open(Pair.newer.descriptor, payload, at: pair.now)
        #expect(!pair.client.takeOutput().isEmpty)
    }

    @Test(
        "a request is sent if its newer fields are unset or ignorable",
        arguments: [
            Payload(NewerSample.with { ($0.name, $0.color) = ("a", .red) }), Payload(Wrapper.with { $0.hint = newer }),
            Payload(Admin.TopicDeleteRequest.with { $0.skipsUpload = true }),
        ])
    func harmless(payload: Payload) throws {
        var pair = Pair.withOlderServer()
        let id = try pair.client.open(Pair.unary.descriptor, payload, at: pair.now)
        pair.exchange()
        #expect(pair.serverEvents == [.requestReceived(id, Pair.unary.id, payload, deadline: .distantFuture)])
    }

    @Test("an older client gets answers with newer fields")
    func olderClient() throws {
        var pair = Pair(clientHello: Hello.client().atFirstLevel)
        pair.exchange()
        let id = try pair.client.open(Pair.download.descriptor, .text(""), at: pair.now)
        pair.exchange()
        let isSent = try pair.server.send(Payload(Self.newer), on: id)
        #expect(isSent)
        pair.server.respond(Payload(Self.newer), on: id)
        pair.exchange()
        #expect(pair.clientEvents.last == .responseReceived(id, Payload(Self.newer)))
    }
}
