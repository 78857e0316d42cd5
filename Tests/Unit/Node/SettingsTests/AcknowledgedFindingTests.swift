// SPDX-License-Identifier: Apache-2.0

import Primitives
import Settings
import Testing

@Suite("acknowledged findings as a setting")
struct AcknowledgedFindingTests {
    private let entry = AcknowledgedFinding(
        check: "zones", subject: "zone a|b", severity: .error, until: Timestamp(40_000_000_000), reason: "50%2C, known "
    )

    @Test("version 1 keeps separators in a subject and a reason")
    func format() {
        let stored = "v1|zones|zone a%7Cb|error|40000000000|50%252C%2C known"
        #expect(entry.text == stored)
        #expect(AcknowledgedFinding.list("\(stored),v2|zones|a|error|1|later") == [entry])
    }

    @Test("it is in force during the year before its end")
    func time() {
        let times: [Int64] = [0, 39_000_000_000, 40_000_000_001]
        #expect(times.map { entry.isInForce(at: Timestamp($0)) } == [false, true, false])
    }

    @Test("the setting refuses an entry without a reason, a long one, and too many")
    func bounds() throws {
        let definition = try #require(SettingsTable.broker[AcknowledgedFinding.settingName])
        let full = Array(repeating: entry.text, count: AcknowledgedFinding.countMax).joined(separator: ",")
        #expect(try definition.checked(full) == full)
        for value in ["v1|zones|a|error|1|", entry.text + String(repeating: "x", count: 600), "\(full),\(entry.text)"] {
            #expect(throws: SettingError.self) { try definition.checked(value) }
        }
    }
}
