// SPDX-License-Identifier: Apache-2.0

import Text

/// A report whose document has null in the fields that its source could not fill, at any depth.
struct PartialReport<Whole: Report>: Report {
    let report: Whole
    let unknownFields: Set<String>

    var document: JSONValue { unknownFields.isEmpty ? report.document : blanked(report.document) }

    func lines(on terminal: Terminal) -> [String] { report.lines(on: terminal) }

    private func blanked(_ value: JSONValue) -> JSONValue {
        switch value {
        case .array(let elements): .array(elements.map(blanked))
        case .object(let members):
            .object(members.map { JSONMember($0.name, unknownFields.contains($0.name) ? .null : blanked($0.value)) })
        default: value
        }
    }
}
