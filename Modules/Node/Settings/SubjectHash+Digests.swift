// SPDX-License-Identifier: Apache-2.0

public import Primitives

extension SubjectHash {
    /// The hash by which an order finds a person in a table, whose rows keep a digest of a masked subject.
    ///
    /// - SeeAlso: docs/contributing/formats/erasures.md
    public static func hash(ofDigestOf subject: SharedBytes, under key: UInt128) -> UInt128 {
        hash(of: bytes(of: [hash(of: subject, under: 0)]), under: key)
    }
}
