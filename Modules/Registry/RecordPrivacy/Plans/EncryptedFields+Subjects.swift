// SPDX-License-Identifier: Apache-2.0

internal import SchemaRegistry
internal import Text

extension EncryptedFields {
    /// The fields of frameworks, below which a subject's path may begin.
    private static let envelopeNames = Set(ChangeEvent.rowFields + [EventBinding.dataName, "payload"])

    /// Whether a subject's path can lead to ciphertext. The empty path of a key always can.
    func mayHold(subjectAt path: String, _ history: FieldHistory) -> Bool {
        guard let paths, !path.isEmpty else { return true }
        let text = path.filter { !$0.isWhitespace }
        let names = text.split(whereSeparator: "./[]".contains).flatMap { FieldPath.steps(ofMember: String($0)) }
        let otherNames = history.otherNames(of: Set(paths.joined()))
        return paths.contains { field in
            let steps = field.map { ([$0] + otherNames[$0, default: []]).flatMap(FieldPath.steps(ofMember:)) }
            let envelopeCount = field.dropLast().prefix(while: Self.envelopeNames.contains).count
            return (0...envelopeCount).contains {
                Self.ends(FieldPath(path: text), along: steps.dropFirst($0))
                    || Self.passes(names, through: steps.dropFirst($0))
            }
        }
    }

    /// Whether the path ends at the field, or at a record around it.
    private static func ends(_ path: FieldPath, along steps: ArraySlice<[String]>) -> Bool {
        var rest = path
        for names in steps where !rest.isComplete {
            guard case let next = rest.passing(names), next != rest else { return false }
            rest = next
        }
        return rest.isComplete
    }

    /// Whether the path has the field's names among others, such as the keys of maps or the field of an outbox.
    private static func passes(_ path: [String], through steps: ArraySlice<[String]>) -> Bool {
        var rest = steps
        for name in path where rest.first?.contains(name) == true { rest.removeFirst() }
        return rest.isEmpty
    }
}
