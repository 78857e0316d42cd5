// SPDX-License-Identifier: Apache-2.0

/// The secret with which lake workers name people in the records of derived topics. Erasures need it for as long as
/// those records exist, so it never changes. No answer of the portal has it.
///
/// - SeeAlso: docs/contributing/formats/erasures.md
struct StampSecret: Row {
    static let kind = "stamp-secret"
    static let onlyID = "portal"

    var id = onlyID
    /// In hexadecimal.
    let digits: String
}

extension DerivedLineages {
    /// Nil until the portal has drawn one.
    public func stampSecret() throws -> UInt128? {
        try find(StampSecret.self, StampSecret.onlyID).flatMap { UInt128($0.digits, radix: 16) }
    }
}

extension DerivedLineages<Draft> {
    /// Stores this secret, unless there is one.
    public mutating func offer(stampSecret secret: UInt128) throws {
        if try stampSecret() == nil { put(StampSecret(digits: String(secret, radix: 16))) }
    }
}
