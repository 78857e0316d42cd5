// SPDX-License-Identifier: Apache-2.0

import Composition
import Foundation

/// The data folder. It outlives the node, unless the user has given `--temporary`.
struct DataFolder {
    let path: String
    private let isTemporary: Bool

    /// A name for a temporary folder, which does not exist yet.
    static func temporaryPath() -> String {
        FileManager.default.temporaryDirectory.appendingPathComponent("myelin-\(UUID().uuidString)").path
    }

    /// - Parameters:
    ///   - named: The folder that the settings name, if any.
    ///   - temporary: A result of `temporaryPath`. No other folder is ever removed.
    init(_ named: String?, temporary: String?) throws {
        isTemporary = temporary != nil
        path = URL(fileURLWithPath: try temporary ?? named ?? Self.defaultPath()).standardizedFileURL.path
        try FolderProbe.refuseKafkasData(in: path)
        if !isTemporary { try ImageVolumes.requireVolume(for: path, orElse: "add --temporary") }
    }

    /// It does not depend on the working directory, so that a start from elsewhere finds the same records.
    private static func defaultPath() throws -> String {
        let environment = ProcessInfo.processInfo.environment
        let bases = [environment["XDG_DATA_HOME"], environment["HOME"].map { $0 + "/.local/share" }]
        guard let base = bases.compactMap(\.self).first(where: { $0.hasPrefix("/") }) else {
            throw UsageError("HOME is not set: name a data folder with --data, or give --temporary")
        }
        return base + "/myelin/standalone"
    }

    func removeIfTemporary() {
        guard isTemporary, FileManager.default.fileExists(atPath: path) else { return }
        do {
            try FileManager.default.removeItem(atPath: path)
        } catch {
            FileHandle.standardError.write(Data("myelin-standalone: \(path) could not be removed\n".utf8))
        }
    }
}
