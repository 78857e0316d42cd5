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

    /// Whether an earlier attempt at the current request has stored its decision. The checks before that decision have
    /// passed then, and the rows that it has written may have changed since.
    static var isResuming: Bool { current?.isDecided == true }

    let key: RequestKey?
    private let isDecided: Bool
    private let check = Mutex<Decision<Void>?>(nil)
    private let isUsed = Atomic(false)

    /// - Parameters:
    ///   - key: The key under which the decision is stored, so that a retry gets it back.
    ///   - isDecided: Whether it is stored already.
    package init(key: RequestKey? = nil, isDecided: Bool = false) {
        self.key = key
        self.isDecided = isDecided
    }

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
            if let key, let earlier = try key.decision(Answer.self, in: draft, at: draft.now) { return earlier }
            try check?(&draft)
            let answer = try decide(&draft)
            if let key { try key.note(answer, in: &draft) }
            return answer
        }
    }
}

/// The row changed after the client read it. Reported as status 412.
package struct StaleVersion: Error {}

extension Tenancy.Row {
    /// A hash of the row's content, used as its ETag.
    package func version() throws -> String {
        String(Secret.hash(Array(try json())).prefix(16))
    }
}
