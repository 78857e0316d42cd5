// SPDX-License-Identifier: Apache-2.0

extension UnsafeRawBufferPointer {
    /// Whether the bytes are UTF-8, and `allows` accepts each control character among them.
    ///
    /// Most text is nearly all ASCII, so this passes over eight bytes at a time, and validates only the rest.
    package func isText(allowingControl allows: (UInt8) -> Bool) -> Bool {
        var index = 0
        while index < count {
            if index + 8 <= count {
                let word = unsafe UInt64(littleEndian: loadUnaligned(fromByteOffset: index, as: UInt64.self))
                // The lowest bit that is set belongs to the first byte below 0x20 or above 0x7f.
                let odd = (word | (word &- 0x2020_2020_2020_2020)) & 0x8080_8080_8080_8080
                index += odd.trailingZeroBitCount / 8
                if odd == 0 { continue }
            }
            let (start, byte) = unsafe (index, self[index])
            index += 1
            guard byte >= 0x80 else {
                if byte < 0x20, !allows(byte) { return false }
                continue
            }
            while index < count, unsafe self[index] >= 0x80 { index += 1 }
            let run = unsafe UnsafeRawBufferPointer(rebasing: self[start..<index]).bindMemory(to: UInt8.self)
            guard unsafe (try? UTF8Span(validating: run.span)) != nil else { return false }
        }
        return true
    }
}
