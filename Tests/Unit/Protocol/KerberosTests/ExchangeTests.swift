// SPDX-License-Identifier: Apache-2.0

import ClusterSecurity
import Kerberos
import Testing

/// Stands in for a session key. Tests/System/identities has the real library.
private struct Signature: MessageProtection {
    func wrap(_ message: [UInt8]) -> [UInt8] { [0xee] + message }

    func unwrap(_ token: [UInt8]) throws(KerberosFault) -> [UInt8] {
        guard token.first == 0xee else { throw KerberosFault(.invalidTicket, "not signed") }
        return Array(token.dropFirst())
    }
}

struct ExchangeTests {
    private let offer: [UInt8] = [0xee, 1, 0, 0, 0]

    private func ticket(reply: [UInt8] = []) throws -> AcceptedTicket {
        try AcceptedTicket(
            principal: "ann@A", user: "ann", lifetimeMilliseconds: 1, reply: reply, protection: Signature())
    }

    @Test("librdkafka gets the server's proof, and the offer only after an empty message")
    func mutual() throws {
        var ticket = try ticket(reply: [7])
        #expect(ticket.challenge == [7])
        var hasty = ticket
        #expect(throws: KerberosFault.self) { try hasty.receive(offer) }
        try ticket.receive([])
        #expect(ticket.challenge == offer)
        try ticket.receive(SecurityLayer.choose(from: offer, by: Signature()))
        #expect(ticket.challenge == nil)
    }

    @Test("Java gets the offer at once, and a name in the answer changes nothing")
    func java() throws {
        var ticket = try ticket()
        #expect(ticket.challenge == offer)
        try ticket.receive([0xee, 1, 1, 0, 0] + "kafka@host".utf8)
        #expect(ticket.challenge == nil && ticket.principal == "ann@A" && ticket.user == "ann")
    }

    @Test(
        "an answer without the key or with a security layer is refused, and has no second try",
        arguments: [
            ([1, 0, 0, 0], .invalidTicket), ([], .invalidTicket), ([0xee, 1], .malformed),
            ([0xee, 4, 0, 0, 0], .malformed),
        ] as [([UInt8], SaslRefusal)])
    func refusals(answer: [UInt8], cause: SaslRefusal) throws {
        var ticket = try ticket()
        let fault = #expect(throws: KerberosFault.self) { try ticket.receive(answer) }
        #expect(fault?.refusal == cause)
        #expect(throws: KerberosFault.self) { try ticket.receive(offer) }
        #expect(ticket.challenge != nil)
    }

    @Test("a client refuses a server that demands a security layer")
    func layer() {
        #expect(throws: KerberosFault.self) { try SecurityLayer.choose(from: [0xee, 6, 0, 0, 9], by: Signature()) }
    }
}
