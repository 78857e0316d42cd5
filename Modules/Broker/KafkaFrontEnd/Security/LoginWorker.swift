// SPDX-License-Identifier: Apache-2.0

package import ClusterSecurity
internal import Metadata
package import NodeRuntime
package import Primitives
package import Settings
package import Shard
internal import Synchronization
internal import TokenCheck
internal import Transport

/// Verifies passwords and tokens away from the shards, because each check takes milliseconds. It runs one check at a
/// time, so that a flood of logins uses at most one processor.
package actor LoginWorker {
    package struct Answer: Sendable {
        var step: SaslServer.Step
        /// The credential that the password matched.
        var credential: ScramCredential.ID?
        /// When the verified token or ticket expires.
        var expiresAt: Timestamp?
        /// What the token or ticket proved.
        var external: ExternalLogin?
        /// Whether the external identity has no user name of its own, so that it can log in only if it is bound.
        var needsBinding = false
        /// Whether nothing was checked, because too many logins wait. The client should try again.
        package private(set) var isBusy = false

        static var busy: Answer {
            var answer = Answer(step: .refused(user: nil, .unknownKey))
            answer.isBusy = true
            return answer
        }

        package init(step: SaslServer.Step, credential: ScramCredential.ID? = nil, expiresAt: Timestamp? = nil) {
            (self.step, self.credential, self.expiresAt) = (step, credential, expiresAt)
        }
    }

    /// The most logins that may wait, which amounts to a few seconds of work.
    private static let waitingCountMax = 500

    private let shards: ShardSet
    private let tokens: TokenLogins
    private let waitingCount = Atomic(0)

    /// Begins to read the keys of the issuers of tokens.
    package init(shards: ShardSet, settings: BrokerSettings, dataDirectory: String, log: EventLog) {
        self.shards = shards
        tokens = TokenLogins(settings, dataDirectory: dataDirectory, log: log)
    }

    /// As `SaslServer.receive`, with the token checked too.
    private func receive(
        _ message: [UInt8], by server: SaslServer, knowing directory: SecurityImage, at now: Timestamp
    ) async -> Answer {
        var server = server
        let step = server.receive(message, knowing: directory)
        guard case .token(let token) = step else { return Answer(step: step, credential: server.credential) }
        do throws(SaslRefusal) {
            let (issuer, token) = try tokens.route(token)
            if await issuer.hasKey(for: token, at: now) {
                return await issuer.check(token, knowing: directory, at: now)
            }
            // The issuer counts the login while it waits for the keys, so that it takes no place from other logins.
            waitingCount.subtract(1, ordering: .relaxed)
            defer { waitingCount.add(1, ordering: .relaxed) }
            return await issuer.awaitKey(andCheck: token, knowing: directory, at: now)
        } catch {
            return Answer(step: .refused(user: nil, error))
        }
    }

    /// Verifies a message for a shard, and calls `then` on that shard's loop.
    ///
    /// - Returns: False, without doing anything, if too many logins are waiting.
    package nonisolated func receive(
        _ message: [UInt8], by server: SaslServer, for shard: BrokerShard,
        then: @escaping @Sendable (BrokerShard, Answer) -> Void
    ) -> Bool {
        guard waitingCount.load(ordering: .relaxed) < Self.waitingCountMax else { return false }
        waitingCount.add(1, ordering: .relaxed)
        let (index, directory, now) = (shard.index, shard.image.security, shard.wallClock)
        Task {
            let answer = await receive(message, by: server, knowing: directory, at: now)
            waitingCount.subtract(1, ordering: .relaxed)
            shards.loops[index].execute { [shards] in then(shards[index], answer) }
        }
        return true
    }
}
