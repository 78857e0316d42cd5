// SPDX-License-Identifier: Apache-2.0

package import Derivation
package import MaskedReading
package import Tenancy

/// Runs the queries of derived topics on the worker's machine.
package protocol QueryEngine: Sendable {
    /// The memory that the worker and all its engines may use together.
    var memoryByteCount: Int { get }

    /// The query loads nothing before its first slice.
    func query(of derived: DerivedTopic, in context: DerivedContext, registry: any RegistrySource) -> any SliceQuery

    /// An empty one, whose file has no name.
    func makeGroupTable() throws -> GroupTable
}

/// The query of one revision of a derived topic. Calls must not overlap.
package protocol SliceQuery: Sendable {
    /// The memory that `rest` would free.
    var residentByteCount: Int { get async }

    /// Processes the first records of the slices, and stays loaded for the next ones.
    func run(
        on slices: [PartitionSlice], joining versions: [LookupVersion], _ ends: DerivedEnds, _ rights: DerivedRights
    ) async throws -> DerivedSlice

    /// For an aggregate. It needs no lookups.
    func arithmetic(_ ends: DerivedEnds, _ rights: DerivedRights) async throws -> any GroupArithmetic

    /// Drops the loaded lookups if an erasure or a mask has changed one.
    func review(_ versions: [LookupVersion]) async

    /// Frees the query's memory and its lookups. The next slice loads them again.
    func rest() async
}
