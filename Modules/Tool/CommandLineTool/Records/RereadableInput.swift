// SPDX-License-Identifier: Apache-2.0

import Foundation
import Text
import ToolRecords

/// A file or standard input that can be read several times, with the same bytes each time.
struct RereadableInput {
    /// For the temporary copy of a pipe.
    private static let copyByteCountMax: Int64 = 4 << 30

    private let reader: InputReader
    /// What is appended to the file later is not read, because it was not checked. Nil for a pipe that is read once.
    private let range: Range<Int64>?

    /// - Parameter copiesPipe: If false, a pipe can be read only once, but its bytes are passed on as they arrive.
    init(_ reader: InputReader, copiesPipe: Bool, in context: CommandEnvironment) async throws {
        if let end = reader.byteCount {
            self.reader = reader
            range = min(reader.position, end)..<end
        } else if copiesPipe {
            self.reader = try await Self.copy(of: reader, in: context)
            range = 0..<(self.reader.byteCount ?? 0)
        } else {
            self.reader = reader
            range = nil
        }
    }

    var isRereadable: Bool { range != nil }

    /// Reads from the start.
    ///
    /// - Parameter take: Gets each chunk and then nil, with the share that is read. It returns whether to go on.
    func read(_ take: (_ chunk: [UInt8]?, _ fraction: Double?) async throws -> Bool) async throws {
        if let range { reader.seek(to: range.lowerBound) }
        var readCount = 0
        reading: while readCount < range?.count ?? .max {
            try Task.checkCancellation()
            switch try await reader.next() {
            case .bytes(var bytes):
                if let range { bytes.removeLast(max(readCount + bytes.count - range.count, 0)) }
                readCount += bytes.count
                guard try await take(bytes, range.map { Double(readCount) / Double($0.count) }) else { return }
            case .idle: break
            case .end:
                guard range == nil else { throw Failure("the file became shorter while it was read") }
                break reading
            }
        }
        _ = try await take(nil, 1)
    }

    /// The copy has no name, so that no other user can open it and it is gone when the tool ends.
    private static func copy(of pipe: InputReader, in context: CommandEnvironment) async throws -> InputReader {
        let directory = context.variable("TMPDIR") ?? "/tmp"
        func failure(_ cause: String) -> Failure {
            Failure(
                "the input cannot be kept in \(directory) for its check: \(cause)",
                advice: ["Give it as a file with --file, or set TMPDIR to another directory."])
        }
        var path = Array("\(directory)/myelin-XXXXXX".utf8CString)
        let descriptor = mkstemp(&path)
        guard descriptor >= 0 else { throw failure(systemText(errno)) }
        unlink(path)
        let file = FileHandle(fileDescriptor: descriptor, closeOnDealloc: true)
        let progress = context.terminal.isInteractive ? nil : Progress("reading", on: context)
        defer { progress?.finish() }
        var byteCount: Int64 = 0
        try await RereadableInput(pipe, copiesPipe: false, in: context).read { chunk, _ in
            byteCount += Int64(chunk?.count ?? 0)
            guard byteCount <= copyByteCountMax else {
                throw Failure(
                    "the input is longer than the limit of \(copyByteCountMax >> 30) GiB for a pipe",
                    advice: ["Give it as a file with --file."])
            }
            do { try file.write(contentsOf: chunk ?? []) } catch { throw failure(reason(error)) }
            progress?.update(nil, Wording.bytes(byteCount))
            return true
        }
        return InputReader(file)
    }
}
