// SPDX-License-Identifier: Apache-2.0

package import AdminProtocol
package import DuckDBProcess
package import Iceberg
package import MaskedReading
package import MyelinClient
package import Primitives
package import Tenancy
package import WireProtocol

/// The brokers of one environment. The calls mean what those of `AdminClient` and `MyelinClient` mean, and each has a
/// deadline.
package protocol TailBrokers: Sendable {
    var registry: any RegistrySource { get }

    func describeTopics(_ names: [String]) async throws(RPCError) -> [Admin.TopicDescription]
    /// Ascending by index; empty if no link fills the topic.
    func progress(ofMirror name: String) async throws -> [Admin.MirrorPartition]
    /// For a reader of committed records.
    func offsets(of partitions: [TopicPartition], at place: OffsetPlace) async throws -> [TopicPartition: Offset]
    func continuations(of positions: [(TopicPartition, ReadPosition)], in topic: TopicID, byteCountMax: Int) async
        -> [TopicPartition: Continuation]
}

/// A topic and its table as the portal's rows have them, and the means to read its tail.
package struct TailSource: Sendable {
    /// A topic's table, which is not withheld.
    package struct Table: Sendable {
        let entry: LakeEntry
        let secret, stampSecret: UInt128?
        /// The version that the head names; nil before the first commit.
        package var committed: IcebergTable?

        package init(_ entry: LakeEntry, _ rows: some Rows) throws {
            self.entry = entry
            secret = try rows.lake.secret(of: entry.table)
            stampSecret = try rows.derivedLineage.stampSecret()
        }
    }

    let topic: OwnedTopic
    let table: Table?
    /// As the cluster has listed them since the caller's query began.
    let orders: TopicOrders
    let brokers: any TailBrokers
    let parquet: ParquetFiles
    /// Reads the present `TailEdition` under `orders`, for these origins of dead letters.
    let edition: @Sendable (_ origins: Set<String>) async throws -> TailEdition?
    /// Gives the rows the hashes of their keys while no table has a secret. Such a tail is kept apart from the other.
    package var keySecret: UInt128?

    package init(
        _ topic: OwnedTopic, table: Table?, orders: TopicOrders, brokers: any TailBrokers, parquet: ParquetFiles,
        edition: @escaping @Sendable (Set<String>) async throws -> TailEdition?
    ) {
        self.topic = topic
        self.table = table
        self.orders = orders
        self.brokers = brokers
        self.parquet = parquet
        self.edition = edition
    }
}

/// A topic between two erasures or new masks, as far as the portal's rows and the cluster's list of orders tell.
/// Whatever has rows of a tail has to give them up once their edition is over.
package struct TailEdition: Hashable, Sendable {
    /// The id of the `OwnedTopic`.
    package let topic: String
    private let topicID: TopicID?
    private let maskedFields: [String]
    private let residency: String?
    private let erasures: Set<String>
    /// For each topic that the tail's dead letters name, its masks.
    var letterMasks: [String: [String]] = [:]

    /// Nil if the topic is gone, or nobody may read its records.
    package init?(
        ofTopic id: String, origins: some Sequence<String>, orders: (OwnedTopic) -> TopicOrders, _ rows: some Rows
    ) throws {
        guard let row = try rows.find(OwnedTopic.self, id), row.state != .removing, try !rows.workers.isStorage(row)
        else { return nil }
        topic = id
        topicID = row.topicID
        maskedFields = row.maskedFields
        residency = row.residency
        let own = try rows.all(Erasure.self, where: "topic", is: row.name).filter { $0.environment == row.environment }
        let open = try rows.all(
            Erasure.self, matching: ["environment": row.environment, "state": "open"], atMost: .max)
        erasures = Set((own + open.filter { $0.copies?.contains(row.name) == true }).map(\.order))
            .union(orders(row).ids)
        for origin in origins {
            letterMasks[origin] = try rows.topics.masksOfDeadLetters(from: origin, in: row.environment)
        }
    }

    package func isCurrent(in rows: some Rows, orders: (OwnedTopic) -> TopicOrders) throws -> Bool {
        try TailEdition(ofTopic: topic, origins: letterMasks.keys, orders: orders, rows) == self
    }
}

/// Why a tail cannot be read. Each text is a clause that any reader of the topic may see.
package enum TailRefusal: Error, Equatable, Sendable {
    /// It has more records or bytes than a tail may. The count is nil if it is not the cause, or not known.
    case tooLong(recordCount: Int64?)
    /// The table's files must not be read before its worker has applied a mask.
    case tableLacksMask
    /// The topic has deleted records that the table has not read. Its worker withholds it once it sees that.
    case tableHasGap
    /// The records do not continue the table's rows, which are right as far as they go.
    case tableIsApart(String)
    /// A record waits for something, and holds back the later ones.
    case waiting(String)
    /// A partition or the registry does not answer, or the topic has changed while it was read.
    case unreadable(String)
}
