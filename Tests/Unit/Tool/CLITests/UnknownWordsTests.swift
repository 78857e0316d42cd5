// SPDX-License-Identifier: Apache-2.0

import CommandLineTool
import Foundation
import PortalAPI
import Tenancy
import Testing

@Suite("answers of a newer portal", .timeLimit(.minutes(5)))
struct UnknownWordsTests {
    private func topic(state: String, role: String, operation: String) -> Data {
        Data(
            """
            {"name": "pay.a", "tenant": "pay", "owner": "pay", "contact": "", "description": "", "maskedFields": [],
             "classification": "open", "environment": "test", "state": "\(state)", "role": "\(role)",
             "access": [{"application": "shop.one", "operation": "\(operation)", "request": "1"},
                        {"application": "shop.two", "operation": "read", "request": "2"}]}
            """.utf8)
    }

    @Test("an unknown word empties an optional member, and takes its item out of a list")
    func skipped() throws {
        let (words, json) = (UnknownWords(), topic(state: "ready", role: "auditor", operation: "replay"))
        let details = try words.decode(TopicDetails.self, from: json)
        #expect(details.role == nil)
        #expect(details.access.map(\.application) == ["shop.two"])
        #expect(words.all.map(\.description) == ["'replay' for 'operation'", "'auditor' for 'role'"])
        #expect(throws: DecodingError.self) { try JSONDecoder().decode(TopicDetails.self, from: json) }
    }

    @Test("a word that the answer cannot do without is named")
    func needed() {
        let json = topic(state: "paused", role: "admin", operation: "read")
        let word = #expect(throws: UnknownWords.Word.self) { try UnknownWords().decode(TopicDetails.self, from: json) }
        #expect(word?.description == "'paused' for 'state'")
    }

    @Test("the tool shows what it understands, and says what it has left out")
    func told() async throws {
        try await ScriptedPortal.with { portal in
            let run = await portal.myelin(["tenant", "members", "newer"])
            #expect(run.status == .success, "\(run.errors)")
            #expect(run.output.contains("bob@example.com"))
            #expect(run.errors.contains("left out for which the portal says 'auditor' for 'role'"))
        }
    }
}
