// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import RecordBatch
internal import SchemaRegistry
internal import Text

/// A CloudEvent that has the required attributes, read from either content mode of the HTTP binding.
struct CloudEvent {
    private static let requiredAttributes = ["specversion", "id", "source", "type"]
    /// Each attribute can become a header, which takes far more memory than its text.
    private static let attributeCountMax = 100

    private(set) var attributes: [String: String] = [:]
    private(set) var data: SharedBytes?
    /// The whole event, if it came in structured mode.
    private(set) var structured: JSONSlice?

    /// Whether a request is meant as an event in binary mode, even an incomplete one.
    static func isNamed(in headers: [String: String]) -> Bool {
        headers["ce-specversion"] != nil || headers["ce-type"] != nil || headers["ce-id"] != nil
    }

    init(binary request: EventRequest, body: SharedBytes) throws(EventRefusal) {
        for header in request.headers.keys.filter({ $0.hasPrefix("ce-") }).sorted() {
            let name = String(header.dropFirst(3))
            let unquoted = Self.unquoted(try request.storedHeader(header, field: name) ?? "")
            guard let text = String(validating: (unquoted.percentDecoded ?? unquoted).array, as: UTF8.self) else {
                throw .malformed("The header '\(header)' is not percent-encoded UTF-8.", field: name)
            }
            try add(name, text)
        }
        if let type = try request.storedHeader("content-type") { attributes["datacontenttype"] = type }
        data = body.isEmpty ? nil : body
        try checkAttributes()
    }

    init(_ json: JSONSlice, _ budget: WorkBudget) throws(EventRefusal) {
        guard json.isObject else { throw .malformed("A CloudEvent has to be a JSON object.") }
        structured = json
        try json.forEachMember(budget) { name, value throws(EventRefusal) in
            if !value.isNull { try add(name.text(in: 0..<name.count), value, budget) }
        }
        try checkAttributes()
    }

    var contentType: String? { attributes["datacontenttype"] }

    /// Nil if the event has no data.
    func jsonData(in dialect: JSONDialect, _ budget: WorkBudget) throws(EventRefusal) -> JSONSlice? {
        guard let data else { return nil }
        guard ContentType(contentType).isJSON else {
            throw .unsupported(
                "The event's data is '\(contentType ?? "")', but a schema or a key from the data needs JSON.")
        }
        return try JSONBody(data, .json, in: dialect, budget).value()
    }

    /// The attributes as the binary mode of the Kafka binding stores them.
    func headers(contentType: String?) -> [RecordHeader] {
        var headers = attributes.sorted { $0.key < $1.key }.filter { $0.key != "datacontenttype" }
            .map { RecordHeader("ce_\($0.key)", $0.value) }
        if let contentType { headers.append(RecordHeader("content-type", contentType)) }
        return headers
    }

    private mutating func add(_ name: String, _ value: JSONSlice, _ budget: WorkBudget) throws(EventRefusal) {
        switch name {
        case "data" where data == nil: data = value.bytes
        case "data_base64" where data == nil:
            guard let bytes = try value.tree(budget).stringValue.flatMap(Base64.decode) else {
                throw .malformed("The event's data is not valid base64.", field: name)
            }
            data = SharedBytes(bytes)
        case "data", "data_base64": throw .malformed("The event has its data twice.", field: name)
        default:
            switch try value.tree(budget) {
            case .string(let text): try add(name, text)
            case _ where Self.requiredAttributes.contains(name), .array, .object:
                throw .malformed("The attribute '\(name)' has to be a string.", field: name)
            case let scalar: try add(name, scalar.text)
            }
        }
    }

    private mutating func add(_ name: String, _ text: String) throws(EventRefusal) {
        guard attributes.updateValue(text, forKey: name) == nil else {
            throw .malformed("The event has the attribute '\(name)' twice.", field: name)
        }
        guard attributes.count <= Self.attributeCountMax else {
            throw .tooLarge("The event has more than \(Self.attributeCountMax) attributes.")
        }
    }

    private func checkAttributes() throws(EventRefusal) {
        for name in Self.requiredAttributes where attributes[name, default: ""].isEmpty {
            throw .malformed("A CloudEvent needs the attribute '\(name)'.", field: name)
        }
        guard attributes["specversion"] == "1.0" || attributes["specversion"] == "0.3" else {
            throw .malformed("Only the versions 1.0 and 0.3 of CloudEvents are supported.", field: "specversion")
        }
    }

    /// Undoes the quoted string of RFC 9110, which senders of the binding's earlier versions use.
    private static func unquoted(_ value: String) -> SharedBytes {
        let quote = UInt8(ascii: "\"")
        guard value.utf8.count >= 2, value.utf8.first == quote, value.utf8.last == quote else {
            return SharedBytes(value)
        }
        var rest = value.utf8.dropFirst().dropLast()
        var bytes: [UInt8] = []
        while let byte = rest.popFirst() { bytes.append(byte == UInt8(ascii: "\\") ? rest.popFirst() ?? byte : byte) }
        return SharedBytes(bytes)
    }
}
