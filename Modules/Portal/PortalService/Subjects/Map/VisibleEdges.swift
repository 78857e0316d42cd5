// SPDX-License-Identifier: Apache-2.0

/// The edges of a `CompanyGraph` that are in the lineage of a topic which the viewer may trace.
///
/// It follows the edges as `LineageGraph` does, but from all those topics at once.
struct VisibleEdges {
    private enum Direction { case upstream, downstream }

    private struct Step {
        let vertex, distance: Int
        /// The traced topic, if it is another team's, whose lineage hides other teams' consumers of that topic.
        let origin: Int?
    }

    /// What one origin hides, another may show, so a vertex is walked again. The bound can only hide an edge.
    private static let originCountMax = 3

    private let graph: CompanyGraph
    private let viewer: LineageViewer
    /// The vertices of the topics that the viewer may trace.
    private let traced: Set<Int>
    private var found: Set<Int> = []
    private var foundDownstream: Set<Int> = []
    /// Whether edges were left out to keep the limit.
    private(set) var isTruncated = false

    /// - Parameter party: Stands for the account in grants to the person alone.
    init(in graph: CompanyGraph, for viewer: LineageViewer, party: String?) {
        self.graph = graph
        self.viewer = viewer
        traced = Set((viewer.teams + [party].compactMap(\.self)).flatMap { graph.tracedTopics[$0] ?? [] })
        guard !viewer.isPlatformAdmin else { return }
        walk(.downstream)
        walk(.upstream)
    }

    /// Ascending.
    var numbers: [Int] { viewer.isPlatformAdmin ? Array(graph.edges.indices) : found.sorted() }

    func isTraced(_ topic: Int) -> Bool { viewer.isPlatformAdmin || traced.contains(topic) }

    /// Lineage names the system of a sink only on the way downstream.
    func isDownstream(_ edge: Int) -> Bool { viewer.isPlatformAdmin || foundDownstream.contains(edge) }

    private mutating func walk(_ direction: Direction) {
        // The order of the vertices' numbers depends on edges that the viewer may not see, and that of names does not.
        let topics = traced.sorted { graph.vertices[$0].name < graph.vertices[$1].name }
        let steps = topics.map {
            Step(vertex: $0, distance: 0, origin: viewer.hasRole(in: graph.vertices[$0].team) ? nil : $0)
        }
        var queue = (steps.filter { $0.origin == nil } + steps.filter { $0.origin != nil })[...]
        var origins = Dictionary(uniqueKeysWithValues: steps.map { ($0.vertex, [$0.origin]) })
        var farCount = 0
        while let step = queue.popFirst(), step.distance < 2 * LineageService.lineageDepthMax {
            let vertex = graph.vertices[step.vertex]
            for number in direction == .downstream ? vertex.outgoing : vertex.incoming {
                let edge = graph.edges[number]
                guard shows(edge, from: step.origin, going: direction) else { continue }
                // As in a topic's lineage, the traced topics' own edges are always included.
                if step.distance > 0, !found.contains(number) {
                    guard farCount < LineageService.linkCountMax else {
                        isTruncated = true
                        return
                    }
                    farCount += 1
                }
                found.insert(number)
                if direction == .downstream { foundDownstream.insert(number) }
                let next = edge.topic == step.vertex ? edge.user : edge.topic
                // The viewer's application has used this topic, and its access has ended.
                if next == edge.topic, viewer.runs(vertex.name), !traced.contains(next) { continue }
                let known = origins[next] ?? []
                guard edge.isPassable, known.count < Self.originCountMax, !known.contains(nil),
                    !known.contains(step.origin)
                else { continue }
                origins[next] = known + [step.origin]
                queue.append(Step(vertex: next, distance: step.distance + 1, origin: step.origin))
            }
        }
    }

    private func shows(_ edge: CompanyGraph.Edge, from origin: Int?, going direction: Direction) -> Bool {
        // What a source connector writes comes from no topic.
        if edge.isWrite { return direction == .upstream || edge.use.system == nil }
        return edge.topic != origin
            || viewer.seesConsumer(graph.vertices[edge.user].name, ofTopicOwnedBy: graph.vertices[edge.topic].team)
    }
}
