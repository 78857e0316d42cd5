// SPDX-License-Identifier: Apache-2.0

public import Governance
internal import Metadata
public import Primitives
internal import Settings

/// A topic that is to have more partitions.
public struct MorePartitions: Hashable, Sendable, Codable {
    public var topic: String
    /// The new total number of partitions.
    public var totalCount: Int32
    /// The brokers of each new partition, in order. If empty, the controller chooses them.
    public var assignment: [[NodeID]]

    public init(topic: String, totalCount: Int32, assignment: [[NodeID]] = []) {
        self.topic = topic
        self.totalCount = totalCount
        self.assignment = assignment
    }
}

public enum CreatePartitionsRefusal: Error, Hashable, Sendable, Codable {
    case unknownTopic(String)
    /// The request names the topic more than once.
    case duplicate
    /// The topic is internal. Its partition count determines the coordinators, so it can never change.
    case isInternal
    /// The topic is a mirror, whose partitions are those of its source.
    case isMirror
    /// Partitions can only be added.
    case notMore(current: Int, asked: Int32)
    case tooManyPartitions(Int, limit: Int)
    /// The cluster would have this many partitions, which is over the limit.
    case clusterIsFull(Int, limit: Int)
    case tenantIsFull(PartitionQuotaExcess)
    case tooFewBrokers(replicationFactor: Int, brokerCount: Int)
    /// As many assignments as new partitions are needed.
    case assignmentCount(expected: Int, found: Int)
    case invalidAssignment(AssignmentProblem)
    /// The policies that the request violates; never empty.
    case policies([PolicyViolation])
    case requestTooLarge
}

/// Adds partitions to topics. Each topic succeeds or is refused independently.
public struct CreatePartitions: ControllerCommand {
    public static var name: String { "CreatePartitions" }

    public var topics: [MorePartitions]
    /// Returns the outcome without writing anything.
    public var validateOnly: Bool
    /// Whether a link asks, for its mirrors. nil means false.
    var isByLink: Bool?

    public init(_ topics: [MorePartitions], validateOnly: Bool = false) {
        self.topics = topics
        self.validateOnly = validateOnly
    }

    /// In the order of the request; the number is that of the topic's partitions afterwards.
    public typealias Outcome = [Result<Int, CreatePartitionsRefusal>]

    public func decide(on state: ControllerState, using entropy: inout Entropy) -> Decision<Outcome> {
        var budget = PlacementBudget()
        return decide(on: state, within: &budget, using: &entropy)
    }

    func decide(on state: ControllerState, within budget: inout PlacementBudget, using entropy: inout Entropy)
        -> Decision<Outcome>
    {
        var decision = Decision<Outcome>([])
        var partitionCount = state.image.partitionCount
        var quotas = PartitionQuotaCheck(state.image)
        let nameCounts = Dictionary(topics.map { ($0.topic, 1) }, uniquingKeysWith: +)
        for request in topics {
            do throws(CreatePartitionsRefusal) {
                guard nameCounts[request.topic] == 1 else { throw .duplicate }
                let mirror = state.image.topic(named: request.topic).flatMap { state.image.mirror($0.id) }
                guard mirror?.state != .mirroring || isByLink == true else { throw .isMirror }
                let records = try state.newPartitions(
                    request, besides: partitionCount, within: &budget, using: &entropy)
                if let excess = quotas.excess(adding: records.count, to: request.topic) { throw .tenantIsFull(excess) }
                quotas.add(records.count, to: request.topic)
                partitionCount += records.count
                decision.records += validateOnly ? [] : records
                decision.outcome.append(.success(Int(request.totalCount)))
            } catch {
                decision.outcome.append(.failure(error))
            }
        }
        return decision
    }
}

extension ControllerState {
    fileprivate func newPartitions(
        _ request: MorePartitions, besides partitionCount: Int, within budget: inout PlacementBudget,
        using entropy: inout Entropy
    ) throws(CreatePartitionsRefusal) -> [MetadataRecord] {
        guard let topic = image.topic(named: request.topic) else { throw .unknownTopic(request.topic) }
        guard !InternalTopic.isInternal(request.topic) else { throw .isInternal }
        let current = topic.partitions.count
        guard Int(request.totalCount) > current else {
            throw .notMore(current: current, asked: request.totalCount)
        }
        try checkRoom(total: Int(request.totalCount), added: Int(request.totalCount) - current, partitionCount)
        guard budget.spend(Int(request.totalCount) - current) else { throw .requestTooLarge }
        let replicas = try newReplicas(request, topic, using: &entropy)
        let records = image.newPartitions(of: topic.id, from: current, replicas)
        let violations = topicCheck?.violations(topic, in: image, after: records) ?? []
        guard violations.isEmpty else { throw .policies(violations) }
        return records
    }

    private func checkRoom(total: Int, added: Int, _ partitionCount: Int) throws(CreatePartitionsRefusal) {
        let topicLimit = settings[.topicPartitionsMax]
        let clusterLimit = settings[.clusterPartitionsMax]
        guard total <= topicLimit else { throw .tooManyPartitions(total, limit: topicLimit) }
        guard partitionCount + added <= clusterLimit else {
            throw .clusterIsFull(partitionCount + added, limit: clusterLimit)
        }
    }

    private func newReplicas(
        _ request: MorePartitions, _ topic: TopicImage, using entropy: inout Entropy
    ) throws(CreatePartitionsRefusal) -> [[NodeID]] {
        let current = topic.partitions.count
        let added = Int(request.totalCount) - current
        let factor = topic.partitions[0].targetReplicas.count
        guard request.assignment.isEmpty else {
            guard request.assignment.count == added else {
                throw .assignmentCount(expected: added, found: request.assignment.count)
            }
            let assignment = request.assignment.enumerated().map { position, brokers in
                ReplicaAssignment(partition: PartitionIndex(Int32(current + position)), brokers: brokers)
            }
            do throws(AssignmentProblem) {
                return try image.checkedAssignment(assignment, firstPartition: current, replicationFactor: factor)
            } catch {
                throw .invalidAssignment(error)
            }
        }
        let candidates = image.placementCandidates()
        guard factor <= candidates.count else {
            throw .tooFewBrokers(replicationFactor: factor, brokerCount: candidates.count)
        }
        var placement = Placement(over: image.healthy(candidates, ifAtLeast: factor), using: &entropy)
        return (0..<added).map { _ in placement.next(replicationFactor: factor) }
    }
}
