// SPDX-License-Identifier: Apache-2.0

internal import Primitives

extension String {
    /// The text, or nil when it is longer than a string of the protocol may be, in whichever version.
    ///
    /// Clients send none that is, but settings are lists that grow by what is appended, and our own tools have no such limit.
    var fittingKafkaString: String? { utf8.count <= textByteCountMax ? self : nil }
}
