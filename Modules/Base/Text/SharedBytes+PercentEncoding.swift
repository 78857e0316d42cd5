// SPDX-License-Identifier: Apache-2.0

package import Primitives

extension SharedBytes {
    /// Nil without a percent sign. One that begins no escape stays, so it cannot keep the others from being read.
    /// Foundation's decoder would give up at that sign, and at bytes that are not UTF-8.
    package var percentDecoded: SharedBytes? {
        let sign = UInt8(ascii: "%")
        guard (0..<count).contains(where: { self[$0] == sign }) else { return nil }
        func digit(_ index: Int) -> Int? {
            index < count ? Character(Unicode.Scalar(self[index])).hexDigitValue : nil
        }
        var decoded: [UInt8] = []
        var index = 0
        while index < count {
            if self[index] == sign, let high = digit(index + 1), let low = digit(index + 2) {
                decoded.append(UInt8(16 * high + low))
                index += 3
            } else {
                decoded.append(self[index])
                index += 1
            }
        }
        return SharedBytes(decoded)
    }
}
