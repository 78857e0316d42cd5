// SPDX-License-Identifier: Apache-2.0

/// What happens in a run of the scene `liveness` after the ordinary faults.
enum LivenessStory: Equatable, CustomStringConvertible {
    case broker(LastingFault)
    case activeController(LastingFault)
    case allDisksSlow
    /// A broker's fault comes and goes.
    case flapping
    /// Two of five brokers have a fault each. Every partition has four replicas, so two healthy ones remain.
    case twoBrokers
    /// The stories of the scene `storm`.
    case overload(Overload)

    private static let all: [LivenessStory] =
        LastingFault.ofProbes.map(broker) + LastingFault.ofControllers.map(activeController)
        + [.allDisksSlow, .flapping] + LastingFault.ofRealWork.map(broker) + [.twoBrokers, .twoBrokers, .twoBrokers]

    /// Seeds take the stories in turn, so that a short range of seeds has them all.
    init(seed: UInt64) { self = Self.all[Int(seed % UInt64(Self.all.count))] }

    var strikesController: Bool { if case .activeController = self { true } else { false } }

    var replicaCount: Int { self == .twoBrokers ? 4 : 3 }

    /// A full disk still takes what fits into the last block of a file, and a narrow path what fits into a packet.
    var needsLargeRecords: Bool {
        [.broker(.diskFull), .broker(.wrongMTU), .broker(.recordsLost), .flapping, .twoBrokers].contains(self)
    }

    var description: String {
        switch self {
        case .broker(let fault): "broker, \(fault.rawValue)"
        case .activeController(let fault): "controller, \(fault.rawValue)"
        case .allDisksSlow: "all disks slow"
        case .flapping: "a fault that comes and goes"
        case .twoBrokers: "two faulty brokers"
        case .overload(let overload): overload.rawValue
        }
    }
}
