// SPDX-License-Identifier: Apache-2.0

import Synchronization
import Text
import WireProtocol

/// One file of a support bundle, and how to get it.
struct BundlePart: Sendable {
    typealias Collect = @Sendable (CommandEnvironment) async throws -> BundleContent

    let name: String
    var byteCountMax = 8 << 20
    /// False if `collect` asks no node, so that it needs no time.
    var asks = true
    let collect: Collect

    /// A part that is not collected, so that the manifest says why.
    static func missing(_ name: String, because reason: String) -> BundlePart {
        BundlePart(name: name, asks: false) { _ in BundleContent(reasons: [reason]) }
    }

    static func command(_ name: String, _ arguments: String...) -> BundlePart {
        BundlePart(name: name) { await output(of: arguments, in: $0) }
    }

    /// The document that a command of the tool prints, and what it says on standard error.
    static func output(of arguments: [String], in context: CommandEnvironment) async -> BundleContent {
        let content = Mutex(BundleContent())
        var inner = context
        inner.terminal = Terminal()
        inner.takeDocument = { document in content.withLock { $0.body = .document(document) } }
        inner.console = Console { stream, bytes in
            let (line, prefix) = (String(decoding: bytes.dropLast(), as: UTF8.self), "myelin: ")
            // The other lines are advice.
            guard stream == .error, line.hasPrefix(prefix) else { return }
            content.withLock { $0.reasons.append(String(line.dropFirst(prefix.count))) }
        }
        guard let tool = RunningTool.current else { preconditionFailure("a bundle is collected outside the tool") }
        let status = await tool.run(arguments, inner)
        return content.withLock { content in
            guard content.body == nil, content.reasons.isEmpty else { return content }
            return BundleContent(reasons: ["the command has ended with status \(status.rawValue) and no result"])
        }
    }
}

/// Collects parts within a time limit. A part that fails or hangs holds up no other.
struct BundleCollector: Sendable {
    /// A cluster in trouble should not get many large requests at once.
    private static let concurrentCountMax = 6

    private let end: ContinuousClock.Instant
    private let partMilliseconds: Int64

    init(withinMilliseconds milliseconds: Int64) {
        (end, partMilliseconds) = (.now + .milliseconds(milliseconds), milliseconds / 3)
    }

    /// The files in the order of the parts, which is also the order in which they are begun.
    func collect(_ parts: [BundlePart], in context: CommandEnvironment) async -> [BundleFile] {
        await withTaskGroup(of: (Int, BundleFile).self) { group in
            var files: [(Int, BundleFile)] = []
            for (place, part) in parts.enumerated() {
                if place >= Self.concurrentCountMax, let done = await group.next() { files.append(done) }
                group.addTask { (place, await file(of: part, in: context)) }
            }
            for await done in group { files.append(done) }
            return files.sorted { $0.0 < $1.0 }.map(\.1)
        }
    }

    private func file(of part: BundlePart, in context: CommandEnvironment) async -> BundleFile {
        let began = ContinuousClock.now
        @Sendable func make() async throws -> BundleFile {
            BundleFile(part.name, try await part.collect(context), byteCountMax: part.byteCountMax)
        }
        var file: BundleFile
        do {
            file = try await part.asks ? inTime(make) : make()
        } catch {
            file = BundleFile(part.name, BundleContent(reasons: [Self.message(of: error)]), byteCountMax: 0)
        }
        file.milliseconds = Int64(began.duration(to: .now) / .milliseconds(1))
        return file
    }

    /// Throws when the time of one part is up, without waiting for work that does not notice its cancellation.
    func inTime<Value: Sendable>(_ work: @escaping @Sendable () async throws -> Value) async throws -> Value {
        try Task.checkCancellation()
        guard .now < end else { throw Failure("the time was up before its turn: raise --timeout") }
        let (results, outcome) = AsyncThrowingStream.makeStream(of: Value.self)
        let working = Task {
            do { outcome.yield(try await work()) } catch { outcome.finish(throwing: error) }
        }
        let timer = Task {
            guard (try? await Task.sleep(until: min(end, .now + .milliseconds(partMilliseconds)))) != nil else {
                return
            }
            outcome.finish(throwing: Failure("there was no answer in time"))
        }
        defer {
            working.cancel()
            timer.cancel()
        }
        for try await value in results { return value }
        throw CancellationError()
    }

    static func message(of error: any Error) -> String {
        (error as? Failure)?.message ?? (error as? RPCError)?.message ?? reason(error)
    }
}
