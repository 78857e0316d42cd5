// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
internal import KafkaClient
internal import Metadata
internal import Primitives
internal import WireProtocol

extension Link {
    /// - Throws: `.notFound`, with the name that was probably meant.
    static func known(_ name: String, in image: MetadataImage) throws(RPCError) -> Link {
        if let link = image.link(named: name) { return link }
        let seeLinks = "'myelin link list' shows the links."
        let remedy =
            if let nearest = Spelling.nearest(to: name, among: image.links().map(\.name)) {
                "Did you mean '\(nearest)'? \(seeLinks)"
            } else if let copy = image.copies().first(where: { $0.link == name }) {
                "Cluster \(copy.cluster) has a link of that name, with this cluster as its source. \(seeLinks)"
            } else {
                seeLinks
            }
        throw RPCError(.notFound, LinkRefusal.unknown(name).description, remedy: remedy)
    }
}

extension RPCError {
    init(_ refusal: LinkRefusal) {
        let code: RPCErrorCode =
            switch refusal {
            case .exists, .topicIsTaken: .alreadyExists
            case .unknown, .unknownTopic: .notFound
            case .invalidName, .invalidSource, .invalidTopics, .invalidPrefix, .tooManyPatterns: .invalidRequest
            default: .refused
            }
        self.init(code, refusal.description)
    }

    /// No code here is about the broker that was asked, so a client does not repeat the wait at the next one.
    init(reaching link: Link, _ fault: RemoteFault, from broker: NodeID) {
        let remedy =
            switch fault.kind {
            case .misconfigured: "Every broker needs the file at the same path. This is what broker \(broker) found."
            case .unreachable, .timedOut, .malformed:
                "Give --source a Kafka listener that the brokers can reach, and --source-config if it has TLS or SASL."
            case .untrusted, .loginRefused: "Check the file of --source-config."
            case .unsupported: "Upgrade the source, or move its topics with MirrorMaker 2."
            case .otherCluster: "A link keeps its source. For another cluster, create another link."
            default: ""
            }
        self.init(.refused, "link '\(link.name)' cannot use its source: \(fault.message)", remedy: remedy)
    }
}
