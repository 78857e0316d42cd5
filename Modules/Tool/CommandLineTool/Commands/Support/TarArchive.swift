// SPDX-License-Identifier: Apache-2.0

import Primitives
import RecordBatch

/// Builds a .tar.gz file in POSIX's ustar format.
struct TarArchive {
    private static let blockByteCount = 512

    private let time: Timestamp
    private var blocks: [UInt8] = []

    init(time: Timestamp) { self.time = time }

    /// Adds a file that only its owner may read.
    mutating func add(_ path: String, _ content: [UInt8]) {
        precondition(path.utf8.count <= 100, "the path \(path) does not fit into a header")
        var header = [UInt8](repeating: 0, count: Self.blockByteCount)
        func put(_ text: String, at place: Int) {
            header.replaceSubrange(place..<place + text.utf8.count, with: text.utf8)
        }
        func put(_ number: Int, digitCount: Int, at place: Int) {
            put(
                String((String(repeating: "0", count: digitCount) + String(number, radix: 8)).suffix(digitCount)),
                at: place)
        }
        put(path, at: 0)
        // The mode, the user, the group, the size and the time.
        put(0o600, digitCount: 7, at: 100)
        put(0, digitCount: 7, at: 108)
        put(0, digitCount: 7, at: 116)
        put(content.count, digitCount: 11, at: 124)
        put(Int(time.rawValue / 1_000), digitCount: 11, at: 136)
        // The checksum counts its own field as spaces. The type of an ordinary file follows it.
        put("        0", at: 148)
        put("ustar\u{0}00", at: 257)
        put(header.reduce(0) { $0 + Int($1) }, digitCount: 7, at: 148)
        let padding = [UInt8](repeating: 0, count: -content.count & (Self.blockByteCount - 1))
        blocks += header + content + padding
    }

    func compressed() -> [UInt8] {
        let end = [UInt8](repeating: 0, count: 2 * Self.blockByteCount)
        return Compressor().compress(SharedBytes(blocks + end), codec: .gzip).array
    }
}
