// SPDX-License-Identifier: Apache-2.0

import Foundation
import NodeRuntime
import Settings

/// Questions about a folder that leave it untouched.
package enum FolderProbe {
    /// The contents of `meta.properties`, a file that both Kafka and Myelin write.
    static func identity(of path: String) -> [String: String]? {
        let text = try? String(contentsOfFile: "\(path)/\(DataFolderIdentity.file)", encoding: .utf8)
        return text.map { PropertiesText.values(of: $0, verbatim: []) }
    }

    /// A file that this user cannot read counts too, because only Myelin hides it from other users.
    static func isMyelins(_ path: String) -> Bool {
        identity(of: path).map { $0["product"] != nil }
            ?? FileManager.default.fileExists(atPath: "\(path)/\(DataFolderIdentity.file)")
    }

    package static func refuseKafkasData(in path: String) throws {
        guard identity(of: path) != nil, !isMyelins(path) else { return }
        throw UsageError("\(path): \(DataFolderRefusal.kafka)")
    }

    /// Whether this user can write the folder, or create it.
    static func isWritable(_ path: String) -> Bool {
        var url = URL(fileURLWithPath: path).standardizedFileURL
        while url.path != "/", !FileManager.default.fileExists(atPath: url.path) { url.deleteLastPathComponent() }
        return FileManager.default.isWritableFile(atPath: url.path)
    }
}
