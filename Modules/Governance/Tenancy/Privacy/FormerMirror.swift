// SPDX-License-Identifier: Apache-2.0

/// A mirror in another cluster that no link feeds any more, because its topic or its link was deleted or forgotten.
///
/// It may still have its records, and no order of its source reaches it.
public struct FormerMirror: Sendable {
    public struct Location: Hashable, Sendable {
        /// The cluster's id, and the topic's name there.
        public var cluster, topic: String

        public init(_ topic: String, inCluster cluster: String) { (self.cluster, self.topic) = (cluster, topic) }
    }

    public var location: Location
    /// The name of the topic that it has mirrored, which may be gone or another topic's by now.
    public var origin: String
    public var link: String
    /// False only if the source knows that nothing has marked the records as personal.
    public var mayBePersonal = true
    /// The mirrors that were last reported of the mirror and of its copies.
    public var further: [Location] = []

    public init(_ location: Location, of origin: String, link: String) {
        (self.location, self.origin, self.link) = (location, origin, link)
    }

    /// The mirror and those behind it, as far as the request does not read them.
    ///
    /// - Parameters:
    ///   - environment: That of the source.
    ///   - covered: The ids of the request's clusters. Each of them lists its own mirrors.
    public func unreadPlaces(of request: PrivacyRequest, from environment: String, covered: Set<String>)
        -> [PrivacyPlace]
    {
        guard !covered.contains(location.cluster) else { return [] }
        return ([location] + further).filter { !covered.contains($0.cluster) }.map { each in
            let kind = each == location ? "a former mirror" : "a mirror of a former mirror"
            var place = PrivacyPlace(outside: each.topic, in: "cluster \(each.cluster)", of: request)
            place.obstacle = .init(
                "it is \(kind) of \(origin) in \(environment), in a cluster that the portal cannot read",
                remedy: "have the request carried out there, and then close this one; or, once it is deleted, run "
                    + "'myelin link forget \(link) --deleted --topics \(origin)' in \(environment), and repeat "
                    + "the request")
            return place
        }
    }
}

extension PrivacyInventory {
    /// Those of the cluster's former mirrors that a request has to account for.
    ///
    /// - Parameter places: The request's places in this cluster that may be about people.
    public func relevant(_ mirrors: [FormerMirror], besides places: [PrivacyPlace]) -> [FormerMirror] {
        // A later topic of the name can add a reason, but says nothing against one.
        let read = derived.union(places.map(\.topic))
        return mirrors.filter { $0.mayBePersonal || read.contains($0.origin) }
    }
}
