// SPDX-License-Identifier: Apache-2.0

import Primitives
import Simulation
import StorageEngine

/// What happens to the folder of one stopped node.
enum Mistake: String, CaseIterable {
    /// The node only stops and starts.
    case nothing
    case emptyDisk = "empty disk"
    case olderDisk = "older disk"
    /// The folder of a partition, or of the metadata log.
    case removedFolder = "removed folder"
    case olderFolder = "older folder"
    case removedFile = "removed file"
    case olderFile = "older file"

    /// - Returns: The path that was changed; empty for the whole disk, and nil if nothing was changed.
    func make(on machine: Machine, backup: SimulatedDisk, using entropy: inout Entropy) throws(DiskFault) -> String? {
        let disk = machine.disk
        if disk.isPoweredOff { disk.restart() }
        switch self {
        case .nothing: return nil
        case .emptyDisk, .olderDisk:
            machine.replaceDisk(with: self == .olderDisk ? backup : SimulatedDisk(seed: entropy.next()))
            return ""
        case .removedFolder, .removedFile:
            guard let path = choose(among: try disk.paths(), on: disk, using: &entropy) else { return nil }
            try disk.removeAll(at: path)
            return path
        case .olderFolder, .olderFile:
            let placeable = try backup.paths().filter { !$0.contains("/") || disk.exists(SimulatedDisk.parent(of: $0)) }
            guard let path = choose(among: placeable, on: backup, using: &entropy) else { return nil }
            try disk.replace(path, withThatOf: backup)
            return path
        }
    }

    /// Draws the kind of file first, or the many segments and indexes would hide the few files of other kinds.
    private func choose(among paths: [String], on disk: SimulatedDisk, using entropy: inout Entropy) -> String? {
        let fitting = paths.filter { disk.isFile($0) == (self == .removedFile || self == .olderFile) }
        guard !fitting.isEmpty else { return nil }
        let kinds = Dictionary(grouping: fitting) { $0.split(separator: "/").last?.filter { !$0.isNumber } ?? "" }
        let kind = entropy.pick(kinds.keys.sorted())
        let choices = kinds[kind, default: []]
        // The newest segment is the one that an operator is likely to touch.
        return entropy.chance(1, in: 3) ? choices.last : entropy.pick(choices)
    }
}
