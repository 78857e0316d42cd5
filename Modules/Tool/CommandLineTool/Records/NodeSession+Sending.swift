// SPDX-License-Identifier: Apache-2.0

import MyelinClient
import ToolRecords

extension NodeSession {
    /// Opens a producer for the time of `body` and waits for every acknowledgement after it.
    func send(
        with settings: ProducerSettings, _ body: (RecordSender) async throws -> Void
    ) async throws -> ProduceTally {
        let (tally, failure) = try await attemptSending(with: settings, body)
        if let failure { throw failure }
        return tally
    }

    /// The same, and tells what was stored when something failed.
    func attemptSending(
        with settings: ProducerSettings, _ body: (RecordSender) async throws -> Void
    ) async throws -> (tally: ProduceTally, failure: (any Error)?) {
        try await withClient { await RecordSender.attempt($0, settings, body) }
    }
}
