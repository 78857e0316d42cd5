// SPDX-License-Identifier: Apache-2.0

internal import Transport

/// The columns that a table of records has besides the time.
struct ColumnChoice: CustomStringConvertible, Sendable {
    enum Column: Hashable, Sendable {
        case partition, offset, key
        /// The whole value.
        case value
        case field(String)

        /// A field's name is percent-encoded, so it has no comma and cannot begin with a colon.
        var id: String {
            if case .field(let name) = self { name.formEncoded } else { ":\(caption.lowercased())" }
        }

        var caption: String {
            switch self {
            case .partition: "Partition"
            case .offset: "Offset"
            case .key: "Key"
            case .value: "Value"
            case .field(let name): name
            }
        }

        fileprivate init?(id: String) {
            guard id.hasPrefix(":") else {
                self = .field(id.percentDecoded ?? id)
                return
            }
            guard let own = [Self.partition, .offset, .key, .value].first(where: { $0.id == id }) else { return nil }
            self = own
        }
    }

    static let countMax = 60
    /// The checkboxes of the form are named by this and their place.
    static let checkboxPrefix = "column-"

    private(set) var columns: [Column] = []

    /// - Parameter text: The `description` of a choice.
    init(_ text: String) {
        for column in text.split(separator: ",").prefix(Self.countMax).compactMap({ Column(id: String($0)) })
        where !columns.contains(column) {
            columns.append(column)
        }
    }

    /// Nil unless the form of the menu Columns was sent.
    init?(form: FormValues) {
        guard form.filled("choose") != nil else { return nil }
        let ticked = form.filledFields.compactMap { name, id in
            Int(name.trimmingPrefix(Self.checkboxPrefix)).map { (place: $0, id: id) }
        }
        self.init(ticked.sorted { $0.place < $1.place }.map(\.id).joined(separator: ","))
    }

    /// An address drops an empty value, so the choice of no column names the time.
    var description: String { columns.isEmpty ? ":time" : columns.map(\.id).joined(separator: ",") }
}
