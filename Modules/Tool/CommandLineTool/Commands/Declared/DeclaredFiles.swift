// SPDX-License-Identifier: Apache-2.0

import Foundation

/// Files and folders with YAML, as people save them.
package struct DeclaredFiles {
    private static let endings = ["yaml", "yml"]

    private let context: CommandEnvironment

    package init(in context: CommandEnvironment) { self.context = context }

    /// All documents that are not empty.
    ///
    /// - Parameter paths: Files, folders (meaning all YAML files in them), and `-` for standard input.
    package func documents(in paths: [String]) throws -> [FileValue] { try read(paths).flatMap(\.documents) }

    /// Like `documents`, by file, and with a sentence about each file that looks incomplete.
    func read(_ paths: [String]) throws -> [(documents: [FileValue], damage: String?)] {
        try paths.flatMap { path in
            path == "-" ? [path] : try files(at: path)
        }.attemptEach { path in
            let file = try TextFile(path, in: context)
            let documents = try file.yamlDocuments().map { FileValue($0, in: file.name) }.filter { !$0.isNull }
            let damage = documents.isEmpty ? "is empty" : Self.cut(of: file)
            return (documents, damage.map { "\(file.name) \($0)." })
        }
    }

    /// A sentence about each file in these folders that has declarations, but not the extension of a YAML file.
    func skipped(in paths: [String]) -> [String] {
        paths.flatMap { (try? Self.visibleFiles(in: $0)) ?? [] }.filter { path in
            !Self.isYAML(path) && !path.lowercased().hasSuffix(".md")
                && (try? TextFile(path: path))?.text.contains(/(?m)^(?:tenants|applications|access):/) == true
        }
        .map { "\($0) has declarations, but is skipped because its name does not end with .yaml." }
    }

    private static func cut(of file: TextFile) -> String? {
        guard file.text.first != "{" else { return nil }
        guard file.endsWithNewline else { return "ends in the middle of a line" }
        guard let last = file.text.split(separator: "\n").last, last.hasSuffix(":"), !last.contains("#") else {
            return nil
        }
        let key = last.drop(while: \.isWhitespace)
        return "ends with '\(key)'. For an empty list, write '\(key) []'"
    }

    private func files(at path: String) throws -> [String] {
        var isFolder: ObjCBool = false
        guard FileManager.default.fileExists(atPath: path, isDirectory: &isFolder) else {
            throw Failure.usage("there is no file '\(path)'")
        }
        guard isFolder.boolValue else { return [path] }
        let files = try Self.visibleFiles(in: path).filter(Self.isYAML)
        guard !files.isEmpty else { throw Failure.usage("folder '\(path)' has no YAML files") }
        return files
    }

    private static func visibleFiles(in folder: String) throws -> [String] {
        try FileManager.default.subpathsOfDirectory(atPath: folder).sorted()
            .filter { !$0.split(separator: "/").contains { $0.hasPrefix(".") } }
            .map { (folder as NSString).appendingPathComponent($0) }
    }

    private static func isYAML(_ path: String) -> Bool {
        endings.contains((path as NSString).pathExtension.lowercased())
    }
}
