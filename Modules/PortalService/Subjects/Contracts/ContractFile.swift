// SPDX-License-Identifier: Apache-2.0

package import DataContracts
internal import Text
internal import TextFiles
internal import Yams

/// A contract as text, in YAML or JSON.
package enum ContractFile {
    package static let byteCountMax = 256 << 10
    /// Bounds the work that aliases can ask for. Without them, no file of the allowed size comes to this.
    private static let expandedByteCountMax = 1 << 20
    /// What a value counts besides its text, so that empty values are limited too.
    private static let valueByteCount = 4

    package static func odcs(of contract: DataContract) throws -> String { try contract.odcs.yaml() }
    package static func asyncAPI(of contract: DataContract) throws -> String { try contract.asyncAPI.yaml() }

    static func read(_ text: String) throws -> ODCSReader {
        guard text.utf8.count <= byteCountMax else {
            throw ContractRefusal("the file has more than \(byteCountMax >> 10) KiB", at: nil)
        }
        let root: Node?
        do {
            root = try TextFile(Array(text.utf8), named: "the file").yaml()
        } catch {
            // The parser of YAML lacks JSON's escapes for characters beyond 16 bits.
            if let json = try? JSONValue(parsing: text.trimmingPrefix("\u{feff}").utf8) {
                return try ODCSReader(FileNode(json))
            }
            throw ContractRefusal(([error.message] + error.advice).joined(separator: ". "), at: error.line)
        }
        guard let root else { throw ContractRefusal("the file is empty", at: nil) }
        var expandedByteCount = 0
        return try ODCSReader(node(root, at: root.mark?.line, &expandedByteCount))
    }

    private static func node(_ yaml: Node, at line: Int?, _ count: inout Int) throws -> FileNode {
        count += valueByteCount + (yaml.scalar?.string.utf8.count ?? 0)
        guard count <= expandedByteCountMax else {
            throw ContractRefusal(
                "with its aliases, the file has more than \(expandedByteCountMax >> 20) MiB", at: line)
        }
        switch yaml {
        case .sequence(let items):
            return FileNode(.list(try items.map { try node($0, at: $0.mark?.line, &count) }), line: line)
        case .mapping(let pairs):
            count += pairs.reduce(0) { $0 + ($1.key.scalar?.string.utf8.count ?? 0) }
            let members = try pairs.map {
                ($0.key.scalar?.string ?? "", try node($0.value, at: $0.key.mark?.line, &count))
            }
            return FileNode(.mapping(members), line: line)
        case .scalar(let scalar) where yaml.null == nil: return FileNode(.scalar(scalar.string), line: line)
        case .scalar, .alias: return FileNode(.null, line: line)
        }
    }
}
