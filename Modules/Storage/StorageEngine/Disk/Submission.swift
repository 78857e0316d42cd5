// SPDX-License-Identifier: Apache-2.0

import Primitives

/// A submitted operation, holding everything it needs until it completes.
struct Submission: Sendable {
    enum Work: Sendable {
        case synchronize(OpenFile)
        case synchronizeRange(OpenFile, Range<Int64>)
        /// `root` is the directory that the paths start from.
        case synchronizePaths([String], root: OpenFile, then: OpenFile?)
        /// The file is open for synchronous writes.
        case durableWrite(OpenFile, position: Int64, bytes: SharedBytes)
        case read(OpenFile, position: Int64, buffer: ReadBuffer)
        /// `root` is the directory that `path` starts from.
        case remove(String, root: OpenFile)
        case trim(OpenFile)
    }

    let ticket: DiskTicket
    let work: Work

    func synchronizes(_ id: FileID) -> Bool {
        switch work {
        case .synchronize(let file), .synchronizeRange(let file, _), .durableWrite(let file, _, _): file.id == id
        case .synchronizePaths(_, _, let file): file?.id == id
        case .read, .remove, .trim: false
        }
    }

    /// Does the work on this thread.
    func perform() -> DiskCompletion.Outcome {
        do throws(DiskFault) {
            switch work {
            case .synchronize(let file):
                try SystemCalls.synchronize(file)
                return .synchronized
            case .synchronizeRange(let file, let range):
                try SystemCalls.synchronize(range, of: file)
                return .synchronized
            case .synchronizePaths(let paths, let root, let file):
                for path in paths { try SystemCalls.synchronize(path, below: root.descriptor) }
                if let file { try SystemCalls.synchronize(file) }
                return .synchronized
            case .durableWrite(let file, let position, let bytes):
                try SystemCalls.writeDurably(bytes, to: file, at: position)
                return .synchronized
            case .read(let file, let position, let buffer):
                return .read(try SystemCalls.read(file, at: position, into: buffer))
            case .remove(let path, let root):
                try SystemCalls.removeTree(path, below: root.descriptor)
                return .removed
            case .trim(let file):
                try file.finishTrim()
                return .removed
            }
        } catch {
            return .failed(error)
        }
    }
}

/// A completed submission and its outcome.
struct Finished: Sendable {
    let submission: Submission
    let outcome: DiskCompletion.Outcome
}

/// Runs submitted operations. This is the only part of `FileDisk` that differs between io_uring and threads.
protocol SubmissionEngine: AnyObject {
    /// Readable while finished operations have not been collected.
    var signal: CompletionSignal { get }
    var mechanism: String { get }
    func submit(_ submission: Submission)
    func flush()
    func takeFinished(into finished: inout [Finished])
}

/// A queue with amortized O(1) removal from the front.
struct Fifo<Element> {
    private var elements: [Element?] = []
    private var first = 0

    var count: Int { elements.count - first }
    var isEmpty: Bool { count == 0 }

    mutating func append(_ element: Element) { elements.append(element) }

    mutating func popFirst() -> Element? {
        guard first < elements.count else { return nil }
        defer {
            elements[first] = nil
            first += 1
            // Compact when half the slots are consumed: the cost is at most the number of removals since the last time.
            if first * 2 >= elements.count {
                elements.removeFirst(first)
                first = 0
            }
        }
        return elements[first]
    }

    mutating func removeAll() {
        elements.removeAll()
        first = 0
    }
}
