// SPDX-License-Identifier: Apache-2.0

internal import HTTPEvents

/// Why a reader gets no answer, or why its stream ends.
package struct ReaderRefusal: Error, Equatable, Sendable {
    /// The HTTP status.
    package let status: Int
    package let message: String
    /// When the same request may succeed; nil if waiting does not help.
    let retryMilliseconds: Int64?

    init(_ status: Int, _ message: String, retryMilliseconds: Int64? = nil) {
        self.status = status
        self.message = message
        self.retryMilliseconds = retryMilliseconds ?? (status == 503 ? 1_000 : nil)
    }

    /// The refusal for whatever has ended a request.
    init(_ error: any Error) {
        switch error {
        case let refusal as ReaderRefusal: self = refusal
        case let refusal as EventRefusal: self.init(refusal.status, refusal.message)
        default: self.init(503, "The request was cut short: \(error).")
        }
    }

    static func throttled(forMilliseconds milliseconds: Int32) -> Self {
        Self(429, "The reader is over its quota.", retryMilliseconds: Int64(milliseconds))
    }

    var asEventRefusal: EventRefusal { EventRefusal(status: status, message) }
}
