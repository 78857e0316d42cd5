// SPDX-License-Identifier: Apache-2.0

internal import HTTPTypes
package import Hummingbird
internal import NIOCore
package import PortalAPI
package import PortalService

/// What a handler gives back: a status and, mostly, a body.
package protocol Reply: Sendable {
    /// What the endpoint declares as its answer.
    associatedtype Answer = RawContent

    /// Every status and body that this type can produce, for the OpenAPI document.
    static var kinds: [ReplyKind] { get }
    /// The body, if it is JSON.
    var content: (any APIBody)? { get }
    func response() throws -> Response
}

extension Reply {
    package var content: (any APIBody)? { nil }
}

package struct ReplyKind: Sendable {
    let status: HTTPResponse.Status
    let body: (any APIBody.Type)?
    var mediaType = "application/json"
}

extension Response {
    mutating func add(_ fields: [String: String]) {
        for (name, value) in fields {
            if let name = HTTPField.Name(name) { headers[name] = value }
        }
    }

    fileprivate init(_ status: HTTPResponse.Status, _ body: some APIBody, version: String? = nil) throws {
        self.init(
            status: status, headers: [.contentType: "application/json", .cacheControl: "no-store"],
            body: ResponseBody(byteBuffer: ByteBuffer(bytes: try body.json())))
        if let version { headers[.eTag] = "\"\(version)\"" }
    }

    fileprivate init(_ text: String, as contentType: String) {
        self.init(
            status: .ok, headers: [.contentType: contentType, .cacheControl: "no-store"],
            body: ResponseBody(byteBuffer: ByteBuffer(string: text)))
    }
}

package struct OK<Body: APIBody>: Reply {
    package typealias Answer = Body

    let body: Body
    /// Sent as the ETag, which a later edit can pass in `If-Match`.
    let version: String?

    package init(_ body: Body, version: String? = nil) { (self.body, self.version) = (body, version) }

    package static var kinds: [ReplyKind] { [ReplyKind(status: .ok, body: Body.self)] }
    package var content: (any APIBody)? { body }
    package func response() throws -> Response { try Response(.ok, body, version: version) }
}

package struct Created<Body: APIBody>: Reply {
    package typealias Answer = Body

    let body: Body
    package init(_ body: Body) { self.body = body }

    package static var kinds: [ReplyKind] { [ReplyKind(status: .created, body: Body.self)] }
    package var content: (any APIBody)? { body }
    package func response() throws -> Response { try Response(.created, body) }
}

/// The request is stored, but waits for an approval or for the cluster.
package struct Accepted<Body: APIBody>: Reply {
    package typealias Answer = Body

    let body: Body
    package init(_ body: Body) { self.body = body }

    package static var kinds: [ReplyKind] { [ReplyKind(status: .accepted, body: Body.self)] }
    package var content: (any APIBody)? { body }
    package func response() throws -> Response { try Response(.accepted, body) }
}

package struct Done: Reply {
    package typealias Answer = NoContent

    package init() {}

    package static let kinds = [ReplyKind(status: .noContent, body: nil)]
    package func response() -> Response { Response(status: .noContent) }
}

/// A file that a browser saves.
package struct CSVFile: Reply {
    /// Has no characters that need quoting in a header.
    let name: String
    private let body: ResponseBody
    var headers: [String: String] = [:]

    package init(name: String, text: String, headers: [String: String] = [:]) {
        self.init(name: name, body: ResponseBody(byteBuffer: ByteBuffer(string: text)))
        self.headers = headers
    }

    init(name: String, body: ResponseBody) {
        self.name = name
        self.body = body
    }

    package static let kinds = [ReplyKind(status: .ok, body: nil, mediaType: "text/csv")]

    package func response() -> Response {
        var response = Response(
            status: .ok, headers: [.contentType: "text/csv; charset=utf-8", .cacheControl: "no-store"], body: body)
        response.add(headers)
        response.headers[.contentDisposition] = "attachment; filename=\"\(name)\""
        return response
    }
}

/// A JSON document that a browser saves. It is sent byte for byte, so that its hash can be checked.
package struct JSONFile: Reply {
    /// Has no characters that need quoting in a header.
    let name: String
    let text: String

    package init(name: String, text: String) {
        self.name = name
        self.text = text
    }

    package static let kinds = [ReplyKind(status: .ok, body: nil)]

    package func response() -> Response {
        var response = Response(text, as: "application/json")
        response.headers[.contentDisposition] = "attachment; filename=\"\(name)\""
        return response
    }
}

/// Metrics in the Prometheus text format.
struct MetricsText: Reply {
    let text: String

    static let kinds = [ReplyKind(status: .ok, body: nil, mediaType: "text/plain")]
    func response() -> Response { Response(text, as: "text/plain; version=0.0.4; charset=utf-8") }
}

package enum Either<First: Reply, Second: Reply>: Reply {
    package typealias Answer = First.Answer

    case first(First)
    case second(Second)

    package static var kinds: [ReplyKind] { First.kinds + Second.kinds }

    package var content: (any APIBody)? {
        switch self {
        case .first(let reply): reply.content
        case .second(let reply): reply.content
        }
    }

    package func response() throws -> Response {
        switch self {
        case .first(let reply): try reply.response()
        case .second(let reply): try reply.response()
        }
    }
}

extension List {
    package init<Value>(_ page: Page<Value>, _ item: (Value) throws -> Item) rethrows {
        try self.init(items: page.items.map(item), next: page.next.map { "\($0)" })
    }
}
