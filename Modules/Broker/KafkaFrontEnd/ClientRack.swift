// SPDX-License-Identifier: Apache-2.0

internal import Metadata
internal import Shard

/// Where a connection's client is, as far as its client id and its address tell.
///
/// - SeeAlso: docs/reference/client-racks.md
package struct ClientRack {
    private static let key = "zone="

    var ofSubnet: String?
    /// A connection normally keeps one client id, so its zone is cached until the metadata changes.
    private var clientID: String?
    private var generation: UInt64?
    private var mentionsZone = false
    private var zone: String?

    /// The longest of `racks` that follows `zone=` as a word of its own. Kafka Streams and others append to a client
    /// id, as in `zone=eu-1a-StreamThread-1`, so the id alone does not show where the name ends.
    package static func zone(in clientID: String, among racks: [String]) -> String? {
        func isInWord(_ character: Character?) -> Bool { character?.isLetter == true || character?.isNumber == true }
        guard let mark = clientID.ranges(of: key).first(where: { !isInWord(clientID[..<$0.lowerBound].last) }) else {
            return nil
        }
        let rest = clientID[mark.upperBound...]
        return racks.filter { rest.hasPrefix($0) && !isInWord(rest.dropFirst($0.count).first) }
            .max { $0.count < $1.count }
    }

    fileprivate mutating func findZone(of id: String?, on shard: BrokerShard) -> String? {
        if id != clientID {
            clientID = id
            generation = nil
            // A link needs the true leaders, whatever its name is.
            mentionsZone = id?.contains(Self.key) == true && id?.hasPrefix(Link.clientIDPrefix) == false
        }
        guard mentionsZone, let id else { return nil }
        if case let current = KafkaService.of(shard).routeGeneration, current != generation {
            generation = current
            zone = Self.zone(in: id, among: shard.image.brokers().compactMap(\.rack))
        }
        return zone
    }
}

extension RequestContext {
    /// The rack that the client id names with `zone=`; nil if it names none that has a broker.
    package var zone: String? { connection.rack.findZone(of: clientID, on: connection.shard) }

    /// The client's rack, unless the request itself has one.
    var rack: String? { zone ?? connection.rack.ofSubnet }

    var crossing: RackCrossing { RackCrossing(from: rack, to: connection.shard.node.rack) }
}
