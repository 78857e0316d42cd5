// SPDX-License-Identifier: Apache-2.0

/// What a `Content-Type` says about the way to read a body.
enum ContentType {
    /// Also `text/plain` and no type at all, which browsers and simple clients send with JSON.
    case json
    /// The default of curl, which mostly holds JSON as well.
    case form
    case cloudEvent
    case cloudEventBatch
    /// A structured CloudEvent in a format other than JSON.
    case foreignCloudEvent
    case other

    init(_ header: String?) {
        let name = Substring((header ?? "").utf8.prefix { $0 != UInt8(ascii: ";") && $0 > 0x20 }).lowercased()
        self =
            switch name {
            case "application/json", "text/plain", "": .json
            case "application/x-www-form-urlencoded": .form
            case "application/cloudevents+json": .cloudEvent
            case "application/cloudevents-batch+json": .cloudEventBatch
            case _ where name.hasPrefix("application/cloudevents"): .foreignCloudEvent
            default: ["json", "jsonl", "jsonlines"].contains { name.hasSuffix($0) } ? .json : .other
            }
    }

    var isJSON: Bool { self == .json || self == .form }
}
