// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import Tenancy
internal import Text
internal import TextFiles

/// The part of a form that takes a list of people.
enum SubjectFields {
    /// - Parameter spelling: Completes "exactly as".
    static func fields(_ values: FormValues, as spelling: String) -> [FormField] {
        var keys = FormField.long(
            "subjects", "Data subjects", values,
            help: "One on each line, exactly as \(spelling); up to 10,000. Paste them, or choose a file. The portal "
                + "does not keep them.")
        (keys.isCode, keys.rowCount) = (true, 6)
        return [
            keys,
            .name(
                "column", "Column", values, help: "For a table: the title or number of the keys’ column.",
                isOptional: true),
            .checkbox(
                "isVerbatim", "Take each line as it is", isOn: false,
                help: "For keys with commas, blanks or quotation marks."),
            .checkbox(
                "isChecked", "I have checked the list", isOn: false,
                help: "Needed only if the portal has a remark about it."),
        ]
    }

    static func read(_ values: FormValues) throws(TenancyRefusal) -> [String] {
        let options = SubjectList.Options(
            isVerbatim: values.filled("isVerbatim") != nil, column: values.filled("column"))
        let list: SubjectList
        do { list = try SubjectList(values.exactly("subjects") ?? "", options) } catch {
            let wayOut = error.wayOut.map { $0 == .column ? ", or name the column" : ", or take each line as it is" }
            throw .invalid(field: "subjects", "\(error)\(wayOut ?? "")", validValue: "")
        }
        guard list.notes.isEmpty || values.filled("isChecked") != nil else {
            let remarks = list.notes.joined(separator: "; ")
            throw .invalid(
                field: "subjects", "\(remarks). If that is right, tick “I have checked the list”", validValue: "")
        }
        return list.subjects
    }

    /// Nil if everybody was found, or if that is not known.
    static func warning(notFound positions: [Int]?, of count: Int) -> Callout? {
        guard let positions, !positions.isEmpty else { return nil }
        let who =
            positions.count == count
            ? "No record of these people was found."
            : "Records were found for \(count - positions.count) of \(count) people, and none for number"
                + "\(positions.count == 1 ? "" : "s") \(SubjectSet(positions.map { $0 - 1 }).positionsText(runCountMax: 50)) "
                + "of the list."
        return Callout("\(who) Check how the keys are written.", .warning)
    }
}
