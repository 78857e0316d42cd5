// SPDX-License-Identifier: Apache-2.0

internal import FoundationEssentials
internal import PortalAPI
internal import Primitives
internal import Synchronization
package import Tenancy

/// The conditions that a client puts on a change: apply it only once (`Idempotency-Key`), or only to the version that
/// the client has read (`If-Match`).
///
/// They apply to a request's first write, which is the decision. Later writes only record provisioning progress.
package final class ChangeTerms: Sendable {
    package typealias Decision<Answer> = @Sendable (inout Draft) throws -> Answer

    /// Those of the request that the current task serves.
    @TaskLocal package static var current: ChangeTerms?

    private let key: RequestKey?
    private let check = Mutex<Decision<Void>?>(nil)
    private let isUsed = Atomic(false)

    /// - Parameter key: nil if the client sent none; then every repetition of the request is applied.
    package init(key: RequestKey? = nil) { self.key = key }

    /// Runs `serve`, whose first write has to meet the terms, whichever service makes it.
    package func apply<Answer>(to serve: () async throws -> Answer) async rethrows -> Answer {
        try await Self.$current.withValue(self, operation: serve)
    }

    /// Runs a change that a request makes on the side, and that is not its decision.
    package static func suspended<Answer>(during work: () async throws -> Answer) async rethrows -> Answer {
        try await $current.withValue(nil, operation: work)
    }

    /// Refuses the decision unless the row still has the version that the client has seen.
    package func require<R: Tenancy.Row>(_ type: R.Type, _ id: String, hasVersion version: String) {
        let compare: Decision<Void> = { draft in
            guard let row = try draft.find(type, id) else { return }
            guard try row.version() == version else { throw StaleVersion() }
        }
        check.withLock { $0 = compare }
    }

    /// Wraps `decide` in these conditions; nil for every write after the request's first.
    func applied<Answer: Sendable>(to decide: @escaping Decision<Answer>) -> Decision<Answer>? {
        guard !isUsed.exchange(true, ordering: .relaxed) else { return nil }
        return { [key, check = check.withLock { $0 }] draft in
            if let key, let earlier = try key.answer(Answer.self, in: draft, at: draft.now) { return earlier }
            try check?(&draft)
            let answer = try decide(&draft)
            if let key { try key.note(answer, in: &draft) }
            return answer
        }
    }
}

/// The row changed after the client read it. Reported as status 412.
package struct StaleVersion: Error {}

/// Two different requests came with one key: 422.
package struct ReusedKey: Error {}

/// A request that a client may send again, should it not get the answer.
package struct RequestKey: Sendable {
    private static let lifeMilliseconds: Int64 = 24 * 3_600_000

    private let id: String
    private let account: Account
    private let fingerprint: String

    /// - Parameters:
    ///   - key: Chosen by the client; each account has its own.
    ///   - request: The method, URI and body.
    package init(_ key: String, of account: Account, request: [UInt8]) {
        id = Secret.hash("\(account.email) \(key)")
        self.account = account
        fingerprint = Secret.hash(request)
    }

    /// The stored result of the first attempt; nil if there was none, or if its result has another type.
    func answer<Answer>(_ type: Answer.Type, in rows: some Rows, at now: Timestamp) throws -> Answer? {
        guard let done = try rows.find(KeyedRequest.self, id), !done.isOver(at: now),
            account.isMeant(by: done.account, at: done.createdAt)
        else { return nil }
        guard done.fingerprint == fingerprint else { throw ReusedKey() }
        guard let text = done.answer else { return () as? Answer }
        guard done.answerType == "\(type)", let type = type as? any Decodable.Type else { return nil }
        return try JSONDecoder().decode(type, from: Data(text.utf8)) as? Answer
    }

    /// Stores the result of the decision. It contains no password, because passwords are generated afterwards.
    fileprivate func note<Answer>(_ answer: Answer, in draft: inout Draft) throws {
        let text = try (answer as? any Encodable).map { String(decoding: try $0.json(), as: UTF8.self) }
        draft.put(
            KeyedRequest(
                id: id, account: account.email, fingerprint: fingerprint, answerType: "\(Answer.self)", answer: text,
                createdAt: draft.now))
    }

    /// Deletes some of the keys whose time is up.
    static func expire(in store: TenancyStore) async throws {
        try await store.expire(
            KeyedRequest.self, where: "createdAt", upTo: store.clock.now.advanced(byMilliseconds: -lifeMilliseconds))
    }

    static let expiry = JobTrigger.due(KeyedRequest.self, "createdAt", milliseconds: lifeMilliseconds)

    /// What was decided on a request that has a key.
    private struct KeyedRequest: Tenancy.Row {
        static let kind = "keyed"
        var id: String
        var account: String
        var fingerprint: String
        var answerType: String
        /// JSON; nil where the decision gives none.
        var answer: String?
        var createdAt: Timestamp

        func isOver(at now: Timestamp) -> Bool { createdAt.advanced(byMilliseconds: lifeMilliseconds) < now }
    }
}

extension Tenancy.Row {
    /// A hash of the row's content, used as its ETag.
    package func version() throws -> String {
        String(Secret.hash(Array(try json())).prefix(16))
    }
}

extension SelfService {
    /// The stored result of the first request with this key; nil if there was none.
    package func earlierAnswer<R: Tenancy.Row>(_ type: R.Type, to key: RequestKey) async throws -> R? {
        try await store.read { try key.answer(type, in: $0, at: $0.now) }
    }
}
