// SPDX-License-Identifier: Apache-2.0

public import StorageEngine

/// What an operator does to the disk of a stopped node. Each change is durable when it returns.
extension SimulatedDisk {
    /// Every folder and file below `folder`, parents first.
    public func paths(below folder: String = "") throws(DiskFault) -> [String] {
        var found: [String] = []
        for name in try list(folder).sorted() {
            let path = folder.isEmpty ? name : "\(folder)/\(name)"
            found.append(path)
            if !isFile(path) { found += try paths(below: path) }
        }
        return found
    }

    public func isFile(_ path: String) -> Bool { (try? number(of: path)) != nil }

    /// Removes a file, or a folder with all that it holds.
    public func removeAll(at path: String) throws(DiskFault) {
        guard exists(path) else { return }
        if !isFile(path) { for inner in try paths(below: path).reversed() { try remove(inner) } }
        try remove(path)
        try synchronizeDirectory(Self.parent(of: path))
    }

    /// Puts the file or folder of a snapshot in the place of this disk's, whose parent must exist.
    public func replace(_ path: String, withThatOf snapshot: SimulatedDisk) throws(DiskFault) {
        try removeAll(at: path)
        if snapshot.isFile(path) {
            close(try open(path, .createNew))
            files[try number(of: path)] = snapshot.files[try snapshot.number(of: path)]
        } else {
            try createDirectory(path)
            for name in try snapshot.list(path).sorted() { try replace("\(path)/\(name)", withThatOf: snapshot) }
        }
        try synchronizeDirectory(Self.parent(of: path))
    }

    /// The empty path for an entry of the root.
    public static func parent(of path: String) -> String { path.lastIndex(of: "/").map { String(path[..<$0]) } ?? "" }
}
