// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import ClusterControl
internal import Metadata
internal import Primitives
internal import Settings
internal import WireProtocol

/// The doctor's check `broker-fitness`: which brokers the controller has found unfit, and why. It also describes
/// unfit controllers, for the check `quorum`.
struct FitnessCheck {
    let doctor: Doctor

    private var image: MetadataImage { doctor.facts.view.image }

    var findings: [Admin.Finding] {
        if let finding = unmonitored { return [finding] }
        return image.brokers().compactMap { broker in broker.unfitness.map { finding(for: broker.id, $0) } }
    }

    private var unmonitored: Admin.Finding? {
        guard !doctor.facts.view.configs.settings[.fitnessEnabled], image.brokers().count > 1 else { return nil }
        return doctor.finding(
            .brokerFitness, .info, "cluster",
            "The fitness of brokers is not monitored, so a broker with a full disk would keep its partitions.",
            "Set myelin.fitness.enable to true.")
    }

    private func finding(for id: NodeID, _ unfitness: Unfitness) -> Admin.Finding {
        let reason = unfitness.reason
        guard unfitness.stage != .recovering else {
            return doctor.finding(
                .brokerFitness, .info, "broker \(id)", "Broker \(id) was recently unfit (\(reason.rawValue)).",
                "Its leaderships return after myelin.fitness.quiet.ms. If the cause is fixed, you can return them now "
                    + "with 'myelin partition elect-leader --all'.")
        }
        let ledCount = image.leaderCount(on: id)
        let effect =
            if ledCount == 0 {
                "It leads no partitions."
            } else if reason == .cutOffFromController {
                "It cannot learn of new leaders, so it keeps its partitions: \(ledCount)."
            } else {
                "It still leads the partitions that have no other healthy replica in sync: \(ledCount)."
            }
        let delay =
            unfitness.stage == .tolerated && reason.delaysReplication
            ? " Other brokers are unfit or down too, so it stays in sync while it can, and may delay producers." : ""
        return doctor.finding(
            .brokerFitness, ledCount == 0 ? .warning : .error, "broker \(id)",
            "Broker \(id) is unfit (\(reason.rawValue)): \(reason.clause). \(effect)\(delay)", Self.remedy(for: reason)
        ).caused(by: Self.check(thatFinds: reason), of: "broker \(id)")
    }

    func finding(for voter: Controller.QuorumReplica) -> Admin.Finding? {
        guard let stage = Unfitness.Stage(rawValue: voter.unfitStage) else { return nil }
        let id = voter.endpoint.nodeID
        let state =
            switch stage {
            case .tolerated: "is unfit (\(voter.unfitReason)), and no other voter has taken over from it"
            case .demoted: "is unfit (\(voter.unfitReason)), so it becomes active only if no other voter can"
            case .recovering: "was recently unfit (\(voter.unfitReason))"
            }
        let reason = Unfitness.Reason(rawValue: voter.unfitReason) ?? .unresponsive
        return doctor.finding(
            .quorum, stage == .recovering ? .info : .warning, "controller \(id)", "Controller \(id) \(state).",
            Self.remedy(for: reason), command: "myelin cluster controllers"
        ).caused(by: reason == .diskFull ? .diskSpace : nil, of: "controller \(id)")
    }

    private static func check(thatFinds reason: Unfitness.Reason) -> DoctorCheck? {
        switch reason {
        case .diskFull, .diskFailed: .logDirectory
        case .outOfDescriptors: .openFiles
        case .wrongClock: .clockSkew
        default: nil
        }
    }

    static func remedy(for reason: Unfitness.Reason) -> String {
        switch reason {
        case .diskFull: "Enlarge its disk, or free space on it. 'myelin doctor disk-space' has the details."
        case .diskFailed: "Read its log and the kernel's. Repair or replace the disk, and restart the node."
        case .diskFrozen: "Check that its volume is attached, and that no snapshot has left the file system frozen."
        case .diskSlow:
            "Check the limits for IOPS and throughput of its data volume and of any journal volume, and what else "
                + "uses those disks."
        case .outOfDescriptors: "Raise LimitNOFILE of the service, and restart the node."
        case .cutOffFromBrokers, .cutOffFromController:
            "Check the routes and firewall rules for the RPC ports, and the MTU of the path, in both directions."
        case .cutOffFromClients:
            "Check its limits of connections and open files, and the routes, firewall rules and load balancers for its "
                + "advertised listeners. Then connect a Kafka client to it."
        case .wrongClock: "Synchronize its clock with NTP."
        case .unresponsive: "Read its log and the kernel's."
        }
    }
}
