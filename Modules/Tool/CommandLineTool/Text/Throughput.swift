// SPDX-License-Identifier: Apache-2.0

import Text

enum Throughput {
    /// `12 MiB/s`
    static func bandwidth(bytes: Int64, nanoseconds: Int64) -> String {
        "\(Wording.bytes(Int64(perSecond(bytes, nanoseconds))))/s"
    }

    static func perSecond(_ count: Int64, _ nanoseconds: Int64) -> Double {
        nanoseconds > 0 ? Double(count) * 1_000_000_000 / Double(nanoseconds) : 0
    }
}
