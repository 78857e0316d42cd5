// SPDX-License-Identifier: Apache-2.0

import Text

/// Bytes of records as text that does nothing but show them.
package enum SafeText {
    package static func text(of bytes: [UInt8]) -> String {
        guard let text = String(validating: bytes, as: UTF8.self) else { return escaped(bytes) }
        return text.split(separator: "\n", omittingEmptySubsequences: false).map { line in
            line.split(separator: "\t", omittingEmptySubsequences: false).map { String($0).printable }
                .joined(separator: "\t")
        }.joined(separator: "\n")
    }

    /// What is no UTF-8: printable ASCII as it is, the rest as `\xHH`.
    private static func escaped(_ bytes: [UInt8]) -> String {
        bytes.reduce(into: "") { text, byte in
            if (0x20..<0x7f).contains(byte) {
                text.unicodeScalars.append(Unicode.Scalar(byte))
            } else {
                text += "\\x" + byte.zeroPadded(to: 2, radix: 16)
            }
        }
    }
}

extension String {
    /// The string with control characters escaped as `\n`, `\t` or `\x1b`, so that untrusted text cannot control a
    /// terminal.
    package var printable: String {
        guard unicodeScalars.contains(where: \.isControl) else { return self }
        return unicodeScalars.reduce(into: "") { result, scalar in
            switch scalar {
            case "\n": result += "\\n"
            case "\r": result += "\\r"
            case "\t": result += "\\t"
            case _ where scalar.isControl: result += "\\x" + scalar.value.zeroPadded(to: 2, radix: 16)
            default: result.unicodeScalars.append(scalar)
            }
        }
    }
}
