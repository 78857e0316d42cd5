// SPDX-License-Identifier: Apache-2.0

package import Tenancy

/// The portal's rows, which say what tables there are and which version of each is committed.
package protocol PortalRows: Sendable {
    /// The snapshot may lack the latest changes of other processes.
    func read<Value: Sendable>(_ body: @escaping @Sendable (any RowIndex) throws -> Value) async throws -> Value

    /// Runs `decide` on the current rows, maybe several times, and writes the last draft's changes atomically. After an
    /// error that is not from `decide`, they may or may not be written.
    func change<Answer: Sendable>(_ decide: @escaping @Sendable (any RowIndex) throws -> (Draft, Answer)) async throws
        -> Answer

    /// Called every few seconds, so that the rows can follow their cluster's brokers.
    func refresh() async

    /// Grows after the rows that `read` gives have changed.
    var changeCount: Int { get }

    /// Waits until `changeCount` differs from `count`, or for some seconds. It may return earlier.
    func awaitChange(after count: Int) async
}

/// One snapshot of the rows. All lists are sorted by id.
package protocol RowIndex: Rows {
    func all<R: Row>(_ type: R.Type) throws -> [R]
    func ids(of kind: String) throws -> [String]
    func count(of kind: String) throws -> Int
    /// A number that changes whenever a row of this kind does.
    func position(of kind: String) throws -> Int64
    /// A number that changes whenever this row does; nil if there is no such row.
    func digest(of kind: String, _ id: String) throws -> Int?
}
