// SPDX-License-Identifier: Apache-2.0

import Foundation
package import HTTPCalls
package import PortalAPI
import RecordFrames
import Tenancy
import ToolRecords
package import Transport

/// Requests to a portal in the name of one account.
package struct PortalSession: Sendable {
    static let builtIn = "http://127.0.0.1:8080"
    static let updateAdvice = "The portal is newer than this tool: install its version of myelin."
    private static let answerMilliseconds: Int64 = 30_000
    /// Has room for the statements of a thousand tenants in one CSV file.
    private static let answerBytesMax = 256 << 20

    /// `http://host:port`.
    package let url: String
    var token: String?
    /// PEM file of the authorities to trust; nil: those of the system.
    let ca: String?
    package var client: HTTPClient
    let unknownWords = UnknownWords()

    /// - Parameter url: The portal's address, as returned by `address`.
    package init(_ url: String, token: String?, ca: String?) throws {
        (self.url, self.token, self.ca) = (url, token, ca)
        var client = HTTPClient(tls: try Login(ca: ca).tls())
        (client.milliseconds, client.bodyByteCountMax) = (Self.answerMilliseconds, Self.answerBytesMax)
        self.client = client
    }

    /// The address of a portal, from that of any of its pages.
    static func address(_ url: String) throws -> String {
        guard let location = HTTPLocation(url) else {
            throw Failure.usage(
                "'\(url)' is not a valid portal address", advice: ["Write it as browsers do: \(builtIn)"])
        }
        return "\(location.usesTLS ? "https" : "http")://\(location.server)"
    }

    /// Makes a call and decodes the response.
    ///
    /// - Throws: `Failure` with the portal's reason, if it refuses the call.
    package func call<Answer: Decodable>(_ call: PortalCall<Answer>) async throws -> Answer {
        try await self.call(call, as: Answer.self)
    }

    /// Like `call`, and keeps the document for `--output json`.
    package func verbatim<Answer: Decodable>(_ call: PortalCall<Answer>) async throws -> Verbatim<Answer> {
        try await self.call(call, as: Verbatim<Answer>.self)
    }

    /// Like `call`, for a command that reads the answer into a type of its own, or explains a refusal itself.
    package func call<Answer: Decodable>(
        _ call: any PortalRequest, as type: Answer.Type, explaining: (ProblemDetails) -> Failure? = { _ in nil }
    ) async throws -> Answer {
        let answer = try await answer(to: call)
        if let failure = answer.problem.flatMap(explaining) { throw failure }
        return try decode(checked(answer, to: call))
    }

    /// Like `success`, for a command that goes on with its other items after a refusal.
    ///
    /// - Throws: `PortalRefusal`, or a `Failure` if no other call would succeed either.
    func attempt(_ call: any PortalRequest, frames: [UInt8]? = nil) async throws -> HTTPResponse {
        let answer = try await answer(to: call, frames: frames)
        if let problem = answer.problem, problem.status != 401 {
            guard problem.code != .noSuchRoute, problem.status != 415 else {
                throw Failure("the portal at \(url) is too old for this command", advice: [Failure.rpcPortAdvice])
            }
            throw PortalRefusal(problem: problem, retryAfterSeconds: answer.headers["retry-after"].flatMap { Int($0) })
        }
        return try checked(answer, to: call)
    }

    /// Like `attempt`, and decodes the response.
    func ask<Answer: Decodable>(_ call: PortalCall<Answer>, frames: [UInt8]? = nil) async throws -> Answer {
        try decode(await attempt(call, frames: frames))
    }

    func tellUnknownWords(on console: Console) {
        let words = unknownWords.all.map(\.description).joined(separator: ", ")
        guard !words.isEmpty else { return }
        console.tell("entries are left out for which the portal says \(words)", advice: [Self.updateAdvice])
    }

    /// Makes a call whose response has no content of interest.
    package func perform(_ call: any PortalRequest) async throws { _ = try await success(of: call) }

    /// Like `perform`, for a change of which the readers of a product may get notice first.
    ///
    /// - Returns: What the portal says of its proposal; nil if it has made the change.
    package func performOrPropose(_ call: any PortalRequest) async throws -> String? {
        let answer = try await answer(to: call)
        if let problem = answer.problem, problem.change != nil { return problem.detail }
        _ = try checked(answer, to: call)
        return nil
    }

    /// Like `verbatim`. If the portal wants a confirmation, it shows `confirm` the loss, and then repeats the call.
    package func verbatim<Answer: Decodable>(_ call: PortalCall<Answer>, confirm: (String) throws -> Void) async throws
        -> Verbatim<Answer>
    {
        let answer = try await answer(to: call)
        guard let problem = answer.problem, problem.type.hasSuffix(Conflict.needsConfirmation.rawValue) else {
            return try decode(checked(answer, to: call))
        }
        try confirm(problem.detail.replacing(Conflict.confirmationAdvice, with: ""))
        return try await verbatim(call.adding("confirm", "true"))
    }

    /// Like `call`, but leaves the response as it is.
    package func success(of call: any PortalRequest) async throws -> HTTPResponse {
        try checked(await answer(to: call), to: call)
    }

    /// Like `call`, but returns nil if the resource does not exist or is hidden from the account.
    package func find<Answer: Decodable>(_ call: PortalCall<Answer>) async throws -> Answer? {
        let answer = try await answer(to: call)
        if answer.problem?.status == 404 { return nil }
        return try decode(checked(answer, to: call)) as Answer
    }

    /// Fetches all items of a list, page by page.
    package func list<Item>(
        _ endpoint: Endpoint<NoContent, List<Item>>, _ names: String..., query: KeyValuePairs<String, String?> = [:]
    ) async throws -> [Item] {
        try await items(of: PortalCall(endpoint, names: names, query: query))
    }

    /// Like `list`, and keeps the documents for `--output json`.
    package func verbatimList<Item>(
        _ endpoint: Endpoint<NoContent, List<Item>>, _ names: String..., query: KeyValuePairs<String, String?> = [:]
    ) async throws -> [Verbatim<Item>] {
        try await items(of: PortalCall(endpoint, names: names, query: query))
    }

    /// Like `list`, for a command that reads the items into a type of its own.
    package func items<Item: Decodable, Answer>(of list: PortalCall<Answer>) async throws -> [Item] {
        let first = list.takes("limit") ? list.adding("limit", "500") : list
        var items: [Item] = []
        var cursor: String?
        repeat {
            let part = try await call(first.adding("cursor", cursor), as: PortalList<Item>.self)
            items += part.items.compactMap(\.value)
            cursor = first.takes("cursor") ? part.next : nil
        } while cursor != nil
        return items
    }

    /// The items of one call of a list, for lists that nobody reads to their end.
    package func firstPage<Item>(_ call: PortalCall<List<Item>>) async throws -> [Verbatim<Item>] {
        try await self.call(call, as: PortalList<Verbatim<Item>>.self).items.compactMap(\.value)
    }

    /// Returns a successful response, and throws the `Failure` of any other.
    func checked(_ answer: HTTPResponse, to call: any PortalRequest) throws -> HTTPResponse {
        guard !(200..<300).contains(answer.status) else { return answer }
        guard let problem = answer.problem else {
            throw Failure(
                "\(url) answers with status \(answer.status), as no portal does", advice: ["Name yours: --portal URL"])
        }
        if answer.status == 401, problem.detail == CredentialRefusal.disabled.description {
            throw Failure(
                "the account is disabled at \(url)", advice: ["Ask a platform administrator to enable it"])
        }
        // A wrong password is 401, too.
        if answer.status == 401, call.operation.access != .anybody {
            let cause =
                answer.headers["www-authenticate"]?.contains("invalid_token") == true ? ": \(problem.detail)" : ""
            throw Failure(
                token != nil ? "the token is not valid at \(url)\(cause)" : "the portal at \(url) requires a login",
                advice: ["Log in: myelin portal login \(url)", "In a pipeline: set MYELIN_TOKEN"])
        }
        throw Failure(problem.detail, advice: problem.validValue.map { ["A valid value: \($0)"] } ?? [])
    }

    private func decode<Answer: Decodable>(_ answer: HTTPResponse) throws -> Answer {
        do {
            return try unknownWords.decode(Answer.self, from: Data(answer.body))
        } catch let word as UnknownWords.Word {
            throw Failure(
                "the portal at \(url) says \(word), which this tool does not know", advice: [Self.updateAdvice])
        } catch {
            throw Failure(
                "the portal at \(url) gave an answer that this tool does not understand: \(reason(error))",
                advice: ["Compare the versions of tool and node: myelin version"])
        }
    }

    /// Makes a call, and returns a refusal like any other response.
    ///
    /// - Parameter frames: Records that take the place of a JSON body.
    func answer(to call: any PortalRequest, frames: [UInt8]? = nil) async throws -> HTTPResponse {
        var headers = ["accept": "application/json"]
        headers["authorization"] = token.map { "Bearer \($0)" }
        if call.body != nil { headers["content-type"] = "application/json" }
        if frames != nil { headers["content-type"] = RecordFrames.mediaType }
        let retry = call.operation.retry
        if retry.takesKey { headers["idempotency-key"] = UUID().uuidString }
        // If a request may run at most once, the refusal of its retry would hide the cause of the failure.
        let mayRepeat = retry != .unprotected && retry != .atMostOnce
        try Task.checkCancellation()
        guard let location = HTTPLocation("\(url)/api/v1/\(call.path)") else {
            preconditionFailure("'\(call.path)' is not a valid path")
        }
        do {
            return try await client.send(
                call.operation.method.name, location, headers: headers,
                body: frames ?? Array((call.body?.jsonLine ?? "").utf8), isIdempotent: mayRepeat)
        } catch is CancellationError {
            throw CancellationError()
        } catch let error where error is OutputClosed || error is Failure {
            // The client's sink has thrown it.
            throw error
        } catch let fault as HTTPClientFault {
            throw Failure(
                "the portal at \(url) cannot be asked: \(fault)",
                advice: retry == .safe
                    ? [] : ["The request may have taken effect. Check that before you repeat the command."])
        } catch let fault as TLSFault {
            throw Failure(
                "the portal at \(url) cannot be asked: \(fault)",
                advice: ["Name the CA to trust: --ca FILE"])
        } catch {
            throw Failure(
                "no portal answers at \(url)",
                advice: ["Name yours: --portal URL", "Or start a node that has one: myelin-standalone --data ./data"])
        }
    }
}

/// The portal's refusal of one call.
struct PortalRefusal: Error {
    let problem: ProblemDetails
    let retryAfterSeconds: Int?
}

/// A `List` whose items need not be bodies, such as `Verbatim` ones.
private struct PortalList<Item: Decodable>: Decodable {
    let items: [Skippable<Item>]
    let next: String?
}

extension HTTPResponse {
    var problem: ProblemDetails? {
        guard contentType.hasPrefix("application/problem+json") else { return nil }
        return try? JSONDecoder().decode(ProblemDetails.self, from: Data(body))
    }
}
