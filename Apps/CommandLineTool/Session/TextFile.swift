// SPDX-License-Identifier: Apache-2.0

import Foundation
import ToolRecords

/// The text of a file, the same however it was saved: without a byte order mark, and with line feeds.
struct TextFile {
    /// The path, or `standard input`.
    let name: String
    let text: String

    /// - Parameter path: `-` is standard input.
    init(_ path: String, in context: CommandEnvironment) throws {
        name = path == "-" ? "standard input" : path
        let bytes: [UInt8]
        do {
            // Also what a shell gives for <(…), which is no plain file.
            let file = path == "-" ? context.input() : try FileHandle(forReadingFrom: URL(filePath: path))
            bytes = Array(try file.readToEnd() ?? Data())
        } catch {
            throw Failure.usage("\(name) cannot be read: \(reason(error))")
        }
        var splitter = TextLines()
        let lines: [TextLine]
        do { lines = try splitter.split(bytes) + splitter.finish() } catch let failure as Failure {
            throw Failure.usage("\(name): \(failure.message)", advice: ["Save the file as UTF-8."])
        }
        if let line = lines.first(where: { !$0.isText }) {
            throw Failure.usage("\(name):\(line.number): this is no text in UTF-8", advice: ["Save the file as UTF-8."])
        }
        text = lines.map { String(decoding: $0.bytes, as: UTF8.self) }.joined(separator: "\n")
    }
}
