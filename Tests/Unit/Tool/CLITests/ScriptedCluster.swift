// SPDX-License-Identifier: Apache-2.0

import AdminProtocol
import Primitives
import Synchronization
import Transport
import WireProtocol

extension Admin.ClusterInfoResponse {
    /// Three brokers and three controllers, all well; controller 1 is active.
    static let threeBrokers = Admin.ClusterInfoResponse.with { info in
        info.clusterID = "test"
        info.controllerID = NodeID(1)
        info.brokers = ([1, 2, 3] as [Int32]).map { id in
            .with {
                $0.nodeID = NodeID(id)
                $0.endpoints = [.with { ($0.listenerName, $0.host, $0.port) = ("PLAINTEXT", "b\(id)", 9092) }]
                $0.rack = "r\(id)"
                $0.version = "0.1.0"
                $0.startedAt = Timestamp(1_000)
                ($0.leaderCount, $0.replicaCount, $0.inSyncCount) = (2, 6, 6)
                ($0.byteCount, $0.freeByteCount) = (2048, 1 << 30)
            }
        }
        info.controllers = ([1, 2, 3] as [Int32]).map { id in
            .with {
                $0.nodeID = NodeID(id)
                $0.endpoints = [.with { ($0.listenerName, $0.host, $0.port) = ("RPC", "c\(id)", 9191) }]
                ($0.isActive, $0.isVoter, $0.term) = (id == 1, true, Term(7))
                $0.logEndOffset = Offset(100)
            }
        }
        info.features = [
            .with {
                ($0.name, $0.finalizedLevel, $0.supportedLevelMin, $0.supportedLevelMax) = (
                    "myelin.metadata", 14, 14, 15
                )
            }
        ]
    }
}

extension SharedState {
    func registerCluster(in service: inout RPCService) {
        service.on(Admin.clusterInfo) { [self] _, _ in try clusterInfo() }
        service.on(Admin.nodeList) { [self] _, _ in .with { $0.nodes = nodeReports() } }
        service.on(Admin.partitionMove) { [self] request, _ in move(request) }
        service.on(Admin.partitionMoveList) { [self] _, _ in partitionMoves() }
        service.on(Admin.leaderElect) { [self] request, _ in elect(request) }
        service.on(Admin.configAlter) { [self] request, _ in alter(request) }
        service.on(Admin.configDescribe) { [self] request, _ in describe(request) }
        service.on(Admin.brokerDrain) { [self] request, _ in drain(request) }
        service.on(Admin.brokerStop) { [self] request, _ in stop(request) }
        service.on(Admin.brokerUnregister) { [self] request, _ in unregister(request) }
        service.on(Admin.voterChange) { [self] _, _ in
            .with { $0.controllers = mutex.withLock { $0.cluster.controllers } }
        }
        service.on(Admin.featureUpdate) { [self] request, _ in updateFeatures(request) }
        service.on(Admin.balance) { [self] request, _ in balance(request) }
    }

    private func clusterInfo() throws -> Admin.ClusterInfoResponse {
        let isGone = mutex.withLock { $0.isAlone && !$0.stopped.isEmpty }
        if isGone { throw RPCError(.unavailable, "the node is gone") }
        return mutex.withLock { state in
            var cluster = state.cluster
            if let start = state.silentSince {
                let silence = (ContinuousClock.now - start) / Duration.milliseconds(1)
                cluster.controllers[1].lastContactMilliseconds = Int64(silence)
            }
            return cluster
        }
    }

    /// The controllers have started again when one has become silent.
    private func nodeReports() -> [Admin.NodeReport] {
        mutex.withLock { state in
            let brokers = state.cluster.brokers.map { broker in
                Admin.NodeReport.with { ($0.role, $0.nodeID, $0.version) = (.broker, broker.nodeID, broker.version) }
            }
            var reports =
                brokers
                + state.cluster.controllers.map { controller in
                    var report = state.controllerReport
                    (report.role, report.nodeID) = (.controller, controller.nodeID)
                    report.startedAt = Timestamp(state.silentSince == nil ? 1_000 : 2_000)
                    return report
                }
            for index in reports.indices {
                reports[index].health = .with { $0.disk = .with { $0.freeByteCount = 1 << 40 } }
            }
            return reports
        }
    }

    private func updateFeatures(_ request: Admin.FeatureUpdateRequest) -> Admin.FeatureUpdateResponse {
        mutex.withLock { state in
            state.levels.append(request)
            return .with { $0.features = state.cluster.features }
        }
    }

    /// One move, until it was made.
    private func balance(_ request: Admin.BalanceRequest) -> Admin.BalanceResponse {
        mutex.withLock { state in
            let wasBalanced = state.isBalanced
            if !request.validateOnly { state.isBalanced = true }
            return .with {
                $0.isApplied = !request.validateOnly
                guard !wasBalanced else { return }
                $0.moves = [
                    .with {
                        ($0.topic, $0.previousReplicas, $0.replicas) = ("orders", [NodeID(1)], [NodeID(2)])
                        ($0.byteCount, $0.reason) = (1024, "broker 1 leads 6 more than broker 2")
                    }
                ]
            }
        }
    }

    private func move(_ request: Admin.PartitionMoveRequest) -> Admin.PartitionMoveResponse {
        mutex.withLock { state in
            if !request.validateOnly {
                state.moved += request.moves
                state.moves = request.moves.filter { !$0.replicas.isEmpty }.map { move in
                    .with {
                        ($0.topic, $0.partition, $0.replicas) = (move.topic, move.partition, move.replicas)
                        ($0.byteCount, $0.bytesLeft) = (200, 100)
                    }
                }
            }
            return .with {
                $0.moves = request.moves.map { move in
                    .with {
                        ($0.topic, $0.partition, $0.replicas) = (move.topic, move.partition, move.replicas)
                        ($0.previousReplicas, $0.byteCount) = ([NodeID(1)], 200)
                    }
                }
            }
        }
    }

    private func alter(_ request: Admin.ConfigAlterRequest) -> Admin.ConfigAlterResponse {
        mutex.withLock { state in
            state.configChanges += request.resources
            for resource in request.resources {
                for change in resource.alterations {
                    let key = "\(resource.resource.name) \(change.name)"
                    let before = (state.settings[key] ?? "").split(separator: ",")
                    let operands = change.value.split(separator: ",")
                    switch change.operation {
                    case .set: state.settings[key] = change.value
                    case .append: state.settings[key] = (before + operands).joined(separator: ",")
                    case .subtract:
                        state.settings[key] = before.filter { !operands.contains($0) }.joined(separator: ",")
                    case .delete, .unspecified: state.settings[key] = nil
                    }
                }
            }
        }
        return .with { $0.resources = request.resources.map { change in .with { $0.resource = change.resource } } }
    }

    private func describe(_ request: Admin.ConfigDescribeRequest) -> Admin.ConfigDescribeResponse {
        let settings = mutex.withLock { $0.settings }
        return .with { response in
            response.resources = request.resources.map { resource in
                .with { description in
                    description.resource = resource
                    description.entries = request.names.map { name in
                        .with { ($0.name, $0.value) = (name, settings["\(resource.name) \(name)"]) }
                    }
                }
            }
        }
    }

    /// Every answer is the last one before the move is done, unless moves are held.
    private func partitionMoves() -> Admin.PartitionMoveListResponse {
        mutex.withLock { state in
            state.moveQuestionCount += 1
            defer { if !state.holdsMoves { state.moves = [] } }
            return .with { $0.moves = state.moves }
        }
    }

    private func elect(_ request: Admin.LeaderElectRequest) -> Admin.LeaderElectResponse {
        mutex.withLock { state in
            state.elections.append(request)
            return .with { $0.partitions = [state.election] }
        }
    }

    /// A drained broker stores nothing at once, unless moves are held.
    private func drain(_ request: Admin.BrokerDrainRequest) -> Admin.BrokerDrainResponse {
        mutex.withLock { state in
            state.drains.append(request)
            if !request.validateOnly,
                let place = state.cluster.brokers.firstIndex(where: { $0.nodeID == request.brokerID })
            {
                state.cluster.brokers[place].isDraining = !request.undo
                if !state.holdsMoves { state.cluster.brokers[place].replicaCount = 0 }
            }
            return .with { ($0.leaderCount, $0.replicaCount) = (2, 6) }
        }
    }

    private func stop(_ request: Admin.BrokerStopRequest) -> Admin.BrokerStopResponse {
        mutex.withLock { state in
            state.stopped.append(request.brokerID)
            if state.startsStopped,
                let place = state.cluster.brokers.firstIndex(where: { $0.nodeID == request.brokerID })
            {
                state.cluster.brokers[place].startedAt = Timestamp(2_000)
            }
        }
        return Admin.BrokerStopResponse()
    }

    private func unregister(_ request: Admin.BrokerUnregisterRequest) -> Admin.BrokerUnregisterResponse {
        if !request.validateOnly { mutex.withLock { $0.unregistered.append(request.brokerID) } }
        return Admin.BrokerUnregisterResponse()
    }
}
