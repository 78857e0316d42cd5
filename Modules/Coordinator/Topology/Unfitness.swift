// SPDX-License-Identifier: Apache-2.0

/// Why a running broker cannot serve as well as the others, and what the controller has done about it.
/// - SeeAlso: docs/contributing/decisions/0053-fitness.md
public struct Unfitness: Hashable, Sendable {
    /// If several apply, the first one counts. The raw values are stored, and are the labels of a metric.
    public enum Reason: String, CaseIterable, Sendable, Codable {
        case diskFull = "disk_full"
        /// The disk refuses writes, as a read-only file system does.
        case diskFailed = "disk_failed"
        case diskFrozen = "disk_frozen"
        case outOfDescriptors = "out_of_descriptors"
        case cutOffFromBrokers = "cut_off_from_brokers"
        /// The controller gets the broker's heartbeats, but the broker gets no answers.
        case cutOffFromController = "cut_off_from_controller"
        case diskSlow = "disk_slow"
        case cutOffFromClients = "cut_off_from_clients"
        case wrongClock = "wrong_clock"
        /// The broker was fenced for its silence. This is recorded when it returns without a restart.
        case unresponsive

        /// What is wrong with the node, as a clause: `its disk is full`.
        public var clause: String {
            switch self {
            case .diskFull: "its disk is full"
            case .diskFailed: "its disk refuses writes"
            case .diskFrozen: "its disk does not respond"
            case .outOfDescriptors: "it has run out of file descriptors"
            case .cutOffFromBrokers: "it is cut off from most brokers"
            case .cutOffFromController: "it gets no answers from the controller"
            case .diskSlow: "its disk is much slower than the other disks"
            case .cutOffFromClients: "clients cannot reach it"
            case .wrongClock: "its clock is wrong"
            case .unresponsive: "it stopped responding"
            }
        }

        /// Whether producers would also wait for the broker where it is only an in-sync follower.
        public var delaysReplication: Bool {
            switch self {
            case .diskFull, .diskFailed, .diskFrozen, .diskSlow, .outOfDescriptors, .cutOffFromBrokers: true
            case .cutOffFromController, .cutOffFromClients, .wrongClock, .unresponsive: false
            }
        }
    }

    public enum Stage: String, Sendable {
        /// The broker hands over its leaderships, but stays in the in-sync sets, because too many brokers are unfit.
        case tolerated
        /// The broker hands over its leaderships, and leaves the in-sync sets if it would delay producers.
        case demoted
        /// The fault has ended. The broker gets its leaderships back after the quiet period.
        case recovering
    }

    public var reason: Reason
    public var stage: Stage

    public init(_ reason: Reason, _ stage: Stage) {
        self.reason = reason
        self.stage = stage
    }
}
