// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import Tenancy

/// The portal's rows, as a worker reads and changes them.
struct WorkerRows: Sendable {
    let port: any PortalRows
    let runtime: any WorkerRuntime

    func read<Value: Sendable>(_ body: @escaping @Sendable (IndexedRows) throws -> Value) async throws -> Value {
        try await port.read { try body(IndexedRows(index: $0)) }
    }

    /// Runs `decide` on the current rows, and writes its changes atomically.
    func change<Answer: Sendable>(_ decide: @escaping @Sendable (inout Draft) throws -> Answer) async throws -> Answer {
        try await port.change { index in
            var draft = Draft(IndexedRows(index: index), at: runtime.wallClock)
            let answer = try decide(&draft)
            return (draft, answer)
        }
    }
}

/// One snapshot of the rows, as the concrete type that the subjects of `Tenancy` need.
struct IndexedRows: Rows {
    let index: any RowIndex

    func find<R: Row>(_ type: R.Type, _ id: String) throws -> R? { try index.find(type, id) }

    func all<R: Row>(_ type: R.Type) throws -> [R] { try index.all(type) }

    func all<R: Row>(_ type: R.Type, where member: String, is value: String) throws -> [R] {
        try index.all(type, where: member, is: value)
    }

    func all<R: Row>(_ type: R.Type, matching values: KeyValuePairs<String, String>, atMost count: Int) throws -> [R] {
        try index.all(type, matching: values, atMost: count)
    }
}

/// Keeps what one function has read from the rows, while no row changes.
actor RowMemo<Value: Sendable> {
    /// The function may also depend on the time, as the end of a grant does.
    private static var lifetime: Duration { .milliseconds(250) }

    private var known: (value: Value, changeCount: Int, until: Instant)?

    func read(from rows: WorkerRows, _ body: @escaping @Sendable (IndexedRows) throws -> Value) async throws -> Value {
        let (changeCount, now) = (rows.port.changeCount, rows.runtime.now)
        if let known, known.changeCount == changeCount, now < known.until { return known.value }
        let value = try await rows.read(body)
        known = (value, changeCount, now + Self.lifetime)
        return value
    }
}
