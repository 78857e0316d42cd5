// SPDX-License-Identifier: Apache-2.0

internal import Text

/// Writes the format `text/event-stream` of the HTML standard (section 9.2.5).
///
/// A blank line ends an event. One without data is not dispatched, but the reader still takes its id.
struct EventText {
    static let contentType = "text/event-stream"
    /// As `myelin topic consume --output json` prints a record. It has no line break.
    static let style = JSONStyle(.spaced, .tool)

    private(set) var bytes: [UInt8] = []

    init() {}

    /// The event that ends a stream.
    init(_ refusal: ReaderRefusal) {
        if let milliseconds = refusal.retryMilliseconds { add(retryMilliseconds: milliseconds) }
        add("error", ["error_code": JSONValue(refusal.status), "message": .string(refusal.message)])
    }

    /// An event with a name does not reach `onmessage`, which thus gets only records.
    mutating func add(_ name: String, _ data: JSONValue, id: StreamCursor? = nil) {
        add(field: "event", name)
        add(data: data.text(in: Self.style), id: id)
    }

    mutating func add(data: String?, id: StreamCursor?) {
        if let id { add(field: "id", id.description) }
        if let data { add(field: "data", data) }
        bytes.append(UInt8(ascii: "\n"))
    }

    /// Tells the reader how long to wait before it reconnects.
    mutating func add(retryMilliseconds: Int64) { add(field: "retry", String(retryMilliseconds)) }

    mutating func add(comment: String) { add(field: "", comment) }

    private mutating func add(field name: String, _ value: String) {
        bytes += name.utf8
        bytes += ": ".utf8
        bytes += value.utf8
        bytes.append(UInt8(ascii: "\n"))
    }
}
