// SPDX-License-Identifier: Apache-2.0

package import Primitives
internal import Text

/// The keys of groups: their values as percent-encoded text, joined with `/`.
package enum GroupKey {
    /// The still encoded value at a place of the key; empty if it has fewer.
    package static func part(_ place: Int, of key: SharedBytes) -> SharedBytes {
        var (start, remaining) = (0, place)
        for index in 0..<key.count where key[index] == UInt8(ascii: "/") {
            guard remaining > 0 else { return key.slice(from: start, count: index - start) }
            (start, remaining) = (index + 1, remaining - 1)
        }
        return remaining == 0 ? key.slice(from: start, count: key.count - start) : .empty
    }
}

/// Says which groups have expired.
package struct GroupHorizon: Sendable {
    private let place: Int
    /// In ISO 8601 up to its seconds. Such texts sort like their times.
    private let time: [UInt8]

    /// - Parameter place: That of the time in the keys.
    package init(place: Int, time: Timestamp) {
        self.place = place
        self.time = Array(TimeText.format(time).utf8.prefix { $0 != UInt8(ascii: ".") })
    }

    /// A group whose time is null, or has no year of four digits, never expires.
    func hasPassed(_ key: SharedBytes) -> Bool {
        let own = GroupKey.part(place, of: key)
        guard own.count > 4, own[4] == UInt8(ascii: "-") else { return false }
        return unsafe own.withUnsafeBytes { unsafe $0.lexicographicallyPrecedes(time) }
    }
}
