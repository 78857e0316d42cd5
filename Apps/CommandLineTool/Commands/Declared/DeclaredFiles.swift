// SPDX-License-Identifier: Apache-2.0

import Foundation
import Yams

/// Files and folders with YAML, as people save them.
struct DeclaredFiles {
    private static let endings = ["yaml", "yml"]

    private let context: CommandEnvironment

    init(in context: CommandEnvironment) { self.context = context }

    /// All documents that are not empty.
    ///
    /// - Parameter paths: Files, folders (meaning all YAML files in them), and `-` for standard input.
    func documents(in paths: [String]) throws -> [FileValue] {
        try paths.flatMap { path in
            path == "-" ? [path] : try files(at: path)
        }.flatMap { path in
            try documents(in: TextFile(path, in: context))
        }
    }

    private func files(at path: String) throws -> [String] {
        var isFolder: ObjCBool = false
        guard FileManager.default.fileExists(atPath: path, isDirectory: &isFolder) else {
            throw Failure.usage("there is no file '\(path)'")
        }
        guard isFolder.boolValue else { return [path] }
        let files = try FileManager.default.subpathsOfDirectory(atPath: path).sorted().filter { file in
            Self.endings.contains((file as NSString).pathExtension.lowercased())
                && !file.split(separator: "/").contains { $0.hasPrefix(".") }
        }
        guard !files.isEmpty else { throw Failure.usage("folder '\(path)' has no YAML files") }
        return files.map { (path as NSString).appendingPathComponent($0) }
    }

    private func documents(in file: TextFile) throws -> [FileValue] {
        do {
            let parser = try Parser(yaml: file.text)
            var documents: [FileValue] = []
            while let node = try parser.nextRoot() { documents.append(FileValue(node, in: file.name)) }
            return documents.filter { !$0.isNull }
        } catch let error as YamlError {
            throw Failure(error, in: file.name)
        }
    }
}

extension Failure {
    fileprivate init(_ error: YamlError, in file: String) {
        switch error {
        case .scanner(_, let problem, let mark, _), .parser(_, let problem, let mark, _),
            .composer(_, let problem, let mark, _):
            self = .usage(
                "\(file):\(mark.line): this is not valid YAML: \(problem)",
                advice: ["Indent with spaces, no tabs, and put texts with ': ' or '#' between quotes."])
        case .duplicatedKeysInMapping(let names, let context):
            self = .usage("\(file):\(context.mark.line): '\(names.joined(separator: "', '"))' stands here twice")
        default: self = .usage("\(file) is not valid YAML: \(reason(error))")
        }
    }
}
