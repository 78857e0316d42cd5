// SPDX-License-Identifier: Apache-2.0

/// A path without its last component. It is empty for a bare name, and `/` for the root.
///
/// Foundation's `deletingLastPathComponent` traps on a path of one character.
package func parentFolder(of path: String) -> String {
    let slash = UInt8(ascii: "/")
    var bytes = Array(path.utf8)
    while bytes.count > 1, bytes.last == slash { bytes.removeLast() }
    while let last = bytes.last, last != slash { bytes.removeLast() }
    while bytes.count > 1, bytes.last == slash { bytes.removeLast() }
    return String(decoding: bytes, as: UTF8.self)
}
