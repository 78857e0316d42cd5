// SPDX-License-Identifier: Apache-2.0

/// The bounds of one request. A request beyond them is refused with 413.
public enum EventLimits {
    /// Applies to a compressed body both before and after decompression.
    public static let bodyByteCountMax = 4 << 20
    public static let recordCountMax = 10_000
    /// All keys, values and headers. Defaults and repeated headers can make them larger than the body.
    public static let encodedByteCountMax = 8 << 20
}
