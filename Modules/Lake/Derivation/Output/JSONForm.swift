// SPDX-License-Identifier: Apache-2.0

internal import DuckDBProcess
internal import Iceberg
internal import LakeRows
internal import Text

/// How a value of a query's result is written in JSON.
indirect enum JSONForm: Sendable {
    struct Member: Sendable {
        let name: String
        /// `"name":`
        let label: [UInt8]
        let form: JSONForm

        init(_ name: String, _ form: JSONForm) {
            self.name = name
            label = Array("\(JSONValue.string(name).text):".utf8)
            self.form = form
        }
    }

    case boolean, integer, float, double, decimal, string, date, time
    case timestamp(isLocal: Bool)
    /// A string that holds JSON, which takes its place.
    case document
    /// A copy of a column of text of the input. In plain JSON, that may stand for a number or a boolean of the record.
    case inputText
    /// Other text of a mixed column, in plain JSON. Its numbers and booleans are written as such, because the output's
    /// table would compare them as text if they were strings.
    case mixedText(ValueKinds)
    /// Text of a mixed column that is the key too. Only a number in which a broker recognizes the key's text is written
    /// as such, and in a copy of the input's field only if the record has it so.
    case keyText(isOfInput: Bool)
    case array(JSONForm)
    case map(JSONForm)
    case object([Member])

    /// The members of an output record. A field that the query copies gets back the name that it has in the records.
    static func members(of query: ResidentQuery.Definition, hasSchema: Bool) -> [Member] {
        let sources = query.analysis.columns.map { column -> IcebergField? in
            guard let source = column.copyOf, source.jsonPath.isEmpty else { return nil }
            return IcebergSchema(fields: query.columns(of: source.table)).allFields.first { $0.id == source.id }
        }
        return zip(query.fields.indices, names(of: query.fields, copying: sources)).map { index, name in
            let field = query.fields[index]
            let isKey = field.name == query.key?.name
            // The row of a group has no input record.
            let isOfInput =
                query.analysis.aggregate == nil && query.analysis.columns[index].copyOf?.table == query.analysis.stream
            let isField = sources[index].map { OwnColumn($0) == nil } == true
            let form = JSONForm(field.type, copying: sources[index], isInputField: isOfInput && isField && !isKey)
            // A broker hides a key that repeats a masked value, so the field has to have the key's text.
            if case .document = form, isKey { return Member(name, .string) }
            guard !hasSchema else { return Member(name, form) }
            let marked = form.marked(query.analysis.columns[index].textMarks, field.type)
            guard isKey, case .mixedText(let kinds) = marked else { return Member(name, marked) }
            return Member(name, kinds.contains(.numbers) ? .keyText(isOfInput: isOfInput && isField) : .string)
        }
    }

    /// - Parameter marks: See `DerivedColumn.textMarks`.
    private func marked(_ marks: [[String]: ColumnMark], _ type: OutputType, at path: [String] = []) -> JSONForm {
        switch (self, type) {
        case (.string, _): marks[path]?.kinds.map(JSONForm.mixedText) ?? self
        case (.array(let form), .list(let element)): .array(form.marked(marks, element, at: path))
        case (.map(let form), .map(let element)): .map(form.marked(marks, element, at: path))
        case (.object(let members), .record(let fields)):
            .object(
                zip(members, fields).map {
                    Member($0.name, $0.form.marked(marks, $1.type, at: path + [$1.name.lowercased()]))
                })
        default: self
        }
    }

    /// - Parameter isText: Whether the strings are documents, because the list or map around them is marked so.
    private init(_ type: OutputType, copying source: IcebergField?, isInputField: Bool, isText: Bool = false) {
        let isText = isText || source?.isJSONText == true
        let inner = source?.type.children ?? []
        switch type {
        case .boolean: self = .boolean
        case .int, .long: self = .integer
        case .float: self = .float
        case .double: self = .double
        case .decimal: self = .decimal
        case .string where isText: self = .document
        case .string: self = isInputField && source?.type == IcebergType.string ? .inputText : .string
        case .uuid, .bytes: self = .string
        case .json: self = .document
        case .date: self = .date
        case .time: self = .time
        case .localTimestamp: self = .timestamp(isLocal: true)
        case .timestamp: self = .timestamp(isLocal: false)
        case .list(let element):
            self = .array(JSONForm(element, copying: inner.last, isInputField: isInputField, isText: isText))
        case .map(let element):
            self = .map(JSONForm(element, copying: inner.last, isInputField: isInputField, isText: isText))
        case .record(let fields):
            let sources = fields.map { field in inner.first { $0.name == field.name } }
            self = .object(
                zip(fields.indices, Self.names(of: fields, copying: sources)).map {
                    Member($1, JSONForm(fields[$0].type, copying: sources[$0], isInputField: isInputField))
                })
        }
    }

    /// A column keeps its own name if another one has that of its field.
    private static func names(of fields: [OutputType.Field], copying sources: [IcebergField?]) -> [String] {
        var taken = Set(fields.map(\.name))
        return zip(fields, sources).map { field, source in
            let original = ColumnName.field(of: field.name)
            return source?.name == field.name && taken.insert(original).inserted ? original : field.name
        }
    }
}
