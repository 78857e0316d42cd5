// SPDX-License-Identifier: Apache-2.0

/// Names with `*` and `?`, as shells match them.
package struct NamePattern: Sendable {
    private let pattern: [Character]

    package init(_ text: String) { pattern = Array(text) }

    /// What every matching name begins with.
    package var prefix: String { String(pattern.prefix { $0 != "*" && $0 != "?" }) }

    package func matches(_ name: String) -> Bool {
        let name = Array(name)
        var (position, index) = (0, 0)
        // Where to resume if the last star must match one more character.
        var retry: (star: Int, position: Int)?
        while position < name.count {
            if index < pattern.count, pattern[index] == "*" {
                retry = (index, position)
                index += 1
            } else if index < pattern.count, pattern[index] == "?" || pattern[index] == name[position] {
                position += 1
                index += 1
            } else if let (star, last) = retry {
                retry = (star, last + 1)
                (index, position) = (star + 1, last + 1)
            } else {
                return false
            }
        }
        return pattern[index...].allSatisfy { $0 == "*" }
    }
}
