// SPDX-License-Identifier: Apache-2.0

public import Iceberg
internal import ObjectStorage

/// The folders within a table's own that have its current state. Each has a table with versions of its own.
public enum StateFolder: String, CaseIterable, Sendable {
    case current, basis

    /// - Parameter path: Ends with `data/NAME` or `metadata/NAME`.
    public static func contains(_ path: String) -> Bool {
        path.split(separator: "/").dropLast(2).last.flatMap { Self(rawValue: String($0)) } != nil
    }

    /// - Parameter folder: The table's.
    static func contains(_ name: String, in folder: String) -> Bool {
        allCases.contains { name.hasPrefix("\(folder)/\($0.rawValue)/") }
    }
}

extension LakeStore {
    /// Deletes what was replaced up to this version of a table with one snapshot. It reads none of its files.
    public func sweep(
        state committed: IcebergTable, isErasing: Bool = false, where mayDelete: (String) -> Bool = { _ in true }
    ) async throws {
        var reached = ReachedObjects(committed.metadata, at: committed.metadataPath)
        for manifest in committed.manifests { reached.include(manifest) }
        try await forEachObject(below: "\(folder(of: committed.metadata))/") {
            if reached.isGarbage($0, isErasing: isErasing), mayDelete($0) { try await store.delete($0) }
        }
    }

    /// The names of all objects of a table's current state, but for the metadata files of an outside catalog.
    public func stateObjects(inFolder name: String) async throws -> [String] {
        var names: [String] = []
        for part in StateFolder.allCases {
            try await forEachObject(below: "\(Self.prefix(of: name))\(part.rawValue)/") {
                if ReachedObjects.nothing.isGarbage($0, isErasing: true) { names.append($0) }
            }
        }
        return names
    }
}
