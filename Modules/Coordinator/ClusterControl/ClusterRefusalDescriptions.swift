// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import Metadata
internal import Settings

// One line for the operator, with a remedy where that is not obvious.

extension RegisterBrokerRefusal: CustomStringConvertible {
    public var description: String {
        switch self {
        case .noListener: "the broker has no listener: set listeners"
        case .listenerTwice(let name): "two listeners are called \(name)"
        case .tooLong(let byteCount, let limit):
            "a listener, host or rack has \(byteCount) bytes, \(limit) are allowed"
        case .unsupportedFeature(let name, let level, .some(let supported)):
            (name == Features.metadata.name ? MetadataFeature.refusal(ofClusterAt: level) : nil)
                ?? "the cluster has \(name) level \(level), this version understands \(supported.levelMin) to "
                + "\(supported.levelMax): install the version that the other nodes run"
        case .unsupportedFeature(let name, let level, nil):
            "the cluster has \(name) level \(level), this version does not know the feature: install the version that "
                + "the other nodes run"
        case .wrongCluster(let found, let expected):
            "the data folder belongs to cluster \(found), this is cluster \(expected): check "
                + "controller.quorum.bootstrap.servers or use another folder"
        case .duplicateID(let id):
            "broker \(id) is running already: give this one another node.id, or stop the other and try again"
        case .noStore: "the cluster's topics use a store, and this broker has no object store: set myelin.store.url"
        case .otherStore(let other, let store):
            "the cluster's topics use a store, and broker \(other) has \(store): set myelin.store.url to that"
        case .otherRegion(let other, let region):
            "broker \(other) is in region \(region), and a cluster has one region: set myelin.region to that"
        case .residency(let problem): problem.description
        case .lacksSafeguards(let missing): MissingSafeguards(missing).description
        case .olderMetadata:
            "the controllers lack metadata that this broker has seen, so their folders are older copies or new: start "
                + "them on their newest folders, or stop them and run 'myelin-controller recover' on one"
        case .copiedDirectory(let other):
            "the data folder is a copy of broker \(other)'s: start with an empty folder"
        case .clockSkew(let milliseconds, let limit):
            "the clock is \(ClockSkew(milliseconds: milliseconds)) the controller's, "
                + "\(limit / 1000) s are allowed (myelin.clock.skew.max.ms): set the clock"
        }
    }
}

extension BrokerHeartbeatRefusal: CustomStringConvertible {
    public var description: String {
        switch self {
        case .unknownBroker(let id): "broker \(id) is not registered"
        case .staleEpoch(let current): "another process has registered with this id since, with epoch \(current)"
        }
    }
}

extension UnregisterBrokerRefusal: CustomStringConvertible {
    public var description: String {
        switch self {
        case .unknownBroker(let id): "broker \(id) is not registered"
        case .hasReplicas(let topic): "the broker still stores replicas, for example of topic '\(topic)'"
        }
    }
}

extension DrainBrokerRefusal: CustomStringConvertible {
    public var description: String {
        switch self {
        case .unknownBroker(let id): "broker \(id) is not registered"
        case .tooFewBrokers(let factor, let count):
            "replication factor \(factor) of the broker's partitions needs as many brokers, and \(count) would be left"
        }
    }
}

extension UpdateFeatureRefusal: CustomStringConvertible {
    public var description: String {
        switch self {
        case .unknownFeature(let name): "there is no feature '\(name)'"
        case .unsupportedLevel(let level, let supported):
            "level \(level) is not supported: the supported levels are \(supported.levelMin) to \(supported.levelMax)"
        case .unsupportedByBroker(let id): "broker \(id) does not support the level: upgrade or unregister it first"
        case .unsupportedByController(let id):
            "controller \(id) does not support the level, or is unreachable: upgrade, start or remove it first"
        case .downgrade(let current): "the level is \(current), and the request does not allow a downgrade"
        case .factsInUse(let current, let cause):
            "the metadata holds data that needs level \(current)" + (cause.map { ", because \($0)" } ?? "")
        case .unsafeDowngrade: "unsafe downgrades are not supported: ask for a safe downgrade"
        case .duplicate: "the request names the feature more than once"
        case .required: "the feature cannot be turned off"
        case .implied: "the feature is always on"
        }
    }
}

extension AllocateProducerIDsRefusal: CustomStringConvertible {
    public var description: String {
        switch self {
        case .unknownBroker(let id): "there is no broker \(id)"
        case .staleEpoch(let current): "the broker has registered again since, with epoch \(current)"
        case .exhausted: "all producer ids are given out"
        }
    }
}

extension AlterPartitionsRefusal: CustomStringConvertible {
    public var description: String {
        switch self {
        case .unknownBroker(let id): "there is no broker \(id)"
        case .staleBrokerEpoch(let current): "the broker has registered again since, with epoch \(current)"
        }
    }
}

extension InSyncRefusal: CustomStringConvertible {
    public var description: String {
        switch self {
        case .unknownTopic: "there is no such topic"
        case .unknownPartition: "there is no such partition"
        case .notController: "the proposal is ahead of this controller: ask the active one"
        case .fencedLeaderEpoch(let current): "the leader epoch is \(current) by now"
        case .notLeader(let current): "the leader is broker \(current)"
        case .stalePartitionEpoch(let current): "the partition epoch is \(current) by now"
        case .invalidMembers: "the in-sync set must consist of distinct replicas and include the leader"
        case .ineligible(let id): "broker \(id) is fenced, is shutting down, or has registered again"
        }
    }
}

extension ElectLeaderRefusal: CustomStringConvertible {
    public var description: String {
        switch self {
        case .unknownPartition: "there is no such partition"
        case .notNeeded: "the partition already has the requested leader"
        case .preferredNotAvailable(let id): "the preferred leader, broker \(id), is fenced, unfit or not in sync"
        case .noReplicaLives: "no replica of the partition is on a live broker"
        }
    }
}

extension ReportLossRefusal: CustomStringConvertible {
    public var description: String {
        switch self {
        case .unknownLoss: "no unclean election began this leader epoch"
        case .impossibleAccount: "the range that the replica truncated ends before it begins"
        }
    }
}

extension ReassignmentRefusal: CustomStringConvertible {
    public var description: String {
        switch self {
        case .unknownPartition: "there is no such partition"
        case .duplicate: "the request names the partition more than once"
        case .invalidAssignment(let problem): problem.description
        case .replicationFactor(let current, let asked):
            "the partition has \(current) replicas, and the request does not allow changing that to \(asked)"
        case .notUnderWay: "no reassignment of the partition is under way"
        case .losesInSyncReplicas: "no replica that has all acknowledged records would stay"
        }
    }
}

extension AlterTopicRefusal: CustomStringConvertible {
    public var description: String {
        switch self {
        case .unknownTopic: "there is no such topic"
        case .duplicate: "the request names the topic more than once"
        case .configs(let refusal): refusal.description
        case .partitions(let refusal): refusal.description
        }
    }
}
