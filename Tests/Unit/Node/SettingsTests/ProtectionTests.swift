// SPDX-License-Identifier: Apache-2.0

import Settings
import Testing

@Suite("the protection of a topic")
struct ProtectionTests {
    private static let all: [Protection] = ["", "open", "personal"].flatMap { rank in
        ["", "a", "b, a"].flatMap { masks in
            ["", "key", "field:user.id"].flatMap { subject in
                ["", "eu-*", "eu-west,us-*", "ch"].map { residency in
                    Protection(settings: [
                        "myelin.classification": rank, "myelin.masked.fields": masks, "myelin.erasure.subject": subject,
                        "myelin.residency": residency,
                    ])
                }
            }
        }
    }

    @Test("a join is at least both, changes nothing that suffices, and survives as settings")
    func joins() {
        for one in Self.all {
            for other in Self.all {
                let joined = one.joined(with: other)
                let isRight =
                    joined.isAtLeast(one) && joined.isAtLeast(other) && (joined == one) == one.isAtLeast(other)
                #expect(isRight && Protection(settings: joined.settings) == joined, "\(one) and \(other)")
            }
        }
    }

    @Test("residencies join in the regions that both allow")
    func residencies() {
        let (one, other) = (["myelin.residency": "eu-*,ch"], ["myelin.residency": "eu-west,us-*,ch"])
        #expect(
            Protection(settings: one).joined(with: Protection(settings: other)).settings == [
                "myelin.residency": "ch,eu-west"
            ])
    }

    @Test("a weakening names what is lost")
    func weakenings() {
        let strong = Protection(classification: .personal, maskedFields: ["card", "phone"], subject: .key)
        let weak = Protection(classification: .internal, maskedFields: ["phone", "name"], subject: .header("who"))
        #expect(weak.weakenings(from: strong).sentence == "the classification 'personal' and the mask on card")
    }

    @Test("dead letters for which the setting has no room become an edge from every topic")
    func overflow() {
        let many = (0..<2_000).map { CopyOrigin(.deadLetters, of: "topic-\($0)") } + [CopyOrigin(.derived, of: "t")]
        let text = CopyOrigin.text(of: many)
        #expect(text.utf8.count <= CopyOrigin.settingByteCountMax)
        #expect(text.hasPrefix("dead-letters:topic-0,") && text.hasSuffix(",derived:t,dead-letters:*"))
        #expect(CopyOrigin.text(of: CopyOrigin.list(text) + [CopyOrigin(.deadLetters, of: "topic-1999")]) == text)
        #expect(["derived:*", "copy:t", "derived:", "derived:a b", "t"].compactMap(CopyOrigin.init).isEmpty)
    }
}
