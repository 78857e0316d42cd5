// SPDX-License-Identifier: Apache-2.0

internal import Text

/// Why a request, or one of its records, is not stored.
public struct EventRefusal: Error, Hashable, Sendable {
    /// Messages quote names from the body and the schema, and an answer can have one for each record.
    private static let textLengthMax = 500

    /// The HTTP status.
    public var status: Int
    public var message: String
    /// The record's index in the request, from 0.
    public var record: Int?
    /// The path of the faulty value, such as `lines.0.price`.
    public var field: String?

    public init(status: Int, _ message: String, record: Int? = nil, field: String? = nil) {
        self.status = status
        self.message = Self.shortened(message)
        self.record = record
        self.field = field.map(Self.shortened)
    }

    private static func shortened(_ text: String) -> String {
        let start = text.unicodeScalars.prefix(textLengthMax)
        return start.endIndex == text.endIndex ? text : "\(Substring(start))…"
    }
}

extension EventRefusal {
    static func malformed(_ message: String, field: String? = nil) -> Self { Self(status: 400, message, field: field) }
    static func forbidden(_ message: String) -> Self { Self(status: 403, message) }
    static func tooLarge(_ message: String) -> Self { Self(status: 413, "\(message) Send smaller requests.") }
    static func unsupported(_ message: String) -> Self { Self(status: 415, message) }
    static func invalid(_ message: String, field: String? = nil) -> Self { Self(status: 422, message, field: field) }

    func about(record index: Int) -> Self {
        var refusal = self
        refusal.record = index
        return refusal
    }
}

extension WorkBudget {
    /// With no arguments, it only checks that the budget has not run out.
    func pay(steps: Int = 0, bytes: Int = 0) throws(EventRefusal) {
        guard spend(steps: steps, bytes: bytes) else { throw .tooLarge("Reading the request takes too much work.") }
    }
}
