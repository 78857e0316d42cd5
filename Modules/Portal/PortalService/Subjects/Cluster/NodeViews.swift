// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import PortalAPI
internal import Primitives
internal import Transport
internal import WireProtocol

extension BrokerView {
    /// - Parameter isCurrent: False if the facts are from before the cluster stopped answering.
    init(_ broker: Admin.BrokerInfo, rates: BrokerRates?, isCurrent: Bool) {
        let answers = isCurrent && broker.error == nil
        var state = State.running
        if broker.isDraining { state = .draining }
        if broker.isInControlledShutdown { state = .stopping }
        if !answers { state = .silent }
        if broker.isFenced { state = .fenced }
        self.init(
            id: Int(broker.nodeID.rawValue), state: state,
            address: broker.endpoints.first { $0.listenerName == "RPC" }?.address ?? "", rack: broker.rack,
            version: broker.version, leaderCount: Int(broker.leaderCount), replicaCount: Int(broker.replicaCount),
            inSyncCount: Int(broker.inSyncCount), storedBytes: answers ? broker.byteCount : nil,
            freeBytes: answers ? broker.freeByteCount : nil, startedAt: answers ? Moment(broker.startedAt) : nil,
            unfitReason: broker.unfitReason)
        guard answers else { return }
        diskUsedPercent = broker.diskUsedPercent
        cpuPercent = rates?.cpuPercent
        bytesInPerSecond = rates?.bytesInPerSecond
        bytesOutPerSecond = rates?.bytesOutPerSecond
    }
}

extension ControllerView {
    /// The limit of the doctor's check of the quorum.
    private static let silenceMilliseconds: Int64 = 5_000

    init(_ controller: Admin.ControllerInfo, isCurrent: Bool) {
        let isHeard = (0...Self.silenceMilliseconds).contains(controller.lastContactMilliseconds)
        let state: State = !isCurrent ? .unknown : controller.isActive ? .active : isHeard ? .following : .silent
        self.init(
            id: Int(controller.nodeID.rawValue), state: state, address: controller.endpoints.first?.address ?? "",
            lag: isCurrent && controller.lagRecordCount >= 0 ? controller.lagRecordCount : nil,
            isVoter: controller.isVoter, epoch: state == .active ? controller.term.rawValue : nil,
            unfitReason: controller.unfitReason)
    }
}

extension Admin.Endpoint {
    fileprivate var address: String { host.isEmpty ? "" : "\(NetworkAddress(host: host, port: Int(port)))" }
}
