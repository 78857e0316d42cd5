// SPDX-License-Identifier: Apache-2.0

import Foundation
package import PortalAPI

extension Manual {
    /// A sentence for each installed page that `lines` name by its source, such as docs/guides/sql.md.
    package static func directions(for lines: [String]) -> [String] {
        // The result of a query has megabytes, which only the C library searches quickly.
        let files = Set(lines.filter { strstr($0, "docs/") != nil }.compactMap { file(mentionedIn: $0) })
        guard !files.isEmpty, let folder else { return [] }
        return files.sorted().filter { FileManager.default.fileExists(atPath: "\(folder)/\($0)") }.map {
            "Manual: file://\(folder)/\($0), or /docs/\($0) in the portal."
        }
    }
}
