// SPDX-License-Identifier: Apache-2.0

import Primitives

/// Text padded with zeros, which `infra/local/stamp` writes into the linked executable. So a new commit compiles and
/// links nothing. It is a variable, so that the compiler does not take the zeros for its value.
@section("myelin_commit") @used
nonisolated(unsafe) private var stamp: (UInt64, UInt64, UInt64, UInt64) = (0, 0, 0, 0)

/// What this executable was built from.
package enum Build {
    private static let stamped = withUnsafeBytes(of: &stamp) { String(decoding: $0.prefix { $0 != 0 }, as: UTF8.self) }

    /// `074d8dba`, or `074d8dba.dirty` if the sources had changes; `unknown` after a plain `swift build`.
    package static let commit = stamped.isEmpty ? "unknown" : stamped

    /// `0.1.0+074d8dba`, or `0.1.0` if the commit is unknown.
    package static let version = stamped.isEmpty ? releaseVersion : "\(releaseVersion)+\(stamped)"
}
