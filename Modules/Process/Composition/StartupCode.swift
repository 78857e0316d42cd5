// SPDX-License-Identifier: Apache-2.0

import Foundation

/// The code that a process has run only to start, which is most of what an idle node has resident.
enum StartupCode {
    /// Unmaps the pages of all code. They stay in the page cache, and a minor fault brings back each one that is used.
    static func unmap() {
        // A debugger's breakpoints are private copies of such pages.
        #if !DEBUG
            for range in mappings() {
                madvise(UnsafeMutableRawPointer(bitPattern: range.lowerBound), range.count, MADV_DONTNEED)
            }
        #endif
    }

    /// The addresses of the executable's and the libraries' code, which nothing writes to.
    private static func mappings() -> [Range<Int>] {
        guard let file = fopen("/proc/self/maps", "re") else { return [] }
        defer { fclose(file) }
        var (line, capacity, found) = (UnsafeMutablePointer<CChar>?.none, 0, [Range<Int>]())
        defer { free(line) }
        while getline(&line, &capacity, file) > 0, let line {
            let fields = String(cString: line).split(whereSeparator: \.isWhitespace)
            guard fields.count > 5, fields[1] == "r-xp", fields[5].hasPrefix("/") else { continue }
            let bounds: [Int] = fields[0].split { $0 == "-" }.compactMap { Int($0, radix: 16) }
            if bounds.count == 2 { found.append(bounds[0]..<bounds[1]) }
        }
        return found
    }
}
