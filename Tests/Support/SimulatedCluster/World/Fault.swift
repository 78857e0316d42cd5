// SPDX-License-Identifier: Apache-2.0

/// What the world does to a cluster. Each run draws which of them it uses, so that one does not hide another.
package enum Fault: String, CaseIterable, Sendable {
    /// The process ends; the page cache stays.
    case kill
    /// The machine loses its power, between two events or in the middle of one; what no synchronize covered may be
    /// gone.
    case powerCut
    case pause
    /// Two groups of nodes do not hear each other.
    case partition
    /// One group does not hear the other.
    case oneWayPartition
    /// Two groups hear only one node that hears both.
    case bridgePartition
    /// One path delivers nothing for a while and then all of it.
    case clog
    case loss
    case duplication
    /// A message that was delivered long ago comes again.
    case replay
    case connectionReset
    /// One end of a connection learns that it is gone and the other does not.
    case halfOpen
    case wallClockJump
    case clockDrift
    case slowDisk
    case synchronizeError
    case inputOutputError
    case fullDisk
    /// Bits of a closed segment on the platter change; the cache forgets what was there.
    case bitRot
    /// A write of something else lands on a sector of a closed segment.
    case misdirectedWrite
    /// A log that nobody runs loses its end.
    case shortenedFile
    case membershipChange
    case leadershipTransfer
    case reassignment
    /// The code itself does what is allowed and rare: see `World.buggify`.
    case buggify
    /// The object store fails every request for a while.
    case storeOutage
    /// The store does what it was asked, and the caller's deadline passes without an answer.
    case storeLostAnswer
    /// A PUT or DELETE takes effect long after the caller has given it up.
    case storeLateWrite
    /// A bit of what a GET returns is wrong; the object is whole.
    case storeBitFlip
    /// For a while the store may take longer for a relay object than a batch waits.
    case storeSlowness
    /// For a while the store loses or damages the relay objects that it has confirmed.
    case storeLoss
}

/// How often each fault was reached, and what it did. A run that reaches too little proves nothing and fails.
package struct FaultTally: Sendable, Equatable {
    private var reached = [Int](repeating: 0, count: Fault.allCases.count)
    /// Unsynchronized sectors that a power cut took, and those of which it left a part.
    package var lostSectors = 0
    package var tornSectors = 0
    /// Names made, renamed or removed that a power cut undid.
    package var lostNameChanges = 0
    package private(set) var milestones: [Milestone: Int] = [:]
    /// For each story of the scene `liveness`, the longest time from the fault until all clients were served again.
    package private(set) var longestWaits: [String: Nanoseconds] = [:]
    /// What a scene of another module has reached, by the names that it gives.
    package var situations: [String: Int] = [:]

    package init() {}

    package subscript(fault: Fault) -> Int {
        get { reached[Fault.place(of: fault)] }
        set { reached[Fault.place(of: fault)] = newValue }
    }

    package mutating func reach(_ milestone: Milestone) { milestones[milestone, default: 0] += 1 }

    mutating func waited(_ span: Nanoseconds, in story: String) {
        longestWaits[story] = max(span, longestWaits[story] ?? 0)
    }

    package static func += (left: inout FaultTally, right: FaultTally) {
        for place in left.reached.indices { left.reached[place] += right.reached[place] }
        left.lostSectors += right.lostSectors
        left.tornSectors += right.tornSectors
        left.lostNameChanges += right.lostNameChanges
        left.milestones.merge(right.milestones, uniquingKeysWith: +)
        left.situations.merge(right.situations, uniquingKeysWith: +)
        left.longestWaits.merge(right.longestWaits, uniquingKeysWith: max)
    }
}

extension Fault {
    /// The faults that only runs with a store have.
    static let ofStore: [Fault] = [.storeOutage, .storeLostAnswer, .storeLateWrite, .storeBitFlip]
    /// The faults that only the scenes `zones` and `sweep` have.
    static let ofRelay: [Fault] = [.storeSlowness, .storeLoss]

    private static let places = Dictionary(uniqueKeysWithValues: zip(allCases, allCases.indices))

    fileprivate static func place(of fault: Fault) -> Int { places[fault, default: 0] }
}

extension Fault {
    /// How often a virtual hour must reach it, over a batch of runs: a third of what batches reach, or less.
    package var floorPerHour: Int {
        switch self {
        case .loss, .duplication, .buggify: 100
        case .halfOpen, .fullDisk, .synchronizeError, .inputOutputError, .reassignment: 5
        case .bitRot, .misdirectedWrite: 2
        case .shortenedFile, .storeOutage, .storeLostAnswer, .storeLateWrite, .storeBitFlip: 1
        case .storeSlowness, .storeLoss: 0
        default: 20
        }
    }
}
