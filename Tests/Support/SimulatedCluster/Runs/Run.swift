// SPDX-License-Identifier: Apache-2.0

/// One run of one seed: faults, healing, the wait for recovery and the last checks.
package struct Run: Sendable {
    package let seed: UInt64
    package let options: SwarmOptions
    package private(set) var violation: Violation?
    /// What a survey has found without stopping.
    package let findings: [Violation]
    package let tally: FaultTally
    package let virtualTime: Nanoseconds
    package let eventCount: Int
    package let traceHash: UInt64
    /// The last of what happened, when a promise was broken.
    package let tail: [String]

    /// After the faults have ended, everything must work again within this time.
    package static let patience = Nanoseconds.seconds(60)

    /// - Parameter make: Makes a scene that this module does not have.
    package init(
        seed: UInt64, scene: SwarmOptions.Scene? = nil, without excluded: Set<Fault> = [],
        disturbedAtMost limit: Nanoseconds = .max, isSurvey: Bool = false, make: ((World, Network) -> any Scene)? = nil
    ) {
        var options = SwarmOptions(seed: seed, scene: scene, without: excluded)
        options.disturbed = min(options.disturbed, limit)
        options.isSurvey = isSurvey
        let world = World(seed: seed, options: options)
        Self.play(world, make ?? options.scene.make)
        self.seed = seed
        self.options = options
        violation = world.violation
        findings = world.findings
        tally = world.tally
        virtualTime = world.now
        eventCount = world.eventCount
        traceHash = world.trace.hash
        tail = world.violation == nil ? [] : world.steps.isEmpty ? world.trace.tail : world.steps
    }

    private static func play(_ world: World, _ make: (World, Network) -> any Scene) {
        let network = Network(world: world)
        let scene = make(world, network)
        scene.begin()
        if world.options.scene.hasOperator { follow(scene, until: .minutes(15)) } else { disturb(scene) }
        for machine in scene.machines {
            machine.countDiskFaults()
            machine.discard()
        }
        scene.end()
        network.end()
        world.end()
    }

    /// Waits for the end of a scene that makes its own faults, and has a deadline for each of its steps.
    private static func follow(_ scene: any Scene, until end: Nanoseconds) {
        let world = scene.world
        while world.violation == nil, world.now < end, !scene.hasRecovered {
            world.run(until: world.now + .milliseconds(50))
        }
        world.check(scene.hasRecovered, "the story ends", scene.whatIsMissing)
    }

    private static func disturb(_ scene: any Scene) {
        let (world, nemesis) = (scene.world, Nemesis(scene))
        // A short run would spend most of its faults on a cluster that has no topics yet.
        if world.options.scene.isFocused || world.options.scene.hasLivenessStory { world.run(until: .seconds(2)) }
        nemesis.begin()
        world.run(until: world.now + world.options.disturbed)
        nemesis.end()
        scene.faultsEnded()
        if world.options.scene.hasLivenessStory { return follow(scene, until: .minutes(3)) }
        let end = world.now + patience
        while world.violation == nil, world.now < end, !scene.hasRecovered {
            world.run(until: world.now + .milliseconds(200))
        }
        world.check(scene.hasRecovered, "recovers within 60 s", scene.whatIsMissing)
        if world.violation == nil { scene.checkHistory() }
    }

    /// The same run, found wanting for a reason that lies outside of it.
    package func failing(_ invariant: String, _ details: String) -> Run {
        var run = self
        run.violation = Violation(invariant: invariant, details: details, time: virtualTime)
        return run
    }

    /// How to see this run again.
    package var replayCommand: String {
        "simulator --replay \(seed) --scene \(options.scene.rawValue)"
    }
}

/// Makes a failing run smaller: fewer kinds of faults, and no longer than needed.
package struct Shrinking: Sendable {
    package private(set) var run: Run
    package private(set) var without: Set<Fault> = []
    private let scene: SwarmOptions.Scene

    /// - Parameter isWanted: False leaves the run as it is, which takes no time.
    package init(_ failed: Run, isWanted: Bool = true) {
        run = failed
        scene = failed.options.scene
        // Any change gives an operator another story.
        guard isWanted, !scene.hasOperator else { return }
        for fault in Fault.allCases where failed.options.faults.contains(fault) {
            let tried = Run(seed: run.seed, scene: scene, without: without.union([fault]))
            // Another promise broken on the way is another bug.
            guard tried.violation?.invariant == failed.violation?.invariant else { continue }
            without.insert(fault)
            run = tried
        }
    }

    package var replayCommand: String {
        let names = without.map(\.rawValue).sorted().joined(separator: ",")
        return run.replayCommand + (names.isEmpty ? "" : " --without \(names)")
    }
}
