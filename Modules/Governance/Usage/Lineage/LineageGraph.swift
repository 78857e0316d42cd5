// SPDX-License-Identifier: Apache-2.0

/// Where a topic's data comes from and where it goes, as far as clients were seen.
///
/// An application is taken to pass on what it reads to every topic that it writes, except with a source connector.
public struct LineageGraph: Sendable {
    public enum Node: Hashable, Sendable {
        case topic(String)
        case user(String)
    }

    /// An edge, and how far it is from the topic in the middle.
    public struct Link: Hashable, Sendable {
        public let edge: LineageEdge
        /// 1 for the topic's consumers, 2 for their writes, 3 for the consumers of those, and so on. Upstream the
        /// numbers are negative.
        public let distance: Int

        /// The end that is farther from the middle.
        public var far: Node { distance.isMultiple(of: 2) ? .topic(edge.topic) : .user(edge.principal) }
    }

    /// Nearest first, and each edge once. An edge on a cycle counts for the side on which it is nearer.
    public private(set) var links: [Link] = []
    /// Whether edges within the depth were left out to keep the limit.
    public private(set) var isTruncated = false

    /// Walks breadth first. The topic's own producers and consumers are always included, whatever their number.
    ///
    /// - Parameters:
    ///   - upstream: How many applications in a row to follow towards the sources.
    ///   - downstream: The same, towards the sinks.
    ///   - showsConsumer: Chooses among the users that read the topic itself.
    ///   - isImport: Whether a source connector does this write, so that its records come from no topic.
    ///   - leadsOn: Whether the walk continues past the topic that it has reached over this edge.
    ///   - contacts: Returns all contacts of a topic or user.
    public init(
        around topic: String, upstream: Int, downstream: Int, linkCountMax: Int,
        showsConsumer: (String) -> Bool = { _ in true }, isImport: (LineageEdge) -> Bool = { _ in false },
        leadsOn: (LineageEdge) -> Bool = { _ in true }, contacts: (Node) throws -> [Contact]
    ) rethrows {
        var queue = [(node: Node.topic(topic), sign: -1, distance: 0), (.topic(topic), 1, 0)][...]
        var visited: [Int: Set<Node>] = [-1: [.topic(topic)], 1: [.topic(topic)]]
        var known: Set<LineageEdge> = []
        while let (node, sign, distance) = queue.popFirst() {
            guard distance < 2 * (sign < 0 ? upstream : downstream) else { continue }
            // Downstream, a topic leads to its readers and a user to its writes. Upstream it is the other way round.
            let direction: LineageEdge.Direction = distance.isMultiple(of: 2) == (sign > 0) ? .read : .write
            for edge in try contacts(node).edges(direction) {
                if edge.topic == topic, direction == .read, !showsConsumer(edge.principal) { continue }
                let startsOutside = direction == .write && isImport(edge)
                if startsOutside, sign > 0 { continue }
                let link = Link(edge: edge, distance: sign * (distance + 1))
                if known.insert(edge).inserted {
                    isTruncated = distance > 0 && links.count >= linkCountMax
                    guard !isTruncated else { return }
                    links.append(link)
                }
                if case .topic = link.far, !leadsOn(edge) { continue }
                if edge.isOneApplication, !startsOutside, visited[sign, default: []].insert(link.far).inserted {
                    queue.append((link.far, sign, distance + 1))
                }
            }
        }
    }

    /// For each node but the middle, the link by which it was first reached. Nearest first.
    public func firstLinks(besides topic: String) -> [Link] {
        var seen: Set<Node> = [.topic(topic)]
        return links.filter { seen.insert($0.far).inserted }
    }
}
