// SPDX-License-Identifier: Apache-2.0

extension JSONValue {
    /// The document with a line for each member and element, indented by two spaces a level.
    public var indentedText: String {
        var text = ""
        write(indentation: "", to: &text)
        return text
    }

    private func write(indentation: String, to text: inout String) {
        func write(_ parts: [(label: String, value: JSONValue)], between open: String, _ close: String) {
            let inner = indentation + "  "
            for (index, part) in parts.enumerated() {
                text += (index == 0 ? open : ",") + "\n" + inner + part.label
                part.value.write(indentation: inner, to: &text)
            }
            text += "\n" + indentation + close
        }
        switch self {
        case .array(let elements) where !elements.isEmpty: write(elements.map { ("", $0) }, between: "[", "]")
        case .object(let members) where !members.isEmpty:
            write(members.map { (JSONValue.string($0.name).text + ": ", $0.value) }, between: "{", "}")
        default: text += self.text
        }
    }
}
