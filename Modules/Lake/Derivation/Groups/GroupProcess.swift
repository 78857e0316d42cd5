// SPDX-License-Identifier: Apache-2.0

package import DuckDBProcess
package import Primitives

/// Computes with the states of an aggregate's groups. It knows no keys, and keeps nothing between calls.
package protocol GroupArithmetic: Sendable {
    /// The lines of the partial query without any input. Only a query without GROUP BY has one.
    func initialGroups() async throws -> [UInt8]

    /// For each pair of states, the state of the records of both.
    func merge(_ pairs: [(SharedBytes, SharedBytes)]) async throws -> [SharedBytes]

    /// For each state, the value of its output record; nil if HAVING rejects the group.
    func rows(of states: [SharedBytes]) async throws -> [SharedBytes?]
}

/// Has DuckDB do the arithmetic, and keeps it running while it is needed. Calls must not overlap.
package actor GroupProcess: GroupArithmetic {
    /// Of the lines for one statement, which bounds DuckDB's memory.
    private static let chunkByteCount = 1 << 20

    private let plan: DerivationPlan
    private let schemaID: Int32
    private let duckDB: DuckDB
    private let folder: String
    private let limits: DerivationLimits
    private let countCPUTime: @Sendable (Duration) -> Void
    private var started: (session: GroupSession, initialGroups: [UInt8])?

    /// The parameters are those of a `DerivationEngine`.
    package init(
        _ plan: DerivationPlan, schemaID: Int32, duckDB: DuckDB, folder: String, limits: DerivationLimits,
        countCPUTime: @escaping @Sendable (Duration) -> Void = { _ in }
    ) {
        self.plan = plan
        self.schemaID = schemaID
        self.duckDB = duckDB
        self.folder = folder
        self.limits = limits
        self.countCPUTime = countCPUTime
    }

    package var residentByteCount: Int { started?.session.residentByteCount ?? 0 }

    /// Ends DuckDB until the next call.
    package func rest() { started = nil }

    package func initialGroups() async throws(DerivationFault) -> [UInt8] { try await start().initialGroups }

    package func merge(_ pairs: [(SharedBytes, SharedBytes)]) async throws(DerivationFault) -> [SharedBytes] {
        var merged: [SharedBytes] = []
        while merged.count < pairs.count {
            let (lines, end) = Self.chunk(of: merged.count..<pairs.count) { index, line in
                line.writeUTF8(#"{"a":"#)
                line.writeBytes(pairs[index].0)
                line.writeUTF8(#","b":"#)
                line.writeBytes(pairs[index].1)
            }
            let text = try await call(start().session) { session throws(DuckDBFault) in try await session.merge(lines) }
            merged += SharedBytes(text).lines
            guard merged.count == end else { throw .duckDB(.failed("it did not merge every state")) }
        }
        return merged
    }

    package func rows(of states: [SharedBytes]) async throws(DerivationFault) -> [SharedBytes?] {
        var rows = [SharedBytes?](repeating: nil, count: states.count)
        var first = 0
        while first < states.count {
            let (lines, end) = Self.chunk(of: first..<states.count) { index, line in
                line.writeUTF8(#"{"n":\#(index),"a":"#)
                line.writeBytes(states[index])
            }
            let text = try await call(start().session) { session throws(DuckDBFault) in
                try await session.finalize(lines)
            }
            guard
                let encoded = try? RowEncoder.encode(
                    text, of: plan, numbers: first..<end, among: [], schemaID: schemaID)
            else { throw .duckDB(.failed("its rows do not have the query's columns")) }
            for row in encoded.rows {
                guard row.misfit == nil else { throw .groupFails("ConversionError") }
                guard row.value.count <= limits.recordByteCountMax else { throw .groupFails("RecordTooLarge") }
                rows[row.number] = encoded[row.value]
            }
            first = end
        }
        return rows
    }

    /// The lines for the first indices, and the index after those.
    ///
    /// - Parameter write: Writes a JSON object without its closing brace.
    private static func chunk(of indices: Range<Int>, _ write: (Int, inout ByteWriter) -> Void) -> (SharedBytes, Int) {
        var lines = ByteWriter()
        var end = indices.lowerBound
        while end < indices.upperBound, lines.count < chunkByteCount {
            write(end, &lines)
            lines.writeUTF8("}\n")
            end += 1
        }
        return (lines.shared, end)
    }

    private func start() async throws(DerivationFault) -> (session: GroupSession, initialGroups: [UInt8]) {
        if let started { return started }
        let session: GroupSession
        do {
            session = try GroupSession(plan.query, by: duckDB, in: folder, memoryBytes: limits.memoryBytes)
        } catch { throw .duckDB(error) }
        let new = (session, try await call(session) { session throws(DuckDBFault) in try await session.prepare() })
        started = new
        return new
    }

    private func call(
        _ session: GroupSession, _ work: @Sendable (GroupSession) async throws(DuckDBFault) -> StatementOutcome
    ) async throws(DerivationFault) -> [UInt8] {
        let before = session.cpuTime
        defer { countCPUTime(session.cpuTime - before) }
        do throws(DerivationFault) {
            let outcome: StatementOutcome
            do { outcome = try await work(session) } catch { throw .duckDB(error) }
            switch outcome {
            case .printed(let text): return text
            case .failed("IO", _): throw .duckDB(.failed("a local file could not be read"))
            // DuckDB's message would quote the group's values.
            case .failed(let kind, _): throw .groupFails(ErrorText.name(ofKind: kind))
            case .tooMuchOutput, .tooSlow, .outOfMemory: throw .tooCostly
            }
        } catch {
            rest()
            throw error
        }
    }
}

extension SharedBytes {
    /// The parts that end with a line break, without it.
    var lines: [SharedBytes] {
        var lines: [SharedBytes] = []
        var start = 0
        for index in 0..<count where self[index] == UInt8(ascii: "\n") {
            lines.append(slice(from: start, count: index - start))
            start = index + 1
        }
        return lines
    }
}
