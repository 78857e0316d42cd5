// SPDX-License-Identifier: Apache-2.0

internal import Metadata
internal import NodeRuntime

/// The racks of the cluster's brokers, in which the names from clients and settings are looked up.
package struct BrokerRacks {
    package let names: [String]

    package init(_ names: [String]) { self.names = names }

    package init(on shard: BrokerShard) { names = shard.image.brokers().compactMap(\.rack) }

    /// The rack as the brokers spell it. Letter case only decides between racks that differ in nothing else.
    package func rack(named name: String) -> String? {
        guard !names.contains(name) else { return name }
        let lowercased = name.lowercased()
        return names.filter { $0.lowercased() == lowercased }.min()
    }

    /// A clause that names all racks, for a warning about an unknown one.
    package var summary: String {
        names.isEmpty ? "no broker has a rack" : "the racks are \(Set(names).sorted().joined(separator: ", "))"
    }

    /// Resolves a name from `myelin.rack.subnets`. An unknown one stays, because a zone may really have no brokers.
    package static func rack(ofSubnet name: String, on shard: BrokerShard) -> String {
        let racks = BrokerRacks(on: shard)
        if let known = racks.rack(named: name) { return known }
        shard.logger.warning(
            "myelin.rack.subnets puts a client in rack '\(name)', which has no broker: \(racks.summary)",
            limitedBy: "subnet without broker")
        return name
    }
}
