// SPDX-License-Identifier: Apache-2.0

internal import FoundationEssentials
internal import Logging
internal import Primitives
internal import Synchronization

/// What the portal has measured in one cluster, for pages to read without asking the cluster.
final class ClusterMemory: Sendable {
    struct Contents: Sendable {
        var history = ClusterHistory()
        var latest: ClusterReading?
        /// Nil until the cluster has answered, and while it does not.
        var reassignment: Reassignment?
    }

    private let path: String
    private let held = Mutex(Contents())

    init(historyPath: String) { path = historyPath }

    var contents: Contents { held.withLock { $0 } }

    func change(_ change: (inout Contents) -> Void) { held.withLock { change(&$0) } }

    func loadHistory(logger: Logger) {
        guard FileManager.default.fileExists(atPath: path) else { return }
        do {
            let history = try ClusterHistory(decoding: [UInt8](try Data(contentsOf: URL(filePath: path))))
            change { $0.history = history }
        } catch {
            logger.warning("the cluster's history in \(path) cannot be read, and begins again: \(error)")
        }
    }

    func saveHistory(logger: Logger) {
        let contents = contents
        // Before the first reading, the file may not have been loaded.
        guard contents.latest != nil else { return }
        do {
            try Data(contents.history.encoded).write(to: URL(filePath: path), options: .atomic)
        } catch {
            logger.warning("the cluster's history cannot be saved in \(path): \(error)")
        }
    }
}
