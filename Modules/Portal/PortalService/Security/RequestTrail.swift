// SPDX-License-Identifier: Apache-2.0

internal import Synchronization
package import Tenancy

/// What the audit log has to know about the request that the current task serves.
///
/// The store and the checks of passwords and tokens add to it, so that no route has to.
package final class RequestTrail: Sendable {
    package struct Facts: Sendable {
        /// The account that has proved itself.
        package var account: Account?
        /// That account with its session or token; nil if it has sent a password.
        package var holder: Holder?
        /// The name of a caller that has proved itself without an account, such as the directory.
        package var program: String?
        /// Whether the request is an attempt to sign in, and the address that it claims.
        package var isSignIn = false
        package var claimedEmail: String?
        /// The rows that were stored or deleted.
        package var rows: [RowKey] = []
        /// Whether the request only asks what a change would do.
        package var isDryRun = false
        /// Whether an earlier request with the same `Idempotency-Key` has made the change.
        package var isRetry = false
        /// Whether the request hands out unmasked records, and is therefore recorded although it only reads.
        package var isDisclosure = false
        /// Set if an audit entry of the request may be lost.
        package var auditObstacle: AuditUnavailable?
        /// What a form that was shown again was refused with.
        package var refusal: TenancyRefusal?
        /// The fields of the request's body, as far as they may be recorded.
        package var fields: [String] = []

        package var emergencySession: AccessToken? { holder?.token?.origin == .emergency ? holder?.token : nil }
    }

    @TaskLocal private static var current: RequestTrail?

    private let facts = Mutex(Facts())

    /// Runs `serve`, and returns what was noted meanwhile.
    package static func following<Answer>(_ serve: () async throws -> Answer) async -> (
        Result<Answer, any Error>, Facts
    ) {
        let trail = RequestTrail()
        let result: Result<Answer, any Error>
        do {
            result = .success(try await $current.withValue(trail, operation: serve))
        } catch {
            result = .failure(error)
        }
        return (result, trail.facts.withLock { $0 })
    }

    /// Nil outside of a request.
    package static var notedFacts: Facts? { current?.facts.withLock { $0 } }

    /// Does nothing outside of a request.
    package static func note(_ change: (inout Facts) -> Void) { current?.facts.withLock { change(&$0) } }

    package static func note(_ account: Account) { note { $0.account = account } }
}
