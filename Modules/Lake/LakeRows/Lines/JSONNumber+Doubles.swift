// SPDX-License-Identifier: Apache-2.0

internal import Glibc
internal import Text

extension JSONNumber {
    /// Enough to tell all doubles apart.
    private static let doubleDigitCountMax = 17

    /// Whether this is how a program prints the double: as briefly as possible, or rounded to up to 17 digits, as C's
    /// `%.17g` does. An integer without an exponent may be an id, so all its digits have to show again.
    func denotes(_ double: Double) -> Bool {
        if self == JSONNumber(double.description) { return true }
        let digitCount = canonicalText.trimmingPrefix("-").prefix { $0 != "e" }.count
        guard !isInteger || text.lowercased().contains("e"), double.isFinite, Double(text) == double,
            (1...Self.doubleDigitCountMax).contains(digitCount)
        else { return false }
        let printed = unsafe String(unsafeUninitializedCapacity: 32) { buffer in
            unsafe withVaList([CInt(digitCount - 1), double]) {
                Int(unsafe vsnprintf(buffer.baseAddress, buffer.count, "%.*e", $0))
            }
        }
        return self == JSONNumber(printed)
    }
}
