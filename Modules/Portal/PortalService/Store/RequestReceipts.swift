// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import Primitives
internal import Tenancy

/// Remembers for a day what has become of the requests that have an `Idempotency-Key`, for all portals.
package struct RequestReceipts: Sendable {
    /// Leaves room for the decision in the same row.
    private static let responseByteCountMax = 256 << 10

    let store: TenancyStore

    package enum Start: Sendable {
        /// An earlier attempt has completed.
        case replay(StoredResponse)
        /// An earlier attempt has stored its decision.
        case resume
        case run
    }

    /// - Throws: `RetryRefusal` if the handler must not run and there is no response to give.
    package func begin(_ key: RequestKey) async throws -> Start {
        guard key.rule == .atMostOnce else {
            guard let receipt = try await receipt(of: key) else { return .run }
            if let response = try key.response(in: receipt) { return .replay(response) }
            // Without a decision, the receipt is that of a completed request.
            guard receipt.isDecided else { throw RetryRefusal.alreadyDone }
            return .resume
        }
        return try await store.change { draft -> Start in
            guard let receipt = try key.receipt(in: draft, at: draft.now) else {
                draft.put(key.newReceipt(at: draft.now))
                return .run
            }
            if let response = try key.response(in: receipt) { return .replay(response) }
            throw receipt.response == nil ? RetryRefusal.outcomeUnknown : RetryRefusal.alreadyDone
        }
    }

    package func complete(_ key: RequestKey, with response: StoredResponse) async throws {
        let text = try key.encrypt(response)
        try await store.change { draft in
            var receipt = try key.receipt(in: draft, at: draft.now) ?? key.newReceipt(at: draft.now)
            receipt.response = text.utf8.count <= Self.responseByteCountMax ? text : ""
            draft.put(receipt)
        }
    }

    /// Frees the key of a refused request, so that the client can try again. A refusal that follows a stored decision
    /// is the request's outcome instead.
    package func refuse(_ key: RequestKey, with response: StoredResponse) async throws {
        guard let receipt = try await receipt(of: key), receipt.response == nil else { return }
        if receipt.isDecided { return try await complete(key, with: response) }
        try await store.change { $0.delete(receipt) }
    }

    private func receipt(of key: RequestKey) async throws -> KeyedRequest? {
        try await store.read { try key.receipt(in: $0, at: $0.now) }
    }

    /// The decision of an interrupted attempt at the current request; nil if there was none. A handler asks for it
    /// where running its checks again would fail because that decision was stored.
    package func earlierDecision<Decision: Codable & Sendable>(_ type: Decision.Type) async throws -> Decision? {
        guard ChangeTerms.isResuming, let key = ChangeTerms.current?.key else { return nil }
        return try await store.read { try key.decision(type, in: $0, at: $0.now) }
    }

    /// Checks what a handler has found under the id that it derives from a request's key.
    ///
    /// - Throws: `.reusedKey` if that is not what the request asks for, or has outlived its receipt, which alone tells
    ///   a retry from another request.
    func requireRetry(ofRequestAt time: Timestamp, isAlike: Bool) throws(RetryRefusal) {
        guard isAlike, store.clock.now < time.advanced(byMilliseconds: KeyedRequest.lifeMilliseconds) else {
            throw .reusedKey
        }
    }

    /// Deletes some of the receipts whose time is up.
    func expire() async throws {
        let limit = store.clock.expiryTime.advanced(byMilliseconds: -KeyedRequest.lifeMilliseconds)
        try await store.expire(KeyedRequest.self, where: "createdAt", upTo: limit)
    }
}

package struct StoredResponse: Codable, Sendable {
    package let status: Int
    package let headers: [String: String]
    package let body: String

    package init(status: Int, headers: [String: String], body: String) {
        self.status = status
        self.headers = headers
        self.body = body
    }
}

/// Why a request with a known key is neither run nor answered as before.
package enum RetryRefusal: Error {
    /// The key came with a different request.
    case reusedKey
    /// The first attempt was interrupted, or another portal still serves it.
    case outcomeUnknown
    /// The first attempt has completed, but its response was too large to keep or was for another token.
    case alreadyDone
}

extension SelfService {
    package var receipts: RequestReceipts { RequestReceipts(store: store) }
}
