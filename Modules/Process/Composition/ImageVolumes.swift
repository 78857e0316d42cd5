// SPDX-License-Identifier: Apache-2.0

import Foundation
import NodeRuntime
import Settings

/// Finds what a Compose file for one of Kafka's images has mounted into Myelin's, and keeps data inside a volume.
package enum ImageVolumes {
    /// Only the image sets it.
    private static let imageVariable = "MYELIN_IMAGE_LOG_DIRS"
    /// Where those images keep their data, each with the highest folder at which a volume is meant for it.
    private static let dataFolders = [
        ("/var/lib/kafka/data", "/var/lib/kafka"), ("/bitnami/kafka/data", "/bitnami"), ("/kafka/kafka-logs", "/kafka"),
        ("/tmp/kraft-combined-logs", "/tmp/kraft-combined-logs"), ("/tmp/kafka-logs", "/tmp/kafka-logs"),
        ("/opt/kafka/data", "/opt/kafka/data"),
    ]
    private static let settingsFolders = [
        "/mnt/shared/config", "/bitnami/kafka/config", "/opt/bitnami/kafka/config", "/opt/kafka/config",
        "/opt/kafka/config/kraft", "/etc/kafka", "/etc/kafka/kraft",
    ]

    /// Reads the settings together with what is mounted. Outside the image, such files belong to an installed Kafka.
    static func configuration(of input: SettingsInput) throws -> Configuration {
        guard input.role != .service, input.environment[imageVariable] != nil else {
            return try Configuration(input)
        }
        var configuration = try withMountedProperties(input)
        try chooseDataFolder(in: &configuration, for: input.role)
        return configuration
    }

    /// Refuses to begin a data folder in the container's own files, which go when the container is replaced.
    ///
    /// Call it at the start and not for `--check`, which may run in a container without the node's volumes.
    /// - Parameter alternative: Another remedy than a volume.
    package static func requireVolume(for folder: String, orElse alternative: String? = nil) throws {
        guard let own = ProcessInfo.processInfo.environment[imageVariable], try isNewOutsideVolumes(folder) else {
            return
        }
        throw UsageError(
            "the data folder \(folder) is in no volume, so its records would be lost with the container: "
                + "keep it in a volume, such as one at \(own)" + (alternative.map { ", or \($0)" } ?? ""))
    }

    /// Data that is outside the volumes already was put into a derived image on purpose.
    private static func isNewOutsideVolumes(_ folder: String) throws -> Bool {
        let path = URL(fileURLWithPath: folder).resolvingSymlinksInPath().path
        return try !FolderProbe.isMyelins(path) && !mountPoints().isEmpty && mounted([(path, "/")]).isEmpty
    }

    /// A mounted `server.properties` counts under the same rule as Kafka's variables: see `UpgradeRule`.
    private static func withMountedProperties(_ input: SettingsInput) throws -> Configuration {
        let files = settingsFolders.map { $0 + "/server.properties" }
        guard input.path == nil, let file = files.first(where: FileManager.default.fileExists) else {
            return try Configuration(input)
        }
        // Variables may be incomplete without the file. Other faults are reported by the second reading.
        if var plain = try? Configuration(input) {
            let settings = try plain.settings()
            let choice = settings[.kafkaVariables]
            let identity = settings.dataDirectory.flatMap(FolderProbe.identity)
            if choice == "ignore" || choice != "read" && identity.map(DataFolderIdentity.predatesKafkaVariables) == true
            {
                plain.remark("\(file) is not read until myelin.kafka.variables is set to read", isWarning: true)
                return plain
            }
        }
        return try Configuration(
            SettingsInput(
                role: input.role, flags: input.flags, environment: input.environment, path: file, read: input.read))
    }

    /// Points `log.dirs` at existing data, or else at a volume. A folder that Myelin's own settings name stays, unless
    /// a standalone node's variable or file names a new one outside all volumes.
    private static func chooseDataFolder(in configuration: inout Configuration, for role: SettingsInput.Role) throws {
        guard let own = configuration.imageDefault("log.dirs"), let named = try configuration.settings().dataDirectory
        else { return }
        let isKafkas = ["log.dirs", "log.dir"].contains(where: configuration.isInKafkasForm)
        let isAstray =
            try role == .standalone && configuration.origin(of: "log.dirs") != nil && isNewOutsideVolumes(named)
        guard isKafkas || isAstray || configuration.isImageDefault("log.dirs") else { return }
        let volumes = try mounted((isKafkas ? [(named, "/")] : []) + dataFolders)
        let used = Set([own, named] + volumes).filter(FolderProbe.isMyelins).sorted()
        guard Set(used.map(FolderProbe.identity)).count < 2 else {
            throw UsageError("\(used.joined(separator: " and ")) hold different data: choose one with MYELIN_LOG_DIRS")
        }
        // Kafka would not have needed a volume other than that of its log.dirs.
        let volume = volumes.first { !isKafkas || $0 == named || FolderProbe.isWritable($0) }
        let folder = used.first ?? volume ?? own
        if used.isEmpty {
            try ([named] + volumes + wurstmeistersFolders).forEach(FolderProbe.refuseKafkasData)
        }
        guard folder == own && configuration.dialect == nil || FolderProbe.isWritable(folder) else {
            throw UsageError(
                "user \(getuid()) cannot write the data folder \(folder): mount a named volume, give the mounted "
                    + "folder to that user with chown, or set the service's 'user' to the folder's owner")
        }
        if let volume = volumes.first, !volumes.contains(folder) {
            configuration.remark(
                "the node's data is in \(folder), and the volume of \(volume) is not used", isWarning: true)
        } else if folder != named, named != own {
            configuration.remark("the data is in \(folder) instead of \(named)")
        }
        configuration.replace("log.dirs", with: folder)
    }

    /// That image names its data folder after the container.
    private static var wurstmeistersFolders: [String] {
        ((try? FileManager.default.contentsOfDirectory(atPath: "/kafka")) ?? []).map { "/kafka/\($0)" }
    }

    /// The folders that lie in a volume which is mounted at or below their `top`.
    private static func mounted(_ folders: [(path: String, top: String)]) throws -> [String] {
        let points = try mountPoints()
        return folders.filter { folder in
            points.contains { $0.hasPrefix(folder.top) && (folder.path + "/").hasPrefix($0 + "/") }
        }.map(\.path)
    }

    /// Empty where the kernel does not tell.
    private static func mountPoints() throws -> [String] {
        // The fifth field is the mount point: proc_pid_mountinfo(5).
        let table = try FileHandle(forReadingAtPath: "/proc/self/mountinfo")?.readToEnd() ?? Data()
        return String(decoding: table, as: UTF8.self).split(separator: "\n")
            .compactMap { $0.split(separator: " ").dropFirst(4).first?.replacingOccurrences(of: "\\040", with: " ") }
    }
}
