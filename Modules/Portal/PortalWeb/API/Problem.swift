// SPDX-License-Identifier: Apache-2.0

internal import FoundationEssentials
internal import HTTPTypes
internal import Hummingbird
internal import MyelinClient
internal import NIOCore
package import PortalAPI
internal import PortalService
internal import SchemaRegistry
internal import RowStore
internal import Tenancy
internal import Text
internal import Transport
internal import UsageStore
internal import WireProtocol

/// An error with the HTTP response that reports it.
package struct Problem: Error {
    package private(set) var details: ProblemDetails
    private(set) var headers: [String: String]

    /// - Parameter code: By default, that of the status.
    init(
        _ status: HTTPTypes.HTTPResponse.Status, code: ProblemCode? = nil, _ detail: String,
        headers: [String: String] = [:]
    ) {
        details = ProblemDetails(
            code ?? ProblemCode(status: status.code), title: status.reasonPhrase, status: status.code, detail: detail)
        self.headers = headers
    }

    package init(field: String, _ rule: String, validValue: String?) {
        self.init(.unprocessableContent, "'\(field)' \(rule)")
        (details.field, details.rule) = (field, rule)
        details.validValue = validValue.flatMap { $0.isEmpty ? nil : $0 }
    }

    package init(notFound detail: String) { self.init(.notFound, detail) }

    /// The response to a request that the listener refuses before routing, whether for a page or for the API.
    static func answer(_ status: Int, _ reason: String) -> Transport.HTTPResponse {
        let known: [HTTPTypes.HTTPResponse.Status] = [.badRequest, .contentTooLarge, .serviceUnavailable]
        let problem = Problem(known.first { $0.code == status } ?? .internalServerError, reason)
        let body = (try? problem.details.json()) ?? Data()
        return Transport.HTTPResponse(status: status, contentType: "application/problem+json", body: Array(body))
    }

    /// Whether the portal has stored a request or a pending change in place of what was asked for.
    var hasProposedChange: Bool { details.code == .awaitsApproval || details.code == .awaitsNotice }

    /// The problem with one more parameter in its challenge, if it has one.
    func challenging(with parameter: String) -> Problem {
        var problem = self
        problem.headers["www-authenticate"] = headers["www-authenticate"].map {
            "\($0)\($0.contains("=") ? "," : "") \(parameter)"
        }
        return problem
    }

    func response() throws -> Response {
        var response = Response(
            status: .init(code: details.status), headers: [.contentType: "application/problem+json"],
            body: ResponseBody(byteBuffer: ByteBuffer(bytes: try details.json())))
        response.add(headers)
        return response
    }
}

// Maps errors to HTTP statuses.
extension Problem {
    /// nil for an unexpected error, whose details must not reach the client.
    package init?(_ error: any Error) {
        switch error {
        case let problem as Problem: self = problem
        case let refusal as TenancyRefusal: self.init(refusal)
        case let refusal as CredentialRefusal:
            self.init(.unauthorized, "\(refusal)", headers: ["www-authenticate": #"Bearer error="invalid_token""#])
        case let waiting as AwaitsApproval:
            self.init(.conflict, code: .awaitsApproval, "\(waiting)")
            details.request = waiting.request.id
        case let waiting as AwaitsNotice:
            self.init(.conflict, code: .awaitsNotice, "\(waiting)")
            (details.product, details.change) = (waiting.product, waiting.change.id)
        case let missing as MissingTable:
            self.init(.notFound, "\(missing)")
            details.resource = "table"
        case let long as LongTopic:
            self.init(TenancyRefusal.invalid(field: "query", long.rule, validValue: ""))
            details.topic = long.topic
            details.resource = long.needsState ? "current state" : "table"
        case let refusal as TooManyUses:
            self.init(
                .tooManyRequests, "too many requests: the next one is answered in \(refusal.seconds) s",
                headers: ["retry-after": "\(refusal.seconds)"])
        case let refusal as TooBusy:
            self.init(
                .serviceUnavailable, "too many people sign in at this moment: try again in \(refusal.seconds) s",
                headers: ["retry-after": "\(refusal.seconds)"])
        case let refusal as WorkRefusal where refusal.isPermanent:
            self.init(.unprocessableContent, code: .tooLarge, "this is too large: \(refusal)")
        case let refusal as WorkRefusal:
            self.init(.serviceUnavailable, "the portal cannot do it now: \(refusal)", headers: ["retry-after": "5"])
        case is StaleVersion:
            self.init(.preconditionFailed, "it was changed meanwhile: read it again, and send the new ETag as If-Match")
        case let refusal as RetryRefusal: self.init(refusal)
        case let overload as RequestOverload:
            self.init(.serviceUnavailable, "\(overload)", headers: ["retry-after": "5"])
        case let obstacle as AuditUnavailable:
            self.init(.serviceUnavailable, "\(obstacle)", headers: ["retry-after": "5"])
        case let hold as StandingBy:
            self.init(.serviceUnavailable, code: .standingBy, "\(hold)", headers: ["retry-after": "5"])
        case let trouble as ClusterTrouble:
            self.init(.serviceUnavailable, "\(trouble)", headers: ["retry-after": "5"])
        case let refusal as RegistryRefusal where refusal.status == 404: self.init(.notFound, refusal.message)
        case let refusal as RegistryRefusal where refusal.status >= 500:
            self.init(
                .serviceUnavailable, "the schema registry cannot answer now: \(refusal)", headers: ["retry-after": "5"])
        case let fault as any UpstreamFault where fault.mayPass:
            self.init(.serviceUnavailable, "\(fault)", headers: ["retry-after": "5"])
        case let fault as any UpstreamFault: self.init(.conflict, code: ProblemCode(.upstreamRefused), "\(fault)")
        case is TableError, is StillMigrating:
            self.init(.serviceUnavailable, "\(error)", headers: ["retry-after": "5"])
        case is UnusableTrustFile:
            self.init(
                .serviceUnavailable, "the portal cannot read the authorities that applications have to trust: \(error)",
                headers: ["retry-after": "5"])
        case let trouble as UsageUnavailable:
            self.init(.serviceUnavailable, "\(trouble)", headers: ["retry-after": "5"])
        case let error as RPCError where error.isRetryable || error.code == .deadlineExceeded:
            self.init(.serviceUnavailable, "the cluster does not answer: \(error)", headers: ["retry-after": "5"])
        case let error as ClientError where error.isRetriable || error.reason == .timedOut:
            self.init(.serviceUnavailable, "the cluster does not answer: \(error)", headers: ["retry-after": "5"])
        case let error as HTTPError:
            let isUnrouted = error.status == .notFound && error.body == nil
            self.init(error.status, code: isUnrouted ? .noSuchRoute : nil, error.body ?? error.status.reasonPhrase)
        default: return nil
        }
    }

    private init(_ refusal: TenancyRefusal) {
        switch refusal {
        case .notFound(let what, let name):
            self.init(.notFound, "there is no \(what) '\(name)'")
            details.resource = what
        case .alreadyExists(let what, let name):
            self.init(.conflict, code: .alreadyExists, "there is \(what) '\(name)' already")
            details.resource = what
        case .forbidden(let needed): self.init(.forbidden, "this needs \(needed)")
        case .invalid(let field, let message, let validValue):
            self.init(field: field, message, validValue: validValue)
        case .conflict(let code, let message): self.init(.conflict, code: ProblemCode(code), message)
        }
    }

    private init(_ refusal: RetryRefusal) {
        switch refusal {
        case .reusedKey:
            self.init(
                .unprocessableContent, code: .reusedKey,
                "another request was sent with this Idempotency-Key: take a new one for each")
        case .outcomeUnknown:
            self.init(
                .conflict, code: .outcomeUnknown,
                "the first request with this Idempotency-Key is still running, has failed or was interrupted: "
                    + "check whether it has taken effect before you send it with a new key")
        case .alreadyDone:
            self.init(
                .conflict, code: ProblemCode(.alreadyDone),
                "a request with this Idempotency-Key was carried out, but its response cannot be given again")
        }
    }
}
