// SPDX-License-Identifier: Apache-2.0

internal import Cryptography
internal import FoundationEssentials
package import PortalAPI
internal import Primitives
package import Tenancy
internal import Text

/// A request that a client may send again, should it not get the answer.
package struct RequestKey: Sendable {
    package static let byteCountMax = 255

    package let id: String
    package let rule: RetryRule
    private let account: Account
    private let fingerprint: String
    private let saltHash: String?
    /// A response may hold a password. Its key derives from the caller's token, which the portal does not store.
    private let cipher: AuthenticatedCipher

    /// - Parameters:
    ///   - key: Chosen by the client; each account has its own.
    ///   - request: The method, URI and body.
    package init(_ key: String, of account: Account, credential: String, request: [UInt8], rule: RetryRule) throws {
        guard (1...Self.byteCountMax).contains(key.utf8.count) else {
            throw TenancyRefusal.invalid(
                field: "Idempotency-Key", "has to have 1 to \(Self.byteCountMax) characters", validValue: "6f1c0f2e")
        }
        self.account = account
        self.rule = rule
        id = Secret.hash("\(account.email) \(key)")
        // Bodies include passwords, records and the people of an erasure, which a plain hash would let a reader of the
        // rows guess. Only a resumed request has to be recognized under another token.
        let salt = rule == .resumed ? nil : "\(credential) \(key) "
        saltHash = salt.map { Secret.hash($0) }
        fingerprint = Secret.hash(Array((salt ?? "").utf8) + request)
        cipher = AuthenticatedCipher(
            key: HashFunction.sha256.authenticationCode(of: Array(key.utf8), key: Array(credential.utf8)))
    }

    /// What an earlier attempt has left; nil if there was none.
    func receipt(in rows: some Rows, at now: Timestamp) throws -> KeyedRequest? {
        guard let done = try rows.find(KeyedRequest.self, id), !done.isOver(at: now),
            account.isMeant(by: done.account, at: done.createdAt)
        else { return nil }
        let isComparable = saltHash == nil || done.saltHash == nil || done.saltHash == saltHash
        guard !isComparable || done.fingerprint == fingerprint else { throw RetryRefusal.reusedKey }
        return done
    }

    func newReceipt(at now: Timestamp) -> KeyedRequest {
        KeyedRequest(id: id, account: account.email, fingerprint: fingerprint, saltHash: saltHash, createdAt: now)
    }

    /// The stored decision of the first attempt; nil if there was none, or if it has another type.
    func decision<Answer>(_ type: Answer.Type, in rows: some Rows, at now: Timestamp) throws -> Answer? {
        guard let done = try receipt(in: rows, at: now), done.isDecided else { return nil }
        guard let text = done.answer else { return () as? Answer }
        guard done.answerType == "\(type)", let type = type as? any Decodable.Type else { return nil }
        return try JSONDecoder().decode(type, from: Data(text.utf8)) as? Answer
    }

    /// Stores the result of the decision. It contains no password, because passwords are generated afterwards.
    func note<Answer>(_ answer: Answer, in draft: inout Draft) throws {
        var receipt = newReceipt(at: draft.now)
        receipt.answerType = "\(Answer.self)"
        receipt.answer = try (answer as? any Encodable).map { String(decoding: try $0.json(), as: UTF8.self) }
        draft.put(receipt)
    }

    func encrypt(_ response: StoredResponse) throws -> String {
        let nonce = (0..<AuthenticatedCipher.nonceByteCount).map { _ in UInt8.random(in: .min ... .max) }
        return Base64.encode(cipher.encrypt(Array(try response.json()), context: Array(fingerprint.utf8), nonce: nonce))
    }

    /// nil if the receipt has no response, or one for another token.
    func response(in receipt: KeyedRequest) throws -> StoredResponse? {
        guard let bytes = receipt.response.flatMap(Base64.decode),
            let json = cipher.decrypt(bytes, context: Array(fingerprint.utf8))
        else { return nil }
        return try JSONDecoder().decode(StoredResponse.self, from: Data(json))
    }
}

/// What has become of a request that has a key (docs/contributing/formats/tables.md).
struct KeyedRequest: Tenancy.Row {
    static let kind = "keyed"
    static let lifeMilliseconds: Int64 = 24 * 3_600_000

    var id: String
    var account: String
    var fingerprint: String
    /// Tells whether two fingerprints were salted with the same token; nil without a salt.
    var saltHash: String?
    /// The type of the decision's result; empty if no decision is stored.
    var answerType = ""
    /// JSON; nil where the decision gives none.
    var answer: String?
    var createdAt: Timestamp
    /// The encrypted response. It is nil until an attempt has completed, and empty if it is too large to keep.
    var response: String?

    var isDecided: Bool { !answerType.isEmpty }

    func isOver(at now: Timestamp) -> Bool { createdAt.advanced(byMilliseconds: Self.lifeMilliseconds) < now }
}
